package io.covey.wire.tls;

import io.covey.tls.ClientTrustManager;
import io.covey.tls.OpenSslNames;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Locale;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Explains a failed TLS handshake with a client.
 *
 * @param why the human-readable cause
 * @param remedy how the client or the operator can fix it
 */
record HandshakeFailure(String why, String remedy) {
    static final HandshakeFailure TIMED_OUT = new HandshakeFailure(
            "the TLS handshake timed out", "Check the client's network, or raise mqtt.connect-timeout");

    static final HandshakeFailure CLOSED_BY_CLIENT = new HandshakeFailure(
            "the client closed the connection during the TLS handshake",
            "Check that it trusts the listener's certificate, and that its buffer and its timeout suit the handshake");

    private static final HandshakeFailure NO_CERTIFICATE = new HandshakeFailure(
            "the client sent no certificate, but the listener requires one",
            "Give the client a certificate signed by a CA in listeners.*.client-ca-file; one with an Ed25519 or P-521 key is accepted at its next attempt, or always with listeners.*.tls-library=java");

    /**
     * Classifies a failure by its exception type and the client's TLS alert. Returns null if the connection was merely
     * lost.
     */
    static @Nullable HandshakeFailure of(Throwable failure) {
        Throwable cause = failure;
        while (!(cause instanceof SSLException)) {
            if (cause.getCause() == null) {
                return cause instanceof IOException ? null : other(cause);
            }
            cause = cause.getCause();
        }
        if (cause instanceof NotSslRecordException) {
            return new HandshakeFailure(
                    "the client sent plaintext to a TLS listener",
                    "Enable TLS in the client, or connect to a listener of type tcp or websocket");
        }
        X509Certificate rejected = HandshakeTrustManager.rejectedCertificate(cause);
        if (rejected != null) {
            return ofCertificate(rejected, cause);
        }
        // Java 25 starts a message with the alert that this side sends, which must not be taken for the client's.
        String messageText = messages(cause).toLowerCase(Locale.ROOT).replaceAll("(?m)^\\(\\w+\\) ", "");
        // A TLS 1.3 client may send its alert unencrypted. Some TLS libraries then report the two bytes as an
        // encrypted record that is too short.
        boolean isPlainAlert = messageText.contains("unexpected plaintext alert")
                || messageText.contains("aead cipher fragment (2)")
                || messageText.contains("bad_packet_length");
        if (isPlainAlert
                || messageText.contains("unknown_ca")
                || messageText.contains("certificate_unknown")
                || messageText.contains("bad_certificate")) {
            return new HandshakeFailure(
                    "the client does not trust the listener's certificate",
                    "Give the client the CA certificate, connect with a host name in the certificate, and"
                            + " check its expiry date");
        }
        if (messageText.contains("peer_did_not_return_a_certificate")
                || messageText.contains("empty client certificate")
                || messageText.contains("null cert chain")) {
            return NO_CERTIFICATE;
        }
        if (messageText.contains("certificate_expired")) {
            return new HandshakeFailure(
                    "the client reports that the listener's certificate has expired",
                    "Renew the certificate, or correct the client's clock");
        }
        if (messageText.contains("cipher suites in common") || messageText.contains("no_shared_cipher")) {
            return new HandshakeFailure(
                    "the client offers no cipher suite that the listener enables and its certificate fits",
                    "Check listeners.*.cipher-suites; a client with only RSA or only ECDSA suites needs a certificate"
                            + " with that key type");
        }
        if (messageText.contains("protocol")) {
            return new HandshakeFailure(
                    "the client offers no TLS version that the listener enables",
                    "Use a version in listeners.*.tls-versions; TLS 1.1 and older are not supported");
        }
        return other(cause);
    }

    /** BoringSSL reports a general error, and puts the reason into the cause. */
    private static HandshakeFailure other(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null && root.getCause().getMessage() != null) {
            root = root.getCause();
        }
        return new HandshakeFailure(
                "the TLS handshake failed: " + root.getMessage(),
                "Debug it from the client's side with openssl s_client");
    }

    /** Explains a rejection by the {@link ClientTrustManager}. */
    private static HandshakeFailure ofCertificate(X509Certificate rejected, Throwable failure) {
        Throwable cause = failure;
        while (!(cause instanceof CertificateException) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        String reason = String.valueOf(cause.getMessage());
        if (reason.equals("certificate revoked")) {
            return new HandshakeFailure(
                    "the client certificate has been revoked; its serial number is " + OpenSslNames.serial(rejected),
                    "Issue a new certificate, or check the CRLs in listeners.*.crl-file");
        }
        if (cause instanceof CertificateExpiredException) {
            return new HandshakeFailure(
                    "the client's CA or pinned certificate has expired",
                    "Renew that certificate in listeners.*.client-ca-file");
        }
        if (reason.equals(ClientTrustManager.NO_PATH)) {
            return new HandshakeFailure(
                    "the client certificate is not signed by a trusted CA; its issuer is "
                            + rejected.getIssuerX500Principal().getName(),
                    "Add that CA to listeners.*.client-ca-file, or make the client send its intermediate certificates");
        }
        Instant now = Instant.now();
        Instant from = rejected.getNotBefore().toInstant();
        Instant until = rejected.getNotAfter().toInstant();
        if (now.isAfter(until)) {
            return new HandshakeFailure("the client certificate expired at " + until, "Issue a new certificate");
        }
        if (now.isBefore(from)) {
            return new HandshakeFailure(
                    "the client certificate is not valid before " + from,
                    "Check the clocks of this node and of the CA");
        }
        if (reason.matches("(?s)(the|no) revocation list .*")) {
            return new HandshakeFailure(
                    "the client certificate cannot be verified because " + reason,
                    "Put the CA's latest CRL into listeners.*.crl-file");
        }
        return new HandshakeFailure(
                reason.startsWith(ClientTrustManager.INVALID_CHAIN)
                        ? reason
                        : ClientTrustManager.INVALID_CHAIN + reason,
                "Reissue that certificate, and test the chain with openssl verify -purpose sslclient");
    }

    /** Joins the messages of an exception and its causes. */
    private static String messages(Throwable failure) {
        StringBuilder text = new StringBuilder();
        for (Throwable each = failure; each != null; each = each.getCause()) {
            text.append(each.getMessage()).append('\n');
        }
        return text.toString();
    }
}
