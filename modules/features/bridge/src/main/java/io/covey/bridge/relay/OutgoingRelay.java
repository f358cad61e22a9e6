package io.covey.bridge.relay;

import io.covey.bridge.retained.RepairSender;
import io.covey.bridge.retained.RetainedTraffic;
import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeEvents;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.runtime.RemoteLink;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends what this cluster delivers to the bridge's session, over one connection to the remote broker. Packet Identifiers
 * stay as they are, so the two brokers hold the whole state between them. A message leaves the session's queue when the
 * remote broker has accepted it or when it is in the dead-letter queue. Owned by the event loop.
 */
final class OutgoingRelay implements RepairSender {
    /** The maximum bytes of QoS 0 messages buffered for a slow remote broker. */
    private static final long HELD_BYTES_MAX = 16L << 20;

    /** The maximum attempts for a message that the remote broker rejects with an unspecific error: about 25 seconds. */
    private static final int UNSPECIFIED_ERRORS_MAX = 13;

    private static final int PACKET_IDS = 65_535;
    private static final int PUBREL_BYTES = 4;

    private final BridgeContext context;
    private final DeadLetters deadLetters;
    private final PoisonMessageDetector suspects;
    private final RejectionTrial trial;
    private final Qos2Fallback fallback;
    private final ReorderReporter reorderings;
    private final EventLoop loop;
    private final SendThrottle throttle;
    private final RemoteLink link;
    private final LocalSession local;
    private final RetainedTraffic retained;
    private final @Nullable EchoFilter echoFilter;
    private final OutgoingConverter copies;

    /**
     * Messages that have not been sent yet. They wait here and not in the session, since a session that is not writable
     * would also stop the incoming direction; two such brokers would deadlock.
     */
    private final ArrayDeque<OutgoingMessage> held = new ArrayDeque<>();

    /** Rejected messages awaiting a retry. They are sent before any unsent message. */
    private final PriorityQueue<OutgoingMessage> retries =
            new PriorityQueue<>(Comparator.comparingLong(each -> each.number));

    /** Unacknowledged messages by Packet Identifier, oldest first. */
    private final Map<Integer, OutgoingMessage> inFlight = new LinkedHashMap<>();

    /** Identifiers whose PUBREL was sent on behalf of an earlier connection. They count towards the window. */
    private final Set<Integer> resumedReleases = new LinkedHashSet<>();

    /** Such identifiers while PUBREL is a suspect. The first is sent alone, and the others wait for its response. */
    private final List<Integer> heldReleases = new ArrayList<>();

    /** The suspected poison message that is currently the only message in flight. */
    private @Nullable OutgoingMessage isolated;

    private @Nullable Runnable afterRepairs;
    private int repairs;
    private long transfers;
    private long newestAccepted = -1;
    /** Whether a message before the newest accepted one may still lack its first response. */
    private boolean hasGap;

    private long heldBytes;
    private int newestPacketId;
    private int repairIds;
    private boolean started;
    private boolean timerSet;
    private boolean progressed;
    private long newestSentMillis = Long.MIN_VALUE;
    private @Nullable ReasonCode rejection;

    /** @param echoFilter null if the remote broker does not echo the bridge's own messages */
    OutgoingRelay(
            BridgeContext context,
            RelayState state,
            RemoteLink link,
            LocalSession local,
            RetainedTraffic retained,
            @Nullable EchoFilter echoFilter) {
        throttle = state.throttle();
        suspects = state.suspects();
        trial = state.trial();
        fallback = state.fallback();
        reorderings = state.reorderings();
        deadLetters = state.deadLetters();
        this.context = context;
        this.link = link;
        this.local = local;
        this.retained = retained;
        this.echoFilter = echoFilter;
        loop = context.loop;
        copies = new OutgoingConverter(context, link.limits);
        throttle.connected(link.limits.isV5());
    }

    // From this cluster.

    /** Starts sending. Until then, messages are buffered. */
    void start() {
        started = true;
        if (!heldReleases.isEmpty()) {
            tryRelease();
        }
        sendHeld();
    }

    private void tryRelease() {
        int packetId = heldReleases.getFirst();
        trial.send(
                link,
                Objects.requireNonNull(fallback.releaseSuspect()),
                new RejectionTrial.Packet(PUBREL_BYTES, 0, () -> resumeRelease(packetId)));
    }

    private void resumeRelease(int packetId) {
        resumedReleases.add(packetId);
        releaseAtRemote(packetId);
    }

    /**
     * Accepts a message from the local session. Must not call back into this cluster, which is in the middle of
     * sending.
     */
    void publish(Delivery delivery, int packetId, boolean dup) {
        if (packetId != 0) {
            newestPacketId = packetId; // the session's Receive Maximum bounds how many are held
            fallback.downgraded.clear(packetId);
        } else if (heldBytes + delivery.message().sizeBytes() > HELD_BYTES_MAX && !held.isEmpty()) {
            context.log.dropped(
                    true,
                    BridgeEvents.Drop.SLOW,
                    delivery.message().topic(),
                    "QoS 0 messages arrive faster than the remote broker accepts them");
            return;
        } else {
            heldBytes += delivery.message().sizeBytes();
        }
        if (delivery.retain()) {
            retained.queued(delivery.message());
        }
        if (dup && link.limits.isV5()) {
            reorderings.resending(delivery.message().topic());
        }
        held.add(new OutgoingMessage(delivery, packetId, dup, transfers++, false));
        sendHeld();
    }

    /** Handles a PUBREL from the local session. */
    void release(PubRel packet) {
        int packetId = packet.packetId();
        if (fallback.downgraded.get(packetId) || fallback.qosMax(link.limits, null) != QoS.EXACTLY_ONCE) {
            loop.atEndOfTurn(() -> local.packet(new PubComp(packetId, ReasonCode.SUCCESS, Properties.EMPTY)));
        } else if (inFlight.containsKey(packetId)) {
            link.output.send(packet);
        } else if (fallback.releaseSuspect() == null || isolated != null) {
            resumeRelease(packetId);
        } else {
            heldReleases.add(packetId);
            if (started && heldReleases.size() == 1) {
                tryRelease();
            }
        }
    }

    @Override
    public void repair(Message message) {
        repairs++;
        held.add(new OutgoingMessage(new Delivery(message, QoS.AT_LEAST_ONCE, true), 0, false, transfers++, true));
        sendHeld();
    }

    @Override
    public boolean isRetainedPoison(Message message) {
        return suspects.isRetainedPoison(message);
    }

    @Override
    public void afterRepairs(Runnable task) {
        if (repairs == 0) {
            loop.submit(task);
        } else {
            afterRepairs = task;
        }
    }

    // Sending.

    /** Sends as many waiting messages as the in-flight window, the rate limit and the socket allow. */
    void sendHeld() {
        while (!link.hasEnded()) {
            Queue<OutgoingMessage> from = retries.isEmpty() ? held : retries;
            OutgoingMessage next = from.peek();
            if (next == null) {
                return;
            }
            OutgoingConverter.DropCause obstacle = prepare(next);
            if (obstacle == null && !maySend(next)) {
                return;
            }
            from.remove();
            heldBytes -=
                    next.original.qos() == QoS.AT_MOST_ONCE ? next.message().sizeBytes() : 0;
            if (obstacle == null) {
                send(next);
            } else {
                discard(next, obstacle.reason(), obstacle.detail());
            }
        }
    }

    private OutgoingConverter.@Nullable DropCause prepare(OutgoingMessage transfer) {
        Message message = transfer.message();
        // A QoS 2 message that may have arrived has to be completed [MQTT-4.3.3-7].
        boolean begun = transfer.dup && mayBeSentAtQos2(transfer);
        if (message.expiresAtMillis() != Message.NEVER && !begun && message.isExpired(loop.clusterMillis())) {
            return new OutgoingConverter.DropCause(BridgeEvents.Drop.EXPIRED, "its Message Expiry Interval has passed");
        }
        if (transfer.copy != null) {
            return null;
        }
        String topic = context.names.toRemote(message.topic());
        if (topic == null) {
            return new OutgoingConverter.DropCause(
                    BridgeEvents.Drop.NO_RULE, "no rule in " + context.key("topics") + " sends this topic");
        }
        Suspect suspect = suspects.find(message);
        if (suspect != null && suspect.poison && transfer.original.qos() != QoS.AT_MOST_ONCE) {
            return new OutgoingConverter.DropCause(
                    BridgeEvents.Drop.UNACKNOWLEDGED,
                    "the remote broker closes the connection or does not acknowledge when it gets this message: check"
                            + " its ACL and limits, and " + context.key("max-packet-size")
                            + ", .max-qos and .send-retain");
        }
        transfer.copy = copies.copy(transfer.original, topic, fallback.qosMax(link.limits, suspect));
        return copies.dropCause(transfer.copy);
    }

    private boolean mayBeSentAtQos2(OutgoingMessage transfer) {
        return transfer.original.qos().min(fallback.qosMax(link.limits, null)) == QoS.EXACTLY_ONCE;
    }

    private boolean maySend(OutgoingMessage transfer) {
        if (!started || isolated != null || !heldReleases.isEmpty() || !link.output.isWritable()) {
            return false;
        }
        if (transfer.copy().qos() != QoS.AT_MOST_ONCE && !windowAdmits(transfer)) {
            return false;
        }
        long delayMicros = throttle.isActive() ? throttle.delayMicros(loop.monotonicMicros()) : 0;
        if (delayMicros > 0 && !timerSet) {
            timerSet = true;
            link.after(delayMicros, () -> {
                timerSet = false;
                sendHeld();
            });
        }
        return delayMicros == 0;
    }

    private boolean windowAdmits(OutgoingMessage transfer) {
        int used = inFlight.size() + resumedReleases.size();
        if (used == 0) {
            return true;
        }
        if (used >= throttle.window(link.limits.receiveMaximum()) // [MQTT-3.3.4-7]
                || suspects.find(transfer.message()) != null
                || (repairIds != 0 && inFlight.containsKey(transfer.packetId))) { // [MQTT-2.2.1-3]
            return false;
        }
        if (throttle.isSerial()) {
            for (OutgoingMessage sent : inFlight.values()) {
                if (!sent.received && sent.hasTopicOf(transfer)) {
                    return false;
                }
            }
        }
        return true;
    }

    private void send(OutgoingMessage transfer) {
        if (transfer.superseded) {
            transfer.copy =
                    new Delivery(transfer.copy().message(), transfer.copy().qos(), false);
        }
        Delivery copy = transfer.copy();
        Message message = copy.message();
        if (throttle.isActive()) {
            throttle.sent(loop.monotonicMicros(), copies.packetBytes(copy));
        }
        if (echoFilter != null && context.names.toLocal(message.topic()) != null) {
            echoFilter.sent(message.topic(), message.payload(), loop.monotonicMillis());
        }
        if (copy.retain()) {
            retained.sending(transfer.message());
        }
        newestSentMillis = Math.max(newestSentMillis, message.publishedAtMillis());
        if (copy.qos() == QoS.AT_MOST_ONCE) {
            sendAtMostOnce(transfer);
            return;
        }
        if (transfer.repair) {
            transfer.packetId = freePacketId();
        }
        Suspect suspect = suspects.find(transfer.message());
        if (suspect == null) {
            transmit(transfer);
        } else {
            isolated = transfer;
            long bytes = copies.packetBytes(copy);
            long headerBytes = bytes - message.payload().length;
            trial.send(link, suspect, new RejectionTrial.Packet(bytes, headerBytes, () -> transmit(transfer)));
        }
    }

    private void transmit(OutgoingMessage transfer) {
        inFlight.put(transfer.packetId, transfer);
        link.publish(transfer.copy(), transfer.packetId, transfer.dup);
    }

    private void sendAtMostOnce(OutgoingMessage transfer) {
        context.events.copied(true);
        if (transfer.copy().retain()) {
            retained.sentUnacknowledged(transfer.message());
            if (link.limits.isV5()) {
                inFlight.values().forEach(earlier -> earlier.superseded |= earlier.hasTopicOf(transfer));
            }
        }
        if (transfer.original.qos() != QoS.AT_MOST_ONCE) {
            loop.atEndOfTurn(() -> complete(transfer, ReasonCode.SUCCESS));
        }
        link.publish(transfer.copy(), 0, false); // [MQTT-3.3.1-2]
    }

    /**
     * Returns a Packet Identifier for a repair. The session uses consecutive identifiers, so this one is half the range
     * away from the newest.
     */
    private int freePacketId() {
        while (true) {
            repairIds = repairIds % (PACKET_IDS / 4) + 1;
            int packetId = (newestPacketId + PACKET_IDS / 2 + repairIds) % PACKET_IDS + 1;
            if (!inFlight.containsKey(packetId) && !resumedReleases.contains(packetId)) {
                return packetId;
            }
            newestPacketId++;
        }
    }

    // From the remote broker.

    /**
     * Handles a PUBACK, PUBREC or PUBCOMP. Unknown Packet Identifiers are ignored.
     *
     * @return false if the packet type does not match the QoS of its message
     */
    boolean acknowledged(ControlPacket packet) {
        boolean valid = true;
        if (packet instanceof PubAck ack) {
            valid = responded(ack.packetId(), QoS.AT_LEAST_ONCE, ack.reason());
        } else if (packet instanceof PubRec received) {
            valid = responded(received.packetId(), QoS.EXACTLY_ONCE, received.reason());
        } else {
            completed((PubComp) packet);
        }
        sendHeld();
        return valid;
    }

    private boolean responded(int packetId, QoS qos, ReasonCode reason) {
        OutgoingMessage transfer = inFlight.get(packetId);
        if (transfer == null || transfer.received) {
            return true;
        }
        if (transfer.copy().qos() != qos) {
            return false;
        }
        if (isolated != null) {
            Suspect suspect = suspects.find(isolated.message());
            if (suspect != null && suspect.lowered && transfer.original.qos() == QoS.EXACTLY_ONCE) {
                lowered(transfer);
            }
            suspects.clear(isolated.message());
            trial.responded();
            isolated = null;
        }
        // Some brokers respond with "Packet Identifier in use" to a resent QoS 2 message that they already have.
        boolean known = qos == QoS.EXACTLY_ONCE && transfer.dup && reason == ReasonCode.PACKET_IDENTIFIER_IN_USE;
        if (reason.isError() && !known) {
            inFlight.remove(packetId);
            rejected(transfer, reason);
        } else if (qos == QoS.EXACTLY_ONCE) {
            transfer.received = true;
            int leftOver = fallback.acceptedAtQos2();
            if (leftOver != 0 && !inFlight.containsKey(leftOver)) {
                releaseAtRemote(leftOver);
            }
            accepted(transfer);
            local.packet(new PubRec(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        } else {
            inFlight.remove(packetId);
            accepted(transfer);
            complete(transfer, ReasonCode.SUCCESS);
        }
        return true;
    }

    private void lowered(OutgoingMessage transfer) {
        fallback.acceptedLowered(transfer.packetId, transfer.message().topic());
        OutgoingMessage next = held.peek();
        if (next != null) {
            next.copy = null; // it was prepared for the former maximum
        }
    }

    private void completed(PubComp packet) {
        int packetId = packet.packetId();
        OutgoingMessage transfer = inFlight.get(packetId);
        if (transfer != null && transfer.received) {
            inFlight.remove(packetId);
            local.packet(packet);
        } else if (resumedReleases.remove(packetId)) {
            fallback.releaseCompleted();
            if (heldReleases.remove(/* element */ Integer.valueOf(packetId))) {
                trial.responded();
                heldReleases.forEach(this::resumeRelease);
                heldReleases.clear();
            }
            local.packet(packet);
        }
    }

    private void accepted(OutgoingMessage transfer) {
        progressed = true;
        if (hasGap || transfer.number != newestAccepted + 1) {
            markSkipped(transfer);
        }
        newestAccepted = Math.max(newestAccepted, transfer.number);
        context.events.copied(true);
        if (throttle.isSerial()) {
            throttle.accepted(loop.monotonicMicros(), !held.isEmpty() || inFlight.size() > 1);
        }
        if (transfer.copy().retain()) {
            retained.accepted(transfer.message());
        }
        if (retries.isEmpty()) {
            rejection = null;
        } else {
            noteOvertaking(transfer);
        }
    }

    private void noteOvertaking(OutgoingMessage later) {
        boolean overtook = false;
        for (OutgoingMessage earlier : retries) {
            if (earlier.number < later.number && earlier.hasTopicOf(later)) {
                overtook = true;
                earlier.superseded |= later.copy().retain();
            }
        }
        if (overtook) {
            reorderings.overtook(later.message().topic());
        }
    }

    /** Marks the earlier messages of an accepted one's topic that lack their first response. */
    private void markSkipped(OutgoingMessage later) {
        long newest = Math.max(newestAccepted, later.number);
        hasGap = false;
        for (OutgoingMessage earlier : inFlight.values()) {
            if (earlier.rejected || earlier.received) {
                continue;
            }
            if (earlier.number > newest) {
                return; // first attempts are sent in order
            }
            hasGap = true;
            earlier.skipped |= earlier.number < later.number && earlier.hasTopicOf(later);
        }
    }

    private static boolean wasSkipped(OutgoingMessage transfer) {
        return transfer.skipped && !transfer.rejected;
    }

    /** Reports the messages in flight that later ones have overtaken, which the next connection cannot know. */
    void reportSkipped() {
        for (OutgoingMessage transfer : inFlight.values()) {
            if (!transfer.received && wasSkipped(transfer)) {
                reorderings.possible(true, transfer.message().topic());
            }
        }
    }

    /** Reports the reorderings that the lost responses of this connection could have shown. */
    private void reportLostResponses() {
        reportSkipped();
        List<String> topics = new ArrayList<>();
        for (OutgoingMessage transfer : inFlight.values()) {
            // An MQTT 3 broker rejects by closing, and then accepts nothing.
            if (link.limits.isV5() && !transfer.received && !wasSkipped(transfer)) {
                topics.add(transfer.message().topic());
            }
        }
        retries.stream().map(each -> each.message().topic()).distinct().forEach(topics::add);
        reorderings.responsesMissing(true, topics);
        reorderings.connectionEnded();
    }

    private void rejected(OutgoingMessage transfer, ReasonCode reason) {
        boolean unspecified =
                reason == ReasonCode.UNSPECIFIED_ERROR || reason == ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
        if (Rejections.isPermanent(reason) || (unspecified && ++transfer.unspecifiedErrors >= UNSPECIFIED_ERRORS_MAX)) {
            progressed = true;
            discard(
                    transfer,
                    reason == ReasonCode.PACKET_TOO_LARGE ? BridgeEvents.Drop.TOO_LARGE : BridgeEvents.Drop.REFUSED,
                    "the remote broker rejected it with " + BridgeLog.code(reason));
            return;
        }
        if (reason == ReasonCode.PACKET_IDENTIFIER_IN_USE && transfer.copy().qos() == QoS.EXACTLY_ONCE) {
            releaseAtRemote(transfer.packetId); // left over from a session that this cluster has lost
        }
        if (wasSkipped(transfer)) {
            reorderings.possible(true, transfer.message().topic());
        }
        transfer.rejected = true;
        rejection = reason;
        transfer.dup = false; // the retry is a new message to the remote broker [MQTT-4.3.3-9]
        retries.add(transfer);
        throttle.rejected(loop.monotonicMicros());
        context.events.retried();
        context.log.warn(
                "bridge is retrying a message that the remote broker rejected",
                1,
                () -> "topic=" + BridgeLog.printable(transfer.message().topic()) + " reason=" + BridgeLog.code(reason)
                        + "; nothing is dropped; " + context.key("message-rate") + " limits the rate");
    }

    /** Frees a Packet Identifier that the remote broker may hold, or it would take a later message for a duplicate. */
    private void releaseAtRemote(int packetId) {
        link.output.send(new PubRel(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
    }

    // Completing.

    private void discard(OutgoingMessage transfer, BridgeEvents.Drop reason, String detail) {
        Message message = transfer.message();
        Runnable done = () -> {
            if (reason == BridgeEvents.Drop.UNACKNOWLEDGED && mayBeSentAtQos2(transfer)) {
                releaseAtRemote(transfer.packetId);
            }
            suspects.clear(message);
            complete(transfer, ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR);
        };
        if (transfer.repair) {
            context.log.warn(
                    "bridge could not copy a retained message to the remote broker",
                    1,
                    () -> "topic=" + BridgeLog.printable(message.topic()) + "; " + detail);
            loop.atEndOfTurn(done);
        } else if (transfer.original.qos() == QoS.AT_MOST_ONCE) {
            context.log.dropped(true, reason, message.topic(), detail);
        } else if (reason == BridgeEvents.Drop.EXPIRED) {
            context.log.dropped(true, reason, message.topic(), detail);
            loop.atEndOfTurn(done);
        } else {
            deadLetters.add(transfer.original, transfer.packetId, reason, detail, done);
        }
    }

    /** Removes a message from the session's queue that needs no further packet from the remote broker. */
    private void complete(OutgoingMessage transfer, ReasonCode reason) {
        if (transfer.repair) {
            Runnable next = afterRepairs;
            if (--repairs == 0 && next != null) {
                afterRepairs = null;
                loop.submit(next);
            }
        } else if (transfer.original.qos() == QoS.AT_LEAST_ONCE) {
            local.packet(new PubAck(transfer.packetId, reason, Properties.EMPTY));
        } else {
            // After a positive PUBREC this cluster sends PUBREL.
            fallback.downgraded.set(transfer.packetId, !reason.isError());
            local.packet(new PubRec(transfer.packetId, reason, Properties.EMPTY));
        }
    }

    // State for the connection.

    /**
     * Notes which messages may have caused the end of the connection.
     *
     * @param poison whether the trial has shown the packet that was sent alone to be poison
     */
    void failed(Rejections.DisconnectCause blame, boolean poison) {
        reportLostResponses();
        OutgoingMessage alone = isolated;
        Suspect suspect = alone == null ? null : suspects.find(alone.message());
        if (!link.limits.isV5() && blame != Rejections.DisconnectCause.NOT_A_MESSAGE) {
            suspectQos2(suspect);
        }
        if (alone != null && poison && (suspect == null || suspect.poison)) {
            suspects.foundPoison(alone.message());
        } else if (alone != null && !poison && blame == Rejections.DisconnectCause.CLOSED) {
            suspects.interrupted(alone.message());
            context.log.warn(
                    "bridge lost its connection again while resending a message",
                    1,
                    () -> "topic=" + BridgeLog.printable(alone.message().topic()) + " bytes="
                            + alone.message().payload().length + "; it stays queued; if the link works, set "
                            + context.key("max-packet-size") + " and .max-qos to the remote broker's limits");
        }
        if (alone != null || blame == Rejections.DisconnectCause.NOT_A_MESSAGE) {
            return;
        }
        List<Message> oldest = inFlight.values().stream()
                .filter(transfer -> !transfer.received)
                .limit(PoisonMessageDetector.SUSPECTS_MAX)
                .map(OutgoingMessage::message)
                .toList();
        if (!oldest.isEmpty()) {
            suspects.suspect(oldest);
        }
    }

    private void suspectQos2(@Nullable Suspect alone) {
        if (alone != null && isolated != null && isolated.copy().qos() == QoS.EXACTLY_ONCE) {
            fallback.failedAlone(alone);
        }
        if (!resumedReleases.isEmpty()) {
            fallback.releaseFailed();
        }
    }

    /** Returns a token that identifies the oldest outstanding acknowledgement, or null if there is none. */
    @Nullable
    Object oldestOutstanding() {
        if (!resumedReleases.isEmpty()) {
            return resumedReleases.iterator().next();
        }
        return inFlight.isEmpty() ? null : inFlight.values().iterator().next();
    }

    int unacknowledged() {
        return inFlight.size() + resumedReleases.size();
    }

    /** Returns whether the remote broker has accepted or permanently rejected a QoS 1 or 2 message. */
    boolean hasProgressed() {
        return progressed;
    }

    /** Returns the number of messages accepted for sending so far. */
    long messages() {
        return transfers;
    }

    @Override
    public boolean hasCaughtUp(long publishedAtMillis) {
        return started
                && (newestSentMillis >= publishedAtMillis
                        || (held.isEmpty() && retries.isEmpty() && inFlight.isEmpty() && isolated == null));
    }

    /** Returns the message that blocks the queue because connections keep closing during it, or null. */
    @Nullable
    Message stalled() {
        return isolated != null && suspects.isStalled(isolated.message()) ? isolated.message() : null;
    }

    /** Returns the reason with which the remote broker is currently rejecting messages, or null. */
    @Nullable
    ReasonCode rejection() {
        return retries.isEmpty() ? null : rejection;
    }
}
