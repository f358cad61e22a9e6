package io.covey.grid;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.nio.Packet;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.ServerContext;
import com.hazelcast.internal.server.tcp.PacketDecoder;
import io.covey.grid.AuthMessage.Kind;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a member connection with the cluster secret before its packets reach Hazelcast. Until then, packets are
 * buffered and nothing is deserialized. Authentication is a mutual challenge-response: the accepting member sends a
 * challenge, the connecting member responds with a MAC and its own challenge, and the accepting member confirms with a
 * MAC. If the secret is optional, packets pass immediately.
 *
 * <p>Used only by the connection's input thread, except for the timeout.
 */
final class MemberAuthenticator extends PacketDecoder {
    private static final byte OF_CONNECTING = 1;
    private static final byte OF_ACCEPTING = 2;
    private static final byte[] NOTHING = new byte[AuthMessage.NONCE_BYTES];
    private static final int BUFFERED_BYTES_MAX = 8 << 20;
    private static final long PROOF_SECONDS_MAX = 5;

    /** How long the connection stays open so that a rejected member can read the rejection. */
    private static final long CLOSE_DELAY_SECONDS = 1;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final ServerContext context;
    private final @Nullable ClusterSecret secret;
    private final JoinRefusalLog refusals;
    private final boolean hasAccepted;
    private final byte[] ownNonce = new byte[AuthMessage.NONCE_BYTES];
    private final Queue<Packet> buffered = new ArrayDeque<>();
    private byte @Nullable [] peerNonce;
    private boolean hasChallenged;
    private int bufferedBytes;
    private volatile boolean open;
    private volatile boolean heard;
    private volatile boolean refused;

    /** @param secret the cluster secret, or null to accept all members */
    MemberAuthenticator(
            ServerConnection connection,
            boolean hasAccepted,
            Consumer<Packet> hazelcast,
            ServerContext context,
            @Nullable ClusterSecret secret,
            JoinRefusalLog refusals) {
        super(connection, hazelcast);
        this.hasAccepted = hasAccepted;
        this.context = context;
        this.secret = secret == null ? null : secret.current();
        this.refusals = refusals;
        if (secret != null) {
            RANDOM.nextBytes(ownNonce);
        }
    }

    /**
     * Limits the time in which the peer must authenticate.
     *
     * @param first runs when that time is over, and returns whether it has rejected the connection for an earlier cause
     */
    void startTimeout(BooleanSupplier first) {
        if (secret != null && secret.isRequired()) {
            later(PROOF_SECONDS_MAX, () -> {
                if (!first.getAsBoolean()) {
                    closeIfUnauthenticated();
                }
            });
        }
    }

    private static void later(long seconds, Runnable task) {
        CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(task);
    }

    @Override
    public HandlerStatus onRead() throws Exception {
        try {
            return super.onRead();
        } finally {
            MemberEncoder.wakeOutputs();
        }
    }

    @Override
    protected void onPacketComplete(Packet packet) {
        if (open) {
            super.onPacketComplete(packet);
            return;
        }
        heard = true;
        AuthMessage message = AuthMessage.in(packet);
        if (message != null) {
            handle(message);
        } else if (refused) {
            return;
        } else if (secret == null) {
            open = packet.getPacketType()
                    != Packet.Type.SERVER_CONTROL; // a challenge would have arrived before this packet
            super.onPacketComplete(packet);
        } else if (secret.isRequired()) {
            buffer(packet);
            challenge();
        } else {
            super.onPacketComplete(packet);
            challenge(); // after Hazelcast's own handshake, which must be the first packet
        }
    }

    private void buffer(Packet packet) {
        bufferedBytes += packet.getFrameLength();
        if (bufferedBytes > BUFFERED_BYTES_MAX) {
            reject(
                    RefusedMembers.Reason.TOO_MUCH,
                    "it sent more than " + BUFFERED_BYTES_MAX + " bytes before authenticating with cluster.secret");
        } else {
            buffered.add(packet);
        }
    }

    private void challenge() {
        if (secret != null && hasAccepted && !hasChallenged) {
            hasChallenged = true;
            send(Kind.CHALLENGE, NOTHING);
        }
    }

    private void send(Kind kind, byte[] proof) {
        send(kind, proof, NOTHING);
    }

    private void send(Kind kind, byte[] proof, byte[] newerProof) {
        boolean isRequired = secret != null && secret.isRequired();
        connection.write(new AuthMessage(kind, isRequired, ownNonce, proof, newerProof).packet(context));
    }

    /**
     * Responds to a challenge. During a secret rotation it sends MACs for both secrets, because the peer may know only
     * one.
     */
    private void respond(ClusterSecret known, byte[] challenge) {
        byte[] proof = known.mac(OF_CONNECTING, challenge, ownNonce);
        ClusterSecret former = known.former();
        if (former == null) {
            send(Kind.RESPONSE, proof);
        } else {
            send(Kind.RESPONSE, former.mac(OF_CONNECTING, challenge, ownNonce), proof);
        }
    }

    private void handle(AuthMessage message) {
        if (message.kind() == Kind.REFUSAL) {
            refused = true;
            refusals.log(address(), "rejected this node: cluster.secret does not match");
        } else if (secret == null) {
            if (message.isRequired()) {
                refusals.log(address(), "requires cluster.secret, which is not set on this node");
            }
        } else if (message.kind() == Kind.CHALLENGE && !hasAccepted && peerNonce == null) {
            peerNonce = message.nonce();
            respond(secret, peerNonce);
        } else if (message.kind() == Kind.RESPONSE && hasChallenged && peerNonce == null) {
            peerNonce = message.nonce();
            ClusterSecret newer = secret.verify(message.newerProof(), OF_CONNECTING, ownNonce, peerNonce);
            ClusterSecret proved =
                    newer != null ? newer : secret.verify(message.proof(), OF_CONNECTING, ownNonce, peerNonce);
            if (proved == null) {
                rejectWrongSecret();
            } else {
                send(Kind.CONFIRMATION, proved.mac(OF_ACCEPTING, ownNonce, peerNonce));
                open();
            }
        } else if (message.kind() == Kind.CONFIRMATION && !hasAccepted && peerNonce != null) {
            if (secret.verify(message.proof(), OF_ACCEPTING, peerNonce, ownNonce) == null) {
                rejectWrongSecret();
            } else {
                open();
            }
        }
    }

    /** Rejects a member with a different secret. This applies even while members without any secret are accepted. */
    private void rejectWrongSecret() {
        reject(RefusedMembers.Reason.OTHER_SECRET, "its cluster.secret does not match this node's");
    }

    private void open() {
        open = true;
        for (Packet packet = buffered.poll(); packet != null; packet = buffered.poll()) {
            super.onPacketComplete(packet);
        }
    }

    private void reject(RefusedMembers.Reason reason, String why) {
        if (!refused) {
            refused = true;
            refusals.count(reason);
            buffered.clear();
            refusals.log(address(), "was rejected: " + why);
            send(Kind.REFUSAL, NOTHING);
            later(CLOSE_DELAY_SECONDS, () -> connection.close("rejected: " + why, null));
        }
    }

    /** Closes the connection if the peer has not authenticated within the timeout. */
    private void closeIfUnauthenticated() {
        if (!open) {
            if (heard && !refused) {
                refusals.count(RefusedMembers.Reason.NO_SECRET);
                refusals.log(
                        address(),
                        "was rejected: it did not authenticate with cluster.secret. To introduce the secret"
                                + " in a rolling restart, set cluster.secret-required=false");
            }
            connection.close("timed out waiting for authentication with cluster.secret", null);
        }
    }

    private String address() {
        InetSocketAddress address = connection.getRemoteSocketAddress();
        return address == null ? "an unknown address" : address.getAddress().getHostAddress();
    }
}
