package io.covey.grid;

import java.io.EOFException;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Finds out on a separate connection whether a member supports TLS. The probe is the request for plaintext with one more
 * byte, which no real connection sends before the response. A member that can encrypt notices it, and offers TLS. Any
 * other member, of any release, responds as usual, and logs and counts nothing when the probe closes.
 */
final class EncryptionProbe {
    private static final byte[] REQUEST = "HZC?".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SUPPORTED = "TLS".getBytes(StandardCharsets.US_ASCII);

    private EncryptionProbe() {}

    /**
     * Returns whether the member supports TLS. Blocks.
     *
     * @throws IOException if the member is unreachable or paused, which must not lead to a plaintext connection
     */
    static boolean supportsTls(SocketAddress member, int timeoutMillis) throws IOException {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(member, timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write(REQUEST); // in one segment, so that all bytes arrive together
            byte[] response = socket.getInputStream().readNBytes(SUPPORTED.length);
            if (response.length < SUPPORTED.length) {
                throw new EOFException("the connection was closed");
            }
            return Arrays.equals(response, SUPPORTED);
        }
    }
}
