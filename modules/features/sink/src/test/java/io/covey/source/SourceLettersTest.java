package io.covey.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.tenant.Remainder;
import io.covey.protocol.Message;
import io.covey.source.log.SourceRecord;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NullMarked
@Tag("slow")
class SourceLettersTest {
    @Test
    void theReceiversFollowWhatTheLastReleaseReads() {
        SourceRecord record = new SourceRecord("commands", 1, 2, 3, null, new byte[] {4}, List.of());
        Step step = new Step(0, record, Step.WHOLE_RECORD, null, "full");
        Step.Receivers receivers = new Step.Receivers(
                "t", new Remainder(7, List.of(new Remainder.InBucket(5, List.of("$share/g/t"))), List.of()));

        Message plain = SourceLetters.encode(step);
        Message letter = SourceLetters.encode(step.onlyFor(receivers));

        assertThat(letter.payload()).startsWith(plain.payload());
        assertThat(SourceLetters.decode(plain)).extracting("missing").isNull();
        assertThat(SourceLetters.decode(letter)).extracting("missing").isEqualTo(receivers);
        assertThat(SourceLetters.describe(letter).receivers()).isEqualTo("the subscribers in partition 5, $share/g/t");
    }
}
