package io.covey.bucket.eviction;

import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueueRotation;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Deletes the letters of deleted users from the queue of invalid messages. Runs on disk do not count their letters by
 * user, so a spilled queue is rotated once. Its epoch fences the steps: if anything else moved letters between them, the
 * rotation could miss some.
 */
public final class UserLetterPurge {
    private UserLetterPurge() {}

    /** Applies {@link MaintenanceCommand.PurgeUserLetters}. */
    public static Result apply(MaintenanceCommand.PurgeUserLetters purge, SessionTable sessions) {
        SessionState session = sessions.find(MessageLetter.INVALID_QUEUE);
        DurableState durable = session == null ? null : session.durable();
        if (session == null || durable == null || durable.queue().messages() == 0) {
            return new Result.UserLettersPurged(0, 0, 0);
        }
        boolean first = purge.epoch() == 0;
        if (session.owner() != null || session.isMoving() || (!first && purge.epoch() != session.epoch())) {
            return EmptyResults.FENCED;
        }
        Set<String> users = new HashSet<>(purge.users());
        Predicate<Message> unwanted = entry -> isOf(users, entry);
        DeliveryQueue queue = durable.queue();
        int purged;
        long remaining = 0;
        if (first && queue.backlog().spilled() == null) {
            purged = TenantMaintenance.purgeInMemory(queue, unwanted);
        } else {
            long wanted = first ? queue.messages() : purge.remaining();
            QueueRotation rotation = new QueueRotation(queue, unwanted, UnaryOperator.identity());
            rotation.run(wanted);
            if (rotation.examined() == 0) {
                return new Result.QueueOnDisk();
            }
            purged = rotation.deleted();
            remaining = wanted - rotation.examined();
        }
        sessions.renewEpoch(session);
        sessions.reschedule(session);
        return new Result.UserLettersPurged(purged, remaining, session.epoch());
    }

    private static boolean isOf(Set<String> users, Message entry) {
        MessageLetter letter = MessageLetter.decode(entry);
        return letter != null
                && !letter.identity().user().isEmpty()
                && users.contains(Namespace.containing(letter.clientId())
                        .id(letter.identity().user()));
    }
}
