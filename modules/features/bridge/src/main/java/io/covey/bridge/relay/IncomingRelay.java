package io.covey.bridge.relay;

import io.covey.bridge.retained.RetainedTraffic;
import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeEvents;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.runtime.LoopDetector;
import io.covey.bridge.runtime.RemoteLink;
import io.covey.bridge.settings.TopicMapper;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages of one remote connection in this cluster. Packet Identifiers are preserved, and a message is
 * acknowledged to the remote broker only after this cluster has acknowledged it. So no message is lost, and this
 * cluster deduplicates resent QoS 2 messages.
 *
 * <p>Acknowledgements to the remote broker always carry Success: clients may not send 0x10, and Azure Event Grid closes
 * the connection on any other reason code.
 */
final class IncomingRelay {
    /**
     * The bridge keeps reading until this many bytes are buffered, because the PUBRELs that free the window arrive
     * after the buffered messages.
     */
    private static final long HELD_BYTES_MAX = 16L << 20;

    private static final int HELD_OVERHEAD_BYTES = 128;

    /** How long a resumed remote session has to resend its unacknowledged packets. */
    private static final long RESEND_MICROS = 5_000_000;

    private final BridgeContext context;
    private final OverlapFilter overlaps;
    private final ReorderReporter reorderings;
    private final LoopDetector loopDetector;
    private final RemoteLink link;
    private final LocalSession local;
    private final RetainedTraffic retained;
    private final @Nullable EchoFilter echoFilter;
    private final Consumer<String> failed;

    /** Messages waiting for space in this cluster's receive window. */
    private final ArrayDeque<Publish> held = new ArrayDeque<>();

    /** The topics of messages that this cluster has not completed, by Packet Identifier. */
    private final Map<Integer, String> inFlight = new HashMap<>();

    /** The identifiers in {@link #inFlight} for which this cluster has sent PUBREC. */
    private final BitSet received = new BitSet();

    /** QoS 2 identifiers that this cluster received on earlier connections, and that still await PUBREL. */
    private final BitSet unreleased = new BitSet();

    private final IncomingPacketIds ids;

    /** Identifiers that the bridge itself is releasing in this cluster. Their PUBCOMPs are not forwarded. */
    private final BitSet forgetting = new BitSet();

    /** Runs once the identifiers are verified; null afterwards. */
    private @Nullable Runnable afterVerified;

    private boolean localReads = true;
    private boolean publishing;
    private boolean progressed;

    /** Set after a temporary rejection. Later messages stay unacknowledged too, which keeps their order. */
    private boolean suspended;

    private long heldBytes;
    private long messages;

    /**
     * @param echoFilter null if the remote broker does not echo the bridge's own messages
     * @param failed receives the reason when this cluster temporarily rejects a message, and must close the connection
     */
    IncomingRelay(
            BridgeContext context,
            RelayState state,
            RemoteLink link,
            LocalSession local,
            RetainedTraffic retained,
            @Nullable EchoFilter echoFilter,
            Consumer<String> failed) {
        overlaps = state.overlaps();
        reorderings = state.reorderings();
        ids = state.incomingIds();
        this.context = context;
        this.link = link;
        this.local = local;
        this.retained = retained;
        this.echoFilter = echoFilter;
        this.failed = failed;
        loopDetector = context.environment.loopDetector();
        local.unreleased().forEach(receipt -> unreleased.set(receipt.packetId()));
        ids.retain(unreleased);
    }

    /**
     * Releases the QoS 2 identifiers of a remote session that no longer exists. The new session reuses them, and this
     * cluster would take its messages for duplicates. If the bridge may have missed a CONNACK, Session Present proves
     * nothing, but the old session shows itself by resending [MQTT-4.4.0-1].
     *
     * @param subscribe runs when no such identifier is left. Until then, a new session has no messages
     */
    void verifyPacketIds(boolean sessionPresent, Runnable subscribe) {
        afterVerified = subscribe;
        if (ids.verified || unreleased.isEmpty()) {
            verified();
        } else if (!sessionPresent) {
            forgetAll();
        } else {
            link.after(RESEND_MICROS, () -> {
                if (afterVerified != null) {
                    link.ping(this::nothingResent);
                }
            });
        }
    }

    private void nothingResent() {
        if (afterVerified != null && forgetting.isEmpty()) {
            int count = unreleased.cardinality();
            context.log.warn(
                    "bridge found its session at the remote broker without its incomplete QoS 2 messages",
                    1,
                    () -> "messages=" + count + "; they have arrived here; the remote broker has probably lost the"
                            + " session, with the messages that it had queued");
            forgetAll();
        }
    }

    private void forgetAll() {
        while (!unreleased.isEmpty()) {
            forget(unreleased.nextSetBit(0));
        }
    }

    /** Continues once this cluster has stored the releases. */
    private void verified() {
        Runnable next = afterVerified;
        if (next != null && forgetting.isEmpty()) {
            afterVerified = null;
            ids.verified = true;
            link.after(0, next);
        }
    }

    private void forget(int packetId) {
        unreleased.clear(packetId);
        forgetting.set(packetId);
        local.packet(new PubRel(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
    }

    /** Handles a PUBLISH from the remote broker. */
    void publish(Publish packet) {
        verified();
        if (suspended && packet.qos() != QoS.AT_MOST_ONCE) {
            return;
        }
        messages++;
        String topic = context.names.toLocal(packet.topic());
        if (isFiltered(packet, topic) || topic == null) {
            acknowledge(packet.packetId(), packet.qos());
            return;
        }
        Publish copy = new Publish(
                packet.dup(),
                packet.qos(),
                retained.received(topic, packet),
                topic,
                packet.packetId(),
                loopDetector.markIncoming(
                        context.names.renamed(RemoteLink.forwarded(packet.properties()), false),
                        topic,
                        packet.payload()),
                packet.payload());
        if (packet.qos() != QoS.AT_MOST_ONCE && (inFlight.size() >= local.receiveMaximum() || !held.isEmpty())) {
            held.add(copy);
            heldBytes += HELD_OVERHEAD_BYTES + copy.payload().length;
            updateBackPressure();
        } else {
            publishLocally(copy);
        }
    }

    private boolean isFiltered(Publish packet, @Nullable String topic) {
        if (topic == null) {
            context.log.dropped(
                    false,
                    BridgeEvents.Drop.NO_RULE,
                    packet.topic(),
                    "no rule in " + context.key("topics") + " receives this topic; one connection with "
                            + context.key("clean-start") + "=true removes the subscriptions of earlier rules");
        } else if (!TopicMapper.isValid(topic)) { // [MQTT-4.7.3-1] [MQTT-4.7.3-3]
            context.log.dropped(
                    false,
                    BridgeEvents.Drop.INVALID,
                    packet.topic(),
                    "its name in this cluster would be empty or too long: check the prefixes in "
                            + context.key("topics"));
        } else if (loopDetector.isLoop(packet.properties(), topic, packet.payload())) {
            context.events.dropped(false, BridgeEvents.Drop.LOOP);
            context.log.warn(
                    "bridge dropped an incoming message (loop)",
                    1,
                    () -> "topic=" + BridgeLog.printable(topic)
                            + "; it has passed this cluster with the same topic and payload, or "
                            + LoopDetector.PASSES_MAX + " times; check the topic rules of all bridges on its path");
        } else if (topic.equals(context.settings.notifications().topic()) // the Will of an earlier connection
                || (echoFilter != null
                        && echoFilter.isEcho(packet.topic(), packet.payload(), context.loop.monotonicMillis()))) {
            context.events.dropped(false, BridgeEvents.Drop.LOOP);
        } else if (overlaps.isDuplicate(packet)) {
            context.events.dropped(false, BridgeEvents.Drop.DUPLICATE);
        } else {
            return false;
        }
        return true;
    }

    private void publishLocally(Publish packet) {
        int packetId = packet.packetId();
        if (packet.qos() == QoS.AT_MOST_ONCE) {
            context.events.copied(false);
        } else if (inFlight.put(packetId, packet.topic()) != null && packet.qos() == QoS.AT_LEAST_ONCE) {
            return; // resent by the remote broker's timer; the pending PUBACK responds to both
        } else {
            forgetStaleIds(packet);
        }
        unreleased.clear(packetId);
        ids.uncertain.clear(packetId);
        local.packet(packet);
    }

    /** Releases the identifiers that the remote broker has lost, as far as this message shows. */
    private void forgetStaleIds(Publish packet) {
        boolean qos2 = packet.qos() == QoS.EXACTLY_ONCE;
        boolean differs = qos2 && ids.replace(packet);
        if (unreleased.isEmpty() || (qos2 && packet.dup() && !differs)) {
            return;
        }
        if (unreleased.get(packet.packetId())) {
            forget(packet.packetId()); // reused for another message [MQTT-3.3.1-1]
        }
        if (qos2 && !packet.dup() && !ids.uncertain.isEmpty()) {
            // A resumed session would have resent them before a new message [MQTT-4.4.0-1]. Other identifiers are
            // kept, so that a broker that resends late causes no duplicates after an ordinary reconnect.
            ids.uncertain.stream().filter(unreleased::get).forEach(this::forget);
        }
    }

    private void acknowledge(int packetId, QoS qos) {
        switch (qos) {
            case AT_MOST_ONCE -> {}
            case AT_LEAST_ONCE -> link.output.send(new PubAck(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
            case EXACTLY_ONCE -> link.output.send(new PubRec(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    /** Handles a PUBREL from the remote broker. */
    void release(PubRel packet) {
        verified();
        unreleased.clear(packet.packetId());
        ids.released(packet.packetId());
        local.packet(packet);
    }

    /** Handles an acknowledgement from this cluster. Called while the cluster is still processing the last packet. */
    void onLocalAck(ControlPacket packet) {
        if (packet instanceof PubAck ack) {
            onLocalAck(ack.packetId(), QoS.AT_LEAST_ONCE, ack.reason(), ack.properties());
        } else if (packet instanceof PubRec received) {
            onLocalAck(received.packetId(), QoS.EXACTLY_ONCE, received.reason(), received.properties());
        } else {
            int packetId = ((PubComp) packet).packetId();
            if (forgetting.get(packetId)) {
                forgetting.clear(packetId);
                verified();
            } else {
                completed(packetId);
                link.output.send(new PubComp(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
            }
        }
    }

    private void onLocalAck(int packetId, QoS qos, ReasonCode reason, Properties properties) {
        if (suspended) {
            return;
        }
        if (reason.isError() && !Rejections.isPermanent(reason)) {
            suspended = true;
            reorderings.responsesMissing(false, topicsAwaitingResponse());
            held.clear();
            heldBytes = 0;
            updateBackPressure();
            // Without an acknowledgement the remote broker keeps the message, and resends it on the next connection.
            failed.accept("this cluster is temporarily rejecting messages: " + describe(reason, properties));
            return;
        }
        progressed = true;
        if (reason.isError()) {
            ids.released(packetId);
            context.log.dropped(
                    false,
                    BridgeEvents.Drop.REFUSED,
                    inFlight.getOrDefault(packetId, ""),
                    "this cluster rejected it with " + describe(reason, properties));
        } else {
            context.events.copied(false);
        }
        if (qos == QoS.AT_LEAST_ONCE || reason.isError()) {
            completed(packetId);
        } else {
            received.set(packetId);
        }
        acknowledge(packetId, qos);
    }

    private List<String> topicsAwaitingResponse() {
        return inFlight.entrySet().stream()
                .filter(each -> !received.get(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static String describe(ReasonCode reason, Properties properties) {
        String cause = properties.string(Property.REASON_STRING);
        return BridgeLog.code(reason) + (cause == null ? "" : " (" + cause + ")");
    }

    private void completed(int packetId) {
        inFlight.remove(packetId);
        received.clear(packetId);
        if (!held.isEmpty() && !publishing) {
            publishing = true;
            context.loop.atEndOfTurn(this::publishHeld);
        }
    }

    private void publishHeld() {
        publishing = false;
        while (!held.isEmpty() && inFlight.size() < local.receiveMaximum()) {
            Publish next = held.remove();
            heldBytes -= HELD_OVERHEAD_BYTES + next.payload().length;
            publishLocally(next);
        }
        updateBackPressure();
    }

    /** Applies back-pressure from this cluster by pausing or resuming reads from the remote broker. */
    void reading(boolean on) {
        localReads = on;
        updateBackPressure();
    }

    private void updateBackPressure() {
        link.output.reading(localReads && heldBytes < HELD_BYTES_MAX);
    }

    /** Returns whether this cluster has acknowledged a message. */
    boolean hasProgressed() {
        return progressed;
    }

    /** Returns the number of messages received so far. */
    long messages() {
        return messages;
    }
}
