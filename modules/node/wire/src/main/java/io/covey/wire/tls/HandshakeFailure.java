package io.covey.wire.tls;

import io.covey.tls.ClientTrustManager;
import io.netty.handler.ssl.NotSslRecordException;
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
    /**
     * Classifies a failure by its exception type and the client's TLS alert. Returns null if the connection was merely
     * lost.
     */
    static @Nullable HandshakeFailure of(Throwable failure) {
        Throwable cause = failure;
        while (!(cause instanceof SSLException)) {
            if (cause.getCause() == null) {
                return null;
            }
            cause = cause.getCause();
        }
        if (cause instanceof NotSslRecordException) {
            return new HandshakeFailure(
                    "the client sent plaintext to a TLS listener",
                    "Enable TLS in the client, or connect to a listener of type tcp or websocket");
        }
        // Java 25 starts a message with the alert that this side sends, which must not be taken for the client's.
        String messageText = messages(cause).toLowerCase(Locale.ROOT).replaceAll("(?m)^\\(\\w+\\) ", "");
        // A TLS 1.3 client may send its alert unencrypted. Java 17 and BoringSSL then report the two bytes as an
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
        if (messageText.contains("certificate revoked")) {
            return new HandshakeFailure(
                    "the client certificate has been revoked",
                    "Issue a new certificate, or check the CRLs in listeners.*.crl-file");
        }
        if (messageText.contains("pinned certificate has expired")) {
            return new HandshakeFailure(
                    "the client's CA or pinned certificate has expired",
                    "Renew that certificate in listeners.*.client-ca-file");
        }
        if (messageText.contains(ClientTrustManager.INVALID_CHAIN)) {
            return new HandshakeFailure(
                    messageWith(ClientTrustManager.INVALID_CHAIN, cause),
                    "Reissue that certificate, and test the chain with openssl verify -purpose sslclient");
        }
        if (messageText.contains("revocation list ")) {
            return new HandshakeFailure(
                    "the client certificate cannot be verified because " + messageWith("revocation list ", cause),
                    "Put the CA's latest CRL into listeners.*.crl-file");
        }
        if (messageText.contains("handshake timed out")) {
            return new HandshakeFailure(
                    "the TLS handshake timed out", "Check the client's network and the load on both sides");
        }
        if (messageText.contains("peer_did_not_return_a_certificate")
                || messageText.contains("empty client certificate")
                || messageText.contains("null cert chain")) {
            return new HandshakeFailure(
                    "the client sent no certificate, but the listener requires one",
                    "Give the client a certificate signed by a CA in listeners.*.client-ca-file; if its key is Ed25519 or P-521, set listeners.*.tls-library to java");
        }
        if (messageText.contains("is not a ca certificate")) {
            return new HandshakeFailure(
                    "the client certificate's issuer in listeners.*.client-ca-file is not a CA certificate",
                    "Reissue that certificate with the extension basicConstraints CA:TRUE");
        }
        if (messageText.contains("pkix path") || messageText.contains("certification path")) {
            return new HandshakeFailure(
                    messageText.contains("validity check")
                            ? "the client certificate is outside its validity period"
                            : "the client certificate is not signed by a trusted CA",
                    "Use a valid certificate from a CA in listeners.*.client-ca-file");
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
        return new HandshakeFailure(
                "the TLS handshake failed: " + cause.getMessage(),
                "Debug it from the client's side with openssl s_client");
    }

    /**
     * Joins the messages of an exception and its causes. BoringSSL reports a generic error and puts the reason into the
     * cause.
     */
    private static String messages(Throwable failure) {
        StringBuilder text = new StringBuilder();
        for (Throwable each = failure; each != null; each = each.getCause()) {
            text.append(each.getMessage()).append('\n');
        }
        return text.toString();
    }

    private static String messageWith(String words, Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            String message = String.valueOf(each.getMessage());
            if (message.contains(words)) {
                return message;
            }
        }
        return words;
    }
}
