package io.covey.connection.handshake;

import io.covey.connection.publish.DelayedTopic;
import io.covey.connection.publish.WillAuthorization;
import io.covey.connection.settings.ConnectionParameters;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.OpenRequest;
import io.covey.connection.spi.PacketOutput;
import io.covey.connection.spi.Permissions;
import io.covey.connection.transport.ClientOutput;
import io.covey.connection.transport.KeepAlive;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a connection between CONNECT and CONNACK: its parameters, its authentication, and the packets that
 * arrive meanwhile. {@code LiveSession} takes over after CONNACK.
 */
public final class PendingConnect {
    private final Connect connect;
    private final SessionSettings settings;
    private final @Nullable AuthExchange exchange;
    private final EarlyPackets backlog = new EarlyPackets();
    private ConnectionParameters parameters;
    private Permissions permissions = Permissions.ALL;
    private long validUntilMillis = KeepAlive.NONE;
    private boolean willDenied;
    private boolean lost;
    private long hinted;

    /**
     * Validates a CONNECT.
     *
     * @param uniqueIds supplies unique numbers for Assigned Client Identifiers
     * @throws ProtocolViolation if it must be refused, with the reason code for CONNACK
     */
    public PendingConnect(Connect connect, SessionSettings settings, LongSupplier uniqueIds) {
        this.settings = settings;
        this.parameters = Handshake.parameters(connect, settings, uniqueIds);
        DelayedTopic.checkWill(connect.will(), settings);
        this.connect = connect;
        this.exchange = AuthExchange.of(connect);
    }

    public ConnectionParameters parameters() {
        return parameters;
    }

    /** Returns the enhanced authentication state, or null if the CONNECT had no Authentication Method. */
    public @Nullable AuthExchange exchange() {
        return exchange;
    }

    /** Returns the client's permissions, which are valid once it is authenticated. */
    public Permissions permissions() {
        return permissions;
    }

    /** Returns the time at which the authentication expires, or {@link KeepAlive#NONE}. */
    public long validUntilMillis() {
        return validUntilMillis;
    }

    /** Sends a challenge in an AUTH packet. Returns false if that exceeds the client's Maximum Packet Size. */
    public boolean challenge(AuthenticationStep step, PacketOutput output) {
        // [MQTT-4.12.0-6]
        return Objects.requireNonNull(exchange, "CONNECT had no Authentication Method")
                .send(step, new ClientOutput(output, parameters));
    }

    /**
     * Applies the authenticator's final result. Returns the reason for refusing the client, or null if it is accepted.
     */
    public @Nullable ReasonCode decided(AuthenticationStep step, long nowMillis) {
        if (step.reason().isError()) {
            return step.reason();
        }
        if (exchange != null) {
            exchange.answered(step);
        }
        permissions = IsolatedPermissions.of(step.permissions());
        parameters = parameters.in(permissions.namespace());
        Connect.Will asked = connect.will();
        if (asked != null && !permissions.namespace().fits(asked.topic(), asked.properties())) {
            return ReasonCode.TOPIC_NAME_INVALID;
        }
        validUntilMillis = KeepAlive.after(step.validMillis(), nowMillis);
        WillAuthorization will = guardedWill();
        willDenied = will != null && !will.isAllowedBy(permissions);
        return willDenied && !permissions.connectsWithoutDeniedWill() ? ReasonCode.NOT_AUTHORIZED : null;
    }

    /** Lets the client connect without its Will. */
    public void discardWill() {
        willDenied = true;
    }

    public boolean isWillDenied() {
        return willDenied;
    }

    /** Returns the Will to authorize, or null if there is none, it was denied, or the client is unrestricted. */
    public @Nullable WillAuthorization guardedWill() {
        return permissions == Permissions.ALL || willDenied ? null : Handshake.guardedWill(connect, settings);
    }

    /** Builds the request that opens the client's session. */
    public OpenRequest openRequest(long nowMillis) {
        // A denied Will is not stored, because the bucket would publish it unchecked if this node failed.
        return Handshake.openRequest(connect, parameters, settings, permissions.namespace(), !willDenied, nowMillis);
    }

    /** Marks the session as resumed from an earlier connection. */
    public void markResumed() {
        parameters = parameters.resumed();
    }

    /** Builds the successful CONNACK. */
    public ConnAck accepted(boolean sessionPresent) {
        return Handshake.accepted(parameters, settings, sessionPresent, exchange);
    }

    /** Returns whether the client asked to resume an existing session (Clean Start 0). */
    public boolean wantsResume() {
        return !connect.cleanStart();
    }

    /** Buffers a packet until CONNACK is sent, and returns whether reading must pause. */
    public boolean buffer(ControlPacket packet) {
        backlog.add(packet);
        return backlog.isFull();
    }

    /** Removes and returns the oldest buffered packet, or null if there is none. */
    public @Nullable ControlPacket poll() {
        return backlog.poll();
    }

    /** Discards the buffered packets when the connection closes. */
    public void end(Consumer<ControlPacket> discarded) {
        for (ControlPacket packet = poll(); packet != null; packet = poll()) {
            discarded.accept(packet);
        }
        backlog.clear();
    }

    /**
     * Records that the network connection was lost while the session was being opened. Buffered packets are still
     * processed.
     */
    public void lost() {
        lost = true;
    }

    public boolean isLost() {
        return lost;
    }

    /** Returns whether the network connection was lost and no buffered packets remain. */
    public boolean isAbandoned() {
        return lost && backlog.isEmpty();
    }

    /**
     * Returns whether to close the opened session without its will. An abandoned CONNECT was never accepted, and its
     * will could follow the client's next connection [per-client ordering]. A delayed will is kept in a resumed
     * session, where this CONNECT may have cancelled the will of the previous connection.
     */
    public boolean discardsWill(boolean sessionPresent) {
        Connect.Will will = connect.will();
        return will != null
                && isAbandoned()
                && !(sessionPresent && will.properties().number(Property.WILL_DELAY_INTERVAL, 0) > 0);
    }

    /** Records the sequence of a hint that arrived before the session was open. */
    public void hinted(long sequence) {
        hinted = Math.max(hinted, sequence);
    }

    /** Returns the highest sequence that arrived as a hint, or 0 if none did. */
    public long hinted() {
        return hinted;
    }
}
