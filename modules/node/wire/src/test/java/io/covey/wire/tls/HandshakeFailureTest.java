package io.covey.wire.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakeFailureTest {
    @ParameterizedTest
    @CsvSource({
        "Received fatal alert: unknown_ca, the client does not trust",
        "Received fatal alert: certificate_unknown, the client does not trust",
        "Insufficient buffer remaining for AEAD cipher fragment (2). Needs to be more than tag size (16), the client does not trust",
        "Received fatal alert: certificate_expired, has expired",
        "Empty client certificate chain, sent no certificate",
        "PKIX path building failed: unable to find valid certification path to requested target, not signed by a trusted CA",
        "PKIX path validation failed: validity check failed, outside its validity period",
        "PKIX path validation failed: TrustAnchor with subject x is not a CA certificate, client-ca-file is not a CA certificate",
        "Client requested protocol TLSv1.1 is not enabled or supported in server context, offers no TLS version",
        "no cipher suites in common, offers no cipher suite",
        "error:100000c0:SSL routines:OPENSSL_internal:PEER_DID_NOT_RETURN_A_CERTIFICATE, sent no certificate",
        "error:10000070:SSL routines:OPENSSL_internal:BAD_PACKET_LENGTH, the client does not trust",
        "error:10000418:SSL routines:OPENSSL_internal:TLSV1_ALERT_UNKNOWN_CA, the client does not trust",
        "error:100000b8:SSL routines:OPENSSL_internal:NO_SHARED_CIPHER, offers no cipher suite",
        "error:100000f0:SSL routines:OPENSSL_internal:UNSUPPORTED_PROTOCOL, offers no TLS version",
        "certificate revoked, has been revoked",
        "(certificate_unknown) certificate revoked, has been revoked",
        "(certificate_unknown) PKIX path validation failed: signature check failed, not signed by a trusted CA",
        "(bad_certificate) Empty client certificate chain, sent no certificate",
        "(unknown_ca) Received fatal alert: unknown_ca, the client does not trust",
        "Unexpected plaintext alert received: Level: fatal; Alert: internal_error, the client does not trust"
    })
    void whatTheClientDidIsToldInWords(String message, String words) {
        HandshakeFailure failure = HandshakeFailure.of(new DecoderException(new SSLHandshakeException(message)));

        assertThat(failure).isNotNull();
        assertThat(failure.why()).contains(words);
        assertThat(failure.remedy()).isNotEmpty();
    }

    @Test
    void reasonMayBeTheCauseOfAnError() {
        SSLException error = new SSLHandshakeException("CERTIFICATE_VERIFY_FAILED");
        error.initCause(new CertificateException("the revocation list of CN=A has expired"));

        assertThat(HandshakeFailure.of(error))
                .extracting(HandshakeFailure::why)
                .isEqualTo("the client certificate cannot be verified because the revocation list of CN=A has expired");
    }

    @Test
    void plainMqttAtAPortWithTlsIsRecognised() {
        assertThat(HandshakeFailure.of(new NotSslRecordException("not an SSL/TLS record: 10")))
                .extracting(HandshakeFailure::why)
                .isEqualTo("the client sent plaintext to a TLS listener");
    }

    @Test
    void connectionThatBreaksIsNobodysMistake() {
        assertThat(HandshakeFailure.of(new IOException("Connection reset by peer")))
                .isNull();
        assertThat(HandshakeFailure.of(new SSLException("something new")))
                .extracting(HandshakeFailure::why)
                .asString()
                .contains("something new");
    }
}
