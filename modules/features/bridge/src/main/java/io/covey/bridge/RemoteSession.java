package io.covey.bridge;

import io.covey.bridge.relay.LocalSession;
import io.covey.bridge.relay.Rejections;
import io.covey.bridge.relay.Relay;
import io.covey.bridge.relay.RelayState;
import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.runtime.RemoteLimits;
import io.covey.bridge.runtime.RemoteLink;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.ConnectVariant;
import io.covey.protocol.Properties;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.wire.remote.RemoteAddress;
import io.covey.wire.remote.RemoteInput;
import io.covey.wire.remote.RemoteOutput;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A bridge as a client of its remote broker, for one connection: the handshake, then a {@link Relay}. Owned by the event loop. */
final class RemoteSession implements RemoteInput {
    private static final long MILLIS_PER_SECOND = 1_000;

    /** The CONNACK timeout. */
    private static final long CONNACK_MILLIS_MAX = 20 * MILLIS_PER_SECOND;

    private static final int PACKET_BYTES_MAX_BEFORE_V5 = 268_435_455;

    private final BridgeContext context;
    private final RelayState relayState;
    private final BridgeSettings settings;
    private final ConnectVariant variant;
    private final LocalSession local;
    private final RemoteAddress address;
    private final Listener owner;
    private @Nullable RemoteOutput output;
    private @Nullable RemoteLink link;
    private @Nullable Relay relay;
    private @Nullable String reason;
    private Rejections.DisconnectCause blame = Rejections.DisconnectCause.CLOSED;
    private CloseStage end = CloseStage.NOT_REACHED;
    private boolean takenOver;
    private boolean received;
    private long receivedBytes;
    private long receivedMillis;
    private int keepAliveSeconds;
    private long pingedMillis;
    private boolean stopped;

    /** The stage that the connection had reached when it closed. */
    enum CloseStage {
        /** No CONNECT was sent. */
        NOT_REACHED,
        /** The remote broker closed the connection instead of sending CONNACK. It may understand another {@link ConnectVariant}. */
        CLOSED,
        /** CONNACK timed out, or another packet arrived first. */
        NO_CONNACK,
        /** The remote broker refused the protocol version. */
        NOT_UNDERSTOOD,
        REFUSED,
        AFTER_CONNACK
    }

    /**
     * How a connection ended.
     *
     * @param progressed whether a message was acknowledged in either direction
     * @param poisonFound whether the message or filter that caused the end is known, so that the next connection can skip it
     * @param rejectedLocally whether this cluster has temporarily rejected an incoming message
     */
    record Outcome(CloseStage end, String reason, boolean progressed, boolean poisonFound, boolean rejectedLocally) {}

    /** Callbacks to the bridge that owns the connection. */
    interface Listener {
        /** Called when the remote broker has accepted the connection, before any message is forwarded. */
        void onConnAck(RemoteSession session, ConnAck answer);

        void lost(RemoteSession session, Outcome outcome);
    }

    RemoteSession(
            BridgeContext context,
            RelayState relayState,
            ConnectVariant variant,
            LocalSession local,
            RemoteAddress address,
            Listener owner) {
        this.relayState = relayState;
        this.context = context;
        this.variant = variant;
        this.local = local;
        this.address = address;
        this.owner = owner;
        settings = context.settings;
    }

    ConnectVariant variant() {
        return variant;
    }

    /** Returns why the connection is not forwarding all messages, or the empty string. */
    String problem() {
        return relay == null ? "" : relay.problem();
    }

    /** Returns the maximum size of an incoming packet. Only MQTT 5.0 lets a client announce a limit. */
    static int packetBytesMax(ConnectVariant variant, int ownMaximum) {
        return variant.version().isV5() ? ownMaximum : PACKET_BYTES_MAX_BEFORE_V5;
    }

    @Override
    public void connected(RemoteOutput connection) {
        output = connection;
        receivedMillis = context.loop.monotonicMillis();
        if (stopped) {
            connection.close();
        } else if (settings.retained().compared()) {
            relayState.syncState().beforeConnect(() -> sendConnect(connection));
        } else {
            sendConnect(connection);
        }
    }

    private void sendConnect(RemoteOutput connection) {
        if (!stopped && reason == null) {
            end = CloseStage.CLOSED;
            int receiveMaximum = Math.min(settings.session().receiveMaximum(), local.receiveMaximum());
            Connect.Will will =
                    settings.notifications().will(settings.retained().sent());
            keepAliveSeconds = context.speed.keepAliveSeconds(settings.session().keepAliveSeconds());
            connection.send(variant.connect(
                    settings.session(), will, receiveMaximum, context.environment.packetBytesMax(), keepAliveSeconds));
        }
    }

    @Override
    public void packet(ControlPacket packet) {
        received = true;
        if (stopped || reason != null) {
            return;
        }
        if (relay == null) {
            handleFirstPacket(packet);
        } else if (packet instanceof Disconnect disconnect) {
            takenOver = disconnect.reason() == ReasonCode.SESSION_TAKEN_OVER;
            close(
                    "the remote broker sent DISCONNECT: " + BridgeLog.code(disconnect.reason())
                            + (takenOver
                                    ? ", so another client has connected with the same client id; give each"
                                            + " bridge a unique client id"
                                    : ""),
                    Rejections.ofDisconnect(disconnect.reason()));
        } else {
            relay.packet(packet);
        }
    }

    private void handleFirstPacket(ControlPacket packet) {
        if (!(packet instanceof ConnAck answer) || end != CloseStage.CLOSED) {
            end = CloseStage.NO_CONNACK;
            close(
                    "the remote broker sent a packet before CONNACK",
                    Rejections.DisconnectCause.NOT_A_MESSAGE); // [MQTT-3.2.0-1]
            return;
        }
        if (answer.reason().isError()) {
            end = variant.isRefusedBy(answer) ? CloseStage.NOT_UNDERSTOOD : CloseStage.REFUSED;
            if (answer.reason() == ReasonCode.CLIENT_IDENTIFIER_NOT_VALID) {
                context.speed.refused(keepAliveSeconds);
            }
            close(refusal(settings, answer.reason()), Rejections.DisconnectCause.NOT_A_MESSAGE);
            return;
        }
        end = CloseStage.AFTER_CONNACK;
        pingedMillis = context.loop.monotonicMillis();
        link = new RemoteLink(
                Objects.requireNonNull(output), RemoteLimits.of(answer, variant.version(), settings), context.loop);
        relay = new Relay(context, relayState, link, local, variant, address, answer.sessionPresent(), this::close);
        owner.onConnAck(this, answer);
        settings.notifications()
                .publishRemotely(link.output, true, link.limits.retainSent(), context.loop.clusterMillis());
        relay.start();
    }

    /** Explains the reason code of a CONNACK. */
    static String refusal(BridgeSettings settings, ReasonCode reason) {
        return switch (reason) {
            case BAD_USER_NAME_OR_PASSWORD ->
                "the remote broker rejected the user name or password (0x86): check bridges." + settings.name()
                        + ".user-name and .password";
            case NOT_AUTHORIZED ->
                "the remote broker refused the connection as not authorized (0x87): check the user name, the"
                        + " password and its ACL";
            case CLIENT_IDENTIFIER_NOT_VALID ->
                "the remote broker rejected the client id '"
                        + settings.session().clientId() + "': set bridges." + settings.name() + ".client-id";
            default -> "the remote broker refused the connection: " + BridgeLog.code(reason);
        };
    }

    /** Checks the timeouts; to be called regularly. */
    void tick(long nowMillis) {
        if (output == null || stopped || reason != null) {
            return;
        }
        // Part of a packet counts too: the response to a PINGREQ cannot overtake a large message.
        if (received || (link != null && output.receivedBytes() != receivedBytes)) {
            receivedMillis = nowMillis;
        }
        received = false;
        receivedBytes = output.receivedBytes();
        if (link == null || relay == null) {
            if (nowMillis - receivedMillis >= CONNACK_MILLIS_MAX) {
                end = CloseStage.NO_CONNACK;
                close(
                        "no CONNACK within " + CONNACK_MILLIS_MAX / MILLIS_PER_SECOND + " s",
                        Rejections.DisconnectCause.NOT_A_MESSAGE);
            }
            return;
        }
        long keepAliveMillis = link.limits.keepAliveSeconds() * MILLIS_PER_SECOND;
        long timeoutMillis = keepAliveMillis * 3 / 2 + link.transferMillis(context.speed);
        if (keepAliveMillis > 0 && nowMillis - receivedMillis >= timeoutMillis) {
            close(
                    "Keep Alive timeout: no data from the remote broker for " + timeoutMillis / MILLIS_PER_SECOND
                            + " s",
                    Rejections.DisconnectCause.NOT_A_MESSAGE);
            return;
        }
        if (keepAliveMillis > 0 && nowMillis - pingedMillis >= keepAliveMillis / 2) {
            pingedMillis = nowMillis;
            link.ping(() -> {}); // [MQTT-3.1.2-20]
        }
        relay.tick(nowMillis);
    }

    @Override
    public void writable(boolean writable) {
        if (writable && relay != null) {
            relay.writable();
        }
    }

    /** Closes the connection and reports that without waiting for the socket, which a hung peer may never drain. */
    private void close(String because, Rejections.DisconnectCause cause) {
        if (reason != null) {
            return;
        }
        reason = because;
        blame = cause;
        if (link != null) {
            link.end();
        }
        context.loop.submit(() -> {
            Objects.requireNonNull(output).close();
            lost(because);
        });
    }

    /** Disconnects gracefully and keeps the remote session. */
    void disconnect() {
        stopped = true;
        if (link != null && relay != null) {
            link.end();
            relay.leave();
            // DISCONNECT discards the Will [MQTT-3.14.4-3].
            settings.notifications()
                    .publishRemotely(link.output, false, link.limits.retainSent(), context.loop.clusterMillis());
            link.output.send(new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
            context.events.connected(false);
        }
        if (output != null) {
            output.close();
        }
    }

    @Override
    public void lost(String because) {
        if (stopped) {
            return;
        }
        stopped = true;
        if (link != null) {
            link.end();
            context.speed.lost(link, context.loop.monotonicMillis() - receivedMillis);
        }
        boolean poisonFound = relay != null && relay.lost(blame, takenOver);
        owner.lost(
                this,
                new Outcome(
                        end,
                        reason == null ? because : reason,
                        relay != null && relay.hasProgressed(),
                        poisonFound,
                        relay != null && relay.wasRejectedLocally()));
    }
}
