package io.covey.auth.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.auth.TestLogIn;
import io.covey.auth.provider.AuthRequest;
import io.covey.config.AuthKeys;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlQueryTest {
    private static final String KEY = "auth.sql.query";

    private static SqlQuery read(String query) {
        return SqlQuery.of(ConfigurationLoader.load(null, Map.of(), List.of(KEY + "=" + query)), AuthKeys.SQL_QUERY);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SELECT 1 WHERE a = %u AND b = %c | SELECT 1 WHERE a = ? AND b = ? | u c",
                "SELECT 1 WHERE a = '%u' AND b = \"%c\" | SELECT 1 WHERE a = ? AND b = ? | u c",
                "SELECT 1 WHERE a = ${username} AND b = '${clientid}' | SELECT 1 WHERE a = ? AND b = ? | u c",
                "SELECT 1 WHERE a=${password}AND b=${peerhost}AND c=${cert_common_name} | SELECT 1 WHERE a=?AND b=?AND c=? | P a {cn}",
                "SELECT 1 WHERE h = crypt(%P, h) AND u = %u AND ou = %{ou} | SELECT 1 WHERE h = crypt(?, h) AND u = ? AND ou = ? | P u {ou}",
                "SELECT '?', 'it''s $1', \"%s\" -- %u ? | SELECT '?', 'it''s $1', \"%s\" -- %u ? |",
                "SELECT 1 WHERE a LIKE '%client%' AND u = %u /* ${x} */ | SELECT 1 WHERE a LIKE '%client%' AND u = ? /* ${x} */ | u",
            })
    void placeholdersBecomeParameters(String written, String text, String placeholders) {
        SqlQuery query = read(placeholders == null ? written + "\n AND a = %a" : written);

        assertThat(query.text()).isEqualTo(placeholders == null ? text + "\n AND a = ?" : text);
        assertThat(query.placeholders())
                .isEqualTo(placeholders == null ? List.of("a") : List.of(placeholders.split(" ")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "SELECT 1 | auth.sql.query: 'SELECT 1' (from --set) is not allowed; expected a query with %u for the user name",
                "SELECT 1 WHERE p = %P | expected a query with %u for the user name",
                "SELECT 1 WHERE u = ? | '?' (from --set) is not allowed; expected %u for the user name",
                "SELECT 1 WHERE u = $1 | '$1' (from --set) is not allowed; expected %u for the user name",
                "SELECT 1 WHERE u = 'dev-%c' | expected %c outside of quotes; 'dev-' || %c concatenates strings in PostgreSQL",
                "SELECT 1 WHERE u = ${user} | '${user}' (from --set) is not allowed; expected %u (user name), %c"
            })
    void mistakesAreNamedWithWhatIsAllowed(String written, String message) {
        assertThatThrownBy(() -> read(written))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aClientWithoutAValueHasNone() {
        AuthRequest client = new AuthRequest(TestLogIn.connect("c1", null, null), TestLogIn.HERE);

        assertThat(read("SELECT 1 WHERE %c, %u, %P, %a, %{cn}").values(client))
                .containsExactly("c1", null, null, "127.0.0.1", null);
    }

    @Test
    void partsOfTheCertificateAreNotValuesThatTheClientChooses() {
        AuthRequest client = new AuthRequest(TestLogIn.connect("c1", "anna", "x"), TestLogIn.HERE);
        SqlQuery query = read("SELECT 1 WHERE %{c}, %{u}, %{a}, %{P}");

        assertThat(query.values(client)).containsExactly(null, null, null, null);
        assertThat(query.hasPassword()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SELECT a, b FROM t WHERE u = %u AND h = crypt(%P, h) LIMIT 1 | true",
                "SELECT a, (SELECT json_agg(r) FROM r WHERE u = %u) FROM t WHERE p = %P | true",
                "SELECT a, max(b) FROM t WHERE u = %u AND p = %P GROUP BY a | true",
                "SELECT a, 'count(' FROM t WHERE u IS NOT DISTINCT FROM %u AND p = %P | true",
                "SELECT a, p = %P FROM t WHERE u = %u | false",
                "SELECT a, 'where', p = %P FROM t WHERE u = %u | false",
                "SELECT a, coalesce(max(b), 0) FROM t WHERE u = %u AND p = %P | false",
                "SELECT a, EXISTS(SELECT 1 FROM t WHERE u = %u AND p = %P) | false",
                "SELECT * FROM login(%u, %P) | false",
                "SELECT a, b FROM t WHERE u = %u ORDER BY p = %P | false",
                "SELECT a, b FROM t WHERE u = %u AND p = %P UNION SELECT 0, 0 | false"
            })
    void onlyAPasswordInTheWhereClauseFiltersRows(String query, boolean filters) {
        assertThat(read(query).filtersByPassword()).isEqualTo(filters);
    }
}
