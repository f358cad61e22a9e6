package io.covey.redaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class SettingMaskTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            statement | a = '' AND b = 's3cret'              | a = '' AND b = '****'
            statement | ('it''s3cret', $$s3cret$$, $k$s3$k$) | ('****', '****', '****')
            statement | (E'a\\'s3cret', 's3cret', 1)         | (E'****', 1)
            statement | ('C:\\', 's3cret', 1)                | ('****', 1)
            statement | /* it's */ "o'clock" = 's3cret'      | /* **** */ "o'clock" = '****'
            sql       | SELECT 's3cret FROM "$events/#"      | SELECT '****'
            sql       | SELECT 's3cret\\                     | SELECT '****'
            sql       | SELECT ${a}, ${b} FROM "$SYS/$x$"    | SELECT ${a}, ${b} FROM "$SYS/$x$"
            issuer    | https://s3cret@idp/realms/a?k=s3cret | https://****@idp/realms/a?k=****
            issuer    | https://idp/realms/a                 | https://idp/realms/a
            """)
    void masksTheSecretPartsOfAValue(String key, String value, String masked) {
        assertThat(SettingMask.secrets(key, value)).isEqualTo(masked);
        assertThat(SettingMask.secrets(key, masked)).isEqualTo(masked);
    }

    @Test
    void masksWhatAnErrorQuotesAlsoIfItIsCutShort() {
        SecretMask mask = SettingMask.forErrors(Map.of(
                "sinks.a.statement", "INSERT INTO t VALUES ('k7-0123456789abcdef', 'temp', 'p''w1', ${topic})",
                "sinks.a.user-name", "AKIA42",
                "sinks.a.headers", "X-Key: v4lue; X-Other: 0ther"));

        assertThat(mask.maskIn(
                        "user AKIA42: column \"temp\" in (k7-0123456789abcdef, p'w1) near 'k7-0123456789ab...', 0ther"))
                .isEqualTo("user ****: column \"temp\" in (****, ****) near '****', ****");
    }

    @Test
    void masksAttributesInTheTextOfAnAuditEntry() {
        assertThat(SecretAttributes.maskedPairs("Client_Secret=a==; site=x=y; wifi.psk=c; routing_key=d"))
                .isEqualTo("Client_Secret=****; site=x=y; wifi.psk=****; routing_key=d");
        assertThat(SecretAttributes.maskedPairs("+1 api-key=a; and more")).isEqualTo("+1 api-key=****");
    }
}
