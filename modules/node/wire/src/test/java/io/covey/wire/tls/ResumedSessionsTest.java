package io.covey.wire.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.tls.ClientTrustManager;
import io.covey.wire.settings.TlsProfile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A client cannot outlive its certificate by resuming a TLS session, in which it presents none. */
@Tag("slow")
class ResumedSessionsTest {
    private enum Event {
        CLIENT_EXPIRES,
        INTERMEDIATE_EXPIRES,
        ROOT_EXPIRES,
        LIST_EXPIRES,
        CLIENT_IS_REVOKED,
        INTERMEDIATE_IS_REVOKED
    }

    @TempDir
    Path directory;

    private Instant now = Instant.now();

    static Stream<Arguments> cases() {
        return Stream.of(Event.values())
                .flatMap(event -> Stream.of(false, true)
                        .flatMap(javaTls -> Stream.of(TlsProfile.TLS_1_2, TlsProfile.TLS_1_3)
                                .map(protocol -> Arguments.of(event, javaTls, protocol))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void aSessionIsResumedOnlyWhileItsChainIsValid(Event event, boolean javaTls, String protocol) throws Exception {
        GeneratedPki pki = new GeneratedPki(3);
        GeneratedPki.Crl ofClients = pki.addList(pki.chain.get(1)).valid(-1, event == Event.LIST_EXPIRES ? 1 : 9);
        GeneratedPki.Crl ofCas = pki.addList(pki.chain.get(2)).valid(-1, 9);
        int expiring = List.of(Event.CLIENT_EXPIRES, Event.INTERMEDIATE_EXPIRES, Event.ROOT_EXPIRES)
                .indexOf(event);
        if (expiring >= 0) {
            pki.chain.get(expiring).notAfter = GeneratedPki.days(1);
        }
        InstantSource clock = () -> now;
        ClientTrustManager trusted = ClientTrustManager.read(
                        write("ca.pem", pki.chain.get(2).sign()), clock.withZone(ZoneOffset.UTC))
                .withRevocationLists(write("crl.pem", ofClients.sign(), ofCas.sign()));
        InMemoryHandshakes client = new InMemoryHandshakes(
                trusted, List.of(pki.client().sign(), pki.chain.get(1).sign()), javaTls, protocol);
        assertThat(client.connect()).isNull();
        int full = client.fullHandshakes();
        assertThat(client.connect()).isNull();
        assertThat(client.fullHandshakes()).as("the session was resumed").isEqualTo(full);

        now = GeneratedPki.days(2);
        if (event == Event.CLIENT_IS_REVOKED || event == Event.INTERMEDIATE_IS_REVOKED) {
            GeneratedPki.Crl list = event == Event.CLIENT_IS_REVOKED ? ofClients : ofCas;
            list.revoke(pki.chain.get(list.issuer.level - 1));
            write("crl.pem", ofClients.sign(), ofCas.sign());
            trusted.refresh();
        }

        Throwable failure = client.connect();
        assertThat(failure).isNotNull();
        assertThat(HandshakeFailure.of(failure))
                .extracting(HandshakeFailure::why)
                .asString()
                .containsAnyOf("expired", "outside its validity period", "revoked");
    }

    private Path write(String file, Object... parts) throws Exception {
        return Files.writeString(directory.resolve(file), GeneratedPki.pem(List.of(parts)));
    }
}
