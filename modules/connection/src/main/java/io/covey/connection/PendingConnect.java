package io.covey.connection;

import io.covey.protocol.ConnAck;
import io.covey.protocol.Connect;
import io.covey.protocol.ControlPacket;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection from CONNECT to CONNACK: who the client is, how the client proves that, and the packets that come meanwhile. {@link LiveSession} follows
 * it.
 */
final class PendingConnect {
    private final Connect connect;
    private final SessionSettings settings;
    private final @Nullable EnhancedExchange exchange;
    private final EarlyPackets backlog = new EarlyPackets();
    private ConnectionParameters terms;
    private Permissions permissions = Permissions.ALL;
    private long validUntilMillis = KeepAlive.NONE;
    private boolean willDenied;
    private boolean lost;
    private long hinted;

    /**
     * Takes a CONNECT.
     *
     * @param uniqueIds numbers that no one else draws, for Assigned Client Identifiers
     * @throws ProtocolViolation where it is to be refused, with the reason for CONNACK
     */
    PendingConnect(Connect connect, SessionSettings settings, LongSupplier uniqueIds) {
        this.settings = settings;
        this.terms = Handshake.terms(connect, settings, uniqueIds);
        this.connect = connect;
        this.exchange = EnhancedExchange.of(connect);
    }

    ConnectionParameters terms() {
        return terms;
    }

    /** The enhanced authentication, or null where CONNECT named no Authentication Method. */
    @Nullable
    EnhancedExchange exchange() {
        return exchange;
    }

    /** What the client may do, once it is authenticated. */
    Permissions permissions() {
        return permissions;
    }

    /** When the authentication ends, or {@link KeepAlive#NONE}. */
    long validUntilMillis() {
        return validUntilMillis;
    }

    /** Asks the client for more by AUTH; false if it does not take a packet of that size. */
    boolean challenge(AuthenticationStep step, PacketOutput output) {
        // [MQTT-4.12.0-6]
        return Objects.requireNonNull(exchange, "CONNECT named no Authentication Method")
                .tell(step, new ClientOutput(output, terms));
    }

    /** Takes the decision of the authenticator; returns why the client is refused, or null. */
    @Nullable
    ReasonCode decided(AuthenticationStep step, long nowMillis) {
        if (step.reason().isError()) {
            return step.reason();
        }
        if (exchange != null) {
            exchange.answered(step);
        }
        permissions = step.permissions();
        validUntilMillis = KeepAlive.after(step.validMillis(), nowMillis);
        GuardedWill will = guardedWill();
        willDenied = will != null && !will.isAllowedBy(permissions);
        return willDenied && !permissions.connectsWithoutDeniedWill() ? ReasonCode.NOT_AUTHORIZED : null;
    }

    boolean isWillDenied() {
        return willDenied;
    }

    /** The Will about which the client's permissions decide; null where there is none, or where the client may do everything. */
    @Nullable
    GuardedWill guardedWill() {
        return permissions == Permissions.ALL || willDenied ? null : Handshake.guardedWill(connect, settings);
    }

    /** What the broker is asked to open. */
    OpenRequest openRequest(long nowMillis) {
        // A denied Will is not stored, because the bucket would publish it unchecked if this node failed.
        return Handshake.openRequest(connect, terms, settings, !willDenied, nowMillis);
    }

    /** Notes that an earlier connection began the session. */
    void continues() {
        terms = terms.continued();
    }

    /** The CONNACK of the session that was opened. */
    ConnAck accepted(boolean sessionPresent) {
        return Handshake.accepted(terms, settings, sessionPresent, exchange);
    }

    /** Whether the client asked for what an earlier connection had begun. */
    boolean asksToContinue() {
        return !connect.cleanStart();
    }

    /** Keeps a packet until CONNACK is sent; returns whether reading has to pause. */
    boolean keep(ControlPacket packet) {
        backlog.add(packet);
        return backlog.isFull();
    }

    /** Removes the oldest packet that was kept; null where there is none. */
    @Nullable
    ControlPacket poll() {
        return backlog.poll();
    }

    /** Drops the packets that were kept, because the connection has ended. */
    void end() {
        backlog.clear();
    }

    /** Notes that the client has gone while the broker opens its session. The packets that it had sent are still handled. */
    void lost() {
        lost = true;
    }

    boolean isLost() {
        return lost;
    }

    /** Whether the client has gone and left no packet to be handled. */
    boolean isForsaken() {
        return lost && backlog.isEmpty();
    }

    /** Notes that a message of the session's queue came before the connection could take it. */
    void hinted(long sequence) {
        hinted = Math.max(hinted, sequence);
    }

    /** The highest sequence that was hinted; 0 for none. */
    long hinted() {
        return hinted;
    }
}
