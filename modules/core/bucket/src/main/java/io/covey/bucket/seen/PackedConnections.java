package io.covey.bucket.seen;

import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionOrigin;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.topic.Namespace;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link LastConnection} in about 25 bytes, or 50 with a certificate. A record refers to a pool for the names
 * that clients share, and to its client id and its session's owner for the user.
 */
final class PackedConnections {
    // The first byte has the protocol level below these flags.
    private static final int LEVEL = 7;
    private static final int ENDED = 8;
    private static final int OUTLIVES_SESSION = 16;
    private static final int CERTIFICATE = 32;
    private static final int HEX_SERIAL = 64;
    private static final int USER_IS_OWNER = 128;

    /** The node, the listener and the authentication method. */
    private static final int NAMES = 3;
    /** Stands for the client id in a user name, which cannot contain it [MQTT-1.5.4-2]. */
    private static final String CLIENT_ID = "\0";

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int FIRST_CAPACITY = 96;

    private final StringPool pool;

    PackedConnections(StringPool pool) {
        this.pool = pool;
    }

    /** Encodes a connection whose times do not decrease. The caller must {@link #release} the result. */
    byte[] pack(LastConnection last, boolean outlivesSession, String clientId, @Nullable String owner) {
        ConnectionOrigin origin = last.origin();
        ConnectionOrigin.Certificate certificate = origin.certificate();
        ConnectionEnd end = last.end();
        boolean userIsOwner = owner != null && origin.user().equals(Namespace.local(owner));
        boolean hexSerial = certificate != null && isHex(certificate.serial());
        ByteWriter out = new ByteWriter(FIRST_CAPACITY);
        out.u8((origin.protocolLevel() & LEVEL)
                | (end == null ? 0 : ENDED)
                | (outlivesSession ? OUTLIVES_SESSION : 0)
                | (certificate == null ? 0 : CERTIFICATE)
                | (hexSerial ? HEX_SERIAL : 0)
                | (userIsOwner ? USER_IS_OWNER : 0));
        out.varLong(origin.connectedAtMillis());
        if (end != null) {
            out.varLong(end.disconnectedAtMillis() - origin.connectedAtMillis());
            out.varLong(end.disconnectedAtMillis() - end.seenAtMillis()).varInt(pool.acquire(end.reason()));
        }
        out.varInt(pool.acquire(origin.node()))
                .varInt(pool.acquire(origin.listener()))
                .varInt(pool.acquire(origin.authMethod()));
        if (certificate != null) {
            out.varInt(pool.acquire(certificate.issuer())).varLong(certificate.expiresEpochSeconds());
            out.blob(
                    hexSerial
                            ? HEX.parseHex(certificate.serial())
                            : certificate.serial().getBytes(StandardCharsets.UTF_8));
        }
        PackedAddress.write(origin.address(), out);
        if (!userIsOwner) {
            String local = Namespace.local(clientId);
            String user = origin.user().replace('\0', '\uFFFD');
            out.string(local.isEmpty() ? user : user.replace(local, CLIENT_ID));
        }
        return out.toByteArray();
    }

    private static boolean isHex(String serial) {
        return serial.length() % 2 == 0
                && serial.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'A' && c <= 'F'));
    }

    /** Decodes a record, given the client id and the owner with which it was encoded. */
    LastConnection unpack(byte[] packed, String clientId, @Nullable String owner) {
        ByteReader in = new ByteReader(packed);
        int flags = in.u8();
        long connectedAtMillis = in.varLong();
        ConnectionEnd end = null;
        if ((flags & ENDED) != 0) {
            long disconnectedAtMillis = connectedAtMillis + in.varLong();
            long seenAtMillis = disconnectedAtMillis - in.varLong();
            end = new ConnectionEnd(pool.text(in.varInt()), seenAtMillis, disconnectedAtMillis);
        }
        String node = pool.text(in.varInt());
        String listener = pool.text(in.varInt());
        String authMethod = pool.text(in.varInt());
        ConnectionOrigin.Certificate certificate = null;
        if ((flags & CERTIFICATE) != 0) {
            String issuer = pool.text(in.varInt());
            long expires = in.varLong();
            String serial = (flags & HEX_SERIAL) != 0 ? HEX.formatHex(in.blob()) : in.string();
            certificate = new ConnectionOrigin.Certificate(issuer, serial, expires);
        }
        String address = PackedAddress.read(in);
        String user = (flags & USER_IS_OWNER) != 0
                ? Namespace.local(Objects.requireNonNull(owner))
                : in.string().replace(CLIENT_ID, Namespace.local(clientId));
        return new LastConnection(
                new ConnectionOrigin(
                        node, listener, flags & LEVEL, address, user, authMethod, certificate, connectedAtMillis),
                end);
    }

    /** Releases the pooled names of a record, which must not be used afterwards. */
    void release(byte[] packed) {
        ByteReader in = new ByteReader(packed);
        int flags = in.u8();
        in.varLong();
        if ((flags & ENDED) != 0) {
            in.varLong();
            in.varLong();
            pool.release(in.varInt());
        }
        for (int i = (flags & CERTIFICATE) != 0 ? NAMES + 1 : NAMES; i > 0; i--) {
            pool.release(in.varInt());
        }
    }

    static boolean outlivesSession(byte[] packed) {
        return (packed[0] & OUTLIVES_SESSION) != 0;
    }

    /** Reads the time of the disconnect from the record of a closed connection. */
    static long disconnectedAtMillis(byte[] packed) {
        ByteReader in = new ByteReader(packed);
        in.skip(1);
        return in.varLong() + in.varLong();
    }
}
