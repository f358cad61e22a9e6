package io.covey.auth.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.access.AccessRules;
import io.covey.access.ClientIdentity;
import io.covey.access.DenialListener;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the access control lets clients do with rules from the tables of other brokers. */
class SqlRulesTest {
    private final List<String> refusals = new ArrayList<>();

    private Permissions permissions(String rules) {
        DenialListener listener = (client, action, topic, rule) -> refusals.add(rule);
        CompletableFuture<Permissions> found = new CompletableFuture<>();
        AccessRules.open(ConfigurationLoader.load(null, Map.of(), List.of("access.rules=allow publish also")), listener)
                .permit(new ClientIdentity("c1", "anna", "127.0.0.1", Map.of("acl", rules)), found::complete);
        return found.join();
    }

    private static SqlRow row(String... columns) {
        Map<String, Object> values = new HashMap<>();
        List<String> names = new ArrayList<>();
        for (int i = 0; i < columns.length; i += 2) {
            names.add(columns[i]);
            if (columns[i + 1] != null) {
                values.put(columns[i], columns[i + 1]);
            }
        }
        return new SqlRow(names, values);
    }

    private static boolean publishes(Permissions client, String topic) {
        return client.mayPublish(topic, QoS.AT_LEAST_ONCE, false);
    }

    private static boolean subscribes(Permissions client, String topic) {
        return client.maySubscribe(topic, QoS.AT_LEAST_ONCE, false);
    }

    @Test
    void rowsOfEmqxAreRulesInTheirOrder() {
        Permissions anna = permissions(SqlRules.ofRows(List.of(
                row("permission", "deny", "action", "publish", "topic", "a/secret"),
                row("permission", "allow", "action", "all", "topic", "a/#", "qos", "0,1", "retain", null),
                row("permission", "allow", "action", "publish", "topic", "r", "retain", "1"),
                row("permission", "allow", "action", "publish", "topic", "${clientid}", "retain", "all"))));

        assertThat(publishes(anna, "a/b")).isTrue();
        assertThat(publishes(anna, "a/secret")).isFalse();
        assertThat(subscribes(anna, "a/#")).isTrue();
        assertThat(anna.mayPublish("a/b", QoS.EXACTLY_ONCE, false)).isFalse();
        assertThat(publishes(anna, "r")).isFalse();
        assertThat(anna.mayPublish("r", QoS.AT_LEAST_ONCE, true)).isTrue();
        assertThat(publishes(anna, "c1")).isTrue();
        assertThat(publishes(anna, "also")).as("by the operator's own rules").isTrue();
        assertThat(publishes(anna, "else")).isFalse();
    }

    @Test
    void aUserWithoutRowsHasNoRightsOfItsOwn() {
        assertThat(publishes(permissions(SqlRules.ofRows(List.of())), "a")).isFalse();
    }

    @Test
    void columnsOfVerneMqSayAllThatIsAllowed() {
        Permissions anna = permissions(SqlRules.ofUser(row(
                "publish_acl",
                "[{\"pattern\": \"a/b/c\", \"max_qos\": 1, \"allowed_retain\": false}, {\"pattern\": \"%u/%c/#\"}]",
                "subscribe_acl",
                "[{\"pattern\":\"c/b/#\"}]")));

        assertThat(publishes(anna, "a/b/c")).isTrue();
        assertThat(anna.mayPublish("a/b/c", QoS.EXACTLY_ONCE, false)).isFalse();
        assertThat(anna.mayPublish("a/b/c", QoS.AT_MOST_ONCE, true)).isFalse();
        assertThat(publishes(anna, "anna/c1/x")).isTrue();
        assertThat(subscribes(anna, "c/b/#")).isTrue();
        assertThat(subscribes(anna, "a/b/c")).isFalse();
        assertThat(publishes(anna, "also")).isFalse();
    }

    @Test
    void aMissingListOfVerneMqAllowsNothing() {
        Permissions anna =
                permissions(SqlRules.ofUser(row("publish_acl", null, "subscribe_acl", "[{\"pattern\":\"#\"}]")));

        assertThat(subscribes(anna, "a")).isTrue();
        assertThat(publishes(anna, "a")).isFalse();
    }

    /** To leave a condition out would make the rule mean more. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[{\"pattern\": \"a\", \"max_payload_size\": 128}] | no field 'max_payload_size'",
                "[{\"pattern\": \"a\", \"max_qos\": \"one\"}] | one",
                "[{\"pattern\": \"a\"} | cannot be used",
                "{\"pattern\": \"a\"} | each an object",
                "[\"a\"] | each an object"
            })
    void whatCannotBeReadAllowsNothingAndIsTold(String topics, String told) {
        Permissions anna = permissions(SqlRules.ofUser(row("publish_acl", topics)));

        assertThat(publishes(anna, "a")).isFalse();
        assertThat(refusals).singleElement().asString().contains(told);
    }

    @Test
    void aColumnMayHaveRulesAsTokensDo() {
        Permissions anna = permissions(SqlRules.ofUser(row(
                "acl",
                "[{\"permission\": \"allow\", \"action\": \"publish\", \"topic\": \"a\"}]",
                "publish_acl",
                "[]")));

        assertThat(publishes(anna, "a")).isTrue();
        assertThat(publishes(anna, "b")).isFalse();
        assertThat(SqlRules.ofUser(row("acl", null, "id", "7"))).isNull();
        assertThat(SqlRules.ofUser(row("acl", ""))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "t", "true", "TRUE", "yes"})
    void aSuperuserMayDoEverything(String yes) {
        Permissions root = permissions(SqlRules.ofUser(row("is_superuser", yes)));

        assertThat(publishes(root, "a")).isTrue();
        assertThat(subscribes(root, "#")).isTrue();
        assertThat(subscribes(root, "$SYS/#")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "f", "false", "no", "", "2"})
    void othersAreNone(String no) {
        assertThat(SqlRules.ofUser(row("is_superuser", no))).isNull();
    }

    @Test
    void anInvalidDenyRowAllowsNothing() {
        for (SqlRow invalid : List.of(
                row("permission", "deny", "action", "publish", "topic", null),
                row("permission", "deny", "action", "publish", "topic", "x", "retain", "maybe"))) {
            assertThat(publishes(permissions(SqlRules.ofRows(List.of(invalid))), "also"))
                    .isFalse();
        }
    }

    @Test
    void aJsonNullDoesNotReplaceTheRulesQuery() {
        assertThat(SqlRules.ofUser(row("acl", "null"))).isNull();
    }
}
