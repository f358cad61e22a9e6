package io.covey.bucket.session;

import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.SharedSubscriptionState;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;

/** Returns Shared Subscription messages to their group if a session cannot complete them. */
public final class SharedMessageReturn {
    /** The maximum number of messages returned per outbox entry, which keeps batches small. */
    public static final int GIVE_BACK_MESSAGES_MAX = 64;

    /** The maximum bytes returned per outbox entry. A larger message gets an entry of its own. */
    private static final long GIVE_BACK_BYTES_MAX = 256 << 10;

    private SharedMessageReturn() {}

    /**
     * Returns unsent messages to their groups after a disconnect. Sent messages stay queued for the client's next
     * connection, except the QoS 1 messages of an ordered group, whose later messages wait for them.
     *
     * @param lent whether groups lend their messages. An ordered one then waits for the session's QoS 2 messages
     */
    static void returnUnsent(DurableState durable, Outbox outbox, boolean lent) {
        if (!durable.hasShares()) {
            return;
        }
        for (SharedSubscriptionState share : durable.shares()) {
            List<Message> messages = new ArrayList<>();
            if (share.isOrdered()) {
                durable.queue().scans().takeDispatchedQos1(share, messages);
            }
            durable.queue().scans().takeWaiting(share, !lent || !share.isOrdered(), messages);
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
            durable.queue().scans().listDispatchedQos1(share, messages);
            durable.queue().scans().takeWaiting(share, true, messages);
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
