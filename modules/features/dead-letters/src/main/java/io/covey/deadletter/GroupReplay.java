package io.covey.deadletter;

import io.covey.broker.sink.SinkPort;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Issuer;
import java.util.ArrayList;
import java.util.List;

/** Moves a group's dead letters back to its queue, exactly once. Confined to the event loop of its port. */
final class GroupReplay extends SinkQueueReplay {
    private static final int RECEIVE_MAXIMUM = 256;
    private static final long STEP_BYTES_MAX = 1 << 20;

    private final String filter;
    private String source = "";

    /** The sequence after that of the last moved letter. */
    private long watermark;

    GroupReplay(DeadLetterQueueId queue, long max, SinkPort port) {
        super(port, queue, max, RECEIVE_MAXIMUM);
        this.filter = queue.name();
    }

    @Override
    public void opened(long incarnation, long epoch) {
        source = Issuer.QUEUE.source(listing().id() + "/" + listing().token() + "/" + incarnation);
    }

    @Override
    protected void replay(int count) {
        List<GroupDeadLetter> step = new ArrayList<>();
        long bytes = 0;
        for (Letter letter : letters) {
            step.add(GroupDeadLetter.ofStored(letter.message()));
            bytes += letter.message().sizeBytes();
            if (step.size() == count || bytes >= STEP_BYTES_MAX) {
                break;
            }
        }
        watermark = letters.element().sequence();
        port.replayToGroup(new DeclarationCommand.ReplayDeadLetters(filter, source, watermark, step), this::appended);
    }

    private void appended(Result result) {
        if (!(result instanceof Result.Appended appended)) {
            fail("the group has no member and is not declared");
            return;
        }
        expired += appended.dropped();
        watermark += appended.matched();
        QuotaReason rejection = appended.refused();
        String failure = rejection == QuotaReason.QUEUE ? "the group is full" : "the group's partition or node is full";
        acknowledge(appended.matched(), rejection == null ? "" : failure);
    }

    @Override
    protected void close(Runnable done) {
        super.close(() -> {
            port.finishReplay(filter, new Command.AdvanceWatermark(source, 0, watermark));
            done.run();
        });
    }
}
