package io.covey.server.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientRestrictionsTest {
    private static String restriction(String... assignments) {
        return ClientRestrictions.configured(ConfigurationLoader.load(null, Map.of(), List.of(assignments)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "auth.allow-anonymous=false",
                "auth.password-file=file",
                "auth.signature-file=file",
                "auth.jwt.key-file=file",
                "auth.jwt.jwks-url=https://localhost/keys",
                "auth.sql.url=jdbc:postgresql://localhost/users",
                "auth.http.url=http://localhost/users",
                "auth.plugins=ldap",
                "access.rules=allow all public",
                "access.file=file",
                "access.http.url=http://localhost/acl",
                "listeners.second.allow-anonymous=false",
                "listeners.second.password-file=file",
                "listeners.second.auth-plugins=ldap",
                "listeners.second.access-file=file",
                "listeners.second.client-ca-file=file",
                "listeners.second.certificate-identity=user-name"
            })
    void eachAuthenticationMethodAndAclIsNamed(String assignment) {
        assertThat(restriction("listeners.second.port=1884", assignment))
                .startsWith(assignment.substring(0, assignment.indexOf('=')) + " is ");
    }

    @Test
    void aUnixSocketRestrictsClientsUnlessAllLocalUsersMayConnect() {
        assertThat(restriction("listeners.tcp.type=unix")).contains("socket-access");
        assertThat(restriction("listeners.tcp.type=unix", "listeners.tcp.socket-access=all"))
                .isEmpty();
    }

    @Test
    void aNewNodeHasNone() {
        assertThat(restriction()).isEmpty();
        assertThat(restriction("auth.allow-anonymous=true", "listeners.second.port=1884"))
                .isEmpty();
    }
}
