package io.covey.broker.shared;

import io.covey.bucket.loan.LoanTag;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.GroupDeclaration.Retries;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.UserProperty;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message that a group's queue has lent to a connection of this shard. Times are in the connection's ticks. */
final class LentMessage implements SharedDeliveryCallback {
    /** The User Property that shows an MQTT 5.0 member the number of a message's failed deliveries, plus one. */
    private static final String DELIVERY_COUNT = "covey-delivery-count";

    private static final String INTERRUPTED = DropReport.Cause.SESSION_CLOSED.reason();

    /** A message passes these in order, and may omit some. {@link ConnectionLoans} lists it from SENT to TIMED_OUT. */
    enum State {
        /** It waits for the client, and can still go to another member. */
        PREFETCHED,
        /** Its queue or the session has recorded that only this member may get it, for QoS 0 or 2. */
        BOUND,
        SENT,
        /** It no longer locks its key, because its member is overdue. */
        UNLOCKED,
        /** It neither locks its key nor counts towards the member's limit, because the client has passed it long ago. */
        SKIPPED,
        /** It has returned to its queue, but uses a Packet Identifier until the client responds. */
        TIMED_OUT,
        ENDED
    }

    final LoanFeed feed;
    final long sequence;
    final Message message;
    /** See {@link LoanTag}. */
    final int tag;

    final int slot;
    State state = State.PREFETCHED;
    /** The reason of the {@link DeliveryOutcome} if the loan is completed now. */
    String outcome = INTERRUPTED;
    /** When the message arrived, was sent or timed out. */
    int sinceTick;
    /** How the shard sends the message. Null until that is decided, and if the session sends it instead. */
    @Nullable
    Delivery delivery;

    // After a transfer: the range of the session's sequences that includes the message.
    long sessionFrom;
    long sessionTo;

    // Set by ConnectionLoans. The orders number the sent messages of the connection and of the subscription.
    long order;
    long orderInGroup;
    int timerFromTick;

    @Nullable
    LentMessage previous;

    @Nullable
    LentMessage next;

    LentMessage(LoanFeed feed, long sequence, Message message, int tag, int tick) {
        this.tag = tag;
        this.slot = LoanTag.slot(tag);
        this.feed = feed;
        this.sequence = sequence;
        this.message = message;
        this.sinceTick = tick;
    }

    boolean isTransferred() {
        return delivery == null;
    }

    boolean isSentAt(QoS qos) {
        return delivery != null && delivery.qos() == qos;
    }

    boolean isDowngraded() {
        return message.qos() == QoS.EXACTLY_ONCE && isSentAt(QoS.AT_LEAST_ONCE);
    }

    /** Returns whether the client has acknowledged a later message of the same group. */
    boolean isPassed() {
        return orderInGroup < feed.consumer.stalls.completedOrder;
    }

    /** Returns the settings by which this delivery can fail, or null. QoS 2 can only fail into the dead letters. */
    @Nullable
    Retries retries() {
        Retries retries = feed.consumer.retries;
        return retries != null
                        && (isSentAt(QoS.AT_LEAST_ONCE) || (isSentAt(QoS.EXACTLY_ONCE) && retries.hasDeadLetters()))
                ? retries
                : null;
    }

    /** Returns a delivery with this message's count in place of one that the publisher has set. */
    Delivery withCount(Delivery plain) {
        List<Properties.Entry> entries = new ArrayList<>(message.properties().entries());
        entries.removeIf(
                each -> each.value() instanceof UserProperty pair && pair.name().equals(DELIVERY_COUNT));
        String count = Integer.toString(LoanTag.failures(tag) + 1);
        entries.add(new Properties.Entry(Property.USER_PROPERTY, new UserProperty(DELIVERY_COUNT, count)));
        return new Delivery(
                message.withTopic(message.topic(), Properties.of(entries)),
                plain.qos(),
                plain.retain(),
                plain.subscriptionIds());
    }

    @Override
    public void completed() {
        outcome = DeliveryOutcome.ACKNOWLEDGED;
        feed.consumer.completed(this, false);
    }

    @Override
    public void unacknowledged(String reason) {
        outcome = reason;
        feed.consumer.completed(this, false);
    }

    @Override
    public void rejected() {
        outcome = DeliveryOutcome.REJECTED;
        feed.consumer.completed(this, true);
    }

    @Override
    public boolean interrupted() {
        return true; // ConnectionLoans.close reports the message
    }

    @Override
    public void returned() {
        // The connection's last report returns every message that is not completed.
    }
}
