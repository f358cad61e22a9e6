package io.covey.grid;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.nio.Packet;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.ServerContext;
import com.hazelcast.internal.server.tcp.PacketDecoder;
import io.covey.grid.SecretMessage.Kind;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a member's packets reach Hazelcast once the member has proved that it knows the cluster's secret. Until then it keeps them, and deserializes nothing. The
 * member that accepted the connection sends a challenge, the other one proves the secret and challenges in turn, and the first one proves it, too. Where the secret is
 * not required yet, packets pass at once.
 *
 * <p>Only the connection's input thread uses this, except for the timeout.
 */
final class MemberGate extends PacketDecoder {
    private static final byte OF_CONNECTING = 1;
    private static final byte OF_ACCEPTING = 2;
    private static final byte[] NOTHING = new byte[SecretMessage.NONCE_BYTES];
    private static final int KEPT_BYTES_MAX = 8 << 20;
    private static final long PROOF_SECONDS_MAX = 5;

    /** How long a refused member has to read why. */
    private static final long FAREWELL_SECONDS = 1;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final ServerContext context;
    private final @Nullable ClusterSecret secret;
    private final JoinRefusalLog refusals;
    private final boolean hasAccepted;
    private final byte[] own = new byte[SecretMessage.NONCE_BYTES];
    private final Queue<Packet> kept = new ArrayDeque<>();
    private byte @Nullable [] others;
    private boolean hasChallenged;
    private int keptBytes;
    private volatile boolean open;
    private volatile boolean heard;
    private volatile boolean refused;

    /** @param secret null for a member without one, which lets all pass */
    MemberGate(
            ServerConnection connection,
            boolean hasAccepted,
            Consumer<Packet> hazelcast,
            ServerContext context,
            @Nullable ClusterSecret secret,
            JoinRefusalLog refusals) {
        super(connection, hazelcast);
        this.hasAccepted = hasAccepted;
        this.context = context;
        this.secret = secret;
        this.refusals = refusals;
        if (secret != null) {
            RANDOM.nextBytes(own);
            if (secret.isRequired()) {
                later(PROOF_SECONDS_MAX, this::giveUp);
            }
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
        SecretMessage message = SecretMessage.in(packet);
        if (message != null) {
            take(message);
        } else if (refused) {
            return;
        } else if (secret == null) {
            open = packet.getPacketType() != Packet.Type.SERVER_CONTROL; // a challenge would have come before
            super.onPacketComplete(packet);
        } else if (secret.isRequired()) {
            keep(packet);
            challenge();
        } else {
            super.onPacketComplete(packet);
            challenge(); // after Hazelcast's own handshake, which must be the first packet
        }
    }

    private void keep(Packet packet) {
        keptBytes += packet.getFrameLength();
        if (keptBytes > KEPT_BYTES_MAX) {
            refuse(RefusedMembers.Reason.TOO_MUCH, "it has sent too much before it proved cluster.secret");
        } else {
            kept.add(packet);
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
        connection.write(new SecretMessage(kind, isRequired, own, proof, newerProof).packet(context));
    }

    /** Proves the secret. While the cluster changes over, the other member may know only the former one, or only the new one. */
    private void respond(ClusterSecret known, byte[] challenge) {
        byte[] proof = known.mac(OF_CONNECTING, challenge, own);
        ClusterSecret former = known.former();
        if (former == null) {
            send(Kind.RESPONSE, proof);
        } else {
            send(Kind.RESPONSE, former.mac(OF_CONNECTING, challenge, own), proof);
        }
    }

    private void take(SecretMessage message) {
        if (message.kind() == Kind.REFUSAL) {
            refused = true;
            refusals.tell(address(), "refuses this node, since cluster.secret differs between the two");
        } else if (secret == null) {
            if (message.isRequired()) {
                refusals.tell(address(), "takes only nodes that know its cluster.secret, and this node has none");
            }
        } else if (message.kind() == Kind.CHALLENGE && !hasAccepted && others == null) {
            others = message.nonce();
            respond(secret, others);
        } else if (message.kind() == Kind.RESPONSE && hasChallenged && others == null) {
            others = message.nonce();
            ClusterSecret newer = secret.provedBy(message.newerProof(), OF_CONNECTING, own, others);
            ClusterSecret proved = newer != null ? newer : secret.provedBy(message.proof(), OF_CONNECTING, own, others);
            if (proved == null) {
                refuseOtherSecret();
            } else {
                send(Kind.CONFIRMATION, proved.mac(OF_ACCEPTING, own, others));
                open();
            }
        } else if (message.kind() == Kind.CONFIRMATION && !hasAccepted && others != null) {
            if (secret.provedBy(message.proof(), OF_ACCEPTING, others, own) == null) {
                refuseOtherSecret();
            } else {
                open();
            }
        }
    }

    /** A member with another secret may not pass, even where members without any still may. */
    private void refuseOtherSecret() {
        refuse(RefusedMembers.Reason.OTHER_SECRET, "its cluster.secret is another than this node's");
    }

    private void open() {
        open = true;
        for (Packet packet = kept.poll(); packet != null; packet = kept.poll()) {
            super.onPacketComplete(packet);
        }
    }

    private void refuse(RefusedMembers.Reason reason, String why) {
        if (!refused) {
            refused = true;
            refusals.count(reason);
            kept.clear();
            refusals.tell(address(), "is refused: " + why);
            send(Kind.REFUSAL, NOTHING);
            later(FAREWELL_SECONDS, () -> connection.close("refused: " + why, null));
        }
    }

    /** Ends a connection over which nobody has proved the secret in time. */
    private void giveUp() {
        if (!open) {
            if (heard && !refused) {
                refusals.count(RefusedMembers.Reason.NO_SECRET);
                refusals.tell(
                        address(),
                        "is refused: it does not prove that it knows cluster.secret."
                                + " While nodes change over, cluster.secret-required=false lets both work together");
            }
            connection.close("cluster.secret was not proved in time", null);
        }
    }

    private String address() {
        InetSocketAddress address = connection.getRemoteSocketAddress();
        return address == null ? "an unknown address" : address.getAddress().getHostAddress();
    }
}
