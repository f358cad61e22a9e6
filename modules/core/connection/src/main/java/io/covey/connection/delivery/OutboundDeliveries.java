package io.covey.connection.delivery;

import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.connection.settings.ConnectionParameters;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.spi.Permissions;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.connection.transport.ClientOutput;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to one client and handles its acknowledgements. PUBLISH packets are sent strictly in sequence order,
 * within the client's Receive Maximum and only while the socket is writable.
 *
 * <p>Messages of a persistent session carry a sequence assigned by the bucket. Those of a transient session get one
 * when they are sent. A message that the client rejects (PUBACK or PUBREC with an error) counts as completed
 * [MQTT-4.4.0-2].
 */
public final class OutboundDeliveries {
    /**
     * The window of a client with the bridge bit, from its first QoS 2 message on. Mosquitto acknowledges and discards
     * the QoS 2 messages beyond its {@code max_inflight_messages}, which is 20 by default.
     */
    static final int BRIDGE_QOS_2_WINDOW = 20;

    private final ConnectionEffects effects;
    private final SessionSettings settings;
    private final ConnectionParameters parameters;
    private final ClientOutput output;
    private final OutboundAliases aliases;
    private final OutboundWindow window = new OutboundWindow();
    private final SharedDeliveries shared = new SharedDeliveries();
    private final boolean persistent;
    private final DeliveryChecks checks;

    /** Null until a message has to wait. */
    private @Nullable WaitingMessages waiting;

    /** The QoS 0 messages buffered while the socket is not writable. */
    private @Nullable SlowConsumerBuffer unread;

    /** Null unless the client is a member of a group. */
    private @Nullable LentDeliveries lent;
    /** Null until a tracked message is sent. */
    private @Nullable TrackedDeliveries tracked;

    /** Null unless the ACL denies messages of a persistent session. */
    private @Nullable WithheldDeliveries withheld;

    /** Null unless the client may hold Packet Identifiers that its session does not know. */
    private @Nullable StaleIdReleases staleIds;

    /** The recalled sequences above {@link #lastSent}, or null if there are none. Bounded by the session's window. */
    private @Nullable NavigableSet<Long> recalled;

    /** The source of a persistent session's messages; null for a transient session. */
    private @Nullable DeliverySequencer sequencer;

    /** Null unless the window may grow, and a message has waited for it. */
    private @Nullable GrowingWindow growing;

    private int receiveMaximum;
    private boolean writable = true;
    /** The highest sequence that was sent or skipped. */
    private long lastSent;

    /** Whether a persistent session's message has expired or was recalled here, and the bucket may still have it. */
    private boolean expiryUnconfirmed;

    private boolean awaitsConfirmation;

    // The sequences that earlier connections may have sent, and whose messages the bucket has yet to dispatch again.
    private long parkedFrom;
    private long parkedBelow;

    public OutboundDeliveries(
            ConnectionEffects effects,
            SessionSettings settings,
            ConnectionParameters parameters,
            ClientOutput output,
            Permissions permissions) {
        this.checks = new DeliveryChecks(effects, parameters, output, permissions);
        this.effects = effects;
        this.settings = settings;
        this.parameters = parameters;
        this.output = output;
        this.aliases = OutboundAliases.of(
                Math.min(settings.topicAliases().toClientMax(), parameters.topicAliasMaximum()),
                settings.topicAliases().charactersMax());
        this.receiveMaximum = parameters.receiveMaximum();
        this.persistent = parameters.persistent();
        this.lastSent = persistent ? 0 : -1; // a transient session numbers its own messages, from 0
    }

    /** Replaces the client's permissions. They also apply to messages that are already queued. */
    public void setPermissions(Permissions granted) {
        checks.permissions = granted;
    }

    /** Returns the client's permissions. */
    public Permissions permissions() {
        return checks.permissions;
    }

    void follow(DeliverySequencer source) {
        sequencer = persistent ? source : null;
    }

    public int inFlight() {
        return lent == null ? window.inFlight() : window.inFlight() + lent.inFlight();
    }

    /** Returns the maximum number of unacknowledged QoS 1 and 2 messages. */
    public int receiveMaximum() {
        return receiveMaximum;
    }

    public LentDeliveries lent() {
        if (lent == null) {
            lent = new LentDeliveries(this, window, parameters, output);
        }
        return lent;
    }

    /** Returns the sequence of a persistent session's first unsent message, or {@link Long#MAX_VALUE}. */
    long firstWaitingSequence() {
        return persistent && waiting() > 0 ? waitingMessages().first().sequence() : Long.MAX_VALUE;
    }

    private WaitingMessages waitingMessages() {
        waiting = waiting == null ? new WaitingMessages(effects, settings) : waiting;
        return waiting;
    }

    public int waiting() {
        return waiting == null ? 0 : waiting.size();
    }

    /** Returns the number of QoS 0 messages buffered while the socket is not writable. */
    public int unread() {
        return unread == null ? 0 : unread.size();
    }

    public boolean isWritable() {
        return writable;
    }

    /** Returns the highest sequence of a persistent session that was sent or skipped, or 0 for a transient session. */
    public long lastSentSequence() {
        return persistent ? lastSent : 0;
    }

    /**
     * Returns the highest sequence that earlier connections may have sent, based on the bucket's entries. Those
     * messages count as sent even if this connection never resends them.
     */
    public static long sentBefore(List<QueueEntry> entries, long nextSequence) {
        for (int i = 0; i < entries.size(); i++) {
            QueueEntry entry = entries.get(i);
            if (!entry.dup() && entry.state() == QueueEntry.State.HANDED) {
                return entry.sequence() - 1;
            }
        }
        return nextSequence - 1;
    }

    /**
     * Resumes a session: resends PUBREL for messages that had a PUBREC, and all other messages in their original order
     * [MQTT-4.4.0-1] [MQTT-4.6.0-1].
     */
    public void resume(Result.SessionOpened opened, long nowMillis) {
        List<QueueEntry> entries = opened.entries();
        if (persistent) {
            lastSent = sentBefore(entries, opened.nextSequence());
            parkedFrom = opened.nextSequence();
            parkedBelow = opened.parkedBelow();
            checks.resumed(opened);
            staleIds = opened.staleIdsFrom() == 0 ? null : new StaleIdReleases(effects, output, opened.staleIdsFrom());
            Result.WithheldState state = opened.withheld();
            if (state != null) {
                withheld(nowMillis).resume(state, Math.max(lastSent + 1, parkedBelow));
            }
        }
        for (int i = 0; i < entries.size(); i++) {
            QueueEntry entry = entries.get(i);
            window.add(entry.sequence());
            if (entry.state() == QueueEntry.State.RECEIVED) {
                resendPubRel(entry.sequence());
            } else {
                addWaiting(entry);
            }
        }
        sendWaiting(nowMillis);
    }

    private void addWaiting(QueueEntry entry) {
        waitingMessages().add(entry);
        if (staleIds != null) {
            staleIds.prepare(entry);
        }
    }

    private void resendPubRel(long sequence) {
        window.publishedBefore(sequence);
        sendPubRel(QueueEntry.packetId(sequence), ReasonCode.SUCCESS); // [MQTT-4.3.3-6]
    }

    /** Returns how many messages of earlier connections have yet to arrive from the bucket. */
    int parked() {
        return (int) Math.max(0, parkedBelow - parkedFrom);
    }

    /** Returns whether such a message has this Packet Identifier. */
    boolean isParked(int packetId) {
        return parked() > 0
                && Math.floorMod(packetId - QueueEntry.packetId(parkedFrom), OutboundWindow.PACKET_IDS) < parked();
    }

    private WithheldDeliveries withheld(long nowMillis) {
        withheld = withheld == null
                ? new WithheldDeliveries(effects, checks, window, waitingMessages(), nowMillis)
                : withheld;
        return withheld;
    }

    /** Handles the result of {@link ConnectionEffects#recordFreeIds}. */
    public void freeIdsRecorded(long belowSequence, long nowMillis) {
        Objects.requireNonNull(staleIds).recorded(belowSequence);
        sendWaiting(nowMillis);
    }

    /** Handles the result of {@link ConnectionEffects#withhold}, after its dispatched entries. */
    public void withheld(Result.Withheld result, long nowMillis) {
        withheld(nowMillis).confirmed(result, nowMillis);
        sendWaiting(nowMillis);
    }

    /** Returns when {@link #tick} is next due, or {@link Long#MAX_VALUE}. */
    public long deadlineMillis() {
        return withheld == null ? Long.MAX_VALUE : withheld.pollAtMillis();
    }

    /** Sends the withheld messages that the ACL now allows. */
    public void tick(long nowMillis) {
        if (withheld != null && nowMillis >= withheld.pollAtMillis()) {
            withheld.poll();
            sendWaiting(nowMillis);
        }
    }

    private WithheldDeliveries.Step examine(QueueEntry first, long nowMillis) {
        return persistent && (withheld != null || checks.mustWithhold(first.delivery(), first.dup(), lent, nowMillis))
                ? withheld(nowMillis).examineFirst(lent, nowMillis)
                : WithheldDeliveries.Step.SEND;
    }

    /** Sends the next message of a persistent session, or queues it until the window has space. */
    void next(long sequence, Delivery delivery, long nowMillis) {
        window.add(sequence);
        boolean mustCheck = unread != null
                || expiryUnconfirmed
                || awaitsResponses()
                || checks.mustWithhold(delivery, false, lent, nowMillis);
        if (waiting() == 0 && !mustCheck && hasWindowSpace() && hasPacketId(sequence)) {
            send(sequence, delivery, false, nowMillis);
        } else {
            addWaiting(new QueueEntry(sequence, delivery, QueueEntry.State.HANDED, false));
            if (mustCheck) {
                sendWaiting(nowMillis);
            }
        }
    }

    /** Sends the next entry that the bucket has dispatched, or queues it until the window has space. */
    void next(QueueEntry entry, long nowMillis) {
        window.add(entry.sequence());
        parkedFrom = entry.sequence() + 1;
        if (entry.state() == QueueEntry.State.RECEIVED) {
            resendPubRel(entry.sequence());
        } else {
            addWaiting(entry);
        }
        sendWaiting(nowMillis);
    }

    /** Delivers a message to a transient session, or a QoS 0 message to any session. */
    public void deliver(Delivery delivery, long nowMillis) {
        if (delivery.qos() == QoS.AT_MOST_ONCE) {
            if (delivery.message().isTracked()) {
                effects.reportOutcome(TrackedMessage.of(delivery.message()), DeliveryOutcome.QOS_0);
            }
            deliverAtMostOnce(delivery, nowMillis);
        } else if (persistent) {
            throw new IllegalArgumentException(
                    "QoS 1 and 2 messages for a persistent session must come from its queue");
        } else if (canSendNow()) {
            sendNumbered(delivery, nowMillis);
        } else if (!checks.dropIfDenied(delivery, lent)) {
            waitingMessages().offer(delivery);
        } else if (delivery.message().isTracked()) {
            effects.reportOutcome(TrackedMessage.of(delivery.message()), DropReport.Cause.NOT_AUTHORIZED.reason());
        }
    }

    /** Sends a group's message at QoS 0, or to a transient session whose window has space. */
    public void sendShared(SharedDeliveryCallback receipt, Delivery delivery, long nowMillis) {
        if (delivery.qos() == QoS.AT_MOST_ONCE) {
            deliverAtMostOnce(delivery, nowMillis);
            receipt.unacknowledged(DeliveryOutcome.QOS_0);
        } else {
            shared.sends(receipt, delivery.qos(), window.firstFree(lastSent + 1));
            sendNumbered(delivery, nowMillis);
        }
    }

    /** Returns the client's Maximum Packet Size, for messages with their scoped topics. */
    public long packetBytesMax() {
        long max = parameters.maximumPacketBytes();
        return max == ConnectionParameters.NO_PACKET_LIMIT
                ? max
                : max + permissions().namespace().prefixBytes();
    }

    /** Returns whether the client may read a message, and it is certain to be within the Maximum Packet Size. */
    public boolean acceptsShared(Message message) {
        return checks.acceptsShared(message);
    }

    /** Returns whether a message could be sent immediately. */
    public boolean canSendNow() {
        return (waiting == null || (waiting.size() == 0 && !waiting.hasOverflowed())) && hasWindowSpace();
    }

    /**
     * Releases all buffered messages on disconnect, and returns the Shared Subscription messages to redeliver to other
     * members.
     */
    public List<SharedDeliveryCallback> end() {
        if (unread != null) {
            unread.clear();
        }
        if (tracked != null) {
            tracked.end();
        }
        List<SharedDeliveryCallback> returned = new ArrayList<>();
        int kept = shared.end(returned);
        if (waiting != null) {
            waiting.end();
        }
        int lost = persistent ? 0 : waiting() + window.unacknowledged() - returned.size() - kept;
        if (lost > 0) {
            effects.reportLoss(new DropReport(parameters.clientId(), DropReport.Cause.SESSION_CLOSED, 0, "", lost));
        }
        return returned;
    }

    /** Sends a QoS 0 message, after the messages of the queue whose hints have overtaken others [message ordering]. */
    private void deliverAtMostOnce(Delivery delivery, long nowMillis) {
        if (writable
                && unread == null
                && (!awaitsResponses() || waiting() == 0 || !hasWindowSpace())
                && (sequencer == null || !sequencer.isBehind())) {
            sendAtMostOnce(delivery, nowMillis);
            return;
        }
        if (checks.dropIfDenied(delivery, lent)) {
            return;
        }
        SlowConsumerBuffer buffer = unread == null ? new SlowConsumerBuffer(effects, settings) : unread;
        unread = buffer;
        long position =
                sequencer != null ? sequencer.knownBelow() : waitingMessages().nextPosition();
        while (!buffer.tryAdd(delivery, position)) {
            if (!writable) {
                buffer.add(delivery, position);
                return;
            }
            Delivery oldest = buffer.poll(); // it overtakes, because a client that reads must not lose it
            if (oldest == null) {
                unread = null;
                sendAtMostOnce(delivery, nowMillis);
                return;
            }
            sendAtMostOnce(oldest, nowMillis);
        }
    }

    private void sendAtMostOnce(Delivery delivery, long nowMillis) {
        if (skipReason(delivery, nowMillis) == null) {
            output.sendPublish(delivery, 0, false, alias(delivery)); // [MQTT-4.3.1-1] [MQTT-3.3.1-2]
        }
    }

    /** Sends the buffered QoS 0 messages that are older than the QoS 1 or 2 message at this position. */
    private void sendUnread(long position, long nowMillis) {
        while (writable && unread != null && unread.hasOlderThan(position)) {
            sendAtMostOnce(Objects.requireNonNull(unread.poll()), nowMillis);
        }
        if (unread != null && unread.size() == 0) {
            unread = null;
        }
    }

    /** Returns whether a message may have to wait for the bucket or the client, although the window has space. */
    private boolean awaitsResponses() {
        return withheld != null || staleIds != null;
    }

    private boolean hasWindowSpace() {
        // [MQTT-4.9.0-2]
        // [MQTT-3.3.4-9]
        int used = lent == null ? window.inFlight() : inFlight() + lent.reservedPlaces();
        return writable && used < receiveMaximum && !awaitsConfirmation;
    }

    private boolean hasPacketId(long sequence) { // [MQTT-2.2.1-4]
        return lent == null || !lent.uses(QueueEntry.packetId(sequence));
    }

    /** Returns the Packet Identifier of a persistent session's first unsent message, or 0. */
    int nextWaitingPacketId() {
        return persistent && waiting() > 0 ? QueueEntry.packetId(firstWaitingSequence()) : 0;
    }

    /** Sends QoS 1 and 2 first, so that a stream of QoS 0 cannot starve them, but keeps the order on each topic. */
    void sendWaiting(long nowMillis) {
        WaitingMessages entries = waiting;
        while (entries != null
                && entries.size() > 0
                && hasWindowSpace()
                && hasPacketId(entries.first().sequence())
                && (staleIds == null || !staleIds.delays(entries.first()))) {
            WithheldDeliveries.Step step = examine(entries.first(), nowMillis);
            if (step == WithheldDeliveries.Step.WAIT) {
                break;
            } else if (step == WithheldDeliveries.Step.NEXT) {
                continue;
            }
            if (expiryUnconfirmed && !entries.first().message().isExpired(nowMillis)) {
                // After a failover, the expired message would count as sent, and be resent after this one.
                awaitsConfirmation = true; // [message ordering]
                effects.confirmAcknowledgements();
                break;
            }
            if (unread != null && unread.mayContain(entries.first().message().topic())) {
                sendUnread(entries.firstPosition(), nowMillis);
                if (!writable) {
                    break;
                }
            }
            QueueEntry entry = entries.removeFirst();
            if (entry.sequence() == WaitingMessages.NOT_NUMBERED) {
                sendNumbered(entry.delivery(), nowMillis);
            } else {
                send(entry.sequence(), entry.delivery(), entry.dup(), nowMillis);
            }
        }
        if (withheld != null && !withheld.proceed(canSendNow(), lent, nowMillis)) {
            withheld = null;
        }
        if (unread != null) {
            long position = sequencer == null ? Long.MAX_VALUE : sequencer.nextSequence();
            // A message that waits for a response is not overtaken [message ordering].
            sendUnread(
                    awaitsResponses() && hasWindowSpace() ? Math.min(position, firstWaitingSequence()) : position,
                    nowMillis);
        }
    }

    /** Skips the messages that an operator has recalled, unless this or an earlier connection has sent them. */
    public void recalled(List<Long> sequences) {
        for (long sequence : sequences) {
            if (sequence > lastSent && sequence >= parkedBelow) {
                recalled = recalled == null ? new TreeSet<>() : recalled;
                recalled.add(sequence);
            }
        }
    }

    private boolean takeRecalled(NavigableSet<Long> sequences, long sequence) {
        boolean found = sequences.contains(sequence);
        sequences.headSet(sequence, true).clear();
        recalled = sequences.isEmpty() ? null : sequences;
        return found;
    }

    /** Resumes sending, because the bucket has released the expired messages. */
    public void acknowledgementsConfirmed(long nowMillis) {
        expiryUnconfirmed = false;
        awaitsConfirmation = false;
        sendWaiting(nowMillis);
    }

    private void sendNumbered(Delivery delivery, long nowMillis) {
        long sequence =
                window.firstFree(lastSent + 1); // [MQTT-2.2.1-4] [MQTT-4.3.2-1] [MQTT-4.3.3-1] [MQTT311-2.3.1-4]
        window.add(sequence);
        send(sequence, delivery, false, nowMillis);
    }

    private void send(long sequence, Delivery delivery, boolean dup, long nowMillis) {
        lastSent = Math.max(lastSent, sequence);
        if (delivery.message().isTracked()) {
            track(sequence, delivery.message());
        }
        if (recalled != null && takeRecalled(recalled, sequence)) {
            expiryUnconfirmed = true;
            done(sequence, DeliveryOutcome.CANCELLED);
            return;
        }
        if (delivery.qos() == QoS.AT_MOST_ONCE) {
            if (!dup && skipReason(delivery, nowMillis) == null) { // with dup, an earlier connection may have sent it
                output.sendPublish(delivery, 0, false, alias(delivery)); // [MQTT-4.3.1-1]
            }
            done(sequence, delivery.message().isTracked() ? DeliveryOutcome.QOS_0 : DeliveryOutcome.ACKNOWLEDGED);
            return;
        }
        // In a persistent session, mustWithhold has just checked this message. In any other, it is never called.
        String skipped = checks.skipReason(delivery, dup, checks.authorized, lent, nowMillis);
        if (skipped != null) {
            expiryUnconfirmed |= persistent && delivery.message().isExpired(nowMillis);
            done(sequence, skipped);
            return;
        }
        QoS qos = delivery.qos();
        if (qos == QoS.EXACTLY_ONCE && parameters.bridge() && !parameters.isV5()) {
            receiveMaximum = Math.min(receiveMaximum, BRIDGE_QOS_2_WINDOW);
        }
        if (growing != null && window.inFlight() == 0) {
            receiveMaximum = growing.restarted(receiveMaximum, nowMillis);
        }
        window.published(sequence, qos);
        // [MQTT-3.3.1-1] [MQTT-4.3.2-2] [MQTT-4.3.3-2] [MQTT-3.3.1-3]
        output.sendPublish(delivery, QueueEntry.packetId(sequence), dup, alias(delivery));
    }

    private void track(long sequence, Message message) {
        tracked = tracked == null ? new TrackedDeliveries(effects) : tracked;
        if (!persistent && !shared.contains(sequence)) {
            tracked.add(sequence, message);
        }
    }

    @Nullable
    String skipReason(Delivery delivery, long nowMillis) {
        return checks.skipReason(delivery, false, false, lent, nowMillis);
    }

    int alias(Delivery delivery) {
        return aliases.isOff()
                ? 0
                : aliases.aliasOf(delivery.message().topic(), output.fits(delivery, OutboundAliases.PROPERTY_BYTES));
    }

    private void done(long sequence, String reason) {
        window.release(sequence);
        if (!persistent) {
            if (tracked != null) {
                tracked.complete(sequence, reason);
            }
            shared.done(sequence, reason);
        } else if (reason.equals(DeliveryOutcome.ACKNOWLEDGED)
                || (tracked == null && !reason.equals(DeliveryOutcome.REJECTED))) { // a rejected job is kept
            effects.acknowledged(sequence);
        } else {
            effects.unacknowledged(sequence, reason);
        }
    }

    /** Handles a PUBACK with any reason code. An unknown Packet Identifier is ignored. */
    public void pubAck(PubAck packet, long nowMillis) {
        int packetId = packet.packetId();
        boolean refused = packet.reason().isError();
        if (lent != null && lent.acknowledge(packetId, refused)) {
            sendWaiting(nowMillis);
            return;
        }
        long sequence = window.candidate(packetId);
        switch (window.state(sequence)) {
            case OutboundWindow.FREE, OutboundWindow.UNSENT -> {}
            case OutboundWindow.AWAITING_PUBACK -> {
                done(sequence, refused ? DeliveryOutcome.REJECTED : DeliveryOutcome.ACKNOWLEDGED);
                if (waiting != null) {
                    adaptWindow(nowMillis);
                }
                sendWaiting(nowMillis);
            }
            default -> throw unexpectedAck("MQTT-4.3.3-3", "PUBACK for a QoS 2 PUBLISH; expected PUBREC");
        }
    }

    private void adaptWindow(long nowMillis) {
        if (growing != null) {
            receiveMaximum = growing.acknowledged(receiveMaximum, waiting() > 0, nowMillis);
        } else if (!parameters.isV5()
                && !parameters.bridge()
                && settings.inFlight().growsForV3()
                && waiting() > 0) {
            growing = new GrowingWindow(receiveMaximum, nowMillis);
        }
    }

    /** Handles a PUBREC. */
    public void pubRec(PubRec packet, long nowMillis) {
        int packetId = packet.packetId();
        if (lent != null && lent.uses(packetId)) {
            throw unexpectedAck("MQTT-4.3.2-3", "PUBREC for a QoS 1 PUBLISH; expected PUBACK");
        }
        boolean refused = packet.reason().isError();
        long sequence = window.candidate(packetId);
        switch (window.state(sequence)) {
            case OutboundWindow.FREE -> {
                // The reply lets the client release the Packet Identifier. It would then take a resent message for new.
                if (!refused && !isParked(packetId)) {
                    sendPubRel(
                            packetId, parameters.isV5() ? ReasonCode.PACKET_IDENTIFIER_NOT_FOUND : ReasonCode.SUCCESS);
                }
            }
            case OutboundWindow.UNSENT, OutboundWindow.RECORDING -> {}
            case OutboundWindow.AWAITING_PUBREC -> {
                if (refused) {
                    done(sequence, DeliveryOutcome.REJECTED);
                    sendWaiting(nowMillis);
                } else {
                    received(sequence);
                }
            }
            case OutboundWindow.AWAITING_PUBCOMP -> sendPubRel(packetId, ReasonCode.SUCCESS);
            default -> throw unexpectedAck("MQTT-4.3.2-3", "PUBREC for a QoS 1 PUBLISH; expected PUBACK");
        }
    }

    private void received(long sequence) {
        if (persistent) {
            window.moveTo(sequence, OutboundWindow.RECORDING);
            effects.received(sequence);
        } else {
            if (tracked != null) {
                tracked.complete(sequence, DeliveryOutcome.ACKNOWLEDGED);
            }
            release(sequence);
        }
    }

    /** Sends PUBREL once the bucket has stored the PUBREC, in the order of the PUBREC packets [MQTT-4.6.0-4]. */
    public void receivedRecorded(long sequence) {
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

    /** Handles a PUBCOMP with any reason code. */
    public void pubComp(PubComp packet, long nowMillis) {
        if (staleIds != null && staleIds.complete(packet.packetId())) {
            return;
        }
        long sequence = window.candidate(packet.packetId());
        switch (window.state(sequence)) {
            case OutboundWindow.FREE, OutboundWindow.UNSENT -> {}
            case OutboundWindow.AWAITING_PUBCOMP -> {
                done(sequence, DeliveryOutcome.ACKNOWLEDGED);
                sendWaiting(nowMillis);
            }
            default -> throw unexpectedAck("MQTT-4.3.3-5", "PUBCOMP before PUBREL");
        }
    }

    private static ProtocolViolation unexpectedAck(String clause, String message) {
        return new ProtocolViolation(ReasonCode.PROTOCOL_ERROR, clause, message);
    }

    /** Handles a change in the socket's writability. */
    public void writable(boolean now, long nowMillis) {
        writable = now;
        sendWaiting(nowMillis);
    }
}
