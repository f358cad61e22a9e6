package io.covey.wire.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import org.junit.jupiter.api.Test;

class CertificateIdentityTest {
    private static final byte[] PASSWORD = {1};
    private static final Connect CONNECT =
            new Connect(ProtocolVersion.V3_1_1, false, true, 60, Properties.EMPTY, "own", null, "somebody", PASSWORD);

    private static Connect named(boolean isUserName, boolean isClientId) {
        return new CertificateIdentity(isUserName, isClientId, true, "common name", any -> null)
                .named(CONNECT, "sensor-7");
    }

    @Test
    void userFromACertificateNeedsNoPassword() {
        assertThat(named(true, false).userName()).isEqualTo("sensor-7");
        assertThat(named(true, false).password()).isNull();
        assertThat(named(true, false).clientId()).isEqualTo("own");
    }

    @Test
    void clientIdFromACertificateLeavesTheUser() {
        assertThat(named(false, true).clientId()).isEqualTo("sensor-7");
        assertThat(named(false, true).userName()).isEqualTo("somebody");
        assertThat(named(false, true).password()).isEqualTo(PASSWORD);
        assertThat(named(true, true).clientId()).isEqualTo("sensor-7");
        assertThat(named(true, true).userName()).isEqualTo("sensor-7");
    }

    @Test
    void aRefusalTellsWhatTheCertificateDoesNotName() {
        CertificateIdentity user = new CertificateIdentity(true, false, true, "common name", any -> null);
        CertificateIdentity id = new CertificateIdentity(false, true, true, "common name", any -> null);

        assertThat(user.refusal().reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(id.refusal().reason()).isEqualTo(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID);
    }
}
