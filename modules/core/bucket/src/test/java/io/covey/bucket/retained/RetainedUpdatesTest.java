package io.covey.bucket.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Updates of retained messages at each limit. */
@NullMarked
class RetainedUpdatesTest {
    private static final String LARGE = "x".repeat(5_000);

    private enum Limit {
        RETAINED_BYTES(QuotaReason.RETAINED_BYTES),
        MEMORY_SHARE(QuotaReason.RETAINED_BYTES),
        BUCKET(QuotaReason.BUCKET),
        NODE(QuotaReason.NODE),
        TENANT(QuotaReason.TENANT);

        private final QuotaReason reason;

        Limit(QuotaReason reason) {
            this.reason = reason;
        }
    }

    private final TestBucket bucket = new TestBucket();
    private boolean atQuota;

    /** Stores "ON", and then lowers a limit to what is in use. */
    private void fill(Limit limit) {
        assertThat(store("switch", "ON", OnRejection.KEEP_OLD, null).refused()).isNull();
        long bytes = bucket.owner.statistics().retained().bytes();
        switch (limit) {
            case RETAINED_BYTES -> bucket.active = BucketLimits.DEFAULT.withCounts(10, 10, bytes);
            case MEMORY_SHARE -> bucket.active = BucketLimits.DEFAULT.withExhaustedShares(MemoryShare.RETAINED.bit());
            case BUCKET ->
                bucket.active = BucketLimits.builder().bucketBytesMax(bytes).build();
            case NODE -> bucket.room = MemoryPressure.SESSIONS;
            case TENANT -> atQuota = true;
        }
    }

    private Result.RetainedStored store(
            String topic, String text, OnRejection onRejection, @Nullable DeduplicationId origin) {
        Message message = bucket.message(topic, text, QoS.AT_LEAST_ONCE, true, Message.NEVER);
        return bucket.run(new Command.StoreRetained(message, origin, atQuota, onRejection));
    }

    private List<String> values() {
        Result.RetainedPage page = bucket.run(new Command.ReadRetained("#", ""));
        return page.messages().stream().map(TestBucket::text).toList();
    }

    @ParameterizedTest
    @EnumSource(Limit.class)
    void aSmallUpdateFitsWhereANewTopicDoesNot(Limit limit) {
        fill(limit);

        Result.RetainedStored added = store("new", "1", OnRejection.DELETE_OLD, null);
        assertThat(added.refused()).isEqualTo(limit.reason);
        assertThat(added.deletedOld()).isFalse();
        assertThat(store("switch", "OFF", OnRejection.DELETE_OLD, null).refused())
                .isNull();
        assertThat(values()).containsExactly("OFF");
    }

    @ParameterizedTest
    @EnumSource(names = {"BUCKET", "NODE"})
    void aPublisherThatSeesTheRejectionDoesNotUseTheReserveOfSessions(Limit limit) {
        fill(limit);

        assertThat(store("switch", "OFF", OnRejection.KEEP_OLD, null).refused()).isEqualTo(limit.reason);
        assertThat(values()).containsExactly("ON");
    }

    @ParameterizedTest
    @EnumSource(names = {"RETAINED_BYTES", "BUCKET", "NODE"})
    void format13HasNoReserveForUpdates(Limit limit) {
        bucket.format = ReplayedFormat.RETAINED_UPDATES - 1;
        fill(limit);

        assertThat(store("switch", "OFF", OnRejection.KEEP_OLD, null).refused()).isEqualTo(limit.reason);
        assertThat(values()).containsExactly("ON");
    }

    @ParameterizedTest
    @EnumSource(Limit.class)
    @DisplayName("[MQTT-3.3.1-5] only a rejection that the publisher does not see deletes the old value")
    void theOldValueIsDeletedAsTheLastResort(Limit limit) {
        fill(limit);

        assertThat(store("switch", LARGE, OnRejection.KEEP_OLD, null).deletedOld())
                .isFalse();
        assertThat(values()).containsExactly("ON");
        Result.RetainedStored rejected = store("switch", LARGE, OnRejection.DELETE_OLD, null);
        assertThat(rejected.refused()).isEqualTo(limit.reason);
        assertThat(rejected.deletedOld()).isTrue();
        assertThat(values()).isEmpty();
        assertThat(bucket.owner.statistics().retained().bytes()).isZero();
    }

    @ParameterizedTest
    @EnumSource(Limit.class)
    void aPublisherThatSeesOtherRejectionsDeletesOnlyAtARetainedLimit(Limit limit) {
        fill(limit);

        store("switch", LARGE, OnRejection.DELETE_OLD_AT_RETAINED_LIMIT, null);
        assertThat(values()).hasSize(limit.reason == QuotaReason.RETAINED_BYTES ? 0 : 1);
    }

    @Test
    void aDuplicateDoesNotDeleteALaterValue() {
        fill(Limit.TENANT);
        DeduplicationId origin = DeduplicationId.ofClient("device", 1, 1, 0);
        store("switch", LARGE, OnRejection.DELETE_OLD, origin);
        atQuota = false;
        store("switch", "later", OnRejection.KEEP_OLD, null);
        atQuota = true;

        assertThat(store("switch", LARGE, OnRejection.DELETE_OLD, origin).deletedOld())
                .isFalse();
        assertThat(values()).containsExactly("later");
    }
}
