package io.covey.bucket.group;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SharedSubscriptionState;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.session.Subscriber;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Transfers Shared Subscription messages into members' session queues. */
public final class SharedMessageTransfer {

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final DeduplicationTable origins;

    public SharedMessageTransfer(MemoryAccount memoryAccount, SessionTable sessions, DeduplicationTable origins) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
        this.origins = origins;
    }

    public Result handOver(SharedCommand.TransferToSession over, long nowMillis) {
        DeduplicationId origin = over.origin();
        // A retry must get the same result as the first attempt, or the message reaches two members or none. So a
        // rejection is recorded too, under a separate origin.
        DeduplicationId rejection = origin.rejection();

        SessionState session = sessions.find(over.clientId());
        DurableState durable =
                session == null || session.incarnation() != over.incarnation() ? null : session.durable();
        if (origins.isDuplicate(origin)) {
            return taken(durable, List.of());
        }
        Subscriber subscriber = durable == null ? null : durable.subscriber(over.filter());
        SharedSubscriptionState share = durable == null ? null : durable.share(over.filter());
        if (session == null || durable == null || subscriber == null || share == null) {
            return refused(rejection, true, -1, nowMillis);
        }
        if (session.owner() == null) {
            return refused(rejection, false, session.epoch(), nowMillis); // another member may have a connection
        }
        if (over.isOrdered() && over.orderedEpoch() != session.epoch()) {
            // The earlier connection may have returned older messages, which this one must not overtake.
            return refused(rejection, false, over.orderedEpoch(), nowMillis);
        }
        // An ordered message is exempt from the quota, since the next one might fit and overtake it.
        if (origins.isDuplicate(rejection)
                || memoryAccount.lendsGroupMessages() && !durable.queue().hasPacketIdsFor(share)
                || !over.isOrdered()
                        && memoryAccount.checkSessionQuota(over.message().sizeBytes()) != null) {
            return refused(rejection, false, -1, nowMillis);
        }
        origins.record(origin, nowMillis);
        share.setOrdered(over.isOrdered());
        return taken(durable, queue(over.message(), durable, subscriber, share, nowMillis));
    }

    private Result taken(@Nullable DurableState durable, List<Result.Recipient> recipients) {
        long nextSequence = durable != null && memoryAccount.lendsGroupMessages()
                ? durable.queue().nextSequence()
                : -1;
        return new Result.TransferResult(true, false, nextSequence, recipients);
    }

    private Result refused(DeduplicationId rejection, boolean gone, long offlineEpoch, long nowMillis) {
        if (!origins.isDuplicate(rejection)) {
            origins.record(rejection, nowMillis);
        }
        return new Result.TransferResult(false, gone, offlineEpoch, List.of());
    }

    /**
     * Queues the message even if the queue is full, since the member's window in the group already bounds such
     * messages.
     */
    private List<Result.Recipient> queue(
            Message message,
            DurableState durable,
            Subscriber subscriber,
            SharedSubscriptionState share,
            long nowMillis) {
        SessionState session = durable.session();
        // An ordered group waits for the count, which is reported when the connection drops the expired message.
        if (message.isExpired(nowMillis) && !share.isOrdered()) { // [MQTT-3.3.2-5]
            memoryAccount.outcomes().record("", share.filter(), message, DropReport.Cause.MESSAGE_EXPIRED.reason());
            durable.queue().drops().reportExpired(message.withTracking(false));
            share.countCompleted();
            sessions.connections().changed(session);
            return List.of();
        }
        Subscription subscription = subscriber.subscription();
        QoS granted = message.qos().min(subscription.qos()); // [MQTT-4.8.2-3]
        // If the client has lowered its subscription to QoS 0 since, it gets this message at QoS 1.
        QoS qos = granted == QoS.AT_MOST_ONCE ? QoS.AT_LEAST_ONCE : granted;
        boolean retain = message.retain() && subscription.retainAsPublished(); // [MQTT-3.3.1-12] [MQTT-3.3.1-13]
        QueuedMessage entry = new QueuedMessage(new RefCountedMessage(message), qos, retain, subscriber.ids(), share);
        long sequence = memoryAccount.lendsGroupMessages()
                ? durable.queue().addDispatched(entry, share)
                : durable.queue().add(entry, session.window());
        durable.queue().traceQueued(message, sequence != 0);
        ShardAddress owner = session.owner();
        sessions.reschedule(session); // a dispatched message has a deadline too, if it may end as unconfirmed
        if (sequence == 0 || owner == null) {
            return List.of();
        }
        List<Result.Recipient> deliveries = new ArrayList<>(1);
        deliveries.add(new Result.Recipient(
                owner, session.clientId(), session.epoch(), sequence, qos, retain, entry.subscriptionIds()));
        return deliveries;
    }
}
