package io.covey.source;

import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.deadletter.SinkQueueReplay;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Passes a source's dead letters through its current rule and templates, one at a time and exactly once. Those that
 * fail again go to the end of the queue. Confined to the event loop of its port.
 */
final class SourceReplay extends SinkQueueReplay implements StepRunner.Listener {

    private static final int RECEIVE_MAXIMUM = 16;

    private final Source source;
    private final Sources.Environment environment;

    private @Nullable StepRunner runner;

    private boolean failedAgain;

    SourceReplay(Source source, long max, SinkPort port, Sources.Environment environment) {
        super(port, Owner.SOURCES.named(source.settings().name), max, RECEIVE_MAXIMUM);
        this.source = source;
        this.environment = environment;
    }

    @Override
    public void opened(long incarnation, long epoch) {
        String numbering = source.settings().name + "/" + listing().token() + "/" + incarnation + "/"
                + source.settings().ruleFingerprint; // an interrupted replay may have had other rows
        runner = new StepRunner(source, port, numbering, true, this);
    }

    @Override
    protected void replay(int count) {
        Letter letter = letters.element();
        Step stored = SourceLetters.decode(letter.message());
        if (stored == null) {
            fail("a dead letter has an unknown format version");
            return;
        }
        RecordConverter.Context context = new RecordConverter.Context(
                environment.nodeName(),
                port.loop().clusterMillis(),
                environment.wallMillis().getAsLong(),
                environment.random());
        List<Step> steps = new ArrayList<>();
        SkipReason skipped = source.settings().converter.convert(stored.record(), letter.sequence(), context, steps);
        if (stored.row() != Step.WHOLE_RECORD) { // the other rows have been published, or have their own letters
            steps.removeIf(step -> step.input() != null && Math.max(0, step.row()) != stored.row());
            steps.replaceAll(
                    step -> new Step(step.number(), step.record(), stored.row(), step.input(), step.failure()));
        }
        Step.Receivers missing = stored.missing();
        if (missing != null && steps.size() == 1) { // on another topic, the message is new to all receivers
            SinkInput input = steps.get(0).input();
            steps.set(
                    0,
                    steps.get(0)
                            .onlyFor(
                                    input == null || input.message().topic().equals(missing.topic()) ? missing : null));
        }
        expired += skipped == SkipReason.EXPIRED ? 1 : 0;
        filtered += steps.isEmpty() && skipped != SkipReason.EXPIRED ? 1 : 0;
        failedAgain = false;
        // The time of the letter keeps the ids growing if the queue is rolled back and reuses its sequence numbers.
        Objects.requireNonNull(runner).run(steps, letter.message().publishedAtMillis());
    }

    @Override
    public void deadLettered() {
        failedAgain = true;
    }

    @Override
    public void blocked(Step step, String reason) {
        fail(reason);
    }

    @Override
    public void advanced(@Nullable Step next) {
        if (next == null && !isDone()) {
            failed += failedAgain ? 1 : 0;
            acknowledge(1, "");
        }
    }

    @Override
    protected void close(Runnable done) {
        if (runner != null) {
            runner.stop(() -> {});
        }
        super.close(done);
    }
}
