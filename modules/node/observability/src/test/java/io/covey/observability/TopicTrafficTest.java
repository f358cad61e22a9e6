package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.covey.bucket.model.SelfTestClient;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TopicTrafficTest {
    private static final long MINUTE = 60_000;

    private final LongAdder skipped = new LongAdder();
    private final TopicTraffic traffic = new TopicTraffic(skipped);
    private final TopicTraffic.Recorder recorder = traffic.newRecorder();

    private static Message message(String topic, int bytes, long atMillis) {
        return new Message(topic, new byte[bytes], QoS.AT_MOST_ONCE, false, Properties.EMPTY, atMillis, Message.NEVER);
    }

    @Test
    void theTopicThatGrewIsNotTheBusiest() {
        for (long at = 0; at < 90 * MINUTE; at += 1_000) {
            for (int i = 0; i < 10; i++) {
                recorder.record("steady", message("steady", 2, at));
            }
            for (int i = 0; i < (at < 70 * MINUTE ? 1 : 6); i++) {
                recorder.record("growing", message("growing", 2, at));
            }
            recorder.record(SelfTestClient.id("probe"), message("probe", 2, at));
        }

        Map<String, TopicTraffic.Rates> rates = traffic.rates(false, 60, 90 * MINUTE - 1);
        assertThat(rates).containsOnlyKeys("steady", "growing");
        assertThat(rates.get("steady").messages()).isEqualTo(36_000);
        assertThat(rates.get("steady").bytes()).isEqualTo(72_000);
        assertThat(rates.get("steady").growth()).isBetween(-0.01, 0.01);
        assertThat(rates.get("growing").growth()).isCloseTo(5, withinPercentage(1));
        assertThat(traffic.rates(true, 5, 200 * MINUTE)).isEmpty();
    }

    @Test
    void samplingEstimatesAPeriodicFloodAmongManyTopics() {
        TrafficSampler sampler = new TrafficSampler(new SplittableRandom(1));
        for (int i = 0; i < 3_000_000; i++) {
            String topic = i % 4 == 0 ? "flood" : i % 16 == 1 ? "busy" : "device/" + i;
            sampler.record("client", message(topic, 0, i / 50));
        }

        Map<String, TrafficSampler.Volume> topics = sampler.minutes().get(0).topics();
        assertThat(topics).hasSize(TrafficSampler.NAMES_KEPT);
        assertThat(topics.get("flood").messages()).isCloseTo(750_000, withinPercentage(10));
        assertThat(topics.get("busy").messages()).isCloseTo(187_500, withinPercentage(20));
    }

    @Test
    void theHistoryIsBounded() {
        TrafficSampler sampler = new TrafficSampler(new SplittableRandom(1));
        for (int minute = 0; minute < 200; minute++) {
            sampler.record("client", message("t".repeat(60_000), 0, minute * MINUTE));
        }

        assertThat(sampler.minutes()).hasSize(TrafficSampler.MINUTES_MAX);
        assertThat(sampler.minutes().get(0).topics().keySet())
                .containsExactly("t".repeat(TrafficSampler.NAME_LENGTH_MAX) + "…");
    }

    @Test
    void topicsAreCountedOnlyWhileWatched() {
        recorder.record("c", message("before", 1, 0));
        LiveTopics live = traffic.watch().get(0);
        for (long at = 0; at < 25_000; at += 100) {
            recorder.record("c", message("a/b", 1, at));
        }
        recorder.record("c", message("a", 2, 24_000));
        recorder.record("c", message("a-b/c", 3, 24_000));
        recorder.record(SelfTestClient.id("probe"), message("probe", 1, 24_000));

        assertThat(live.level("", "", 9, 25_000))
                .extracting("name", "below", "messages", "rate")
                .containsExactly(tuple("a", 1, 251L, 10.1), tuple("a-b", 1, 1L, 0.1));
        assertThat(live.level("", "a-b", 9, 50_000)).extracting("name", "rate").containsExactly(tuple("a-b", 0.0));
        assertThat(live.values("a/b"))
                .extracting("atMillis")
                .hasSize(LiveTopics.VALUES_MAX)
                .startsWith(23_000L)
                .endsWith(24_800L, 24_900L);
        traffic.stopWatching();
        recorder.record("c", message("after", 1, 25_000));
        assertThat(traffic.watch().get(0).level("", "", 9, 25_000)).isEmpty();
    }

    @Test
    void aFullTreeShortensPayloadsAndCountsWhatItSkips() {
        LiveTopics live = new LiveTopics(2 * 100 * (LiveTopics.TOPIC_BYTES + 2 * 5), skipped);
        for (int i = 1_000; i < 1_150; i++) {
            live.record("c", message(Integer.toString(i), 10_000, 0));
        }
        for (int i = 0; i < 100; i++) {
            live.record("c", message("1000", 10_000, 0));
        }

        assertThat(live.level("", "", 1_000, 0)).hasSize(100);
        assertThat(live.skipped()).isEqualTo(50);
        assertThat(skipped.sum()).isEqualTo(50);
        assertThat(live.values("1001").get(0).payload()).hasSize(LiveTopics.PAYLOAD_BYTES_MAX);
        assertThat(live.values("1099").get(0).payload()).hasSize(LiveTopics.SHORT_PAYLOAD_BYTES);
        assertThat(live.values("1099").get(0).bytes()).isEqualTo(10_000);
    }

    @Test
    void historiesLeaveMemoryForTheLastValuesOfOtherTopics() {
        LiveTopics live = new LiveTopics(100_000, skipped);
        for (int i = 0; i < 300; i++) {
            live.record("c", message("t" + i / 100, 1_000, i));
        }

        assertThat(live.values("t0")).hasSize(LiveTopics.VALUES_MAX);
        assertThat(live.values("t2")).extracting("atMillis").containsExactly(298L, 299L);
        assertThat(live.values("t2").get(1).payload()).hasSize(1_000);
    }

    @Test
    @Tag("slow")
    void aFullTreeIsSearchedIgnoringCase() {
        LiveTopics live = new LiveTopics(128L << 20, skipped);
        live.record("c", message("zigbee2mqtt/Kitchen", 1, 0));
        for (int i = 0; live.skipped() == 0; i++) {
            live.record("c", message("Plant/line-" + i % 100 + "/sensor-" + i + "/state", 1, 0));
        }
        assertThat(live.search("/SENSOR", 7, 0)).hasSize(7);

        List<LiveTopics.Branch> found = live.search("kitCHen", 100, 0);

        assertThat(found).extracting("name").containsExactly("zigbee2mqtt/Kitchen");
    }

    @Test
    void systemTopicsStartWithTheirCurrentValuesAndRecordOnlyChanges() {
        traffic.recordSystem(List.of(message("$SYS/a", 1, 1)));
        LiveTopics system = traffic.watchSystem();
        traffic.recordSystem(List.of(message("$SYS/a", 1, 2)));
        traffic.recordSystem(List.of(message("$SYS/a", 2, 3)));

        assertThat(system.values("$SYS/a")).extracting("atMillis").containsExactly(1L, 3L);
        traffic.stopWatching();
        assertThat(traffic.watchSystem().values("$SYS/a"))
                .extracting("atMillis")
                .containsExactly(3L);
    }
}
