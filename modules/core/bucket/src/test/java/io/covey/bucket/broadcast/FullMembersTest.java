package io.covey.bucket.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.SpilledQueues;
import io.covey.bucket.TestBucket;
import io.covey.bucket.model.QueueOverflow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broadcast applies the queue limit to every member, but checks only the nearly full ones [broadcast cost]. */
class FullMembersTest {
    private static final int LIMIT = 64;
    private static final int ABANDONED = 20;

    @ParameterizedTest
    @ValueSource(ints = {100, 3_000})
    void theChecksOfABroadcastDoNotGrowWithTheFleet(int fleet) {
        TestBucket bucket = new TestBucket();
        TestFleet devices = new TestFleet(bucket);
        bucket.active = bucket.limits.withQueues(LIMIT, 1 << 30, QueueOverflow.DROP_OLDEST);
        devices.prepare("abandoned", ABANDONED, "t", "command");
        devices.publish("t", LIMIT - 1);
        devices.prepare("device", fleet, "t");
        devices.publish("t", 5);
        long onOwner = bucket.owner.state().queueSizeChecks();
        long onBackup = bucket.backup.state().queueSizeChecks();

        for (int i = 0; i < 10; i++) {
            devices.publish("t", 1);
            devices.publish("command", 1);
        }

        assertThat(bucket.owner.state().queueSizeChecks() - onOwner).isBetween(1L, 20L * ABANDONED);
        assertThat(bucket.backup.state().queueSizeChecks() - onBackup).isBetween(1L, 20L * ABANDONED);
        assertThat(devices.queued("abandoned3")).isEqualTo(LIMIT);
        assertThat(devices.queued("device3")).isEqualTo(15);
    }

    @Test
    void aNearlyFullFleetIsNotCheckedUntilItMayBeFull() {
        TestBucket bucket = new TestBucket();
        TestFleet devices = new TestFleet(bucket);
        bucket.active = bucket.limits.withQueues(LIMIT, 1 << 30, QueueOverflow.DROP_NEWEST);
        devices.prepare("abandoned", ABANDONED, "t");
        devices.publish("t", 6);
        devices.prepare("device", 100, "t");
        devices.publish("t", LIMIT - 4); // the abandoned sessions are full, and have left the audience
        long checks = bucket.owner.state().queueSizeChecks();

        devices.publish("t", 4);
        assertThat(bucket.owner.state().queueSizeChecks()).isEqualTo(checks);

        devices.publish("t", 1);
        assertThat(devices.queued("device3")).isEqualTo(LIMIT);
    }

    @ParameterizedTest
    @EnumSource(names = {"DROP_NEWEST", "DROP_OLDEST"})
    @Tag("slow")
    void queuesThatFillAtDifferentTimesKeepWhatThePolicySays(QueueOverflow overflow) {
        IntStream.range(0, 10).forEach(seed -> new GeneratedRun(seed, overflow).check());
    }

    /** Devices join, get commands and drain at random times. A list per device is the oracle. */
    private static final class GeneratedRun {
        private final TestBucket bucket;
        private final Random random;
        private final QueueOverflow overflow;
        private final Map<String, List<String>> expected = new TreeMap<>();

        GeneratedRun(int seed, QueueOverflow overflow) {
            this.bucket = new TestBucket().varyingDormancy(seed);
            this.random = new Random(seed);
            this.overflow = overflow;
            bucket.active = bucket.limits.withQueues(LIMIT, 1 << 30, overflow);
        }

        void check() {
            IntStream.range(0, ABANDONED).forEach(i -> join());
            for (int step = 0; step < 400; step++) {
                String clientId = "d" + random.nextInt(expected.size()) + "-0";
                switch (random.nextInt(20)) {
                    case 0 -> join();
                    case 1 -> drain(clientId);
                    case 2, 3, 4 -> publish("command/" + clientId, "m" + step, List.of(expected.get(clientId)));
                    default -> publish("t", "m" + step, List.copyOf(expected.values()));
                }
            }
            expected.keySet().forEach(this::drain);
        }

        private void join() {
            String prefix = "d" + expected.size() + "-";
            new TestFleet(bucket).prepare(prefix, 1, "t", "command/" + prefix + 0);
            expected.put(prefix + 0, new ArrayList<>());
        }

        private void publish(String topic, String text, List<List<String>> receivers) {
            bucket.publishQuietly(topic, text);
            for (List<String> queue : receivers) {
                queue.add(text);
                if (queue.size() > LIMIT) {
                    queue.remove(overflow == QueueOverflow.DROP_OLDEST ? 0 : LIMIT);
                }
            }
        }

        private void drain(String clientId) {
            long epoch = bucket.connect(clientId).epoch();
            assertThat(new SpilledQueues(bucket).drain(clientId, epoch))
                    .as(clientId)
                    .isEqualTo(expected.get(clientId));
            expected.get(clientId).clear();
            bucket.closeQuietly(clientId, epoch);
        }
    }
}
