package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules that a client brings with its token, in the forms that EMQX reads. */
class OwnRulesTest {
    private final List<String> refusals = new ArrayList<>();

    private Permissions permissions(String acl, String... rules) {
        return permissions(Map.of("acl", "{\"acl\":" + acl + "}"), rules);
    }

    private Permissions permissions(Map<String, String> attributes, String... rules) {
        Configuration configuration =
                ConfigurationLoader.load(null, Map.of(), List.of("access.rules=" + String.join("; ", rules)));
        @Nullable Permissions[] found = {null};
        AccessRules.open(configuration, (client, action, topic, rule) -> refusals.add(rule))
                .permit(new ClientIdentity("c1", "ann", "10.0.0.1", attributes), permissions -> found[0] = permissions);
        return Objects.requireNonNull(found[0]);
    }

    private static boolean publishes(Permissions permissions, String topic) {
        return permissions.mayPublish(topic, QoS.AT_MOST_ONCE, false);
    }

    @Test
    void aListOfRulesIsAskedInItsOrder() {
        Permissions own = permissions("""
                [{"permission": "allow", "action": "publish", "topic": "t/${clientid}"},
                 {"permission": "allow", "action": "subscribe", "topic": "eq t/1/#", "qos": [1]},
                 {"permission": "deny", "action": "publish", "topic": "t/2", "retain": true},
                 {"permission": "deny", "action": "all", "topics": ["t/3"]},
                 {"permission": "allow", "action": "all", "topic": "t/+", "qos": [0, 2]}]
                """);

        assertThat(publishes(own, "t/c1")).isTrue();
        assertThat(own.maySubscribe("t/1/#", QoS.AT_LEAST_ONCE, false)).isTrue();
        assertThat(own.maySubscribe("t/1/#", QoS.AT_MOST_ONCE, false)).isFalse();
        assertThat(own.maySubscribe("t/1/x", QoS.AT_LEAST_ONCE, false)).isFalse();
        assertThat(publishes(own, "t/2")).isTrue();
        assertThat(own.mayPublish("t/2", QoS.AT_MOST_ONCE, true)).isFalse();
        assertThat(publishes(own, "t/3")).isFalse();
        assertThat(own.mayPublish("t/4", QoS.AT_LEAST_ONCE, false)).isFalse();
        assertThat(publishes(own, "u")).isFalse();
    }

    @Test
    void theFingerprintChangesOnlyWithWhatTheClientMayReceive() {
        long known = permissions("[]", "deny a/secret", "allow a/#").fingerprint();

        assertThat(permissions("[]", "deny a/secret", "allow a/#", "allow publish b", "allow user bob subscribe #")
                        .fingerprint())
                .isEqualTo(known);
        assertThat(List.of(
                        known,
                        permissions("[]", "allow a/#", "deny a/secret").fingerprint(),
                        permissions("[]", "allow a/secret", "allow a/#").fingerprint(),
                        permissions("[]", "deny a/other", "allow a/#").fingerprint(),
                        permissions("{\"sub\": [\"a/secret\"]}", "deny a/secret", "allow a/#")
                                .fingerprint(),
                        Permissions.ALL.fingerprint()))
                .doesNotHaveDuplicates();
    }

    @Test
    void theFingerprintIncludesOnlyTheAttributesThatRulesUse() {
        ToLongFunction<Map<String, String>> with =
                attributes -> permissions(attributes, "allow sites/%{site}/#").fingerprint();

        assertThat(with.applyAsLong(Map.of("site", "a")))
                .isEqualTo(with.applyAsLong(Map.of("site", "a", "nonce", "1")))
                .isNotEqualTo(with.applyAsLong(Map.of("site", "b")));
    }

    @Test
    void theOlderListsOfTopicsAllowNothingElse() {
        Permissions own = permissions("{\"pub\": [\"p/%c\"], \"sub\": [\"s/#\"], \"all\": [\"a\"]}", "allow publish b");

        assertThat(publishes(own, "p/c1") && publishes(own, "a")).isTrue();
        assertThat(own.maySubscribe("s/#", QoS.AT_MOST_ONCE, false)).isTrue();
        assertThat(publishes(own, "b")).isFalse();
    }

    @Test
    void theOperatorsRulesComeAfterThose() {
        Permissions own = permissions(
                "[{\"permission\": \"allow\", \"action\": \"publish\", \"topic\": \"a\"}]", "deny a", "allow b");

        assertThat(publishes(own, "a") && publishes(own, "b")).isTrue();
        assertThat(publishes(own, "c")).isFalse();
    }

    @Test
    void aRuleMayBeForSomeAddresses() {
        Permissions own = permissions("""
                [{"permission": "allow", "action": "publish", "topic": "a", "ipaddr": "10.0.0.0/24"},
                 {"permission": "allow", "action": "publish", "topic": "b", "ipaddr": "10.9.0.0/24"}]
                """);

        assertThat(publishes(own, "a")).isTrue();
        assertThat(publishes(own, "b")).isFalse();
    }

    /** Half of a rule could mean more than the whole. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"all\"",
                "[\"allow\"]",
                "[{\"permission\": \"allow\"}]",
                "[{\"permission\": \"allow\", \"action\": \"publish\"}]",
                "[{\"permission\": \"perhaps\", \"action\": \"publish\", \"topic\": \"a\"}]",
                "[{\"permission\": \"allow\", \"action\": \"publish\", \"topic\": \"a/#/b\"}]",
                "[{\"permission\": \"allow\", \"action\": \"publish\", \"topic\": \"a\", \"username_re\": \"^x\"}]",
                "[{\"permission\": \"allow\", \"action\": \"publish\", \"topic\": \"a\", \"qos\": [7]}]",
                "[{\"permission\": \"allow user bob\", \"action\": \"publish\", \"topic\": \"a\"}]",
                "[{\"permission\": \"allow\", \"action\": \"publish\", \"topic\": \"a\\\", b\"}]",
                "[{\"permission\": \"deny\", \"action\": \"publish\", \"topic\": [\"a\"]}]",
                "[{\"permission\": \"deny\", \"action\": \"publish\", \"topics\": [null]}]",
                "[{\"permission\": \"deny\", \"action\": \"publish\", \"topic\": \"a\", \"qos\": \"2-0\"}]",
                "[{"
            })
    void whatCannotBeReadAllowsNothingAndIsTold(String acl) {
        Permissions own = permissions(acl, "allow all");

        assertThat(publishes(own, "a")).isFalse();
        assertThat(refusals).singleElement().asString().startsWith("the per-client acl cannot be used: ");
    }

    @Test
    void acceptsTheShortFormsOfEmqx() {
        Permissions own = permissions("""
                [{"permission": "allow", "action": "pub", "topic": "a", "qos": "0,1", "retain": 0},
                 {"permission": "allow", "action": "sub", "topic": "b"},
                 {"permission": "deny", "action": "all", "topics": []}]
                """);

        assertThat(own.mayPublish("a", QoS.AT_LEAST_ONCE, false)).isTrue();
        assertThat(own.mayPublish("a", QoS.AT_LEAST_ONCE, true)).isFalse();
        assertThat(own.mayPublish("a", QoS.EXACTLY_ONCE, false)).isFalse();
        assertThat(own.maySubscribe("b", QoS.AT_MOST_ONCE, false)).isTrue();
        assertThat(publishes(permissions("{\"pub\": [\"a\"], \"sub\": [], \"all\": []}"), "a"))
                .isTrue();
        assertThat(publishes(permissions("{\"pub\": []}", "allow all"), "a")).isFalse();
    }
}
