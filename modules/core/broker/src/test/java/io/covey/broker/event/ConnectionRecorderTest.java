package io.covey.broker.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.LastSeenSettings;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.CommandType;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.PingReq;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
class ConnectionRecorderTest {
    private final TestCluster cluster = new TestCluster();

    private @Nullable LastConnection lastConnection(TestCluster.TestNode node) {
        List<Result.SessionDescribed> found = new ArrayList<>();
        node.node.command(
                "device", new Command.DescribeSession("device"), result -> found.add((Result.SessionDescribed) result));
        cluster.time.pass(100);
        return Objects.requireNonNull(found.getFirst().session()).last();
    }

    /** Returns the commands that a visit with messages and pings writes. */
    private static List<CommandType> writesOfVisit(TestCluster in) {
        TestClient device = in.start(1, 1).client().connect("device", false, 3_600);
        for (int i = 0; i < 10; i++) {
            device.publish("t", "m", QoS.AT_LEAST_ONCE);
            device.packet(new PingReq());
            in.time.pass(900);
        }
        device.disconnect();
        in.time.pass(900);
        return in.buckets.commands(Command.class).stream()
                .filter(command -> !command.isQuery())
                .map(Command::type)
                .toList();
    }

    @Test
    void recordingAddsNoWriteAndNothingIsSentWhenItIsOff() {
        TestCluster off = new TestCluster().with(NodeSettings.SINGLE.with(new LastSeenSettings(false, 1, 1)));

        assertThat(writesOfVisit(cluster)).isEqualTo(writesOfVisit(off));
        assertThat(cluster.buckets.commands(Command.OpenSession.class))
                .isNotEmpty()
                .allMatch(open -> open.start() != null);
        assertThat(off.buckets.commands(Command.OpenSession.class)).isNotEmpty().allMatch(open -> open.start() == null);
        assertThat(off.buckets.commands(Command.CloseSession.class))
                .isNotEmpty()
                .allMatch(close -> close.end() == null);
    }

    @Test
    void aBrokenConnectionIsRecordedWithItsLastPacket() {
        TestCluster.TestNode node = cluster.start(1, 1);
        TestClient device = node.client().connect("device", false, 3_600);
        for (int i = 0; i < 3; i++) {
            cluster.time.pass(900);
        }
        assertThat(Objects.requireNonNull(lastConnection(node)).end()).isNull();

        device.breakConnection();
        ConnectionEnd end = Objects.requireNonNull(
                Objects.requireNonNull(lastConnection(node)).end());
        assertThat(end.reason()).isEqualTo("tcp_closed");
        assertThat(end.disconnectedAtMillis() - end.seenAtMillis()).isGreaterThanOrEqualTo(2_700);
    }
}
