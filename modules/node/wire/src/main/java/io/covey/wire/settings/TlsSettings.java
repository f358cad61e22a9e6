package io.covey.wire.settings;

import io.covey.tls.ClientTrustManager;
import java.security.cert.X509Certificate;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a listener.
 *
 * @param certificate the server certificate and key
 * @param authorities the CAs trusted for client certificates; null if the listener requests none
 * @param clientCertificateRequired whether a client without a certificate is refused
 * @param revision changes when the server certificate or the trust settings change. The listener then selects the TLS
 *     library again and discards cached TLS sessions
 * @param identity how client identities are derived from certificates; null to use the values in CONNECT
 * @param javaTls whether the listener must use the JDK's TLS instead of BoringSSL; read again for each revision
 * @param profile the versions, cipher suites and record size
 */
public record TlsSettings(
        X509KeyManager certificate,
        @Nullable ClientTrustManager authorities,
        boolean clientCertificateRequired,
        IntSupplier revision,
        @Nullable CertificateIdentity identity,
        RevocationCheck revocation,
        BooleanSupplier javaTls,
        AtomicReference<TlsProfile> profile) {
    /** Checks the certificate chain of a connected client again. */
    @FunctionalInterface
    public interface RevocationCheck {
        /** Returns why the chain is no longer accepted, or null. */
        @Nullable
        String check(X509Certificate[] chain);
    }
}
