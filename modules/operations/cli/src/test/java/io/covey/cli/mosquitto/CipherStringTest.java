package io.covey.cli.mosquitto;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CipherStringTest {
    @ParameterizedTest
    @CsvSource({
        "HIGH:!aNULL:!MD5:!kRSA:!DH:!CBC:!ECDSA:!AES, ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
        "!AES256:EECDH+aRSA+AESGCM, ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "ALL:-ALL:ECDHE-ECDSA-AES128-SHA, ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
        "ECDSA+SHA256, ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
        "ECDSA+AESGCM:+AES256, ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "ECDSA+AESGCM:+AES256:@STRENGTH, ECDHE_ECDSA_WITH_AES_256_GCM_SHA384 ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
    })
    void anExpressionSelectsWhatOpenSslSelects(String expression, String expected) {
        assertThat(String.join(" ", CipherString.ofTls12(expression).suites()).replace("TLS_", ""))
                .isEqualTo(expected);
    }
}
