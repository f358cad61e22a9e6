package io.covey.wire.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.DecoderException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class RemoteFailureTest {
    private static SSLHandshakeException handshake(Throwable cause) {
        return (SSLHandshakeException) new SSLHandshakeException(cause.getMessage()).initCause(cause);
    }

    @Test
    void aMissingCertificateIsToldAlsoAfterTheHandshake() {
        SSLHandshakeException alert = new SSLHandshakeException("Received fatal alert: certificate_required");

        assertThat(RemoteFailure.broken(new DecoderException(alert)))
                .isEqualTo(RemoteFailure.describe(alert))
                .isEqualTo("the remote broker requires a client certificate, but none is configured");
        assertThat(RemoteFailure.broken(new SocketException("Connection reset")))
                .isEqualTo("the connection was lost: Connection reset");
    }

    @Test
    void onlyAReceivedAlertMeansThatTheClientCertificateWasRejected() {
        SSLHandshakeException sent = new SSLHandshakeException("(bad_certificate) Empty server certificate chain");
        SSLHandshakeException received =
                new SSLHandshakeException("(bad_certificate) Received fatal alert: bad_certificate");

        assertThat(RemoteFailure.describe(sent)).startsWith("TLS failed");
        assertThat(RemoteFailure.describe(received)).contains("did not accept client certificate");
    }

    @Test
    void aPortWithoutTlsIsSuspectedWhereItCloses() {
        assertThat(RemoteFailure.describe(handshake(new ClosedChannelException())))
                .contains("check that this port uses TLS");
    }
}
