package io.covey.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.numbering.TimeScale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PublishDeduplicatorTest {
    private final PublishDeduplicator deduplicator = new PublishDeduplicator();

    private boolean isDuplicate(long incarnation, long millis) {
        long number = TimeScale.PUBLISH.numberAt(millis);
        return deduplicator.isDuplicate(DeduplicationId.ofClient("publisher", incarnation, number, number));
    }

    private static DeduplicationId first(String publisher, long floor) {
        return DeduplicationId.ofClient(publisher, 1, 1, floor);
    }

    @Test
    void anUnfinishedPublishOutlastsAnyNumberOfFinishedOnes() {
        assertThat(deduplicator.isDuplicate(first("interrupted", 1))).isFalse();

        for (int i = 0; i < 5 * PublishDeduplicator.FINISHED_MAX; i++) {
            assertThat(deduplicator.isDuplicate(first("device" + i, 1))).isFalse();
            deduplicator.isDuplicate(first("device" + i, 2));
        }

        assertThat(deduplicator.isDuplicate(first("interrupted", 1))).isTrue();
    }

    @Test
    void unfinishedPublishesAreChargedAndBounded() {
        long extraMax = 8 << 20;
        AtomicLong charged = new AtomicLong();
        PublishDeduplicator large = new PublishDeduplicator(() -> extraMax, charged::addAndGet);

        IntStream.range(0, 25_000).forEach(i -> large.isDuplicate(first("device" + i, 1)));
        assertThat(large.isDuplicate(first("device0", 1))).isTrue();
        IntStream.range(25_000, 50_000).forEach(i -> large.isDuplicate(first("device" + i, 1)));
        assertThat(charged.get()).isBetween(extraMax / 2, extraMax);

        IntStream.range(0, 50_000).forEach(i -> large.isDuplicate(first("device" + i, 2)));
        assertThat(charged).hasValue(0);
    }

    @Test
    void aLatePublishOfAReplacedSessionIsADuplicate() {
        assertThat(isDuplicate(6, 2)).isFalse();

        assertThat(isDuplicate(5, 1)).isTrue();
        assertThat(isDuplicate(6, 2)).isTrue();
    }

    @Test
    void aReplacedSessionThatReturnsAfterALossIsDeliveredOnce() {
        assertThat(isDuplicate(6, 2)).isFalse();

        assertThat(isDuplicate(5, 3)).isFalse();
        assertThat(isDuplicate(5, 3)).isTrue();
    }
}
