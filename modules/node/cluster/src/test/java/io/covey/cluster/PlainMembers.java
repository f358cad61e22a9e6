package io.covey.cluster;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.covey.grid.ClusterSecret;
import io.covey.grid.MemberEncryption;
import io.covey.grid.RefusedMembers;
import io.covey.grid.SecureMemberFactory;
import io.covey.testkit.LoopbackPorts;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Plain members of Hazelcast on loopback, which need no nodes. */
public final class PlainMembers implements AutoCloseable {
    private final int[] ports = LoopbackPorts.free(1, 3)[0];
    private final List<HazelcastInstance> started = new ArrayList<>();
    public final RefusedMembers refused = new RefusedMembers();

    /** @param joinSeconds how long the member tries to join. A refused one tries to the end; an accepted one may have to wait for a new master */
    private Config config(int joinSeconds) {
        Config config = new Config().setClusterName("test");
        config.setProperty("hazelcast.phone.home.enabled", "false");
        config.setProperty("hazelcast.wait.seconds.before.join", "0");
        config.setProperty("hazelcast.max.join.seconds", Integer.toString(joinSeconds));
        // A member that is refused waits so long for answers before it gives up.
        config.setProperty("hazelcast.operation.call.timeout.millis", "3000");
        config.getJetConfig().setEnabled(false);
        config.getNetworkConfig()
                .setPort(ports[started.size()])
                .setPortAutoIncrement(false)
                .getInterfaces()
                .setEnabled(true)
                .addInterface("127.0.0.1");
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true);
        for (int port : ports) {
            join.getTcpIpConfig().addMember("127.0.0.1:" + port);
        }
        return config;
    }

    public HazelcastInstance start(@Nullable ClusterSecret secret) {
        return start(secret, MemberEncryption.DISABLED);
    }

    HazelcastInstance start(@Nullable ClusterSecret secret, MemberEncryption encryption) {
        started.add(SecureMemberFactory.start(config(60), secret, encryption, refused, (address, attributes) -> {}));
        return started.get(started.size() - 1);
    }

    public void startInVain(@Nullable ClusterSecret secret) {
        started.add(SecureMemberFactory.start(
                config(4), secret, MemberEncryption.DISABLED, refused, (address, attributes) -> {}));
    }

    /** Starts a member of plain Hazelcast, without secrets or an allow-list. */
    public HazelcastInstance startUnguarded() {
        started.add(Hazelcast.newHazelcastInstance(config(4)));
        return started.get(started.size() - 1);
    }

    @Override
    public void close() {
        started.forEach(member -> member.getLifecycleService().terminate());
    }
}
