package io.covey.wire;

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
                    "it does not speak TLS, and this listener does",
                    "turn TLS on at the client, or connect to a listener of type tcp or websocket");
        }
        String told = messages(cause).toLowerCase(Locale.ROOT);
        // A TLS 1.3 client may send its alert unencrypted. Java and BoringSSL then report the two bytes as an encrypted
        // record that is too short.
        boolean isPlainAlert = told.contains("aead cipher fragment (2)") || told.contains("bad_packet_length");
        if (isPlainAlert
                || told.contains("unknown_ca")
                || told.contains("certificate_unknown")
                || told.contains("bad_certificate")) {
            return new HandshakeFailure(
                    "it does not trust the listener's certificate",
                    "give the client the certificate of the authority that signed it, connect by a name that the certificate has, and look"
                            + " whether it has expired");
        }
        if (told.contains("certificate revoked")) {
            return new HandshakeFailure(
                    "its certificate has been revoked", "the revocation lists are in listeners.*.crl-file");
        }
        if (told.contains("pinned certificate has expired")) {
            return new HandshakeFailure(
                    "its CA or pinned certificate has expired", "renew that certificate in listeners.*.client-ca-file");
        }
        if (told.contains("revocation list of")) {
            return new HandshakeFailure(
                    "its certificate cannot be checked, since " + messageWith("revocation list of", cause),
                    "put the authority's newest list into the file in listeners.*.crl-file");
        }
        if (told.contains("handshake timed out")) {
            return new HandshakeFailure(
                    "it did not finish the TLS handshake in time",
                    "look at its network, and at the load of both sides");
        }
        if (told.contains("peer_did_not_return_a_certificate")
                || told.contains("empty client certificate")
                || told.contains("null cert chain")) {
            return new HandshakeFailure(
                    "it shows no certificate, and this listener asks for one",
                    "give the client a certificate that an authority in listeners.*.client-ca-file has signed;"
                            + " if its key is Ed25519 or P-521, set listeners.*.tls-library to java");
        }
        if (told.contains("is not a ca certificate")) {
            return new HandshakeFailure(
                    "the certificate in listeners.*.client-ca-file that has signed its own is not one of an authority",
                    "make that certificate with the extension basicConstraints CA:TRUE");
        }
        if (told.contains("pkix path") || told.contains("certification path")) {
            return new HandshakeFailure(
                    told.contains("validity check")
                            ? "its certificate has expired, or is not valid yet"
                            : "its certificate comes from no authority that this listener knows",
                    "the authorities are in listeners.*.client-ca-file");
        }
        if (told.contains("certificate_expired")) {
            return new HandshakeFailure(
                    "it says that the listener's certificate has expired",
                    "renew the certificate, or set the client's clock");
        }
        if (told.contains("protocol")
                || told.contains("cipher suites in common")
                || told.contains("no_shared_cipher")) {
            return new HandshakeFailure(
                    "it speaks no version of TLS that this listener does", "the listener takes TLS 1.2 and 1.3");
        }
        return new HandshakeFailure(
                "no TLS connection came about: " + cause.getMessage(),
                "openssl s_client shows the same from the client's side");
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
