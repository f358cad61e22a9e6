package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.wire.settings.TlsProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsProfileReaderTest {
    private static Configuration with(String assignment) {
        return ConfigurationLoader.load(null, Map.of(), List.of("listeners.tcp." + assignment));
    }

    @Test
    void theDefaultsAreThoseOfTheProfile() {
        assertThat(TlsProfileReader.read(with("type=tls"), "tcp")).isEqualTo(TlsProfile.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tls-versions=1.1|expected 1.2, 1.3 or both",
                "tls-versions=|expected 1.2, 1.3 or both",
                "cipher-suites=ECDHE-RSA-AES128-GCM-SHA256|expected the IANA name",
                "cipher-suites=TLS_RSA_WITH_NULL_SHA256|expected the IANA name",
                "cipher-suites=TLS_EMPTY_RENEGOTIATION_INFO_SCSV|expected the IANA name",
                "cipher-suites=TLS_AES_128_GCM_SHA256|a suite for TLSv1.2",
                "cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256|a suite for TLSv1.3"
            })
    void anInvalidValueIsRejectedWithWhatIsAllowed(String assignment, String expected) {
        assertThatThrownBy(() -> TlsProfileReader.read(with(assignment), "tcp"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("listeners.tcp." + assignment.substring(0, assignment.indexOf('=')))
                .hasMessageContaining(expected);
    }
}
