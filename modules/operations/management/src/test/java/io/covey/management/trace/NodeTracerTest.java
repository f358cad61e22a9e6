package io.covey.management.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class NodeTracerTest {
    private final Message message =
            new Message("a", new byte[1], QoS.AT_LEAST_ONCE, true, Properties.EMPTY, 0, Message.NEVER);
    private final List<String> steps = new ArrayList<>();
    private final NodeTracer tracer = new NodeTracer(0, false, new NodeTracer.Sink() {
        @Override
        public boolean takesTopic(String topic) {
            return true;
        }

        @Override
        public void accept(TraceStep step) {
            steps.add(String.join(
                    " | ",
                    step.kind().word(),
                    step.clientId(),
                    step.reason(),
                    step.words().replace("{}", step.detail())));
        }
    });

    @Test
    void aRejectionIsNoDrop() {
        tracer.retained("c", message, QuotaReason.RETAINED_BYTES);
        tracer.stored("c", message, 0, QuotaReason.QUEUE);

        assertThat(steps)
                .containsExactly(
                        "refused | c | retained_bytes | rejected: the retained_bytes limit is reached",
                        "refused | c | queue | rejected: the queue limit is reached");
    }

    @Test
    void anUpdateThatIsNotRetainedShowsTheDeletionOfTheOldValue() {
        tracer.droppedFromQueue("$retained", message, DropReason.RETAINED_DELETED);
        tracer.notRetained("c", message, DropReason.RETAINED_FULL);

        assertThat(steps).hasSize(2);
        assertThat(steps.get(0))
                .startsWith("dropped | $retained | retained_deleted | dropped: the topic's old retained message");
        assertThat(steps.get(1)).isEqualTo("dropped | c | retained_full | published, but not retained");
    }

    @Test
    void anOperatorsDeletionIsOneStepWithItsCount() {
        tracer.deleted("c", 12);

        assertThat(steps).containsExactly("dropped | c | deleted | dropped: an operator deleted 12 messages");
    }
}
