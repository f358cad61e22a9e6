package io.covey.wire.tls;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a ClientHello that select the TLS library and the certificate. BoringSSL lacks the extension
 * max_fragment_length (RFC 6066) and several cipher suites, and embedded clients depend on them.
 *
 * @param fragmentBytesMax the maximum plaintext per record that the client requests, or 0
 * @param suites the kinds of cipher suites that the client offers
 * @param serverName the requested host name (SNI), or null
 */
record ClientHello(
        int fragmentBytesMax,
        Set<SuiteKind> suites,
        @Nullable String serverName) {
    static final ClientHello ORDINARY = new ClientHello(0, Set.of(), null);

    private static final int VERSION_AND_RANDOM_BYTES = 34;
    private static final int SERVER_NAME = 0;
    private static final int MAX_FRAGMENT_LENGTH = 1;

    /** The length of the list of server names, and the type of its first entry. */
    private static final int SERVER_NAME_PREFIX_BYTES = 3;

    /** The codes 1 to 4 of max_fragment_length stand for 512 to 4,096 bytes. */
    private static final int FRAGMENT_CODE_MAX = 4;

    private static final int FRAGMENT_UNIT_BYTES = 256;

    /** The groups of cipher suites that decide which library serves a client. */
    enum SuiteKind {
        TLS_1_3,
        /** ECDHE with AES-GCM or ChaCha20, for an EC certificate. */
        ECDSA_AEAD,
        /** ECDHE with AES-GCM or ChaCha20, for an RSA certificate. */
        RSA_AEAD,
        /** AES-CBC with SHA-2, and DHE. */
        JAVA_ONLY,
        OTHER;

        static SuiteKind of(int suite) {
            return switch (suite) {
                case 0x1301, 0x1302, 0x1303 -> TLS_1_3;
                case 0xC02B, 0xC02C, 0xCCA9 -> ECDSA_AEAD;
                case 0xC02F, 0xC030, 0xCCA8 -> RSA_AEAD;
                case 0xC023, 0xC024, 0xC027, 0xC028, 0x3C, 0x3D, 0x33, 0x39, 0x67, 0x6B, 0x9E, 0x9F, 0xCCAA ->
                    JAVA_ONLY;
                default -> OTHER;
            };
        }
    }

    /** Parses the body of the handshake message without consuming it. The TLS library rejects a malformed one. */
    static ClientHello parse(ByteBuf body) {
        ByteBuf in = body.slice();
        try {
            in.skipBytes(VERSION_AND_RANDOM_BYTES);
            in.skipBytes(in.readUnsignedByte()); // the session id
            Set<SuiteKind> suites = EnumSet.noneOf(SuiteKind.class);
            for (ByteBuf offered = in.readSlice(in.readUnsignedShort()); offered.isReadable(); ) {
                suites.add(SuiteKind.of(offered.readUnsignedShort()));
            }
            in.skipBytes(in.readUnsignedByte()); // the compression methods
            return withExtensions(suites, in.isReadable() ? in.readSlice(in.readUnsignedShort()) : in);
        } catch (IndexOutOfBoundsException truncated) {
            return ORDINARY;
        }
    }

    private static ClientHello withExtensions(Set<SuiteKind> suites, ByteBuf extensions) {
        int fragmentBytes = 0;
        String serverName = null;
        while (extensions.isReadable()) {
            int type = extensions.readUnsignedShort();
            ByteBuf value = extensions.readSlice(extensions.readUnsignedShort());
            if (type == MAX_FRAGMENT_LENGTH) {
                int code = value.readUnsignedByte();
                fragmentBytes = code >= 1 && code <= FRAGMENT_CODE_MAX ? FRAGMENT_UNIT_BYTES << code : 0;
            } else if (type == SERVER_NAME) {
                serverName = value.readString(
                        value.skipBytes(SERVER_NAME_PREFIX_BYTES).readUnsignedShort(), StandardCharsets.US_ASCII);
            }
        }
        return new ClientHello(fragmentBytes, suites, serverName);
    }

    /**
     * Returns whether Java's TLS serves this client better than BoringSSL.
     *
     * @param preferred the kinds of suites that both libraries prefer on this listener
     */
    boolean needsJavaTls(Set<SuiteKind> preferred) {
        return fragmentBytesMax > 0
                || (suites.contains(SuiteKind.JAVA_ONLY) && Collections.disjoint(suites, preferred));
    }
}
