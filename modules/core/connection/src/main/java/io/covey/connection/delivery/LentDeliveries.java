package io.covey.connection.delivery;

import io.covey.bucket.model.QueueEntry;
import io.covey.connection.settings.ConnectionParameters;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.connection.transport.ClientOutput;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages that Shared Subscription groups have lent to a connection. They wait outside the connection, and
 * share its Receive Maximum and Packet Identifiers with the session's own messages.
 */
public final class LentDeliveries {
    private static final int PACKET_IDS = OutboundWindow.PACKET_IDS;

    /** A session's next identifiers are left to it, because it cannot skip one that is in use. */
    private static final int SESSION_IDS_AHEAD = 1_024;

    /** A prime that sets the identifiers of consecutive connections far apart. */
    private static final int START_STEP = 7_919;

    private final OutboundDeliveries session;
    private final OutboundWindow window;
    private final ConnectionParameters parameters;
    private final ClientOutput output;

    /** The unacknowledged messages of a persistent session, by Packet Identifier. A transient one numbers all alike. */
    private final Map<Integer, SharedDeliveryCallback> sent = new HashMap<>();

    private Predicate<Message> authorized = message -> false;
    private int lastPacketId;
    private boolean reserved;

    LentDeliveries(
            OutboundDeliveries session, OutboundWindow window, ConnectionParameters parameters, ClientOutput output) {
        this.session = session;
        this.window = window;
        this.parameters = parameters;
        this.output = output;
    }

    /** Returns how many more messages may be sent now [MQTT-3.3.4-9]. */
    public int quota() {
        boolean exhausted = window.size() + sent.size() + session.parked() >= PACKET_IDS;
        return session.isWritable() && !exhausted ? Math.max(0, session.receiveMaximum() - session.inFlight()) : 0;
    }

    /** Keeps the next free place of the Receive Maximum from the session's own backlog, or gives it back. */
    public void reserve(boolean now, long nowMillis) {
        boolean released = reserved && !now;
        reserved = now;
        if (released) {
            session.sendWaiting(nowMillis);
        }
    }

    /** Returns whether the client has no unacknowledged or unsent message. */
    public boolean isIdle() {
        return window.size() == 0 && session.waiting() == 0;
    }

    /**
     * Sets the test for messages that were authorized just before their transfer into the session. They are sent even if
     * the right was revoked meanwhile, because no other member can get them [MQTT-4.8.2-4].
     */
    public void whenDenied(Predicate<Message> test) {
        authorized = test;
    }

    boolean wasAuthorized(Message message) {
        return authorized.test(message);
    }

    private boolean mayReceive(String topic) {
        return session.permissions().mayReceive(topic);
    }

    /** Returns whether the client may read a topic as a member of a group. */
    public boolean mayReceive(String group, String topic) {
        return session.permissions().mayConsume(group) && mayReceive(topic);
    }

    /** Returns whether a message is within the client's Maximum Packet Size [MQTT-3.1.2-25]. */
    public boolean fits(Delivery delivery) {
        return output.fits(delivery, 0);
    }

    /**
     * Sends a message, or completes it if it has expired. There must be {@link #quota}. A persistent session gets QoS 2
     * messages through its queue instead.
     */
    public void send(SharedDeliveryCallback receipt, Delivery delivery, long nowMillis) {
        if (delivery.qos() == QoS.AT_MOST_ONCE || !parameters.persistent()) {
            session.sendShared(receipt, delivery, nowMillis);
            return;
        }
        String skipped = session.skipReason(delivery, nowMillis);
        if (skipped == null) {
            int packetId = nextPacketId(nowMillis);
            sent.put(packetId, receipt);
            output.sendPublish(delivery, packetId, false, session.alias(delivery));
        } else {
            receipt.unacknowledged(skipped);
        }
    }

    private int nextPacketId(long nowMillis) { // [MQTT-2.2.1-4]
        if (lastPacketId == 0) { // a late PUBACK for the previous connection should not match a new message
            lastPacketId = Math.floorMod(nowMillis * START_STEP, PACKET_IDS);
        }
        int ahead = Math.floorMod(lastPacketId - QueueEntry.packetId(session.lastSentSequence()), PACKET_IDS);
        lastPacketId += Math.max(0, SESSION_IDS_AHEAD - ahead);
        do {
            lastPacketId = lastPacketId % PACKET_IDS + 1;
        } while (sent.containsKey(lastPacketId)
                || window.sequenceOf(lastPacketId) != OutboundWindow.NONE
                || session.isParked(lastPacketId));
        return lastPacketId;
    }

    /** Returns whether a persistent session's messages below this sequence have been sent, as far as they have arrived. */
    public boolean hasSentBelow(long sequence) {
        return session.firstWaitingSequence() >= sequence;
    }

    /** Returns whether the client has completed the session's messages in a range, as far as they have arrived. */
    public boolean hasCompleted(long fromSequence, long toSequence) {
        return window.isFree(fromSequence, toSequence);
    }

    /** Returns the lent message whose Packet Identifier the session's next message needs, or null. */
    public @Nullable SharedDeliveryCallback blockingSession() {
        return sent.isEmpty() ? null : sent.get(session.nextWaitingPacketId());
    }

    int inFlight() {
        return sent.size();
    }

    int reservedPlaces() {
        return reserved ? 1 : 0;
    }

    boolean uses(int packetId) {
        return !sent.isEmpty() && sent.containsKey(packetId);
    }

    /** Handles a PUBACK. Returns false if it is not for a lent message. */
    boolean acknowledge(int packetId, boolean rejected) {
        SharedDeliveryCallback receipt = sent.isEmpty() ? null : sent.remove(packetId);
        if (receipt != null && rejected) {
            receipt.rejected(); // [MQTT-4.8.2-6]
        } else if (receipt != null) {
            receipt.completed();
        }
        return receipt != null;
    }
}
