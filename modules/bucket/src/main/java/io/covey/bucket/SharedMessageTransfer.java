package io.covey.bucket;

import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;

/**
 * Transfers Shared Subscription messages into members' session queues, and returns them to their group if a member
 * cannot complete them.
 */
final class SharedMessageTransfer {
    /** The maximum number of messages returned per outbox entry, which keeps batches small. */
    static final int GIVE_BACK_MESSAGES_MAX = 64;

    /** The maximum bytes returned per outbox entry. A larger message gets an entry of its own. */
    private static final long GIVE_BACK_BYTES_MAX = 256 << 10;

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final DeduplicationTable origins;

    SharedMessageTransfer(MemoryAccount memoryAccount, SessionTable sessions, DeduplicationTable origins) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
        this.origins = origins;
    }

    Result handOver(SharedCommand.TransferToSession over, long nowMillis) {
        DeduplicationId origin = over.origin();
        // A retry must get the same result as the first attempt, or the message reaches two members or none. So a
        // rejection is recorded too, under a separate origin.
        DeduplicationId rejection = rejectionOf(origin);
        if (origins.isDuplicate(origin)) {
            return new Result.TransferResult(true, false, -1, List.of());
        }
        SessionState session = sessions.find(over.clientId());
        DurableState durable =
                session == null || session.incarnation() != over.incarnation() ? null : session.durable();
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
                || !over.isOrdered()
                        && memoryAccount.checkSessionQuota(over.message().sizeBytes()) != null) {
            return refused(rejection, false, -1, nowMillis);
        }
        origins.record(origin, nowMillis);
        share.setOrdered(over.isOrdered());
        return new Result.TransferResult(true, false, -1, queue(over.message(), durable, subscriber, share, nowMillis));
    }

    /** Returns the origin under which a bucket records that it has rejected a transfer. */
    static DeduplicationId rejectionOf(DeduplicationId origin) {
        return new DeduplicationId(origin.source() + "!", origin.incarnation(), origin.number(), origin.floor());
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
            durable.queue().reportExpired(message);
            share.countCompleted();
            return List.of();
        }
        Subscription subscription = subscriber.subscription();
        QoS granted = message.qos().min(subscription.qos()); // [MQTT-4.8.2-3]
        // If the client has lowered its subscription to QoS 0 since, it gets this message at QoS 1.
        QoS qos = granted == QoS.AT_MOST_ONCE ? QoS.AT_LEAST_ONCE : granted;
        boolean retain = message.retain() && subscription.retainAsPublished(); // [MQTT-3.3.1-12] [MQTT-3.3.1-13]
        QueuedMessage entry = new QueuedMessage(new RefCountedMessage(message), qos, retain, subscriber.ids(), share);
        long sequence = durable.queue().add(entry, session.window());
        durable.queue().traceQueued(message, sequence != 0);
        ShardAddress owner = session.owner();
        if (sequence == 0 || owner == null) {
            sessions.reschedule(session);
            return List.of();
        }
        List<Result.Recipient> deliveries = new ArrayList<>(1);
        deliveries.add(new Result.Recipient(
                owner, session.clientId(), session.epoch(), sequence, qos, retain, entry.subscriptionIds()));
        return deliveries;
    }

    /**
     * Returns unsent messages to their groups after a disconnect. Sent messages stay queued for the client's next
     * connection, except the QoS 1 messages of an ordered group, whose later messages wait for them.
     */
    static void returnUnsent(DurableState durable, Outbox outbox) {
        if (!durable.hasShares()) {
            return;
        }
        for (SharedSubscriptionState share : durable.shares()) {
            List<Message> messages = new ArrayList<>();
            if (share.isOrdered()) {
                durable.queue().takeDispatchedQos1(share, messages);
            }
            durable.queue().takeWaiting(share, messages);
            share.countReturned(messages.size());
            if (!messages.isEmpty()) {
                returnToGroup(durable, share, messages, false, outbox);
            }
        }
    }

    /**
     * Leaves all groups when the session is deleted, and returns its unsent messages and unacknowledged QoS 1 messages
     * to them [MQTT-4.8.2-5].
     */
    static void returnAll(DurableState durable, Outbox outbox) {
        if (!durable.hasShares()) {
            return;
        }
        for (SharedSubscriptionState share : durable.shares()) {
            List<Message> messages = new ArrayList<>();
            durable.queue().listDispatchedQos1(share, messages);
            durable.queue().takeWaiting(share, messages);
            returnToGroup(durable, share, messages, true, outbox);
        }
    }

    /**
     * Returns messages to their group in chunks. The newest chunk goes first, because the group puts each chunk at the
     * front of its queue.
     */
    private static void returnToGroup(
            DurableState durable, SharedSubscriptionState share, List<Message> messages, boolean left, Outbox outbox) {
        int end = messages.size();
        do {
            int begin = end;
            long bytes = 0;
            while (begin > 0 && end - begin < GIVE_BACK_MESSAGES_MAX) {
                bytes += messages.get(begin - 1).sizeBytes();
                if (begin < end && bytes > GIVE_BACK_BYTES_MAX) {
                    break;
                }
                begin--;
            }
            outbox.add(new OutboxEffect.ReturnToGroup(
                    share.filter(),
                    durable.clientId(),
                    durable.incarnation(),
                    List.copyOf(messages.subList(begin, end)),
                    left));
            end = begin;
        } while (end > 0);
    }
}
