package io.covey.broker.delivery;

import io.covey.broker.lane.Lanes;
import io.covey.bucket.chunk.ChunkFormat;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.SessionKind;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Executes an {@link OutboxEffect.MoveMessages}: appends its messages to the target, and reports the result to the
 * source. Several shards may do so concurrently. Confined to the shard's event loop.
 */
public final class MoveDelivery {
    private static final int[] NO_IDS = {};

    private final Lanes lanes;
    private final QueueLoads loads;

    /** How a step of a move has ended. If the target has rejected its messages, they are back in the source's queue. */
    public enum Status {
        APPENDED,
        FULL,
        NO_QUEUE,
        /** Another shard has finished the step, and the target no longer records with which result. */
        UNKNOWN
    }

    public MoveDelivery(Lanes lanes, QueueLoads loads) {
        this.lanes = lanes;
        this.loads = loads;
    }

    /** Executes an entry. {@code done} runs when the source's bucket has removed it. */
    public void deliver(OutboxEntry entry, Consumer<Status> done) {
        OutboxEffect.MoveMessages move = (OutboxEffect.MoveMessages) entry.effect();
        int source = lanes.partitionOfClient(move.from());
        DeduplicationId origin = DeduplicationId.ofOutbox(source, entry);
        Command append = new MaintenanceCommand.AppendMoved(move.to(), forTarget(move), origin);
        submit(lanes.partitionOfClient(move.to()), append, appended -> {
            Status status = statusOf(appended);
            Command finish = new MaintenanceCommand.FinishMove(entry.number(), status == Status.APPENDED);
            submit(source, finish, finished -> done.accept(status));
        });
    }

    private void submit(int partition, Command command, Consumer<Result> next) {
        lanes.lane(partition).submit(command, true, result -> {
            if (result instanceof Result.QueuesLoaded loaded) {
                loads.notifyConsumers(loaded);
            }
            next.accept(result);
        });
    }

    private static Status statusOf(Result appended) {
        if (appended instanceof Result.QueuesLoaded) {
            return Status.APPENDED;
        }
        if (appended instanceof Result.Done) {
            return Status.UNKNOWN;
        }
        return appended instanceof Result.QuotaExceeded ? Status.FULL : Status.NO_QUEUE;
    }

    /**
     * Returns the entries without their send state. In an adoption, they keep their Packet Identifiers and get the tenant's
     * prefix. Only messages in flight keep their Subscription Identifiers, because only an adoption moves them, with the
     * subscriptions.
     */
    private static List<SpilledEntry> forTarget(OutboxEffect.MoveMessages move) {
        List<SpilledEntry> entries = new ArrayList<>();
        boolean ofDeadLetters = SessionKind.of(move.from()) == SessionKind.BRIDGE_DEAD_LETTERS;
        // A Packet Identifier means something only to the client that may have received it.
        boolean sameClient = Namespace.isScoped(move.to())
                && Namespace.containing(move.to()).id(move.from()).equals(move.to());
        for (SpilledEntry entry : move.entries()) {
            Message own = ofDeadLetters ? unwrap(entry.message()) : entry.message();
            Message message = Namespace.isScoped(move.from())
                    ? own
                    : Namespace.containing(move.to()).message(own);
            int[] ids = entries.size() < move.inFlight().size() ? entry.subscriptionIds() : NO_IDS;
            int flags =
                    ChunkFormat.flagsOf(entry.qos(), entry.retain(), false, sameClient ? entry.parkedPacketId() : 0);
            entries.add(new SpilledEntry(message, flags, ids, 0));
        }
        return entries;
    }

    /** Returns the message in a dead letter. Its new time gives it another deduplication id if it fails again. */
    private static Message unwrap(Message stored) {
        MessageLetter letter = MessageLetter.decode(stored);
        return letter == null
                ? stored
                : MessageLetter.forReplay(
                        letter.message(),
                        Math.max(stored.publishedAtMillis(), letter.message().publishedAtMillis() + 1));
    }
}
