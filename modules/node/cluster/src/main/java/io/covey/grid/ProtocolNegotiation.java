package io.covey.grid;

import static com.hazelcast.internal.nio.IOUtil.compactOrClear;

import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.networking.OutboundHandler;
import com.hazelcast.internal.nio.ConnectionType;
import com.hazelcast.internal.nio.Protocols;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.ServerContext;
import io.covey.grid.MemberEncryption.Mode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Negotiates whether a member connection uses TLS, and then replaces itself with the handlers for that. Like in
 * Hazelcast's own protocol, the connecting member sends three bytes and waits for three in response:
 *
 * <table><caption>The response, by the mode of the accepting member</caption>
 * <tr><th>Request</th><th>disabled</th><th>permissive</th><th>required</th></tr>
 * <tr><td>{@code HZC}, from a disabled member</td><td>HZC</td><td>HZC</td><td>TLS</td></tr>
 * <tr><td>{@code TLS}, from a member that requires it</td><td>HZX</td><td>TLS</td><td>TLS</td></tr></table>
 *
 * <p>After {@code TLS} both start the handshake, and after {@code HZX} they disconnect. A permissive member chooses
 * its request by an {@link EncryptionProbe}. Retrying a failed TLS connection in plaintext would not work, because
 * Hazelcast expels a member after a few failed connections.
 */
final class ProtocolNegotiation {
    private static final String PLAINTEXT = Protocols.CLUSTER;
    private static final String TLS = "TLS";
    private static final String UNSUPPORTED = Protocols.UNEXPECTED_PROTOCOL;

    /** The time limit for the negotiation and the TLS handshake together. */
    private static final long TIMEOUT_SECONDS = 5;

    private final Channel channel;
    private final ServerConnection connection;
    private final ServerContext context;
    private final MemberEncryption encryption;
    private final ConnectionRejection rejection;
    private final Encoder encoder = new Encoder();
    private volatile @Nullable TlsConnection tls;

    private ProtocolNegotiation(
            Channel channel, ServerContext context, MemberEncryption encryption, JoinRefusalLog refusals) {
        this.channel = channel;
        this.connection =
                (ServerConnection) Objects.requireNonNull(channel.attributeMap().get(ServerConnection.class));
        this.context = context;
        this.encryption = encryption;
        this.rejection = new ConnectionRejection(connection, refusals);
    }

    /** Sets up the pipelines of a new connection. */
    static void start(Channel channel, ServerContext context, MemberEncryption encryption, JoinRefusalLog refusals) {
        new ProtocolNegotiation(channel, context, encryption, refusals).start();
    }

    private void start() {
        boolean probes = channel.isClientMode() && encryption.mode() == Mode.PERMISSIVE;
        if (channel.isClientMode() && !probes) {
            encoder.protocol = encryption.mode() == Mode.REQUIRED ? TLS : PLAINTEXT;
        }
        channel.outboundPipeline().addLast(encoder);
        channel.inboundPipeline().addLast(new Decoder());
        if (encryption.mode() != Mode.DISABLED) {
            CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(this::closeIfIncomplete);
        }
        if (probes) {
            Thread thread = new Thread(this::probe, "covey-encryption-probe");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void probe() {
        try {
            int timeoutMillis = (int) TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS);
            encoder.protocol =
                    EncryptionProbe.supportsTls(channel.remoteSocketAddress(), timeoutMillis) ? TLS : PLAINTEXT;
            channel.outboundPipeline().wakeup();
        } catch (IOException unreachable) {
            connection.close("cannot find out whether the other side supports encryption: " + unreachable, null);
        }
    }

    private void closeIfIncomplete() {
        if (tls != null) {
            rejectIncompleteHandshake();
        } else if (encoder.next == null) {
            // Not a rejection: this is a TCP probe, or the other process is paused.
            connection.close("timed out waiting for the protocol header", null);
        }
    }

    /** Returns whether the connection is rejected. */
    private boolean rejectIncompleteHandshake() {
        TlsConnection started = tls;
        if (started != null) {
            started.timeOut();
        }
        return rejection.isRejected();
    }

    /** Returns the protocol to use, given the other member's three bytes, or null if there is none in common. */
    private @Nullable String choose(String received) {
        Mode mode = encryption.mode();
        boolean isClient = channel.isClientMode();
        if (received.equals(PLAINTEXT) && mode != Mode.REQUIRED) {
            return PLAINTEXT;
        } else if (received.equals(TLS) ? mode != Mode.DISABLED : received.equals(PLAINTEXT) && !isClient) {
            return TLS;
        } else if (received.equals(TLS)) {
            rejection.encryptionMismatch("requires encryption, but cluster.encryption is disabled on this node");
        } else if (isClient && mode == Mode.REQUIRED && (received.equals(UNSUPPORTED) || received.equals(PLAINTEXT))) {
            rejection.plaintextPeer();
        } else {
            rejection.unknownProtocol();
        }
        return null;
    }

    private void negotiate(String received, Decoder decoder) throws SSLException {
        String protocol = choose(received);
        if (!channel.isClientMode()) {
            encoder.protocol = protocol == null ? UNSUPPORTED : protocol;
        }
        if (protocol != null) {
            connection.setConnectionType(ConnectionType.MEMBER);
            InboundHandler<?, ?> packetsIn = context.createInboundHandlers(EndpointQualifier.MEMBER, connection)[0];
            OutboundHandler<?, ?> packetsOut = context.createOutboundHandlers(EndpointQualifier.MEMBER, connection)[0];
            // Both timeouts expire together. A connection that the other one closed first would not be reported.
            ((MemberAuthenticator) packetsIn).startTimeout(this::rejectIncompleteHandshake);
            if (protocol.equals(TLS)) {
                TlsConnection started = new TlsConnection(
                        channel, encryption.newEngine(channel.isClientMode()), rejection, received.equals(PLAINTEXT));
                tls = started;
                channel.inboundPipeline().replace(decoder, started.decoder(), packetsIn);
                encoder.next = new OutboundHandler<?, ?>[] {packetsOut, started.encoder()};
            } else {
                if (encryption.mode() == Mode.PERMISSIVE) {
                    rejection.logPlaintext();
                }
                channel.inboundPipeline().replace(decoder, packetsIn);
                encoder.next = new OutboundHandler<?, ?>[] {packetsOut};
            }
        }
        channel.outboundPipeline().wakeup();
    }

    /** Reads exactly three bytes, so that all later bytes reach the handlers that replace it. */
    private final class Decoder extends InboundHandler<ByteBuffer, Void> {
        private boolean hasDecided;

        @Override
        public void handlerAdded() {
            initSrcBuffer(Protocols.PROTOCOL_LENGTH);
        }

        @Override
        public HandlerStatus onRead() throws IOException {
            if (hasDecided) {
                return HandlerStatus.BLOCKED; // the connection is rejected and about to be closed
            }
            if (!src.hasRemaining()) {
                hasDecided = true;
                String received = StandardCharsets.ISO_8859_1.decode(src.flip()).toString();
                negotiate(received.equals(PLAINTEXT) && isProbe() ? TLS : received, this);
            }
            return HandlerStatus.CLEAN;
        }

        /** Reads the additional byte of an {@link EncryptionProbe}, if it is there. Does not block. */
        private boolean isProbe() throws IOException {
            return !channel.isClientMode()
                    && encryption.mode() != Mode.DISABLED
                    && channel.socket().getChannel().read(ByteBuffer.allocate(1)) > 0;
        }
    }

    /** Writes three bytes, and holds back all packets until the protocol is agreed. */
    private static final class Encoder extends OutboundHandler<Void, ByteBuffer> {
        private volatile @Nullable String protocol;

        private volatile OutboundHandler<?, ?> @Nullable [] next;

        private boolean isBuffered;

        @Override
        public void handlerAdded() {
            initDstBuffer(Protocols.PROTOCOL_LENGTH);
        }

        @Override
        public HandlerStatus onWrite() {
            compactOrClear(dst);
            try {
                String own = protocol;
                if (own != null && !isBuffered) {
                    isBuffered = true;
                    dst.put(own.getBytes(StandardCharsets.US_ASCII));
                }
                if (dst.position() > 0) {
                    return HandlerStatus.DIRTY;
                }
                OutboundHandler<?, ?>[] agreed = next;
                if (agreed == null || !isBuffered) {
                    return HandlerStatus.BLOCKED;
                }
                channel.outboundPipeline().replace(this, agreed);
                return HandlerStatus.CLEAN;
            } finally {
                dst.flip();
            }
        }
    }
}
