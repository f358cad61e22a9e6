package io.covey.connection.publish;

import io.covey.connection.settings.ConnectionParameters;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.connection.spi.DenialPolicy;
import io.covey.connection.spi.Permissions;
import io.covey.connection.spi.PublishHandler;
import io.covey.connection.spi.PublishOutcome;
import io.covey.connection.subscribe.SubscriptionRequests;
import io.covey.connection.transport.ClientOutput;
import io.covey.connection.transport.ReadingGate;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Handles one client's incoming publishes: validates each PUBLISH, resolves Topic Aliases, enforces the Receive
 * Maximum, and acknowledges in arrival order.
 *
 * <p>A QoS 2 Packet Identifier goes through these states. RELEASING applies only to persistent sessions, which store it
 * in the bucket.
 *
 * <pre>
 * free --PUBLISH--> PUBLISHING --done, PUBREC--> RECEIVED --PUBREL--> (RELEASING --released-->) PUBCOMP, free
 * PUBLISHING --PUBREL--> RELEASED_EARLY --done, PUBREC--> as PUBREL in RECEIVED
 * PUBLISHING, RELEASED_EARLY --rejected, PUBREC with the reason--> free
 * </pre>
 *
 * <p>Only MQTT 5.0 can report a rejected publish. An MQTT 3 client is disconnected instead [MQTT311-4.8.0-2], so that
 * it keeps the message and resends it after reconnecting. If it is not authorized, the {@link DenialPolicy} may give it
 * a positive acknowledgement instead, by default once the message is a dead letter [MQTT311-3.3.5-2].
 */
public final class InboundPublishes { // [MQTT311-4.3.2-2] [MQTT311-4.3.3-2]
    private static final int QOS_1 = 1;
    private static final int PUBLISHING = 2;
    private static final int RELEASED_EARLY = 3;
    private static final int RECEIVED = 4;
    private static final int RELEASING = 5;
    private static final int NOT_DELAYED = -1;

    /**
     * The acknowledgement of a rejected or duplicate PUBLISH, deferred until the earlier publish with token
     * {@code afterToken} is acknowledged.
     */
    private record DeferredAck(long afterToken, int packetId, QoS qos, ReasonCode reason) {}

    private final ConnectionEffects effects;
    private final PublishHandler publishes;
    private final SessionSettings settings;
    private final ConnectionParameters parameters;
    private final ClientOutput output;
    private final ReadingGate gate;
    private final SubscriptionRequests requests;
    private final InboundAliases aliases;
    private final PublishChecks checks;
    private final @Nullable PublishQuota quota;

    /**
     * The Packet Identifiers of publishes that are not fully acknowledged: all of them in MQTT 5.0, only QoS 2 in MQTT
     * 3.
     */
    private final PacketIdStates packetIds = new PacketIdStates();

    private final PendingPublishes pending = new PendingPublishes();
    private @Nullable ArrayDeque<DeferredAck> deferredAcks;
    private int releasesPending;

    /** Whether a denied publish closes the connection once the earlier ones are acknowledged. */
    private boolean closing;

    /** The Reason Strings of rejected publishes that wait for earlier acknowledgements, by token. */
    private @Nullable Map<Long, String> reasonStrings;

    public InboundPublishes(
            ConnectionEffects effects,
            PublishHandler publishes,
            SessionSettings settings,
            ConnectionParameters parameters,
            ClientOutput output,
            ReadingGate gate,
            SubscriptionRequests requests,
            Permissions permissions) {
        this.effects = effects;
        this.publishes = publishes;
        this.settings = settings;
        this.parameters = parameters;
        this.output = output;
        this.gate = gate;
        this.requests = requests;
        this.aliases = InboundAliases.of(
                parameters.isV5() ? settings.topicAliases().fromClientMax() : 0,
                settings.topicAliases().charactersMax());
        this.checks = new PublishChecks(settings, parameters.localId(), permissions);
        this.quota = parameters.isV5() && !settings.publishRateLimit().isUnlimited()
                ? new PublishQuota(
                        settings.publishRateLimit(), settings.inFlight().receiveMaximum())
                : null;
    }

    /** Replaces the permissions that authorize the client's publishes. */
    public void setPermissions(Permissions granted) {
        checks.setPermissions(granted);
    }

    /** Returns whether the client may publish its Will now. */
    public boolean mayPublish(WillAuthorization will) {
        return checks.mayPublish(will);
    }

    /** Returns the number of publishes that the broker is still processing. */
    public int pending() {
        return pending.size();
    }

    /** Returns whether a publish that is not fully acknowledged uses the Packet Identifier. */
    public boolean uses(int packetId) {
        return packetIds.state(packetId) != PacketIdStates.FREE;
    }

    /** Handles an incoming PUBLISH. */
    public void publish(Publish packet, long nowMillis) {
        if (closing) {
            publishes.notPublished(PublishOutcome.DROPPED_CONNECTION_CLOSED);
            return;
        }
        long newestToken = pending.newestToken();
        try {
            process(packet, nowMillis);
        } finally {
            if (pending.newestToken() == newestToken) {
                publishes.notPublished(
                        isDuplicate(packet) ? PublishOutcome.DROPPED_DUPLICATE : PublishOutcome.REJECTED);
            }
        }
    }

    private void process(Publish packet, long nowMillis) {
        int aliasBytes = aliases.bytes();
        String topic = aliases.topic(packet);
        if (aliases.bytes() != aliasBytes) {
            effects.aliased(aliases.bytes() - aliasBytes);
        }
        int delaySeconds = NOT_DELAYED;
        if (DelayedTopic.isDelayed(topic, settings)) {
            DelayedTopic delayed = DelayedTopic.parse(topic);
            if (delayed == null) {
                reject(packet, topic, ReasonCode.TOPIC_NAME_INVALID);
                return;
            }
            delaySeconds = delayed.seconds();
            topic = delayed.target(); // every check applies to the target
        }
        ReasonCode refusal = checks.rejection(packet, topic);
        boolean denied = refusal == ReasonCode.NOT_AUTHORIZED && becomesDeadLetter(packet, topic);
        if (refusal != null && !denied) {
            reject(packet, topic, refusal);
            return;
        }
        if (quota != null && !isDuplicate(packet) && !quota.tryAcquire(packet, topic, nowMillis)) {
            rejectOverRate(packet, topic);
            return;
        }
        switch (packet.qos()) {
            case AT_MOST_ONCE -> start(packet, topic, delaySeconds, denied, nowMillis);
            case AT_LEAST_ONCE -> atLeastOnce(packet, topic, delaySeconds, denied, nowMillis);
            case EXACTLY_ONCE -> exactlyOnce(packet, topic, delaySeconds, denied, nowMillis);
        }
    }

    private boolean becomesDeadLetter(Publish packet, String topic) {
        return !parameters.isV5()
                && packet.qos() != QoS.AT_MOST_ONCE
                && publishes.keepsDenied()
                && checks.keepsDenied(topic);
    }

    /**
     * Rejects a PUBLISH with a reason code in its acknowledgement. If no acknowledgement can carry one, the
     * {@link DenialPolicy} decides about an unauthorized message, and any other rejection closes the connection.
     */
    private void reject(Publish packet, String topic, ReasonCode reason) {
        boolean acknowledged =
                packet.qos() != QoS.AT_MOST_ONCE && (parameters.isV5() || isAcknowledgedBeforeV5(reason));
        if (!acknowledged && reason != ReasonCode.NOT_AUTHORIZED) {
            String cause =
                    DelayedTopic.isDelayed(topic, settings) ? DelayedTopic.EXPECTED : checks.describe(reason, topic);
            throw new ProtocolViolation(reason, "3.3", "PUBLISH rejected: " + cause);
        }
        effects.reportRefused(ConnectionEvent.PUBLISH_REFUSED, reason, topic, packet.qos());
        if (reason == ReasonCode.NOT_AUTHORIZED
                && checks.disconnectsPublisher(topic, acknowledged && !parameters.isV5())) { // [MQTT311-3.3.5-2]
            closing = true;
            closeIfDrained();
        } else if (acknowledged) {
            acknowledgeInOrder(packet, reason);
        }
    }

    /** Waits for the earlier publishes, which the client would otherwise resend, and duplicate, at every reconnect. */
    private void closeIfDrained() {
        if (closing && pending.size() == 0) {
            throw new ProtocolViolation(
                    ReasonCode.NOT_AUTHORIZED, "MQTT311-3.3.5-2", "not authorized to publish to this topic");
        }
    }

    /** Returns whether this is a resend of a QoS 2 message that the connection already has [MQTT-4.3.3-10]. */
    private boolean isDuplicate(Publish packet) {
        return packet.qos() == QoS.EXACTLY_ONCE && packetIds.state(packet.packetId()) != PacketIdStates.FREE;
    }

    private void rejectOverRate(Publish packet, String topic) {
        if (packet.qos() == QoS.AT_MOST_ONCE) {
            effects.reportRefused(ConnectionEvent.RATE_DROPPED, ReasonCode.QUOTA_EXCEEDED, topic, packet.qos());
        } else {
            effects.reportRefused(ConnectionEvent.RATE_REFUSED, ReasonCode.QUOTA_EXCEEDED, topic, packet.qos());
            acknowledgeInOrder(packet, ReasonCode.QUOTA_EXCEEDED); // [MQTT 5.0, 3.4.2.1]
        }
    }

    private void atLeastOnce(Publish packet, String topic, int delaySeconds, boolean denied, long nowMillis) {
        if (parameters.isV5()) {
            int packetId = packet.packetId();
            if (uses(packetId) || requests.uses(packetId)) { // [MQTT-2.2.1-3]
                acknowledgeInOrder(packet, ReasonCode.PACKET_IDENTIFIER_IN_USE);
                return;
            }
            checkQuota();
            packetIds.put(packetId, QOS_1);
        }
        start(packet, topic, delaySeconds, denied, nowMillis); // [MQTT-4.3.2-5]
    }

    private void exactlyOnce(Publish packet, String topic, int delaySeconds, boolean denied, long nowMillis) {
        int packetId = packet.packetId();
        switch (packetIds.state(packetId)) {
            case PacketIdStates.FREE -> {
                if (parameters.isV5() && requests.uses(packetId)) { // [MQTT-2.2.1-3]
                    acknowledgeInOrder(packet, ReasonCode.PACKET_IDENTIFIER_IN_USE);
                    return;
                }
                checkQuota();
                receive(packet, topic, delaySeconds, denied, nowMillis);
            }
            // A duplicate: it is acknowledged by the pending PUBREC, or by a new one [MQTT-4.3.3-10].
            case PUBLISHING, RELEASED_EARLY -> {}
            case RECEIVED -> acknowledgeInOrder(packet, ReasonCode.SUCCESS);
            default -> {
                if (parameters.isV5()) {
                    acknowledgeInOrder(packet, ReasonCode.PACKET_IDENTIFIER_IN_USE);
                } else {
                    receive(
                            packet,
                            topic,
                            delaySeconds,
                            denied,
                            nowMillis); // its PUBREL has already arrived, so this is a new message
                }
            }
        }
    }

    private void receive(Publish packet, String topic, int delaySeconds, boolean denied, long nowMillis) {
        packetIds.put(packet.packetId(), PUBLISHING);
        start(packet, topic, delaySeconds, denied, nowMillis);
    }

    private void checkQuota() {
        if (parameters.isV5() && packetIds.size() >= settings.inFlight().receiveMaximum()) {
            // [MQTT-3.3.4-7] [MQTT-4.9.0-1]
            throw new ProtocolViolation(
                    ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                    "MQTT-3.3.4-7",
                    "unacknowledged publishes exceed the Receive Maximum of "
                            + settings.inFlight().receiveMaximum());
        }
    }

    private void start(Publish packet, String topic, int delaySeconds, boolean denied, long nowMillis) {
        QoS qos = packet.qos();
        long token = pending.add(packet.packetId(), qos, packet.payload().length + topic.length());
        holdWhenFull();
        boolean recordFirst = qos == QoS.EXACTLY_ONCE && parameters.persistent();
        int packetId = recordFirst ? packet.packetId() : 0;
        Message message = checks.scoped(
                MessageConverter.message(packet, topic, settings.expiry().messageSecondsMax(), nowMillis));
        if (packet.dup()) {
            publishes.resending(token, message);
        }
        if (denied) {
            publishes.publishDenied(token, message, packetId, delaySeconds);
        } else if (delaySeconds == NOT_DELAYED) {
            publishes.publish(token, message, packetId);
        } else {
            publishes.publishDelayed(token, message, packetId, delaySeconds);
        }
    }

    /** Sets the Reason String for the acknowledgement of a pending publish. */
    public void explainRejection(long token, String detail) {
        if (reasonStrings == null) {
            reasonStrings = new HashMap<>();
        }
        reasonStrings.put(token, detail);
    }

    private String takeReasonString(long token) {
        String detail = reasonStrings == null ? null : reasonStrings.remove(token);
        return detail == null ? "" : detail;
    }

    /**
     * Records the outcome of a publish, and sends the acknowledgements that are now next in order.
     *
     * @return the reason for closing the connection, or null
     * @throws ProtocolViolation if a denied publish has waited for this one
     */
    public @Nullable ReasonCode published(long token, ReasonCode reason) {
        pending.complete(token, reason);
        ReasonCode outcome = pending.oldestOutcome();
        while (outcome != null) { // [MQTT-4.6.0-2] [MQTT-4.6.0-3]
            long done = pending.oldestToken();
            int packetId = pending.oldestPacketId();
            QoS qos = pending.oldestQos();
            pending.removeOldest();
            String detail = reasonStrings == null ? "" : takeReasonString(done);
            if (outcome.isError() && closesConnection(qos, outcome)) {
                effects.explainRefusal(closeCause(outcome, detail));
                return outcome; // [MQTT311-4.8.0-2]
            }
            switch (qos) {
                case AT_MOST_ONCE -> publishes.completedAtQos0(outcome, detail);
                case AT_LEAST_ONCE -> acknowledge(packetId, outcome, detail); // [MQTT-2.2.1-5] [MQTT-3.3.4-1]
                case EXACTLY_ONCE -> acknowledgeReceipt(packetId, outcome, detail);
            }
            sendDeferredAcks(done);
            outcome = pending.oldestOutcome();
        }
        closeIfDrained();
        releaseWhenDrained();
        return null;
    }

    private static String closeCause(ReasonCode rejection, String detail) {
        String start = "MQTT 3 cannot report a rejected publish";
        if (detail.isEmpty()) {
            return start;
        }
        return start + ": " + (rejection == ReasonCode.QUOTA_EXCEEDED ? detail : withoutPayload(detail));
    }

    /** Shortens a validation's rejection to its name. The rest may quote the payload, which the role monitor must not see. */
    public static String withoutPayload(String rejection) {
        return rejection.replaceFirst("(?s): .*", "") + "; covey validations shows the cause";
    }

    private boolean closesConnection(QoS qos, ReasonCode rejection) {
        return (qos != QoS.AT_MOST_ONCE || rejection == ReasonCode.PAYLOAD_FORMAT_INVALID)
                && !parameters.isV5()
                && !isAcknowledgedBeforeV5(rejection);
    }

    private void acknowledge(int packetId, ReasonCode outcome, String detail) {
        if (parameters.isV5()) {
            packetIds.remove(packetId);
        }
        sendPubAck(packetId, outcome, detail);
    }

    private void sendPubAck(int packetId, ReasonCode reason, String detail) {
        if (!detail.isEmpty() && parameters.isV5()) { // [MQTT-3.4.2-2]
            output.send(output.withReasonString(detail, properties -> new PubAck(packetId, reason, properties)));
        } else if (parameters.isV5()) {
            output.send(new PubAck(packetId, reason, Properties.EMPTY)); // [MQTT-4.3.2-4]
        } else if (isAcknowledgedBeforeV5(reason)) {
            output.send(new PubAck(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    private void acknowledgeReceipt(int packetId, ReasonCode outcome, String detail) {
        boolean releasedEarly = packetIds.state(packetId) == RELEASED_EARLY;
        if (outcome.isError()) {
            packetIds.remove(packetId); // [MQTT-4.3.3-9]
        } else {
            packetIds.put(packetId, RECEIVED);
        }
        sendPubRec(packetId, outcome, detail);
        if (releasedEarly) {
            release(packetId);
        }
    }

    private void sendPubRec(int packetId, ReasonCode reason, String detail) {
        if (!detail.isEmpty() && parameters.isV5()) { // [MQTT-3.5.2-2]
            output.send(output.withReasonString(detail, properties -> new PubRec(packetId, reason, properties)));
        } else if (parameters.isV5()) {
            output.send(new PubRec(packetId, reason, Properties.EMPTY)); // [MQTT-4.3.3-8]
        } else if (isAcknowledgedBeforeV5(reason)) {
            output.send(new PubRec(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    private static boolean isAcknowledgedBeforeV5(ReasonCode reason) {
        return !reason.isError() || reason == ReasonCode.NOT_AUTHORIZED; // [MQTT311-3.3.5-2]
    }

    /** Acknowledges a PUBLISH that is not forwarded, after all earlier ones. */
    private void acknowledgeInOrder(Publish packet, ReasonCode reason) {
        DeferredAck ack = new DeferredAck(pending.newestToken(), packet.packetId(), packet.qos(), reason);
        if (pending.size() == 0) {
            sendDeferred(ack);
            return;
        }
        if (deferredAcks == null) {
            deferredAcks = new ArrayDeque<>();
        }
        deferredAcks.add(ack);
        holdWhenFull();
    }

    private void sendDeferredAcks(long doneToken) {
        if (deferredAcks == null) {
            return;
        }
        DeferredAck ack = deferredAcks.peek();
        while (ack != null && ack.afterToken <= doneToken) {
            deferredAcks.remove();
            sendDeferred(ack);
            ack = deferredAcks.peek();
        }
    }

    private void sendDeferred(DeferredAck ack) {
        if (ack.qos == QoS.AT_LEAST_ONCE) {
            sendPubAck(ack.packetId, ack.reason, "");
        } else if (ack.reason.isError() || packetIds.state(ack.packetId) == RECEIVED) {
            // A duplicate needs no PUBREC once its PUBREL has arrived.
            sendPubRec(ack.packetId, ack.reason, "");
        }
    }

    /** Handles an incoming PUBREL. */
    public void pubRel(PubRel packet) {
        int packetId = packet.packetId();
        if (packetIds.state(packetId) == PUBLISHING) {
            packetIds.put(packetId, RELEASED_EARLY); // PUBCOMP waits for PUBREC
        } else if (packetIds.state(packetId) != RELEASED_EARLY) {
            release(packetId);
        }
    }

    private void release(int packetId) {
        boolean received = packetIds.state(packetId) == RECEIVED;
        if (!parameters.persistent()) {
            if (received) {
                packetIds.remove(packetId);
            }
            sendPubComp(packetId, received); // [MQTT-4.3.3-11]
            return;
        }
        // Go to the bucket even if this connection does not know the identifier: an earlier connection may have
        // received the PUBLISH.
        if (received) {
            packetIds.put(packetId, RELEASING);
        }
        releasesPending++;
        holdWhenFull();
        publishes.release(packetId);
    }

    /** Sends PUBCOMP after the bucket has released a QoS 2 Packet Identifier, or did not find it. */
    public void released(int packetId, boolean found) {
        releasesPending--;
        if (packetIds.state(packetId) == RELEASING) {
            packetIds.remove(packetId); // [MQTT-4.3.3-12]
        }
        sendPubComp(packetId, found);
        releaseWhenDrained();
    }

    private void sendPubComp(int packetId, boolean found) {
        ReasonCode reason = found || !parameters.isV5() ? ReasonCode.SUCCESS : ReasonCode.PACKET_IDENTIFIER_NOT_FOUND;
        output.send(new PubComp(packetId, reason, Properties.EMPTY));
    }

    private int pendingCount() {
        return pending.size() + releasesPending + (deferredAcks == null ? 0 : deferredAcks.size());
    }

    private void holdWhenFull() {
        SessionSettings.InFlight limits = settings.inFlight();
        if (pendingCount() >= limits.pendingMax() || pending.bytes() >= limits.pendingBytesMax()) {
            gate.hold(ReadingGate.PUBLISHES);
        }
    }

    private void releaseWhenDrained() {
        if (gate.isHeldFor(ReadingGate.PUBLISHES)
                && pendingCount() <= settings.inFlight().pendingMax() / 2
                && pending.bytes() <= settings.inFlight().pendingBytesMax() / 2) {
            gate.release(ReadingGate.PUBLISHES);
        }
    }
}
