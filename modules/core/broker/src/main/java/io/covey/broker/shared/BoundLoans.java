package io.covey.broker.shared;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedStrategy;
import io.covey.connection.delivery.LentDeliveries;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lent messages that one member receives at QoS 0 or 2. Each is bound to the member before it is sent, so that no
 * other member gets it after a failure [MQTT-4.8.2-4] [MQTT-4.8.2-5]. For QoS 2 and a persistent session, that is a
 * transfer into its queue. The group's outbox has the same transfer, in case this node fails.
 * Confined to the shard's event loop.
 */
final class BoundLoans {
    /** How many messages may wait for unsent ones before those of other keys wait too. */
    private static final int LOOKAHEAD = 256;

    /** The messages that are not sent yet, in order. */
    final ArrayDeque<LentMessage> unsent = new ArrayDeque<>(1);

    /** The messages that the session has sent. Their loans keep their keys locked. */
    private final ArrayDeque<LentMessage> inSession = new ArrayDeque<>(1);

    private final GroupConsumer consumer;
    private final GroupMember connection;
    private final GroupConsumers shard;

    BoundLoans(GroupConsumer consumer, GroupMember connection, GroupConsumers shard) {
        this.consumer = consumer;
        this.connection = connection;
        this.shard = shard;
    }

    /**
     * Returns the first message that overtakes none with its key, or null. One at QoS 1 would overtake the unsent ones.
     */
    @Nullable
    LentMessage nextSendable(ArrayDeque<LentMessage> waiting, QoS granted) {
        LentMessage first = waiting.element();
        if (unsent.isEmpty() || canFollow(first, granted)) {
            return first;
        }
        BitSet pending = new BitSet();
        BitSet skipped = new BitSet();
        unsent.forEach(each -> pending.set(each.slot));
        Iterator<LentMessage> candidates = waiting.iterator();
        for (int i = 0; i < LOOKAHEAD && candidates.hasNext(); i++) {
            LentMessage next = candidates.next();
            if (next.slot == SharedStrategy.SLOTS || pending.get(SharedStrategy.SLOTS)) {
                return null;
            }
            if (!skipped.get(next.slot) && (!pending.get(next.slot) || canFollow(next, granted))) {
                return next;
            }
            skipped.set(next.slot);
        }
        return null;
    }

    /** Returns whether a message takes the same path as the unsent ones. */
    private boolean canFollow(LentMessage lent, QoS granted) {
        QoS qos = lent.message.qos().min(granted);
        return qos != QoS.AT_LEAST_ONCE
                && (!isTransferred(qos) || unsent.stream().allMatch(LentMessage::isTransferred));
    }

    private boolean isTransferred(QoS qos) {
        return qos == QoS.EXACTLY_ONCE && connection.persistent();
    }

    /** Returns whether a message of the session's queue is one whose transfer was authorized here. */
    boolean isTransferring(Message message) {
        return unsent.stream()
                .anyMatch(each -> each.isTransferred()
                        && each.message.topic().equals(message.topic())
                        && each.message.publishedAtMillis() == message.publishedAtMillis());
    }

    void begin(LentMessage message, Delivery delivery) {
        message.delivery = isTransferred(delivery.qos()) ? null : delivery;
        unsent.add(message);
        message.feed.begin(message);
    }

    /** Continues with messages that their queue has recorded as begun. */
    void begun(List<LentMessage> messages, Result.Settled.Outcome outcome) {
        long number = outcome.firstTransfer();
        for (LentMessage message : messages) {
            if (message.isTransferred()) {
                transfer(message, number++, outcome);
            } else {
                message.state = LentMessage.State.BOUND;
            }
        }
    }

    private void transfer(LentMessage lent, long number, Result.Settled.Outcome outcome) {
        QueueName queue = lent.feed.queue();
        int partition = queue.partition(shard.lanes.count());
        DeduplicationId origin = DeduplicationId.ofOutbox(partition, number, outcome.lowestTransfer());
        Command transfer = new SharedCommand.TransferToSession(
                queue.name(),
                connection.clientId(),
                connection.session().incarnation(),
                lent.message,
                origin,
                outcome.orderedEpoch());
        connection.session().lane().submit(transfer, true, response -> {
            Result.TransferResult result = (Result.TransferResult) response;
            if (result.taken()
                    && result.nextSequence() < 0
                    && connection.session().isOpen()) {
                // The session's node has not learned of the new format version. Without the sequence, the key would be
                // unlocked too early. The retry is deduplicated.
                shard.hints.appended(lent.message, result.recipients());
                shard.loop.schedule(GroupConsumers.TICK_MILLIS * 1000L, () -> transfer(lent, number, outcome));
            } else if (result.taken()) {
                shard.lanes
                        .lane(partition)
                        .submit(
                                new Command.FinishOutbox(new long[] {number}),
                                !connection.session().isOpen(),
                                done -> {});
                transferred(lent, result);
                consumer.pumpAll();
            } else {
                shard.lanes
                        .lane(partition)
                        .submit(
                                new SharedCommand.DeclineTransfer(number, result.gone(), result.offlineEpoch()),
                                true,
                                done -> declined(lent));
            }
        });
    }

    private void declined(LentMessage lent) {
        if (unsent.remove(lent)) {
            consumer.declined(lent);
            consumer.pumpAll();
        }
    }

    private void transferred(LentMessage lent, Result.TransferResult result) {
        lent.state = LentMessage.State.BOUND;
        lent.sessionTo = result.nextSequence();
        lent.sessionFrom =
                result.recipients().isEmpty() ? 0 : result.recipients().get(0).sequence();
        shard.hints.appended(lent.message, result.recipients());
        if (result.recipients().isEmpty() && connection.session().isOpen()) {
            connection.queue().fetchLoaded(); // another shard may have executed the outbox entry first
        }
    }

    /** Follows the progress of a persistent session. */
    void follow(LentDeliveries client) {
        for (LentMessage next = unsent.peek(); next != null && isSent(next, client); next = unsent.peek()) {
            inSession.add(unsent.remove());
            consumer.loans.sent(next);
        }
        for (LentMessage next = inSession.peek();
                next != null && client.hasCompleted(next.sessionFrom, next.sessionTo);
                next = inSession.peek()) {
            inSession.remove().completed();
        }
    }

    /** Completes the messages that the client has acknowledged out of order. Scans all that the session has sent. */
    void followAll(LentDeliveries client) {
        List<LentMessage> completed = new ArrayList<>(0);
        inSession.removeIf(each -> client.hasCompleted(each.sessionFrom, each.sessionTo) && completed.add(each));
        completed.forEach(LentMessage::completed);
    }

    private boolean isSent(LentMessage message, LentDeliveries client) {
        return message.state == LentMessage.State.BOUND
                && message.isTransferred()
                && connection.queue().nextSequence() >= message.sessionTo
                && client.hasSentBelow(message.sessionTo);
    }
}
