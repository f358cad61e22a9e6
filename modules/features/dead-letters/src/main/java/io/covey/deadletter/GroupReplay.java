package io.covey.deadletter;

import io.covey.broker.sink.SinkPort;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.GroupDeadLetter;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Issuer;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.List;

/** Moves a declared group's dead letters back to its queue, exactly once. Confined to the event loop of its port. */
final class GroupReplay extends SinkQueueReplay {

    private static final int RECEIVE_MAXIMUM = 256;
    private static final long STEP_BYTES_MAX = 1 << 20;
    private static final int FETCH_MICROS = 1_000_000;

    private final String filter;
    private final ArrayDeque<Message> letters = new ArrayDeque<>();
    private String source = "";
    private long firstSequence;

    /** How many letters the step that waits for some may move, or 0 if none waits. */
    private long awaited;

    GroupReplay(String filter, long max, SinkPort port) {
        super(port, GroupDeclaration.deadLetterQueue(filter), max);
        this.filter = filter;
    }

    @Override
    public void opened(long incarnation, long epoch) {
        source = Issuer.QUEUE.source(listing().id() + "/" + listing().token() + "/" + incarnation);
    }

    @Override
    public void received(long sequence, Message message) {
        firstSequence = letters.isEmpty() ? sequence : firstSequence;
        letters.add(message);
        if (awaited > 0) {
            long remaining = awaited;
            awaited = 0;
            port.loop().atEndOfTurn(() -> move(remaining));
        }
    }

    @Override
    protected void move(long remaining) {
        if (result().isDone()) {
            return;
        }
        if (!letters.isEmpty()) {
            List<GroupDeadLetter> step = letters.stream()
                    .limit(Math.min(remaining, stepSize()))
                    .map(GroupDeadLetter::ofStored)
                    .toList();
            port.replayToGroup(
                    new DeclarationCommand.ReplayDeadLetters(filter, source, firstSequence, step), this::appended);
            return;
        }
        awaited = remaining;
        if (open(RECEIVE_MAXIMUM)) {
            fetchLater();
        }
    }

    private int stepSize() {
        int count = 0;
        long bytes = 0;
        for (Message letter : letters) {
            count++;
            bytes += letter.sizeBytes();
            if (bytes >= STEP_BYTES_MAX) {
                break;
            }
        }
        return count;
    }

    /** The notification of letters that were loaded from disk may be lost. */
    private void fetchLater() {
        var unused = port.loop().schedule(FETCH_MICROS, () -> {
            if (!result().isDone()) {
                reader().fetch();
                fetchLater();
            }
        });
    }

    private void appended(Result result) {
        if (!(result instanceof Result.Appended appended)) {
            fail("the group is no longer declared");
            return;
        }
        int count = appended.matched();
        expired += appended.dropped();
        if (count > 0) {
            reader().acknowledge(firstSequence, firstSequence + count - 1);
            firstSequence += count;
            for (int i = 0; i < count; i++) {
                letters.remove();
            }
        }
        QuotaReason rejection = appended.refused();
        String failure = rejection == QuotaReason.QUEUE ? "the group is full" : "the group's partition or node is full";
        moved(count, rejection == null ? "" : failure);
    }

    @Override
    protected void close(Runnable done) {
        super.close(() -> {
            port.finishReplay(filter, new Command.AdvanceWatermark(source, 0, firstSequence));
            done.run();
        });
    }
}
