package io.covey.bucket.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AdminRecordsTest {
    private static final String A = AdminRecords.PREFIX + "user/a";
    private static final String B = AdminRecords.PREFIX + "user/b";

    private final TestBucket bucket =
            new TestBucket(new BucketLimits(100, 1 << 20, 100_000, 128).withCounts(100, 2, 50_000));

    private QuotaReason store(String topic, int bytes) {
        return store(topic, new byte[bytes]);
    }

    private QuotaReason store(String topic, byte[] payload) {
        Message message = new Message(topic, payload, QoS.AT_LEAST_ONCE, true, Properties.EMPTY, 0, Message.NEVER);
        return bucket.<Result.RetainedStored>runQuietly(new Command.StoreRetained(message, null))
                .refused();
    }

    private Result.AdminChanges changes(long after) {
        return bucket.runQuietly(new MaintenanceCommand.ReadAdminChanges(after));
    }

    @Test
    void changesAreReadInOrderAndSurviveARestart() {
        store(A, 1);
        store("t", 1);
        store(B, 1);
        long seen = changes(0).version();
        store(A, 2);
        bucket.restart();

        assertThat(changes(0).records()).extracting(Message::topic).containsExactly(B, A);
        assertThat(changes(seen).records()).extracting(Message::topic).containsExactly(A);
        assertThat(changes(changes(seen).version()).records()).isEmpty();
        assertThat(changes(seen).permanent()).isEqualTo(2);
    }

    @Test
    void manyRecordsAreReadInPages() {
        for (int i = 0; i < 30; i++) {
            store(A + i, 50_000);
        }
        List<Message> all = new ArrayList<>();
        Result.AdminChanges page = changes(0);
        assertThat(page.more()).isTrue();
        for (; page.more(); page = changes(page.version())) {
            all.addAll(page.records());
        }
        all.addAll(page.records());

        assertThat(all).extracting(Message::topic).hasSize(30).doesNotHaveDuplicates();
    }

    // [MQTT-4.7.2-1] [MQTT-4.7.3-2]
    @Test
    void noFilterOfAClientReachesARecord() {
        store(A, 1);

        for (String filter : List.of("#", "+/#", "+/user/a", "$/#", "$/+/+")) {
            assertThat(bucket.<Result.RetainedPage>runQuietly(new Command.ReadRetained(filter, ""))
                            .messages())
                    .as(filter)
                    .isEmpty();
        }
        assertThat(TopicFilters.isValid(AdminRecords.PREFIX + "#")).isFalse();
        assertThat(TopicFilters.isValidName(A)).isFalse();
    }

    @Test
    void recordsAndClientsDoNotShareTheirQuotas() {
        for (int i = 0; i < 5; i++) {
            assertThat(store(A + i, 40_000)).isNull();
        }
        assertThat(store("t/1", 20_000)).isNull();
        assertThat(store("t/2", 20_000)).isNull();
        assertThat(store("t/3", 1)).isEqualTo(QuotaReason.RETAINED_MESSAGES);
        assertThat(store("t/2", 40_000)).isEqualTo(QuotaReason.RETAINED_BYTES);
        assertThat(store(B, 1)).isNull();
    }

    @Test
    void recordsHaveALimitOfTheirOwn() {
        assertThat(store(A, 1)).isNull();
        assertThat(store(B, (int) AdminRecords.BYTES_MAX)).isEqualTo(QuotaReason.RETAINED_BYTES);
    }

    @Test
    void recordsStayInOnePartitionWithEveryPartitionCount() {
        for (int count : new int[] {1, 7, 31, 271}) {
            assertThat(Partitions.ofTopic(A, count)).isEqualTo(AdminRecords.PARTITION);
        }
    }

    @Test
    void spreadUsersAreCountedButAreNoChanges() {
        assertThat(store(AdminRecords.SPREAD_PREFIX + "a", 1)).isNull();
        assertThat(store(AdminRecords.SPREAD_PREFIX + "b", 1)).isNull();
        assertThat(store(AdminRecords.SPREAD_PREFIX + "b", 0)).isNull();
        bucket.restart();
        assertThat(changes(0).records()).isEmpty();
        assertThat(changes(AdminRecords.COUNT_SPREAD).permanent()).isOne();
        assertThat(IntStream.range(0, 999)
                        .map(i -> Partitions.ofTopic(AdminRecords.SPREAD_PREFIX + i, 31))
                        .distinct())
                .hasSize(31);
    }

    @Test
    void aFullNodeRejectsNewSpreadUsersButStillChangesAndDeletesThem() {
        String user = AdminRecords.SPREAD_PREFIX + "a";
        assertThat(store(user, 100)).isNull();
        bucket.room = MemoryPressure.NOTHING;
        assertThat(store(user + "2", 100)).isEqualTo(QuotaReason.NODE);
        assertThat(store(user, 200)).isNull();
        assertThat(store(user, 0)).isNull();
        assertThat(store(A, 100)).isNull();
    }

    @Test
    void aPartitionHoldsAtMost256MibOfSpreadUsers() {
        byte[] shared = new byte[(1 << 20) - 1_000];
        for (int i = 0; i < 256; i++) {
            assertThat(store(AdminRecords.SPREAD_PREFIX + i, shared)).isNull();
        }
        assertThat(store(AdminRecords.SPREAD_PREFIX + "next", shared)).isNotNull();
        assertThat(store(AdminRecords.SPREAD_PREFIX + 0, 0)).isNull();
        assertThat(store(AdminRecords.SPREAD_PREFIX + "next", shared)).isNull();
    }
}
