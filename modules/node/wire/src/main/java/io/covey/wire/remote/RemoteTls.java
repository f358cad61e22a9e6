package io.covey.wire.remote;

import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings for a connection to a remote broker.
 *
 * @param authorities the trusted CAs; null for the JVM's default trust store
 * @param certificate the client certificate for mutual TLS, or null
 * @param hostVerified whether the remote broker's certificate must match the host name
 */
public record RemoteTls(
        @Nullable X509TrustManager authorities, @Nullable X509KeyManager certificate, boolean hostVerified) {}
