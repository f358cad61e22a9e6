package io.covey.wire.channel;

import io.covey.wire.settings.ListenerSettings;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;

/** The measured heap of a connection's layers below MQTT. {@code ConnectionHeapTest} compares it with a real node. */
final class TransportHeap {
    private static final int WEBSOCKET_BYTES = 256;

    /** BoringSSL keeps about 6 KB more outside the heap. */
    private static final int NATIVE_TLS_BYTES = 1_536;

    /** Measured with a Java client. An OpenSSL client takes less. */
    private static final int JAVA_TLS_BYTES = 6 << 10;

    /** A parsed client certificate, and the attributes from it. */
    private static final int CERTIFICATE_BYTES = 6 << 10;

    private TransportHeap() {}

    /** Returns the heap that a connection takes in addition to that of a plain TCP connection. */
    static int bytes(Channel channel, ListenerSettings settings, boolean hasCertificate) {
        int framing = settings.type() == ListenerSettings.Type.WEBSOCKET ? WEBSOCKET_BYTES : 0;
        SslHandler tls = settings.tls() == null ? null : channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            return framing;
        }
        int certificate = hasCertificate ? CERTIFICATE_BYTES : 0;
        return framing
                + certificate
                + (tls.engine() instanceof ReferenceCountedOpenSslEngine ? NATIVE_TLS_BYTES : JAVA_TLS_BYTES);
    }
}
