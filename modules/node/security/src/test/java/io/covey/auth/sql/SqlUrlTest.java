package io.covey.auth.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import io.covey.outbound.JdbcSettings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlUrlTest {
    @ParameterizedTest
    @CsvSource({
        "ssl-mode=REQUIRED, sslMode=trust",
        "a=b&ssl_mode=verify_ca&c=d, a=b&sslMode=verify-ca&c=d",
        "ssl-mode=VERIFY_IDENTITY, sslMode=verify-full",
        "sslMode=verify-full, sslMode=verify-full"
    })
    void theTlsOptionOfMySqlIsTranslated(String given, String translated) {
        Map<String, String> keys = Map.of("auth.sql.url", "jdbc:mysql://localhost/iot?" + given);

        assertThat(JdbcSettings.read(ConfigurationLoader.load(keys, "the test")).url())
                .isEqualTo("jdbc:mariadb://localhost/iot?" + translated);
    }
}
