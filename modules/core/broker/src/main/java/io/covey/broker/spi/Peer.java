package io.covey.broker.spi;

import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * What the broker knows about a client from its network connection, independently of its CONNECT.
 *
 * @param address IP address and port
 * @param listener the name of the listener that accepted the connection
 * @param certificate the verified client certificate, or null
 * @param certifiedName the name in a client certificate that a proxy has verified, or null
 */
public record Peer(
        String address,
        String listener,
        @Nullable X509Certificate certificate,
        @Nullable String certifiedName) {}
