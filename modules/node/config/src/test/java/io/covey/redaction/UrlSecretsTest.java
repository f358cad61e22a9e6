package io.covey.redaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlSecretsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https://host:8443/keys | https://host:8443/keys",
                "https://host/users/@me | https://host/users/@me",
                "http://ann:pw@host/ | http://ann:****@host/",
                "http://token@[::1]:80/ | http://****@[::1]:80/",
                "http://token:@host | http://****@host",
                "http://ann:p@s/s?w#d@host/a | http://ann:****@host/a",
                "ann:pw@host/a | ann:****@host/a",
                "https://host/a?code=x==&sig=a@b | https://host/a?code=****&sig=****",
                "https://ann:pw@host?bare | https://ann:****@host?****",
                "https://host/a#token | https://host/a#****",
                "jdbc:postgresql://db/a?user=ann@db&PASSWORD=a@b c&ssl=true | jdbc:postgresql://db/a?user=ann@db&PASSWORD=****&ssl=true",
                "jdbc:mariadb://a,b/c?keyStorePassword=x&password2=y&secretKey=z | jdbc:mariadb://a,b/c?keyStorePassword=****&password2=****&secretKey=****",
                "jdbc:mysql://db/a?allowPublicKeyRetrieval=true | jdbc:mysql://db/a?allowPublicKeyRetrieval=true",
                "jdbc:postgresql://db/a;user=ann;pwd=x | jdbc:postgresql://db/a;user=ann;pwd=****",
                "jdbc:postgresql://ann:pw@db/a | jdbc:postgresql://ann:****@db/a"
            })
    void masksCredentials(String url, String masked) {
        assertThat(UrlSecrets.credentialsOf(url).masked()).isEqualTo(masked);
        assertThat(new UrlSecrets(masked).masked())
                .as("a node masks the view of the role operate again for the other roles")
                .isEqualTo(new UrlSecrets(url).masked());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https://host:8443/ | https://host:8443/",
                "https://host/users/@me?a=b | https://host/****?a=****",
                "http://token:x@[::1]:80/a/${topic} | http://****@[::1]:80/****",
                "host/a | host/****",
                "jdbc:postgresql://db/a?user=ann&sslmode=require&ssl=true&options=x | jdbc:postgresql://db/a?user=ann&sslmode=require&ssl=true&options=****",
                "jdbc:mariadb://db/a?password=true | jdbc:mariadb://db/a?password=****"
            })
    void masksEverythingThatCanBeASecret(String url, String masked) {
        assertThat(new UrlSecrets(url).masked()).isEqualTo(masked);
    }

    @Test
    void masksThePathAndItsSegmentsButNoOrdinaryWords() {
        assertThat(new UrlSecrets("http://connect/connect/T01x9z")
                        .maskIn("cannot connect: /connect/T01x9z, key T01x9z"))
                .isEqualTo("cannot connect: ****, key ****");
    }

    @Test
    void masksEncodedAndDecodedValuesInMessages() {
        assertThat(new UrlSecrets("jdbc:mariadb://db/a?password=p%40ss").maskIn("bad p@ss or p%40ss for db"))
                .isEqualTo("bad **** or **** for db");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://ann:hidden@host/",
                "auth.http.url http://ann:hidden@host/?key=hidden",
                "auth.http.timeout=http://ann:hidden@host/?key=hidden"
            })
    void aMisplacedUrlIsMaskedInTheError(String assignment) {
        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of(assignment)))
                .hasMessageContaining("****@host")
                .hasMessageNotContaining("hidden");
    }
}
