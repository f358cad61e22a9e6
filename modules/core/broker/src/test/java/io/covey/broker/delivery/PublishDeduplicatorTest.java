package io.covey.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.numbering.TimeScale;
import org.junit.jupiter.api.Test;

class PublishDeduplicatorTest {
    private final PublishDeduplicator deduplicator = new PublishDeduplicator();

    private boolean isDuplicate(long incarnation, long millis) {
        long number = TimeScale.PUBLISH.numberAt(millis);
        return deduplicator.isDuplicate(DeduplicationId.ofClient("publisher", incarnation, number, number));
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
