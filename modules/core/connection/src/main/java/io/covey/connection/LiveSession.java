package io.covey.connection;

import io.covey.bucket.command.Result;
import io.covey.connection.delivery.DeliverySequencer;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.connection.handshake.AuthExchange;
import io.covey.connection.handshake.Handshake;
import io.covey.connection.handshake.PendingConnect;
import io.covey.connection.publish.InboundPublishes;
import io.covey.connection.settings.ConnectionParameters;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.connection.spi.PublishHandler;
import io.covey.connection.subscribe.SubscriptionRequests;
import io.covey.connection.transport.ClientOutput;
import io.covey.connection.transport.KeepAlive;
import io.covey.connection.transport.ReadingGate;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Auth;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PingResp;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.Unsubscribe;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The state of a connection after CONNACK. Dispatches each packet to its handler. */
final class LiveSession {
    private static final PingResp PING_RESP = new PingResp();

    final ConnectionParameters parameters;
    final ClientOutput output;
    final InboundPublishes inbound;
    final SubscriptionRequests requests;
    final OutboundDeliveries deliveries;
    final DeliverySequencer sequencer;
    final long connectedAtMillis;

    private final ConnectionEffects effects;
    private final ReadingGate gate;
    private final @Nullable AuthExchange exchange;
    private long validUntilMillis;

    LiveSession(
            ConnectionEffects effects,
            PublishHandler publishes,
            SessionSettings settings,
            PendingConnect admitted,
            ClientOutput output,
            ReadingGate gate,
            Result.SessionOpened opened,
            long nowMillis) {
        this.effects = effects;
        this.parameters = admitted.parameters();
        this.exchange = admitted.exchange();
        this.validUntilMillis = admitted.validUntilMillis();
        this.output = output;
        this.gate = gate;
        this.connectedAtMillis = nowMillis;
        Permissions permissions = admitted.permissions();
        requests = new SubscriptionRequests(
                effects, settings, parameters, output, gate, opened.subscriptions(), permissions);
        inbound = new InboundPublishes(effects, publishes, settings, parameters, output, gate, requests, permissions);
        deliveries = new OutboundDeliveries(effects, settings, parameters, output, permissions);
        sequencer = new DeliverySequencer(effects, deliveries, opened.nextSequence());
    }

    /** Returns the time by which the client must re-authenticate, or {@link KeepAlive#NONE}. */
    long validUntilMillis() {
        return validUntilMillis;
    }

    /** Replaces the client's permissions. */
    void setPermissions(Permissions granted) {
        inbound.setPermissions(granted);
        requests.setPermissions(granted);
        deliveries.setPermissions(granted);
    }

    /**
     * Handles any packet except DISCONNECT.
     *
     * @throws ProtocolViolation if the connection must be closed
     */
    void packet(ControlPacket packet, long nowMillis) {
        if (!deliveries.isWritable() && needsResponse(packet)) {
            // Apply back-pressure: responses to a client that does not read would otherwise accumulate without bound.
            gate.hold(ReadingGate.OUTPUT);
        }
        switch (packet.type()) {
            case PUBLISH -> inbound.publish((Publish) packet, nowMillis);
            case PUBACK -> deliveries.pubAck((PubAck) packet, nowMillis);
            case PUBREC -> deliveries.pubRec((PubRec) packet, nowMillis);
            case PUBREL -> inbound.pubRel((PubRel) packet);
            case PUBCOMP -> deliveries.pubComp((PubComp) packet, nowMillis);
            case SUBSCRIBE -> requests.subscribe((Subscribe) packet, inbound::uses);
            case UNSUBSCRIBE -> requests.unsubscribe((Unsubscribe) packet, inbound::uses);
            case PINGREQ -> output.send(PING_RESP); // [MQTT-3.12.4-1]
            // [MQTT311-3.1.0-2]
            case CONNECT -> throw protocolError("MQTT-3.1.0-2", "repeated CONNECT"); // [MQTT-3.1.0-2]
            case AUTH -> reauthenticate((Auth) packet);
            case CONNACK, SUBACK, UNSUBACK, PINGRESP, DISCONNECT ->
                throw protocolError("2.1.2", "packet type not allowed from a connected client");
        }
    }

    /**
     * Handles an AUTH for re-authentication. Other packets are still processed meanwhile, with the current permissions.
     */
    private void reauthenticate(Auth packet) {
        if (exchange == null) { // [MQTT-4.12.0-7]
            throw protocolError("MQTT-4.12.0-7", "AUTH without an Authentication Method in CONNECT");
        }
        exchange.received(packet, effects);
    }

    /**
     * Handles the authenticator's result for a re-authentication.
     *
     * @return the reason for closing the connection, or null
     */
    @Nullable
    ReasonCode authenticated(AuthenticationStep step, long nowMillis) {
        if (step.reason().isError()) {
            return Handshake.disconnected(step.reason()); // [MQTT-4.12.1-2]
        }
        if (step.reason() == ReasonCode.SUCCESS) {
            String tenant = deliveries.permissions().namespace().tenant();
            if (!step.permissions().namespace().tenant().equals(tenant)) { // [tenant isolation]
                effects.explainRefusal("re-authentication must not change the tenant");
                return ReasonCode.NOT_AUTHORIZED;
            }
            setPermissions(IsolatedPermissions.of(step.permissions()));
            validUntilMillis = KeepAlive.after(step.validMillis(), nowMillis);
            scheduleAuthExpiry();
        }
        // [MQTT-4.12.0-6]
        boolean sent = Objects.requireNonNull(exchange, "CONNECT had no Authentication Method")
                .send(step, output);
        return sent ? null : ReasonCode.PACKET_TOO_LARGE;
    }

    void renewed(AuthenticationStep step, long nowMillis) {
        setPermissions(IsolatedPermissions.of(step.permissions()));
        validUntilMillis = Math.min(validUntilMillis, KeepAlive.after(step.validMillis(), nowMillis));
        scheduleAuthExpiry();
    }

    /** Schedules a tick for when the authentication expires. */
    void scheduleAuthExpiry() {
        if (validUntilMillis != KeepAlive.NONE) {
            effects.wakeAt(validUntilMillis);
        }
    }

    private static boolean needsResponse(ControlPacket packet) {
        return switch (packet.type()) {
            case PUBLISH -> ((Publish) packet).qos() != QoS.AT_MOST_ONCE;
            case PUBACK, PUBCOMP -> false;
            case PUBREC, PUBREL, SUBSCRIBE, UNSUBSCRIBE, PINGREQ -> true;
            case CONNECT, CONNACK, SUBACK, UNSUBACK, PINGRESP, DISCONNECT, AUTH -> false;
        };
    }

    void writable(boolean writable, long nowMillis) {
        if (writable) {
            gate.release(ReadingGate.OUTPUT);
        }
        deliveries.writable(writable, nowMillis);
    }

    private static ProtocolViolation protocolError(String clause, String message) {
        return new ProtocolViolation(ReasonCode.PROTOCOL_ERROR, clause, message);
    }

    ConnectionSnapshot view() {
        return new ConnectionSnapshot(
                parameters.clientId(),
                parameters.version(),
                connectedAtMillis,
                parameters.keepAliveSeconds(),
                parameters.expirySeconds(),
                deliveries.receiveMaximum(),
                deliveries.inFlight(),
                deliveries.waiting() + deliveries.unread(),
                inbound.pending(),
                deliveries.isWritable());
    }
}
