package io.covey.broker.shared;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedStrategy;
import io.covey.connection.delivery.LeasedDeliveries;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leased messages that one member receives at QoS 0 or 2. Each is bound to the member before it is sent, so that no
 * other member gets it after a failure [MQTT-4.8.2-4] [MQTT-4.8.2-5]. For QoS 2 and a persistent session, that is a
 * transfer into its queue. The group's outbox has the same transfer, in case this node fails.
 * Confined to the shard's event loop.
 */
final class BoundLeases {
    /** How many messages may wait for unsent ones before those of other keys wait too. */
    private static final int LOOKAHEAD = 256;

    /** The messages that are not sent yet, in order. */
    final ArrayDeque<LeasedMessage> unsent = new ArrayDeque<>(1);

    /** The messages that the session has sent. Their leases keep their keys locked. */
    private final ArrayDeque<LeasedMessage> inSession = new ArrayDeque<>(1);

    private final GroupConsumer consumer;
    private final GroupMember connection;
    private final GroupConsumers shard;

    BoundLeases(GroupConsumer consumer, GroupMember connection, GroupConsumers shard) {
        this.consumer = consumer;
        this.connection = connection;
        this.shard = shard;
    }

    /**
     * Returns the first message that overtakes none with its key, or null. One at QoS 1 would overtake the unsent ones.
     */
    @Nullable
    LeasedMessage nextSendable(ArrayDeque<LeasedMessage> waiting, QoS granted) {
        LeasedMessage first = waiting.element();
        if (unsent.isEmpty() || canFollow(first, granted)) {
            return first;
        }
        BitSet pending = new BitSet();
        BitSet skipped = new BitSet();
        unsent.forEach(each -> pending.set(each.slot));
        Iterator<LeasedMessage> candidates = waiting.iterator();
        for (int i = 0; i < LOOKAHEAD && candidates.hasNext(); i++) {
            LeasedMessage next = candidates.next();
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
    private boolean canFollow(LeasedMessage leased, QoS granted) {
        QoS qos = leased.message.qos().min(granted);
        return qos != QoS.AT_LEAST_ONCE
                && (!isTransferred(qos) || unsent.stream().allMatch(LeasedMessage::isTransferred));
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

    void begin(LeasedMessage message, Delivery delivery) {
        message.delivery = isTransferred(delivery.qos()) ? null : delivery;
        unsent.add(message);
        message.feed.begin(message);
    }

    /** Continues with messages that their queue has recorded as begun. */
    void begun(List<LeasedMessage> messages, Result.Settled.Outcome outcome) {
        long number = outcome.firstTransfer();
        for (LeasedMessage message : messages) {
            if (message.isTransferred()) {
                transfer(message, number++, outcome);
            } else {
                message.bound = true;
            }
        }
    }

    private void transfer(LeasedMessage leased, long number, Result.Settled.Outcome outcome) {
        QueueName queue = leased.feed.queue();
        int partition = queue.partition(shard.lanes.count());
        DeduplicationId origin = DeduplicationId.ofOutbox(partition, number, outcome.lowestTransfer());
        Command transfer = new SharedCommand.TransferToSession(
                queue.name(),
                connection.clientId(),
                connection.session().incarnation(),
                leased.message,
                origin,
                outcome.orderedEpoch());
        connection.session().lane().submit(transfer, true, response -> {
            Result.TransferResult result = (Result.TransferResult) response;
            if (result.taken() && result.nextSequence() < 0 && connection.session().isOpen()) {
                // The session's node has not learned of the new format version. Without the sequence, the key would be
                // unlocked too early. The retry is deduplicated.
                shard.hints.appended(leased.message, result.recipients());
                shard.loop.schedule(GroupConsumers.TICK_MILLIS * 1000L, () -> transfer(leased, number, outcome));
            } else if (result.taken()) {
                shard.lanes
                        .lane(partition)
                        .submit(new Command.FinishOutbox(new long[] {number}), !connection.session().isOpen(), done -> {});
                transferred(leased, result);
                consumer.pumpAll();
            } else {
                shard.lanes
                        .lane(partition)
                        .submit(
                                new SharedCommand.DeclineTransfer(number, result.gone(), result.offlineEpoch()),
                                true,
                                done -> declined(leased));
            }
        });
    }

    private void declined(LeasedMessage leased) {
        if (unsent.remove(leased)) {
            consumer.declined(leased);
            consumer.pumpAll();
        }
    }

    private void transferred(LeasedMessage leased, Result.TransferResult result) {
        leased.bound = true;
        leased.sessionTo = result.nextSequence();
        leased.sessionFrom =
                result.recipients().isEmpty() ? 0 : result.recipients().get(0).sequence();
        shard.hints.appended(leased.message, result.recipients());
        if (result.recipients().isEmpty() && connection.session().isOpen()) {
            connection.queue().fetchLoaded(); // another shard may have executed the outbox entry first
        }
    }

    /** Follows the progress of a persistent session. */
    void follow(LeasedDeliveries client) {
        for (LeasedMessage next = unsent.peek(); next != null && isSent(next, client); next = unsent.peek()) {
            inSession.add(unsent.remove());
        }
        for (LeasedMessage next = inSession.peek();
                next != null && client.hasCompleted(next.sessionFrom, next.sessionTo);
                next = inSession.peek()) {
            inSession.remove().completed();
        }
    }

    private boolean isSent(LeasedMessage message, LeasedDeliveries client) {
        return message.bound
                && message.isTransferred()
                && connection.queue().nextSequence() >= message.sessionTo
                && client.hasSentBelow(message.sessionTo);
    }
}
