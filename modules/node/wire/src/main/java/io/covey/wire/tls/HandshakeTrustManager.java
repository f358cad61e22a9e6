package io.covey.wire.tls;

import io.covey.tls.ClientTrustManager;
import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Adapts a listener's trust manager to Netty. It checks the certificates of resumed sessions, which no TLS library does
 * by itself. It also makes BoringSSL send the {@code unknown_ca} alert for a client certificate from an untrusted CA:
 * Netty does not recognize the exceptions of Java's trust managers and would send {@code internal_error} instead.
 */
final class HandshakeTrustManager extends X509ExtendedTrustManager implements ResumableX509ExtendedTrustManager {
    /** OpenSSL's X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY. */
    private static final int NO_SUCH_ISSUER = 20;

    /** The reasons that Java reports when a trusted CA has the same name as the actual issuer. */
    private static final Set<CertPathValidatorException.Reason> UNKNOWN =
            Set.of(CertPathValidatorException.BasicReason.INVALID_SIGNATURE, PKIXReason.NO_TRUST_ANCHOR);

    private final ClientTrustManager known;
    private final boolean isForBoringSsl;

    HandshakeTrustManager(ClientTrustManager known, boolean isForBoringSsl) {
        this.known = known;
        this.isForBoringSsl = isForBoringSsl;
    }

    private interface Check {
        void run() throws CertificateException;
    }

    private void check(Check check) throws CertificateException {
        try {
            check.run();
        } catch (CertificateException refused) {
            if (isForBoringSsl && isOfUnknownAuthority(refused)) {
                throw new OpenSslCertificateException(refused.getMessage(), refused, NO_SUCH_ISSUER);
            }
            throw refused;
        }
    }

    private static boolean isOfUnknownAuthority(CertificateException refused) {
        Throwable cause = refused.getCause();
        return cause instanceof CertPathBuilderException
                || cause instanceof CertPathValidatorException invalid && UNKNOWN.contains(invalid.getReason());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(() -> known.checkClientTrusted(chain, authType, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(() -> known.checkClientTrusted(chain, authType, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(() -> known.checkClientTrusted(chain, authType));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        known.checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        known.checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        known.checkServerTrusted(chain, authType);
    }

    @Override
    public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
        known.checkResumed(chain);
    }

    @Override
    public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
        throw new CertificateException("this trust manager verifies only clients");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return known.getAcceptedIssuers();
    }
}
