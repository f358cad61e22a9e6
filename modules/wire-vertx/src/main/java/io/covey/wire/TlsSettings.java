package io.covey.wire;

import java.security.cert.X509Certificate;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * How a listener speaks TLS.
 *
 * @param certificate what the listener shows its clients
 * @param authorities whose certificates the listener accepts from clients; null if it asks for none
 * @param clientCertificateRequired whether a client without a certificate is refused
 * @param revision another number than before when the listener's certificate is another one, or a client that was accepted may be refused now. The listener then
 *     looks anew which TLS library knows the type of its key, and forgets clients' TLS sessions
 * @param identity what clients are named by their certificates; null if they name themselves
 * @param javaTls whether the listener has to use Java's TLS instead of BoringSSL; read again with each revision
 */
public record TlsSettings(
        X509KeyManager certificate,
        @Nullable X509ExtendedTrustManager authorities,
        boolean clientCertificateRequired,
        IntSupplier revision,
        @Nullable CertificateIdentity identity,
        RevocationCheck revocation,
        BooleanSupplier javaTls) {
    /** Checks the certificate chain of a connected client again. */
    @FunctionalInterface
    public interface RevocationCheck {
        /** Returns why the chain is no longer accepted, or null. */
        @Nullable
        String check(X509Certificate[] chain);
    }
}
