package io.covey.broker.publish;

import io.covey.broker.lane.Lanes;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import io.covey.protocol.topic.SparkplugMetrics;

/**
 * Keeps the wills and delayed messages that the ACL denies when they are due, as dead letters of their users. Bounded by
 * the outboxes, whose entries stay until the letters are stored. Confined to the shard's event loop.
 */
public final class DueDenials {
    private final EventLoop loop;
    private final Admission admission;
    private final Lanes lanes;

    public DueDenials(EventLoop loop, Admission admission, Lanes lanes) {
        this.loop = loop;
        this.admission = admission;
        this.lanes = lanes;
    }

    /**
     * Completes a result of {@link Admission#admitDue} that has a violation. Its owner must still know it.
     *
     * @param message the message of the outbox entry, which no feature has stamped
     * @param done runs in a later call of the event loop, once the message is a dead letter or was dropped
     */
    public void settle(Publication rejected, Message message, String subject, Runnable done) {
        if (!Violation.DENIED.equals(rejected.violation)) {
            loop.atEndOfTurn(done);
            return;
        }
        SinkInput sender = rejected.owner.sinkInput(rejected);
        MessageLetter letter = new MessageLetter(
                "the " + (rejected.source == MessageSource.WILL ? "will" : "delayed message")
                        + " was not authorized when it was due",
                message,
                sender.clientId(),
                sender.identity(),
                sender.peerAddress(),
                SparkplugMetrics.NONE,
                subject);
        DeclarationCommand.AppendDeadLetter append = admission.deniedLetter(rejected, letter);
        lanes.lane(lanes.partitionOfClient(append.queue())).submit(append, true, result -> {
            if (!(result instanceof Result.Done)) {
                throw new IllegalStateException("unexpected result for a denied message that is due: " + result);
            }
            loop.atEndOfTurn(done);
        });
    }
}
