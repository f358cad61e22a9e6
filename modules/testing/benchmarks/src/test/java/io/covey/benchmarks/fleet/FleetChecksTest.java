package io.covey.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.benchmarks.client.ClientBehavior;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.client.WireFormat;
import io.covey.benchmarks.fleet.DeviceVisit.Outcome;
import io.covey.benchmarks.report.NodeAddress;
import io.covey.benchmarks.report.TargetOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Passes packets to the clients by hand. Their connections are never opened. */
class FleetChecksTest {
    private static final RegisteredDevice DEVICE = new RegisteredDevice(1_234);
    private static final int QOS_1 = 2;
    private static final int RETAINED_QOS_1 = 3;

    private final EventLoop loop = stoppedLoop();
    private final Population population = new Population(loop, new TargetOptions(), 1);
    private final FleetBacklog backlog = new FleetBacklog(2_000);
    private final List<Outcome> outcomes = new ArrayList<>();

    private static EventLoop stoppedLoop() {
        try (LoopGroup loops = new LoopGroup(new TargetOptions())) {
            return loops.loop(0);
        }
    }

    private Connection accept(ClientBehavior client, boolean sessionPresent) {
        Connection connection = new Connection(loop, new NodeAddress("127.0.0.1", 1), null, DEVICE.spec(), client);
        connection.onConnAck(sessionPresent, 0, 65_535);
        return connection;
    }

    @Test
    void aRegistrationNeedsBothAcknowledgements() {
        Connection partial = accept(new DeviceVisit.Registration(DEVICE, outcomes::add), false);
        partial.onSubAck(1, 1);
        partial.close("closed");
        Connection whole = accept(new DeviceVisit.Registration(DEVICE, outcomes::add), true);
        whole.onSubAck(1, 1);
        whole.onAck(WireFormat.PUBACK, 2, 0);
        whole.close("closed");

        assertThat(outcomes).containsExactly(Outcome.INTERRUPTED, Outcome.COMPLETE);
    }

    @Test
    void aCheckNeedsTheSessionAndAProbeFromEachSubscription() {
        assertThat(check(true, 2, 1, 0)).isEqualTo(Outcome.COMPLETE);
        assertThat(check(false, 0)).isEqualTo(Outcome.SESSION_MISSING);
        assertThat(check(true, 2, 0, 0)).isEqualTo(Outcome.SUBSCRIPTION_MISSING);
    }

    @Test
    void anUnacknowledgedProbeIsRetriedAndNotCountedAsALoss() {
        assertThat(check(true, 1, 0)).isEqualTo(Outcome.INTERRUPTED);
    }

    @Test
    void aProbeThatWasAcknowledgedJustBeforeTheTimeoutIsRetried() {
        DeviceVisit visit = new DeviceVisit.Check(DEVICE, backlog, outcomes::add);
        Connection connection = accept(visit, true);
        long now = System.nanoTime();
        connection.onAck(WireFormat.PUBACK, 1, 0);
        connection.onAck(WireFormat.PUBACK, 2, 0);

        visit.onTimeout(now);
        connection.close("timeout");

        assertThat(outcomes).containsExactly(Outcome.INTERRUPTED);
    }

    @ParameterizedTest
    @CsvSource({"012, COMPLETE", "01, BACKLOG_WRONG", "02, BACKLOG_WRONG", "021, BACKLOG_WRONG", "0122, BACKLOG_WRONG"})
    void aReturningDeviceNeedsEveryMessageOnceAndInOrder(String positions, Outcome expected) {
        backlog.addQueued(3);

        assertThat(receive(QOS_1, FleetBacklog.EVERYONE, positions)).isEqualTo(expected);
    }

    @Test
    void onlyAMessageOfAnEarlierVisitMayBeRedelivered() {
        int withDup = QOS_1 | 8;
        assertThat(receive(withDup, DEVICE.id(), "00")).isEqualTo(Outcome.BACKLOG_WRONG);
        assertThat(receive(QOS_1, DEVICE.id(), "0")).isEqualTo(Outcome.BACKLOG_WRONG);
        assertThat(receive(withDup, DEVICE.id(), "01")).isEqualTo(Outcome.COMPLETE);
    }

    @Test
    void aCommandForAnotherDeviceIsAFault() {
        assertThat(receive(QOS_1, DEVICE.id() + 1, "0")).isEqualTo(Outcome.BACKLOG_WRONG);
    }

    /** Delivers the queued messages at these one-digit positions, and then both probes. */
    private Outcome receive(int flags, int addressee, String positions) {
        DeviceVisit visit = new DeviceVisit.Check(DEVICE, backlog, outcomes::add);
        Connection connection = accept(visit, true);
        positions
                .chars()
                .mapToObj(digit -> ByteBuffer.wrap(FleetBacklog.payload(digit - '0', addressee)))
                .forEach(payload -> connection.onPublish(flags, 1, payload, 0, payload.capacity()));
        return probe(visit, connection, 2, 0, 1);
    }

    private Outcome check(boolean sessionPresent, int acknowledged, int... deliveredProbes) {
        DeviceVisit visit = new DeviceVisit.Check(DEVICE, backlog, outcomes::add);
        return probe(visit, accept(visit, sessionPresent), acknowledged, deliveredProbes);
    }

    private Outcome probe(DeviceVisit visit, Connection connection, int acknowledged, int... deliveredProbes) {
        for (int packetId = 1; packetId <= acknowledged; packetId++) {
            connection.onAck(WireFormat.PUBACK, packetId, 0);
        }
        for (int probe : deliveredProbes) {
            connection.onPublish(QOS_1, 1, ByteBuffer.wrap(new byte[] {(byte) probe}), 0, 1);
        }
        visit.onTimeout(System.nanoTime() + DeviceVisit.Check.DELIVERY_TIMEOUT_NANOS);
        connection.close("timeout");
        return outcomes.remove(0);
    }

    @Test
    void aStatusCountsOnceAndOnlyIfItIsIntact() {
        StatusReader reader = new StatusReader(population, 2_000, 2);
        byte[] changed = DEVICE.status();
        changed[99]++;

        deliver(reader, RETAINED_QOS_1, DEVICE, changed);
        deliver(reader, QOS_1, DEVICE, DEVICE.status());
        deliver(reader, RETAINED_QOS_1, new RegisteredDevice(2), DEVICE.status());
        for (int outsideTheSample : new int[] {1, 2_000}) {
            RegisteredDevice other = new RegisteredDevice(outsideTheSample);
            deliver(reader, RETAINED_QOS_1, other, other.status());
        }
        assertThat(reader.intact()).isZero();

        deliver(reader, RETAINED_QOS_1, DEVICE, DEVICE.status());
        deliver(reader, RETAINED_QOS_1, DEVICE, DEVICE.status());
        assertThat(reader.intact()).isOne();
    }

    private static void deliver(StatusReader reader, int flags, RegisteredDevice onTopicOf, byte[] payload) {
        byte[] topic = onTopicOf.statusTopic().getBytes(StandardCharsets.UTF_8);
        ByteBuffer in = ByteBuffer.allocate(200).put(topic).putShort((short) 1).put(payload);
        reader.onPublish(flags, 1, in, topic.length + 2, payload.length);
    }

    @Test
    void aSampleSubscribesToTheSitesOfItsDevices() {
        assertThat(FleetSweep.sampleSize(1_000, 100)).isEqualTo(10);
        assertThat(FleetSweep.sampleSize(1_001, 100)).isEqualTo(11);
        assertThat(RegisteredDevice.statusFilters(7)).containsExactly("site/+/meter/+/status");
        assertThat(RegisteredDevice.statusFilters(1_500))
                .containsExactly("site/0/meter/+/status", "site/500/meter/+/status");
    }

    @Test
    void theGapBetweenAcknowledgementsSpansIntervals() {
        long second = TimeUnit.SECONDS.toNanos(1);
        long start = System.nanoTime();
        population.periodNanos = second;
        population.recordAck(start, start, false);
        population.takeInterval(start);

        Interval silent = population.takeInterval(start + second);
        population.recordAck(start, start + 3 * second, true);
        population.recordAck(start + 2 * second, start + 3 * second, false);
        Interval both = Interval.sum(List.of(silent, population.takeInterval(start + 4 * second)));

        assertThat(silent.ackGapNanos).isEqualTo(second);
        assertThat(both.ackGapNanos).isEqualTo(3 * second);
        assertThat(both.ackLatency.maximumNanos()).isEqualTo(3 * second);
        assertThat(both.connectedAckLatency.maximumNanos()).isEqualTo(second);
    }

    @Test
    void onlyAReconnectCanFindItsSessionLost() {
        BackendConsumer consumer = new BackendConsumer(population, 0, false, List.of());

        accept(consumer, false).close("closed");
        accept(consumer, true).close("closed");
        assertThat(population.current.lostSessions).isZero();

        accept(consumer, false).close("closed");
        assertThat(population.current.lostSessions).isOne();
    }
}
