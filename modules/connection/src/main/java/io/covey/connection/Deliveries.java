package io.covey.connection;

import io.covey.bucket.Drop;
import io.covey.bucket.QueueEntry;
import io.covey.bucket.QueueOverflow;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.PubComp;
import io.covey.protocol.PubRec;
import io.covey.protocol.PubRel;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to one client and handles its acknowledgements. PUBLISHes leave strictly by sequence, within the client's Receive Maximum and while the
 * client reads.
 *
 * <p>Messages of a persistent session come with a sequence of its bucket. Those of a transient session get a sequence when they are sent. A message that
 * the client refuses (PUBACK or PUBREC with an error) is complete like one that the client takes [MQTT-4.4.0-2].
 */
final class Deliveries {
    /** The sequence of a waiting message that gets one when it is sent. */
    private static final long NOT_NUMBERED = -1;

    private final ConnectionEffects effects;
    private final SessionSettings settings;
    private final ConnectionParameters terms;
    private final ClientOutput output;
    private final OutboundAliases aliases;
    private final OutboundWindow window = new OutboundWindow();
    private final SharedDeliveries shared = new SharedDeliveries();
    private final boolean persistent;
    private Permissions permissions;
    private @Nullable ArrayDeque<QueueEntry> waiting;
    /** Bytes in the queue of a transient session. A persistent session's queue is bounded by its bucket. */
    private long waitingBytes;
    /** The entries of a transient session's queue whose large messages count towards the shard's limit. Null before the first. */
    private @Nullable Set<QueueEntry> counted;

    /** QoS 0 that waits for the client to read on. */
    private @Nullable UnreadQueue unread;

    private boolean writable = true;
    /** The highest sequence that was sent, or passed over. */
    private long lastSent;

    Deliveries(
            ConnectionEffects effects,
            SessionSettings settings,
            ConnectionParameters terms,
            ClientOutput output,
            Permissions permissions) {
        this.permissions = permissions;
        this.effects = effects;
        this.settings = settings;
        this.terms = terms;
        this.output = output;
        this.aliases = OutboundAliases.of(
                Math.min(settings.topicAliases().toClientMax(), terms.topicAliasMaximum()),
                settings.topicAliases().charactersMax());
        this.persistent = terms.persistent();
        this.lastSent = persistent ? 0 : -1; // a transient session counts by itself, from 0
    }

    /** What the client may receive from now on, also of what waits for it. */
    void permit(Permissions granted) {
        permissions = granted;
    }

    /** What the client may do. */
    Permissions permissions() {
        return permissions;
    }

    int inFlight() {
        return window.inFlight();
    }

    int waiting() {
        return waiting == null ? 0 : waiting.size();
    }

    /** How many messages of QoS 0 wait for the client to read on. */
    int unread() {
        return unread == null ? 0 : unread.size();
    }

    boolean isWritable() {
        return writable;
    }

    /** The highest sequence of a persistent session that was sent or passed over; 0 for a transient one. */
    long lastSentSequence() {
        return persistent ? lastSent : 0;
    }

    /**
     * The highest sequence that earlier connections sent, by what the bucket tells. Such a message counts as sent, even if this connection has no room to
     * send it again.
     */
    static long sentBefore(List<QueueEntry> entries, long nextSequence) {
        for (int i = 0; i < entries.size(); i++) {
            QueueEntry entry = entries.get(i);
            if (!entry.dup() && entry.state() == QueueEntry.State.HANDED) {
                return entry.sequence() - 1;
            }
        }
        return nextSequence - 1;
    }

    /** Goes on with a session: PUBREL where PUBREC had come, and all other messages again in their order [MQTT-4.4.0-1] [MQTT-4.6.0-1]. */
    void resume(List<QueueEntry> entries, long nextSequence, long nowMillis) {
        if (persistent) {
            lastSent = sentBefore(entries, nextSequence);
        }
        for (int i = 0; i < entries.size(); i++) {
            QueueEntry entry = entries.get(i);
            window.add(entry.sequence());
            if (entry.state() == QueueEntry.State.RECEIVED) {
                window.publishedBefore(entry.sequence());
                sendPubRel(QueueEntry.packetId(entry.sequence()), ReasonCode.SUCCESS); // [MQTT-4.3.3-6]
            } else {
                await(entry);
            }
        }
        sendWaiting(nowMillis);
    }

    /** Sends the next message of the persistent session's queue, or lets it wait for room. */
    void next(long sequence, Delivery delivery, long nowMillis) {
        window.add(sequence);
        if (waiting() == 0 && hasRoom()) {
            send(sequence, delivery, false, nowMillis);
        } else {
            await(new QueueEntry(sequence, delivery, QueueEntry.State.HANDED, false));
        }
    }

    /** The same for an entry that the bucket has handed out. */
    void next(QueueEntry entry, long nowMillis) {
        window.add(entry.sequence());
        await(entry);
        sendWaiting(nowMillis);
    }

    /** Sends a message of a transient session, or of QoS 0. */
    void deliver(Delivery delivery, long nowMillis) {
        if (delivery.qos() == QoS.AT_MOST_ONCE) {
            deliverAtMostOnce(delivery, nowMillis);
        } else if (persistent) {
            throw new IllegalArgumentException("QoS above 0 comes to a persistent session through its queue");
        } else if (waiting() == 0 && hasRoom()) {
            sendNumbered(delivery, nowMillis);
        } else if (!makeRoom(delivery.message())) {
            reportFull(delivery.message());
        } else if (!queueTransient(delivery, null)) {
            effects.reportDropped(ConnectionEvent.DROPPED_QUEUE_FULL, ReasonCode.QUOTA_EXCEEDED, delivery.message());
            reportLoss(Drop.Cause.NODE_UNREAD_BYTES, 0, delivery.message());
        }
    }

    /**
     * Queues a message for a transient session. Returns false if it is large and the shard has no memory for it: the limits of single queues do not bound
     * their sum.
     */
    private boolean queueTransient(Delivery delivery, @Nullable SharedReceipt receipt) {
        QueueEntry entry = new QueueEntry(NOT_NUMBERED, delivery, QueueEntry.State.HANDED, false);
        if (Message.isLarge(delivery.message().payload())) {
            if (!effects.hold(delivery.message())) {
                return false;
            }
            counted = counted == null ? Collections.newSetFromMap(new IdentityHashMap<>()) : counted;
            counted.add(entry);
        }
        if (receipt != null) {
            shared.waits(entry, receipt);
        }
        await(entry);
        waitingBytes += delivery.message().sizeBytes();
        return true;
    }

    /** Stops counting an entry that has left a transient session's queue. */
    private void dequeued(QueueEntry entry) {
        waitingBytes -= entry.message().sizeBytes();
        if (counted != null && counted.remove(entry)) {
            effects.letGo(entry.message());
        }
    }

    /**
     * Sends a message of a Shared Subscription to a transient session, or at QoS 0.
     *
     * @return false when there was no room, so that another member has to get the message
     */
    boolean deliverShared(SharedReceipt receipt, Delivery delivery, long nowMillis) {
        if (delivery.qos() == QoS.AT_MOST_ONCE) {
            if (writable) {
                deliverAtMostOnce(delivery, nowMillis);
                receipt.completed();
            }
            return writable;
        }
        if (!takesMore()) {
            return queueAdmits(delivery.message()) && queueTransient(delivery, receipt);
        }
        deliverLent(receipt, delivery, nowMillis);
        return true;
    }

    /** Like {@link #deliverShared}, but always finds room, because the lender bounds how much it lends. */
    void deliverLent(SharedReceipt receipt, Delivery delivery, long nowMillis) {
        if (delivery.qos() == QoS.AT_MOST_ONCE) {
            deliverAtMostOnce(delivery, nowMillis);
            receipt.completed();
        } else if (takesMore()) {
            shared.sends(receipt, delivery.qos(), lastSent + 1);
            sendNumbered(delivery, nowMillis);
        } else {
            QueueEntry entry = new QueueEntry(NOT_NUMBERED, delivery, QueueEntry.State.HANDED, false);
            shared.waits(entry, receipt);
            await(entry);
            waitingBytes += delivery.message().sizeBytes();
        }
    }

    /** Whether a message would be sent at once. */
    boolean takesMore() {
        return waiting() == 0 && hasRoom();
    }

    /** Ends the deliveries; returns the messages that other members of Shared Subscriptions have to get. */
    List<SharedReceipt> end() {
        if (unread != null) {
            unread.clear();
        }
        if (counted != null) {
            counted.forEach(entry -> effects.letGo(entry.message()));
            counted = null;
        }
        List<SharedReceipt> returned = shared.end(waiting == null ? List.of() : waiting);
        int lost = persistent ? 0 : waiting() + window.unacknowledged() - returned.size();
        if (lost > 0) {
            effects.reportLoss(new Drop(terms.clientId(), Drop.Cause.SESSION_CLOSED, 0, "", lost));
        }
        return returned;
    }

    private boolean queueAdmits(Message message) {
        return waiting() < settings.queue().messagesMax()
                && waitingBytes + message.sizeBytes() <= settings.queue().bytesMax();
    }

    /**
     * Makes room for a message in a transient session's queue; false when there is none. Where the operator wants that, the oldest messages are dropped, but
     * none that other members of a Shared Subscription could get.
     */
    private boolean makeRoom(Message message) {
        boolean mayDrop = settings.queue().overflow() == QueueOverflow.DROP_OLDEST
                && message.sizeBytes() <= settings.queue().bytesMax();
        ArrayDeque<QueueEntry> entries = waiting;
        while (!queueAdmits(message)) {
            QueueEntry oldest = mayDrop && entries != null ? entries.peek() : null;
            if (entries == null || oldest == null || shared.isWaiting(oldest)) {
                return false;
            }
            reportFull(oldest.message());
            entries.remove();
            dequeued(oldest);
        }
        return true;
    }

    private void reportFull(Message message) {
        effects.reportDropped(ConnectionEvent.DROPPED_QUEUE_FULL, ReasonCode.QUOTA_EXCEEDED, message);
        if (waiting() >= settings.queue().messagesMax()) {
            reportLoss(Drop.Cause.TRANSIENT_QUEUE_MESSAGES, settings.queue().messagesMax(), message);
        } else {
            reportLoss(Drop.Cause.TRANSIENT_QUEUE_BYTES, settings.queue().bytesMax(), message);
        }
    }

    private void reportLoss(Drop.Cause cause, long limit, Message message) {
        if (message.qos() != QoS.AT_MOST_ONCE) {
            effects.reportLoss(Drop.of(terms.clientId(), cause, limit, message));
        }
    }

    private void deliverAtMostOnce(Delivery delivery, long nowMillis) {
        if (!writable) {
            unread = unread == null ? new UnreadQueue(effects, settings, terms.clientId()) : unread;
            unread.add(delivery);
        } else if (isToBeSent(delivery, nowMillis)) {
            output.sendPublish(delivery, 0, false, alias(delivery)); // [MQTT-4.3.1-1] [MQTT-3.3.1-2]
        }
    }

    private void sendUnread(long nowMillis) {
        while (writable && unread != null) {
            Delivery next = unread.poll();
            if (next == null) {
                unread = null;
            } else {
                deliverAtMostOnce(next, nowMillis);
            }
        }
    }

    private void await(QueueEntry entry) {
        if (waiting == null) {
            waiting = new ArrayDeque<>();
        }
        waiting.add(entry);
    }

    private boolean hasRoom() {
        // [MQTT-4.9.0-2]
        // [MQTT-3.3.4-9]; a transient session numbers its messages itself and may have no Packet Identifier left.
        return writable && window.inFlight() < terms.receiveMaximum() && (persistent || !window.isExhausted());
    }

    private void sendWaiting(long nowMillis) {
        ArrayDeque<QueueEntry> entries = waiting;
        while (entries != null && !entries.isEmpty() && hasRoom()) {
            QueueEntry entry = entries.remove();
            if (entry.sequence() == NOT_NUMBERED) {
                dequeued(entry);
                shared.sends(entry, lastSent + 1);
                sendNumbered(entry.delivery(), nowMillis);
            } else {
                send(entry.sequence(), entry.delivery(), entry.dup(), nowMillis);
            }
        }
    }

    private void sendNumbered(Delivery delivery, long nowMillis) {
        long sequence = lastSent + 1; // [MQTT-2.2.1-4] [MQTT-4.3.2-1] [MQTT-4.3.3-1] [MQTT311-2.3.1-4]
        window.add(sequence);
        send(sequence, delivery, false, nowMillis);
    }

    private void send(long sequence, Delivery delivery, boolean dup, long nowMillis) {
        lastSent = Math.max(lastSent, sequence);
        // A message that was sent before is sent again, even if it has expired since [MQTT-4.3.3-7].
        boolean sent = dup ? takes(delivery) : isToBeSent(delivery, nowMillis);
        if (!sent) {
            done(sequence);
            return;
        }
        window.published(sequence, delivery.qos());
        // [MQTT-3.3.1-1] [MQTT-4.3.2-2] [MQTT-4.3.3-2] [MQTT-3.3.1-3]
        output.sendPublish(delivery, QueueEntry.packetId(sequence), dup, alias(delivery));
    }

    private boolean isToBeSent(Delivery delivery, long nowMillis) {
        Message message = delivery.message();
        if (message.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
            effects.reportDropped(ConnectionEvent.DROPPED_EXPIRED, ReasonCode.SUCCESS, message);
            if (message.qos() != QoS.AT_MOST_ONCE) {
                effects.reportLoss(Drop.expired(terms.clientId(), message));
            }
            return false;
        }
        if (message.retain() && effects.isSurplus(message)) {
            return false;
        }
        return takes(delivery);
    }

    private boolean takes(Delivery delivery) {
        if (permissions != Permissions.ALL
                && !permissions.mayReceive(delivery.message().topic())) {
            effects.reportDropped(
                    ConnectionEvent.DROPPED_NOT_AUTHORIZED, ReasonCode.NOT_AUTHORIZED, delivery.message());
            reportLoss(Drop.Cause.NOT_AUTHORIZED, 0, delivery.message());
            return false;
        }
        boolean fits = output.fits(delivery, 0);
        if (!fits) { // [MQTT-3.1.2-24] [MQTT-3.1.2-25]
            effects.reportDropped(ConnectionEvent.DROPPED_TOO_LARGE, ReasonCode.PACKET_TOO_LARGE, delivery.message());
            reportLoss(Drop.Cause.TOO_LARGE, terms.maximumPacketBytes(), delivery.message());
        }
        return fits;
    }

    private int alias(Delivery delivery) {
        return aliases.isOff()
                ? 0
                : aliases.aliasOf(delivery.message().topic(), output.fits(delivery, OutboundAliases.PROPERTY_BYTES));
    }

    private void done(long sequence) {
        window.release(sequence);
        if (persistent) {
            effects.acknowledged(sequence);
        } else {
            shared.done(sequence);
        }
    }

    /** PUBACK came, with whatever reason. One for an unknown Packet Identifier is nothing to act on. */
    void pubAck(int packetId, long nowMillis) {
        long sequence = window.sequenceOf(packetId);
        switch (window.state(sequence)) {
            case OutboundWindow.FREE, OutboundWindow.UNSENT -> {}
            case OutboundWindow.AWAITING_PUBACK -> {
                done(sequence);
                sendWaiting(nowMillis);
            }
            default -> throw wrongAnswer("MQTT-4.3.3-3", "PUBACK to a PUBLISH of QoS 2");
        }
    }

    /** PUBREC came. */
    void pubRec(PubRec packet, long nowMillis) {
        int packetId = packet.packetId();
        boolean refused = packet.reason().isError();
        long sequence = window.sequenceOf(packetId);
        switch (window.state(sequence)) {
            case OutboundWindow.FREE -> {
                if (!refused) { // so that the client can forget it
                    sendPubRel(packetId, terms.isV5() ? ReasonCode.PACKET_IDENTIFIER_NOT_FOUND : ReasonCode.SUCCESS);
                }
            }
            case OutboundWindow.UNSENT, OutboundWindow.RECORDING -> {}
            case OutboundWindow.AWAITING_PUBREC -> {
                if (refused) {
                    done(sequence);
                    sendWaiting(nowMillis);
                } else {
                    received(sequence);
                }
            }
            case OutboundWindow.AWAITING_PUBCOMP -> sendPubRel(packetId, ReasonCode.SUCCESS);
            default -> throw wrongAnswer("MQTT-4.3.2-3", "PUBREC to a PUBLISH of QoS 1");
        }
    }

    private void received(long sequence) {
        if (persistent) {
            window.moveTo(sequence, OutboundWindow.RECORDING);
            effects.received(sequence);
        } else {
            release(sequence);
        }
    }

    /** PUBREC is written down: PUBREL may leave, in the order of the PUBRECs [MQTT-4.6.0-4]. */
    void receivedRecorded(long sequence) {
        if (window.state(sequence) == OutboundWindow.RECORDING) {
            release(sequence);
        }
    }

    private void release(long sequence) {
        window.moveTo(sequence, OutboundWindow.AWAITING_PUBCOMP);
        sendPubRel(QueueEntry.packetId(sequence), ReasonCode.SUCCESS); // [MQTT-4.3.3-4]
    }

    private void sendPubRel(int packetId, ReasonCode reason) { // [MQTT-3.3.4-10] [MQTT-4.9.0-3] [MQTT-4.3.3-13]
        output.send(new PubRel(packetId, reason, Properties.EMPTY));
    }

    /** PUBCOMP came, with whatever reason. */
    void pubComp(PubComp packet, long nowMillis) {
        long sequence = window.sequenceOf(packet.packetId());
        switch (window.state(sequence)) {
            case OutboundWindow.FREE, OutboundWindow.UNSENT -> {}
            case OutboundWindow.AWAITING_PUBCOMP -> {
                done(sequence);
                sendWaiting(nowMillis);
            }
            default -> throw wrongAnswer("MQTT-4.3.3-5", "PUBCOMP before PUBREL");
        }
    }

    private static ProtocolViolation wrongAnswer(String clause, String message) {
        return new ProtocolViolation(ReasonCode.PROTOCOL_ERROR, clause, message);
    }

    /** The client takes bytes again, or does not. */
    void writable(boolean now, long nowMillis) {
        writable = now;
        sendWaiting(nowMillis); // first, so that a stream of QoS 0 cannot keep the rest back
        sendUnread(nowMillis);
    }
}
