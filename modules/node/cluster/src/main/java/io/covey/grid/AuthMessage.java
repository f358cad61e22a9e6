package io.covey.grid;

import com.hazelcast.instance.ProtocolType;
import com.hazelcast.internal.cluster.impl.MemberHandshake;
import com.hazelcast.internal.nio.Packet;
import com.hazelcast.internal.server.ServerContext;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A message of the challenge-response authentication between two members. It is appended to the bytes of a
 * {@link MemberHandshake}. Members of earlier releases ignore a second handshake on a connection, and therefore this
 * message. They close the connection if it arrives first, because that handshake declares no planes.
 *
 * @param isRequired whether the sender rejects members without the secret
 * @param nonce a random value, new for each connection
 * @param proof a MAC, or zeros
 * @param newerProof during a rotation, the MAC made with the new secret; otherwise zeros. Members without a new secret
 *     ignore it
 */
record AuthMessage(Kind kind, boolean isRequired, byte[] nonce, byte[] proof, byte[] newerProof) {
    static final int NONCE_BYTES = 32;

    private static final long MARK = 0x436F_7665_7953_6563L;
    private static final long NEWER_MARK = 0x436F_7665_794E_6577L;
    private static final int NEWER_BYTES = ClusterSecret.MAC_BYTES + Long.BYTES;
    private static final int BYTES = 2 + NONCE_BYTES + ClusterSecret.MAC_BYTES + Long.BYTES;

    /** The message types in protocol order. The member that accepted the connection sends the first. */
    enum Kind {
        CHALLENGE,
        RESPONSE,
        CONFIRMATION,
        REFUSAL
    }

    /**
     * Parses the message in a packet, or returns null if there is none. Deserializes no objects, because the sender is
     * not authenticated yet.
     */
    static @Nullable AuthMessage in(Packet packet) {
        byte[] all = packet.toByteArray();
        if (packet.getPacketType() != Packet.Type.SERVER_CONTROL || all == null || all.length < BYTES) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(all, all.length - BYTES, BYTES);
        int kind = in.get();
        boolean isRequired = in.get() != 0;
        byte[] nonce = new byte[NONCE_BYTES];
        byte[] proof = new byte[ClusterSecret.MAC_BYTES];
        in.get(nonce).get(proof);
        boolean isOne = in.getLong() == MARK && kind >= 0 && kind < Kind.values().length;
        return isOne ? new AuthMessage(Kind.values()[kind], isRequired, nonce, proof, newerProof(all)) : null;
    }

    private static byte[] newerProof(byte[] all) {
        byte[] proof = new byte[ClusterSecret.MAC_BYTES];
        if (all.length >= BYTES + NEWER_BYTES) {
            ByteBuffer in = ByteBuffer.wrap(all, all.length - BYTES - NEWER_BYTES, NEWER_BYTES);
            in.get(proof);
            if (in.getLong() != NEWER_MARK) {
                return new byte[ClusterSecret.MAC_BYTES];
            }
        }
        return proof;
    }

    Packet packet(ServerContext context) {
        MemberHandshake carrier = new MemberHandshake(
                        MemberHandshake.SCHEMA_VERSION_2,
                        new EnumMap<>(ProtocolType.class),
                        context.getThisAddress(),
                        false,
                        new UUID(0, 0))
                .addOption(MemberHandshake.OPTION_PLANE_COUNT, 0);
        byte[] carried = context.getSerializationService().toBytes(carrier);
        ByteBuffer out = ByteBuffer.wrap(Arrays.copyOf(carried, carried.length + NEWER_BYTES + BYTES));
        out.position(carried.length)
                .put(newerProof)
                .putLong(NEWER_MARK)
                .put((byte) kind.ordinal())
                .put((byte) (isRequired ? 1 : 0))
                .put(nonce)
                .put(proof)
                .putLong(MARK);
        return new Packet(out.array()).setPacketType(Packet.Type.SERVER_CONTROL);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
