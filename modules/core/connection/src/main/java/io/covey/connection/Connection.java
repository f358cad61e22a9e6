package io.covey.connection;

import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueEntry;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.connection.handshake.AuthExchange;
import io.covey.connection.handshake.Handshake;
import io.covey.connection.handshake.PendingConnect;
import io.covey.connection.publish.InboundPublishes;
import io.covey.connection.publish.WillAuthorization;
import io.covey.connection.settings.ConnectionParameters;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.connection.spi.DisconnectInfo;
import io.covey.connection.spi.OpenRequest;
import io.covey.connection.spi.PacketOutput;
import io.covey.connection.spi.Permissions;
import io.covey.connection.spi.PublishHandler;
import io.covey.connection.spi.PublishOutcome;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.connection.spi.WillRejection;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.connection.transport.ClientOutput;
import io.covey.connection.transport.KeepAlive;
import io.covey.connection.transport.ReadingGate;
import io.covey.protocol.Delivery;
import io.covey.protocol.PacketType;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The protocol state machine of one client connection, for MQTT 3.1, 3.1.1 and 5.0. Inputs are method calls, and
 * outputs go to {@link ConnectionEffects}. Confined to its shard's event loop.
 *
 * <p>Every {@code nowMillis} is the cluster time in milliseconds, and never decreases between inputs. Timers and
 * message timestamps use the same clock.
 *
 * <p>This class drives the {@link ConnectionPhase}s and closes the connection. {@link PendingConnect} handles
 * everything before CONNACK, and {@link LiveSession} everything after it. Inputs after the close are ignored, because
 * broker replies may still be in flight.
 */
public final class Connection {
    /** The size of an MQTT 5.0 CONNACK without properties. */
    private static final int CONNACK_BYTES_MIN = 5;

    private final PacketOutput output;
    private final PublishHandler publishes;
    private final ConnectionEffects effects;
    private final SessionSettings settings;
    private final LongSupplier uniqueIds;
    private final KeepAlive keepAlive;
    private final ReadingGate gate;

    private ConnectionPhase phase = ConnectionPhase.AWAITING_CONNECT;

    /**
     * The state between CONNECT and CONNACK. It is kept if the connection closes while the session is being opened,
     * because the disconnect is reported afterwards.
     */
    private @Nullable PendingConnect pending;

    private @Nullable LiveSession live;
    private List<SharedDeliveryCallback> uncompletedShared = List.of();
    private boolean writable = true;
    private ReasonCode closeReason = ReasonCode.UNSPECIFIED_ERROR;

    /** The Will to authorize again when the connection closes, or null. */
    private @Nullable WillAuthorization will;

    /**
     * Creates a connection that awaits CONNECT. It triggers no effects; its first deadline is
     * {@link #nextDeadlineMillis}.
     *
     * @param uniqueIds supplies unique numbers for Assigned Client Identifiers
     */
    public Connection(
            PacketOutput output,
            PublishHandler publishes,
            ConnectionEffects effects,
            SessionSettings settings,
            LongSupplier uniqueIds,
            long nowMillis) {
        this.output = output;
        this.publishes = publishes;
        this.effects = effects;
        this.settings = settings;
        this.uniqueIds = uniqueIds;
        this.gate = new ReadingGate(output);
        this.keepAlive = new KeepAlive(settings.times().connectSecondsMax(), nowMillis);
    }

    /**
     * Handles an incoming packet. Packets that arrive before the session is open are buffered, and reading pauses when
     * the buffer is full.
     */
    public void packet(ControlPacket packet, long nowMillis) {
        switch (phase) {
            case AWAITING_CONNECT -> first(packet, nowMillis);
            case AUTHENTICATING, OPENING -> beforeConnAck(packet, nowMillis);
            case CONNECTED -> {
                keepAlive.reset(nowMillis);
                handle(packet, nowMillis);
            }
            case CLOSED -> discard(packet);
        }
    }

    private void discard(ControlPacket packet) {
        if (packet.type() == PacketType.PUBLISH) {
            publishes.notPublished(PublishOutcome.DROPPED_CONNECTION_CLOSED);
        }
    }

    private void first(ControlPacket packet, long nowMillis) {
        if (packet.type() != PacketType.CONNECT) { // [MQTT-3.1.0-1]
            discard(packet);
            violated(
                    new ProtocolViolation(ReasonCode.PROTOCOL_ERROR, "MQTT-3.1.0-1", "first packet must be CONNECT"),
                    null,
                    nowMillis);
            return;
        }
        Connect first = (Connect) packet;
        try {
            pending = new PendingConnect(first, settings, uniqueIds);
        } catch (ProtocolViolation violation) {
            if (violation.reason() != ReasonCode.CLIENT_IDENTIFIER_NOT_VALID) { // that code has a cause and a remedy
                effects.explainRefusal(Objects.requireNonNullElse(violation.getMessage(), ""));
            }
            refuseConnect(violation.reason(), first.version(), Handshake.maximumPacketBytes(first));
            return;
        }
        phase = ConnectionPhase.AUTHENTICATING;
        keepAlive.suspend();
        effects.authenticate(first, pending.parameters().clientId()); // [MQTT-3.1.4-2]
    }

    /** Handles a packet that arrives between CONNECT and CONNACK. */
    private void beforeConnAck(ControlPacket packet, long nowMillis) {
        PendingConnect client = pending();
        AuthExchange exchange = client.exchange();
        if (exchange == null || packet.type() == PacketType.DISCONNECT && phase == ConnectionPhase.OPENING) {
            if (client.buffer(packet)) { // [MQTT-3.1.4-6]: not processed until the CONNECT is accepted
                gate.hold(ReadingGate.OPENING);
            }
        } else if (packet.type() == PacketType.DISCONNECT) {
            close(); // the client aborts the authentication
        } else {
            try {
                exchange.beforeConnAck(packet, phase == ConnectionPhase.OPENING, effects);
                keepAlive.suspend();
            } catch (ProtocolViolation violation) {
                discard(packet);
                violated(violation, null, nowMillis);
            }
        }
    }

    /**
     * Handles input that is not a valid packet.
     *
     * @param version the protocol version of the CONNECT, if the decoder got that far; determines whether an invalid
     *     CONNECT gets a CONNACK
     */
    public void violated(ProtocolViolation violation, @Nullable ProtocolVersion version, long nowMillis) {
        switch (phase) {
            case AWAITING_CONNECT -> {
                effects.reportViolation(violation);
                refuseConnect(violation.reason(), version, ConnectionParameters.NO_PACKET_LIMIT);
            }
            case AUTHENTICATING, OPENING -> {
                effects.reportViolation(violation);
                refuseConnect(
                        violation.reason(), parameters().version(), parameters().maximumPacketBytes());
            }
            case CONNECTED -> fail(violation);
            case CLOSED -> {}
        }
    }

    /** Refuses an invalid CONNECT, with a CONNACK if its protocol version has a suitable code. */
    // [MQTT-3.1.4-1]
    private void refuseConnect(ReasonCode reason, @Nullable ProtocolVersion version, long clientMaximumBytes) {
        if (Handshake.getsConnAck(reason, version)) {
            refuse(Handshake.refused(reason), reason, clientMaximumBytes);
        } else {
            effects.report(ConnectionEvent.CONNECT_REFUSED, reason);
            close();
        }
    }

    private void refuse(ReasonCode reason) {
        refuse(Handshake.refused(reason), reason, parameters().maximumPacketBytes());
    }

    private void refuse(ConnAck answer, ReasonCode reason, long clientMaximumBytes) {
        boolean lost = pending != null && pending.isLost();
        if (clientMaximumBytes >= CONNACK_BYTES_MIN && !lost) { // [MQTT-3.1.2-24]
            output.send(answer);
        }
        effects.report(ConnectionEvent.CONNECT_REFUSED, reason);
        close(); // [MQTT-3.2.2-7]
    }

    /** Closes the connection. All later inputs are ignored. */
    private void close() {
        if (pending != null) {
            pending.end(this::discard);
        }
        if (phase != ConnectionPhase.OPENING) {
            pending = null;
        }
        phase = ConnectionPhase.CLOSED; // [MQTT-3.14.4-1..2] [MQTT-4.13.2-1] [MQTT311-4.8.0-1]
        uncompletedShared = live == null ? List.of() : live.deliveries.end();
        live = null;
        output.close();
    }

    /**
     * Handles the result of {@link ConnectionEffects#authenticate} or {@link ConnectionEffects#continueAuthentication}.
     */
    public void authenticated(AuthenticationStep step, long nowMillis) {
        switch (phase) {
            case AUTHENTICATING -> authenticatedAtConnect(step, nowMillis);
            case CONNECTED -> closeIfNeeded(live().authenticated(step, nowMillis));
            case AWAITING_CONNECT, OPENING, CLOSED -> {}
        }
    }

    /** Replaces the permissions of a connected client, without a packet. It never extends the client's validity. */
    public void renewed(AuthenticationStep step, long nowMillis) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().renewed(step, nowMillis);
        }
    }

    private void authenticatedAtConnect(AuthenticationStep step, long nowMillis) {
        PendingConnect client = pending();
        if (step.reason() == ReasonCode.CONTINUE_AUTHENTICATION) {
            if (client.challenge(step, output)) {
                keepAlive.await(settings.times().connectSecondsMax(), nowMillis);
                effects.wakeAt(keepAlive.deadlineMillis());
            } else {
                refuse(ReasonCode.PACKET_TOO_LARGE);
            }
            return;
        }
        ReasonCode refusal = client.decided(step, nowMillis);
        if (refusal != null) {
            refuse(refusal); // [MQTT-3.1.4-2] [MQTT-4.12.0-4]
            return;
        }
        if (client.isWillDenied()) {
            effects.report(ConnectionEvent.PUBLISH_REFUSED, ReasonCode.NOT_AUTHORIZED);
        }
        OpenRequest request = client.openRequest(nowMillis);
        WillRejection invalid = request.will() == null
                ? null
                : publishes.validateWill(request.clientId(), request.will().message());
        if (invalid != null) {
            if (parameters().isV5() || invalid.disconnectsV3()) {
                refuseWill(invalid);
                return;
            }
            client.discardWill();
            effects.report(ConnectionEvent.PUBLISH_REFUSED, ReasonCode.PAYLOAD_FORMAT_INVALID);
            request = client.openRequest(nowMillis);
        }
        phase = ConnectionPhase.OPENING;
        effects.open(request);
    }

    private void refuseWill(WillRejection rejection) {
        String detail = rejection.detail();
        effects.explainRefusal("the Will Message was rejected by " + InboundPublishes.withoutPayload(detail));
        ReasonCode reason = rejection.retryable() ? ReasonCode.SERVER_UNAVAILABLE : ReasonCode.PAYLOAD_FORMAT_INVALID;
        ConnectionParameters client = parameters();
        if (client.isV5()) { // [MQTT-3.2.2-19]
            ConnAck refusal = new ClientOutput(output, client)
                    .withReasonString(detail, properties -> new ConnAck(false, reason, properties));
            refuse(refusal, reason, client.maximumPacketBytes());
        } else if (rejection.retryable()) {
            refuse(reason);
        } else {
            refuseConnect(reason, client.version(), client.maximumPacketBytes());
        }
    }

    /** Handles the result of {@link ConnectionEffects#open}. */
    public void opened(Result.SessionOpened opened, long nowMillis) {
        PendingConnect client = pending;
        if (client == null) {
            return;
        }
        if (opened.sessionPresent()) {
            client.markResumed();
        }
        if (phase != ConnectionPhase.OPENING) {
            endLate(client, opened);
            return;
        }
        ClientOutput limited = new ClientOutput(output, client.parameters());
        if (client.isLost()) {
            limited.mute();
            writable = false;
            // [MQTT-3.1.4-5] [MQTT-3.2.0-1..2] [MQTT311-3.1.4-4] [MQTT311-3.2.0-1]
        } else if (!limited.sendIfItFits(client.accepted(opened.sessionPresent()))) {
            effects.report(ConnectionEvent.CONNECT_REFUSED, ReasonCode.PACKET_TOO_LARGE);
            close();
            endLate(client, opened);
            return;
        }
        boolean discardsWill = client.discardsWill(opened.sessionPresent());
        connected(
                client,
                new LiveSession(effects, publishes, settings, client, limited, gate, opened, nowMillis),
                nowMillis);
        resume(client, opened, nowMillis);
        if (discardsWill && phase == ConnectionPhase.CONNECTED) {
            end(ReasonCode.UNSPECIFIED_ERROR, false, -1);
        } else if (client.isLost()) {
            lost(nowMillis);
        }
    }

    private void connected(PendingConnect client, LiveSession session, long nowMillis) {
        phase = ConnectionPhase.CONNECTED;
        live = session;
        will = client.guardedWill();
        pending = null;
        keepAlive.start(session.parameters.keepAliveSeconds(), nowMillis);
        if (keepAlive.deadlineMillis() != KeepAlive.NONE) {
            effects.wakeAt(keepAlive.deadlineMillis());
        }
        session.scheduleAuthExpiry();
        effects.report(ConnectionEvent.CONNECTED, ReasonCode.SUCCESS);
        if (client.wantsResume() && session.parameters.expirySeconds() == 0) {
            effects.report(ConnectionEvent.SESSION_WITHOUT_EXPIRY, ReasonCode.SUCCESS);
        }
    }

    private void resume(PendingConnect client, Result.SessionOpened opened, long nowMillis) {
        LiveSession session = live();
        session.writable(writable, nowMillis);
        session.deliveries.resume(opened, nowMillis);
        session.sequencer.known(client.hinted(), nowMillis);
        session.requests.subscribeAutomatically(opened.subscriptions());
        ControlPacket packet = client.poll();
        while (packet != null) {
            packet(packet, nowMillis);
            packet = client.poll();
        }
        if (phase == ConnectionPhase.CONNECTED) {
            gate.release(ReadingGate.OPENING);
        }
    }

    /** Reports the disconnect of a connection that closed before its session was open. */
    private void endLate(PendingConnect client, Result.SessionOpened opened) {
        pending = null;
        boolean persistent = client.parameters().persistent();
        long lastSent = persistent ? OutboundDeliveries.sentBefore(opened.entries(), opened.nextSequence()) : 0;
        effects.ended(new DisconnectInfo(-1, false, lastSent)); // its CONNECT was refused, so it has no will
    }

    /**
     * Returns whether the requested session is still needed. It is not if the CONNECT has since been refused, or the
     * client disconnected without sending further packets.
     */
    public boolean wantsSession() {
        return phase == ConnectionPhase.OPENING && !pending().isAbandoned();
    }

    /** Refuses the connection with the given CONNACK reason, because the session could not be opened. */
    public void refused(ReasonCode reason, long nowMillis) {
        if (phase == ConnectionPhase.OPENING) {
            refuse(reason);
        }
        pending = null;
    }

    private void handle(ControlPacket packet, long nowMillis) {
        try {
            if (packet.type() == PacketType.DISCONNECT) {
                disconnect((Disconnect) packet);
            } else {
                live().packet(packet, nowMillis);
            }
        } catch (ProtocolViolation violation) {
            fail(violation);
        }
    }

    private void disconnect(Disconnect packet) {
        long expirySeconds = packet.properties().number(Property.SESSION_EXPIRY_INTERVAL, -1);
        if (expirySeconds > 0
                && parameters().expiryAskedSeconds() == 0
                && parameters().expirySeconds() == 0) {
            throw new ProtocolViolation(
                    ReasonCode.PROTOCOL_ERROR, "3.14.2.2.2", "Session Expiry Interval was 0 and cannot be raised");
        }
        ReasonCode reason = packet.reason();
        // [MQTT-3.14.4-3]: only a normal DISCONNECT discards the will
        // [MQTT311-3.14.4-3] [MQTT311-3.1.2-10]
        end(
                reason,
                reason != ReasonCode.SUCCESS,
                Math.min(expirySeconds, settings.expiry().sessionSecondsMax()));
    }

    /** Closes the connection because the client violated the protocol [MQTT-4.13.1-1]. */
    private void fail(ProtocolViolation violation) {
        effects.reportViolation(violation);
        live().output.sendDisconnect(violation.reason(), Objects.requireNonNullElse(violation.getMessage(), ""));
        end(violation.reason(), true, -1);
    }

    private void endWith(ReasonCode reason) {
        live().output.sendDisconnect(reason, "");
        end(reason, true, -1);
    }

    private void closeIfNeeded(@Nullable ReasonCode reason) {
        if (reason != null) {
            endWith(reason);
        }
    }

    private void end(ReasonCode reason, boolean publishWill, long expirySeconds) {
        long lastSent = live().deliveries.lastSentSequence();
        boolean refused = publishWill
                && will != null
                && !live().inbound.mayPublish(will)
                && !publishes.keepsDeniedWill(will.topic(), will.qos(), will.retain());
        closeReason = reason;
        close();
        if (refused) {
            effects.report(ConnectionEvent.PUBLISH_REFUSED, ReasonCode.NOT_AUTHORIZED);
        }
        effects.ended(new DisconnectInfo(expirySeconds, publishWill && !refused, lastSent));
        effects.report(ConnectionEvent.DISCONNECTED, reason);
    }

    /**
     * Handles the result of {@link PublishHandler#publish}. PUBACK and PUBREC are sent in the order of the PUBLISH
     * packets [MQTT-4.6.0-2..3].
     */
    public void published(long token, ReasonCode reason, long nowMillis) {
        if (phase != ConnectionPhase.CONNECTED) {
            return;
        }
        try {
            closeIfNeeded(live().inbound.published(token, reason));
        } catch (ProtocolViolation violation) {
            fail(violation);
        }
    }

    /** Sets the Reason String with which a publish is rejected. Call it before {@link #published}. */
    public void explainRejection(long token, String detail) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().inbound.explainRejection(token, detail);
        }
    }

    /**
     * Handles the result of {@link PublishHandler#release} by sending PUBCOMP, with 0x92 if the Packet Identifier was
     * unknown.
     */
    public void released(int packetId, boolean found, long nowMillis) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().inbound.released(packetId, found);
        }
    }

    /**
     * Handles the result of {@link ConnectionEffects#subscribe}, which has one reason code per requested subscription.
     */
    public void subscribed(int packetId, List<ReasonCode> reasons, long nowMillis) {
        answered(packetId, true, reasons);
    }

    /** Handles the result of {@link ConnectionEffects#unsubscribe}, which has one reason code per requested filter. */
    public void unsubscribed(int packetId, List<ReasonCode> reasons, long nowMillis) {
        answered(packetId, false, reasons);
    }

    /**
     * Changes a subscription on behalf of an operator. {@code done} gets the outcome unless the connection closes
     * first.
     */
    public void change(SubscriptionChange change, Consumer<ReasonCode> done) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().requests.change(change, done);
        }
    }

    private void answered(int packetId, boolean subscribe, List<ReasonCode> reasons) {
        if (phase != ConnectionPhase.CONNECTED) {
            return;
        }
        try {
            live().requests.answered(packetId, subscribe, reasons);
        } catch (ProtocolViolation violation) {
            fail(violation);
        }
    }

    /**
     * Delivers a message that bypasses the bucket's queue: any message for a transient session, or QoS 0 for any
     * session.
     */
    public void deliver(Delivery delivery, long nowMillis) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().deliveries.deliver(delivery, nowMillis);
        }
    }

    /** Returns the sender of messages, for Shared Subscriptions, or null unless the client is connected. */
    public @Nullable OutboundDeliveries deliveries() {
        return phase == ConnectionPhase.CONNECTED ? live().deliveries : null;
    }

    /** Returns whether a message could be sent immediately. Shared Subscriptions prefer such members. */
    public boolean canSendNow() {
        return phase == ConnectionPhase.CONNECTED && live().deliveries.canSendNow();
    }

    /**
     * Returns and clears the Shared Subscription messages that the client had not acknowledged when the connection
     * closed, in order.
     */
    public List<SharedDeliveryCallback> takeUncompletedShared() {
        List<SharedDeliveryCallback> taken = uncompletedShared;
        uncompletedShared = List.of();
        return taken;
    }

    /**
     * Handles a hint: a message of the persistent session's queue, sent directly by the publisher's shard. If earlier
     * sequences are missing, it is buffered for a few milliseconds before they are fetched from the bucket. Duplicates
     * are ignored [persist before delivery].
     */
    public void hinted(long sequence, Delivery delivery, long nowMillis) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().sequencer.hinted(sequence, delivery, nowMillis);
        } else if (pending != null) {
            pending.hinted(sequence);
        }
    }

    /**
     * Handles entries that the bucket has dispatched from the persistent session's queue, in order. Duplicates are
     * ignored.
     */
    public void dispatched(List<QueueEntry> entries, long nowMillis) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().sequencer.dispatched(entries, nowMillis);
        }
    }

    /** Handles the result of {@link ConnectionEffects#received} by sending PUBREL. */
    public void receivedRecorded(long sequence, long nowMillis) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().deliveries.receivedRecorded(sequence);
        }
    }

    /** Handles the result of {@link ConnectionEffects#confirmAcknowledgements}. */
    public void acknowledgementsConfirmed(long nowMillis) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().deliveries.acknowledgementsConfirmed(nowMillis);
        }
    }

    /** Handles a change in the socket's writability. Messages stay queued while it is not writable. */
    public void writable(boolean writable, long nowMillis) {
        this.writable = writable;
        if (phase == ConnectionPhase.CONNECTED) {
            live().writable(writable, nowMillis);
        }
    }

    /**
     * Checks the timers for keep-alive, the connect timeout, authentication expiry and sequence gaps. Call it at least
     * once a second, or at {@link #nextDeadlineMillis} and whenever {@link ConnectionEffects#wakeAt} requests it. An
     * early call does nothing.
     */
    public void tick(long nowMillis) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().sequencer.tick(nowMillis);
            live().deliveries.tick(nowMillis);
            if (gate.isHeldByBroker()) {
                keepAlive.reset(nowMillis); // reading is paused, so silence does not mean that the client is dead
            }
            if (nowMillis >= live().validUntilMillis()) {
                endWith(ReasonCode.MAXIMUM_CONNECT_TIME);
                return;
            }
        }
        if (nowMillis < keepAlive.deadlineMillis()) {
            return;
        }
        switch (phase) {
            case AWAITING_CONNECT -> {
                effects.report(ConnectionEvent.CONNECT_REFUSED, ReasonCode.KEEP_ALIVE_TIMEOUT);
                close();
            }
            case AUTHENTICATING -> refuse(ReasonCode.NOT_AUTHORIZED);
            case CONNECTED -> endWith(ReasonCode.KEEP_ALIVE_TIMEOUT); // [MQTT-3.1.2-22]
            case OPENING, CLOSED -> {}
        }
    }

    /** Reports how many bytes of an incomplete packet have arrived. Call it before {@link #tick}. */
    public void receiving(int partialPacketBytes, long nowMillis) {
        if (phase == ConnectionPhase.CONNECTED) {
            keepAlive.extendFor(partialPacketBytes, nowMillis);
        }
    }

    /** Stops deliveries and the Keep Alive, because the client has closed. Its remaining packets follow. */
    public void inputClosed(long nowMillis) {
        gate.inputClosed();
        writable(false, nowMillis);
    }

    /** Records why this node closes the network connection. {@link #lost} reports it. */
    public void aborted(ReasonCode reason, String cause) {
        if (phase != ConnectionPhase.CLOSED && closeReason == ReasonCode.UNSPECIFIED_ERROR) {
            closeReason = reason;
            effects.explainRefusal(cause);
        }
    }

    /** Handles the loss of the network connection. */
    public void lost(long nowMillis) {
        boolean isConnecting = phase != ConnectionPhase.CONNECTED && phase != ConnectionPhase.CLOSED;
        if (isConnecting && closeReason != ReasonCode.UNSPECIFIED_ERROR) {
            effects.report(ConnectionEvent.CONNECT_REFUSED, closeReason);
        }
        switch (phase) {
            case AWAITING_CONNECT, AUTHENTICATING -> close();
            case OPENING -> pending().lost();
            case CONNECTED -> end(closeReason, true, -1); // [MQTT-3.1.2-8] [MQTT311-3.1.2-8]
            case CLOSED -> {}
        }
    }

    /**
     * Closes the connection with DISCONNECT 0x8E after a session takeover. The disconnect is not reported to the
     * bucket.
     */
    public void takenOver(long nowMillis) {
        if (phase == ConnectionPhase.CONNECTED) {
            live().output.sendDisconnect(ReasonCode.SESSION_TAKEN_OVER, ""); // [MQTT-3.1.4-3]
        }
        closeSilently(ReasonCode.SESSION_TAKEN_OVER);
    }

    /**
     * Closes the connection on the broker's initiative, such as a shutdown or an administrative action. Sends
     * DISCONNECT with the given reason, or redirects with 0x9C on shutdown if a Server Reference is configured. The
     * disconnect is reported, and the will is published.
     */
    public void shutDown(ReasonCode reason, long nowMillis) {
        switch (phase) {
            case AWAITING_CONNECT -> close();
            case AUTHENTICATING, OPENING -> { // [MQTT-3.14.0-1]
                ConnAck refused = redirects(reason)
                        ? Handshake.redirected(settings.information().serverReference(), parameters())
                        : Handshake.refused(reason);
                refuse(refused, reason, parameters().maximumPacketBytes());
            }
            case CONNECTED -> {
                sendFinalDisconnect(reason);
                end(reason, true, -1);
            }
            case CLOSED -> {}
        }
    }

    private void sendFinalDisconnect(ReasonCode reason) {
        if (redirects(reason)) {
            live().output.sendRedirect(settings.information().serverReference());
        } else {
            live().output.sendDisconnect(reason, "");
        }
    }

    /** Returns whether to redirect the client to the configured Server Reference for this reason. */
    private boolean redirects(ReasonCode reason) {
        return (reason == ReasonCode.SERVER_SHUTTING_DOWN
                        || reason == ReasonCode.SERVER_BUSY
                        || reason == ReasonCode.USE_ANOTHER_SERVER)
                && !settings.information().serverReference().isEmpty()
                && parameters().isV5();
    }

    /**
     * Closes the connection immediately after the node has lost its lease, without acknowledging or reporting anything
     * [lease required to serve]. A connected client gets DISCONNECT 0x9C if a Server Reference is configured, otherwise
     * 0x89, since 0x88 is valid only in CONNACK (3.14.2.1). A connecting client gets CONNACK 0x88.
     */
    public void abandon() {
        if (phase == ConnectionPhase.CONNECTED) {
            sendFinalDisconnect(ReasonCode.SERVER_BUSY);
        } else if (phase == ConnectionPhase.AUTHENTICATING || phase == ConnectionPhase.OPENING) {
            refuse(ReasonCode.SERVER_UNAVAILABLE);
        }
        closeSilently(ReasonCode.SERVER_UNAVAILABLE);
    }

    private void closeSilently(ReasonCode reason) {
        boolean wasConnected = phase == ConnectionPhase.CONNECTED;
        if (phase != ConnectionPhase.CLOSED) {
            close();
        }
        pending = null;
        if (wasConnected) {
            effects.report(ConnectionEvent.DISCONNECTED, reason);
        }
    }

    /** Returns the reason code of the DISCONNECT that either side sent, or 0x80 if the network connection was lost. */
    public ReasonCode closeReason() {
        return closeReason;
    }

    /** Returns the next sequence that this connection expects from the bucket; 0 while no session is open. */
    public long nextSequence() {
        return live == null ? 0 : live.sequencer.nextSequence();
    }

    /**
     * Returns the latest time at which {@link #tick} must be called, or {@link Long#MAX_VALUE}. The deadline can move
     * later without notice; {@link ConnectionEffects#wakeAt} is called if it moves earlier.
     */
    public long nextDeadlineMillis() {
        if (phase == ConnectionPhase.CLOSED) {
            return KeepAlive.NONE;
        }
        if (live == null) {
            return keepAlive.deadlineMillis();
        }
        long own = Math.min(live.sequencer.deadlineMillis(), live.validUntilMillis());
        return Math.min(keepAlive.deadlineMillis(), Math.min(own, live.deliveries.deadlineMillis()));
    }

    /** Returns a snapshot of the connection for the management API, or null before the session is open. */
    public @Nullable ConnectionSnapshot view() {
        return live == null ? null : live.view();
    }

    /** Returns the client's permissions, or null before the session is open. */
    public @Nullable Permissions permissions() {
        return live == null ? null : live.deliveries.permissions();
    }

    private PendingConnect pending() {
        return Objects.requireNonNull(pending);
    }

    private ConnectionParameters parameters() {
        return live == null ? pending().parameters() : live.parameters;
    }

    private LiveSession live() {
        return Objects.requireNonNull(live);
    }

    /** Returns the cluster time of the client's last packet. A pause in reading counts as activity. */
    public long lastPacketMillis() {
        return keepAlive.lastPacketMillis();
    }
}
