package io.covey.wire.tls;

import io.netty.buffer.ByteBuf;
import java.util.Set;

/**
 * The parts of a ClientHello that select the TLS library. BoringSSL has neither the extension max_fragment_length
 * (RFC 6066) nor the CBC suites with SHA-2, and embedded clients depend on them.
 *
 * @param fragmentBytesMax the maximum plaintext per record that the client requests, or 0
 * @param needsCbcSha2 whether the client offers an ECDHE suite with CBC and SHA-2, and no better one
 */
record ClientHello(int fragmentBytesMax, boolean needsCbcSha2) {
    static final ClientHello ORDINARY = new ClientHello(0, false);

    private static final int VERSION_AND_RANDOM_BYTES = 34;
    private static final int MAX_FRAGMENT_LENGTH = 1;

    /** The codes 1 to 4 of max_fragment_length stand for 512 to 4,096 bytes. */
    private static final int FRAGMENT_CODE_MAX = 4;

    private static final int FRAGMENT_UNIT_BYTES = 256;

    /** ECDHE with AES-CBC and SHA-256 or SHA-384. */
    private static final Set<Integer> CBC_SHA2_SUITES = Set.of(0xC023, 0xC024, 0xC027, 0xC028);

    /** The suites of TLS 1.3, and ECDHE with AES-GCM or ChaCha20. */
    private static final Set<Integer> AEAD_SUITES =
            Set.of(0x1301, 0x1302, 0x1303, 0xC02B, 0xC02C, 0xC02F, 0xC030, 0xCCA8, 0xCCA9);

    /** Parses the body of the handshake message without consuming it. The TLS library rejects a malformed one. */
    static ClientHello parse(ByteBuf body) {
        ByteBuf in = body.slice();
        try {
            in.skipBytes(VERSION_AND_RANDOM_BYTES);
            in.skipBytes(in.readUnsignedByte()); // the session id
            boolean needsCbcSha2 = needsCbcSha2(in.readSlice(in.readUnsignedShort()));
            in.skipBytes(in.readUnsignedByte()); // the compression methods
            int fragmentBytes = in.isReadable() ? fragmentBytes(in.readSlice(in.readUnsignedShort())) : 0;
            return new ClientHello(fragmentBytes, needsCbcSha2);
        } catch (IndexOutOfBoundsException truncated) {
            return ORDINARY;
        }
    }

    private static boolean needsCbcSha2(ByteBuf suites) {
        boolean offered = false;
        while (suites.isReadable()) {
            int suite = suites.readUnsignedShort();
            if (AEAD_SUITES.contains(suite)) {
                return false;
            }
            offered |= CBC_SHA2_SUITES.contains(suite);
        }
        return offered;
    }

    private static int fragmentBytes(ByteBuf extensions) {
        while (extensions.isReadable()) {
            int type = extensions.readUnsignedShort();
            ByteBuf value = extensions.readSlice(extensions.readUnsignedShort());
            if (type == MAX_FRAGMENT_LENGTH) {
                int code = value.readUnsignedByte();
                return code >= 1 && code <= FRAGMENT_CODE_MAX ? FRAGMENT_UNIT_BYTES << code : 0;
            }
        }
        return 0;
    }

    /** Returns whether only Java's TLS can serve this client as it asks. */
    boolean needsJavaTls() {
        return fragmentBytesMax > 0 || needsCbcSha2;
    }
}
