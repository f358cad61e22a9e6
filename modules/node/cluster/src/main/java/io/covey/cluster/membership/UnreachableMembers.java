package io.covey.cluster.membership;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.MemberNames;
import io.covey.grid.GridMember;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expels a member whose host is powered off or unreachable. Connections to such a host stay open, and Hazelcast's
 * heartbeat timeout has to be long enough to tolerate a paused process. A {@link TcpProbe} distinguishes the two cases
 * sooner.
 *
 * <p>Runs on the cluster thread.
 */
final class UnreachableMembers {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.UnreachableMembers");

    private final HazelcastInstance hazelcast;
    private final ClusterSettings.Timing timing;
    private final Map<UUID, MonitoredMember> members = new HashMap<>();

    private static final class MonitoredMember {
        private final HostLiveness watch;
        private @Nullable TcpProbe question;

        MonitoredMember(HostLiveness watch) {
            this.watch = watch;
        }

        TcpProbe.ProbeResult answer() {
            return question == null ? TcpProbe.ProbeResult.NOT_ASKED : question.answer();
        }

        void ask(Member member) {
            try {
                question = new TcpProbe(member.getSocketAddress());
            } catch (IOException | RuntimeException cannotAsk) {
                LOG.debug("cannot probe a node's host; node={}", MemberNames.of(member), cannotAsk);
            }
        }

        void forget() {
            if (question != null) {
                question.close();
                question = null;
            }
        }
    }

    UnreachableMembers(HazelcastInstance hazelcast, ClusterSettings.Timing timing) {
        this.hazelcast = hazelcast;
        this.timing = timing;
    }

    /** Call several times a second, and more often while {@link #isProbePending} is true. */
    void poll() {
        long now = System.nanoTime();
        GridMember grid = GridMember.of(hazelcast);
        Set<Member> all = hazelcast.getCluster().getMembers();
        long silent = all.stream()
                .map(member -> members.get(member.getUuid()))
                .filter(watched -> watched != null && watched.watch.isSilent(now))
                .count();
        Set<UUID> present = new HashSet<>();
        for (Member member : all) {
            if (!member.localMember()) {
                present.add(member.getUuid());
                poll(grid, member, now, 2 * silent < all.size());
            }
        }
        members.forEach((id, watched) -> {
            if (!present.contains(id)) {
                watched.forget();
            }
        });
        members.entrySet()
                .removeIf(each -> !present.contains(each.getKey())
                        && !each.getValue().watch.mayServe(now));
    }

    /** Returns whether a probe is pending. */
    boolean isProbePending() {
        return members.values().stream().anyMatch(watched -> watched.watch.isProbing());
    }

    /**
     * Returns whether a departed member may still serve clients, because it became unreachable and its lease has not
     * expired.
     */
    boolean mayServe(UUID member) {
        MonitoredMember watched = members.get(member);
        return watched != null && watched.watch.mayServe(System.nanoTime());
    }

    private void poll(GridMember grid, Member member, long now, boolean inMajority) {
        MonitoredMember watched =
                members.computeIfAbsent(member.getUuid(), added -> new MonitoredMember(new HostLiveness(timing, now)));
        switch (watched.watch.poll(now, grid.lastReadMillis(member), watched.answer(), inMajority)) {
            case NOTHING -> {}
            case ASK -> watched.ask(member);
            case FORGET -> watched.forget();
            case GIVE_UP -> {
                watched.forget();
                LOG.warn(
                        "host unreachable, removing its node from the cluster; node={} address={}",
                        MemberNames.of(member),
                        member.getAddress());
                grid.suspect(member, "host unreachable");
            }
        }
    }
}
