package io.covey.auth.hash;

import static io.covey.auth.TestLogIn.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PluginHashTest {
    private static final String BEGIN = "PBKDF2$sha256$901$1XIMQho85mmc6UIP$";

    /** The first is by mosquitto-go-auth, the second by mosquitto-auth-plug, whose salt are the letters; the third has two blocks. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                BEGIN + "uSA2TA4QCGZl25+ze0aD7A1gtKbe19PL",
                BEGIN + "bAYFlB2+kzd8j1JCm2sNAi7xqxpKiPpQ",
                "PBKDF2$sha256$1000$MDEyMzQ1Njc4OWFiY2RlZg==$hRRjgXWkW8ResfIvBP99J/T4vkgEmMRV/0tJTOjR59L1MlKxm2XwUi2/KU1ROdrq"
            })
    void bothPluginsHashesAreCompared(String hash) {
        assertThat(PasswordHash.isHash(hash)).isTrue();
        assertThat(PasswordHash.matches(bytes("password"), hash)).isTrue();
        assertThat(PasswordHash.matches(bytes("passwore"), hash)).isFalse();
        assertThat(PasswordHash.matches(bytes(""), hash)).isFalse();
    }

    @Test
    void itsIterationsTellHowLongAComparisonTakes() {
        assertThat(PasswordHash.duration(BEGIN + "bAYFlB2+")).isEqualTo(901);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PBKDF2$md4$901$1XIM$bAYF",
                "PBKDF2$sha256$0$1XIM$bAYF",
                "PBKDF2$sha256$1000001$1XIM$bAYF",
                "PBKDF2$sha256$99999999999$1XIM$bAYF",
                "PBKDF2$sha256$901$$bAYF",
                "PBKDF2$sha256$901$1XIM$",
                "PBKDF2$sha256$901$1XIM$bAYF=",
                "PBKDF2$sha256$901$1XIM"
            })
    void whatIsNoHashIsRefused(String text) {
        assertThat(PasswordHash.isHash(text)).isFalse();
    }
}
