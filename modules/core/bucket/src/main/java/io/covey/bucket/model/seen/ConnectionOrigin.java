package io.covey.bucket.model.seen;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Who opened a connection, from where, and when.
 *
 * @param node the name of the node that has accepted it
 * @param protocolLevel 3, 4 or 5
 * @param address the client's address and port
 * @param user the empty string for an anonymous client
 * @param authMethod the empty string if no method has verified the user
 */
public record ConnectionOrigin(
        String node,
        String listener,
        int protocolLevel,
        String address,
        String user,
        String authMethod,
        @Nullable Certificate certificate,
        long connectedAtMillis) {
    private static final int BYTES = 256;

    /** Identifies a client certificate as a CRL does. A fingerprint alone would take half of a record's space. */
    public record Certificate(String issuer, String serial, long expiresEpochSeconds) {
        // The names of the attributes of an {@code Identity}.
        public static final String ISSUER = "cert_issuer";
        public static final String SERIAL = "cert_serial";
        public static final String EXPIRES = "cert_expires";

        /** Returns the certificate that a client's attributes describe, or null. */
        public static @Nullable Certificate of(Map<String, String> attributes) {
            String issuer = attributes.get(ISSUER);
            String serial = attributes.get(SERIAL);
            String expires = attributes.get(EXPIRES);
            try {
                return issuer == null || serial == null || expires == null
                        ? null
                        : new Certificate(issuer, serial, Instant.parse(expires).getEpochSecond());
            } catch (DateTimeParseException notFromACertificate) {
                return null;
            }
        }

        public Map<String, String> attributes() {
            return new TreeMap<>(Map.of(
                    ISSUER,
                    issuer,
                    SERIAL,
                    serial,
                    EXPIRES,
                    Instant.ofEpochSecond(expiresEpochSeconds).toString()));
        }
    }

    /** Returns the estimated heap size. */
    public long bytes() {
        return BYTES + 2L * (address.length() + user.length());
    }

    public ByteWriter write(ByteWriter out) {
        out.string(node)
                .string(listener)
                .u8(protocolLevel)
                .string(address)
                .string(user)
                .string(authMethod);
        out.bool(certificate != null);
        if (certificate != null) {
            out.string(certificate.issuer).string(certificate.serial).varLong(certificate.expiresEpochSeconds);
        }
        return out.varLong(connectedAtMillis);
    }

    public static ConnectionOrigin read(ByteReader in) {
        return new ConnectionOrigin(
                in.string(),
                in.string(),
                in.u8(),
                in.string(),
                in.string(),
                in.string(),
                in.bool() ? new Certificate(in.string(), in.string(), in.varLong()) : null,
                in.varLong());
    }
}
