package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.ConfigurationException;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules in Covey's own form: what they mean, and what is refused. */
class RuleTextTest {
    private static ClientRules rules(@Nullable String user, String clientId, String... texts) {
        List<Rule> rules = List.of(texts).stream()
                .map(text -> RuleParser.parse(text, RuleLocation.line("rules", 1)))
                .toList();
        return new Rules(rules).of(new ClientIdentity(clientId, user, "10.1.2.3", Map.of("ou", "north")));
    }

    private static boolean publish(ClientRules rules, String topic) {
        return rules.allow(topic, Operation.publish(QoS.AT_MOST_ONCE, false));
    }

    private static boolean subscribe(ClientRules rules, String filter) {
        return rules.decideSubscribe(filter, QoS.AT_MOST_ONCE, false).allowed();
    }

    @Test
    void theFirstRuleThatAppliesDecides() {
        ClientRules rules = rules("ann", "c", "deny publish a/secret", "allow publish a/#", "deny publish a/b");

        assertThat(publish(rules, "a/secret")).isFalse();
        assertThat(publish(rules, "a/b")).isTrue();
        assertThat(publish(rules, "b")).isFalse();
        assertThat(subscribe(rules, "a/b")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "allow user ann x, true",
        "allow user bob x, false",
        "allow USER ann publish x, true",
        "allow client c-1 x, true",
        "allow user ann client c-2 x, false",
        "allow address 10.1.0.0/16 x, true",
        "allow address 10.2.0.0/16 x, false",
        "allow address 10.1.2.3 x, true",
        "allow user ann, true",
        "allow all, true",
        "allow all publish x, true",
        "allow publish +, true",
        "allow publish qos 1-2 x, false",
        "allow publish qos 0 x, true",
        "allow publish retain true x, false",
        "allow publish qos 0-1 retain false x, true",
        "allow subscribe x, false",
        "allow publish \"x\", true",
    })
    void aRuleIsForThoseThatMeetAllItsConditions(String text, boolean allowed) {
        assertThat(publish(rules("ann", "c-1", text), "x")).isEqualTo(allowed);
    }

    @Test
    void topicsWithBlanksOrCommasStandInQuotes() {
        ClientRules rules = rules("ann lee", "c", "allow user \"ann lee\" publish \"my topic/#\", \"a,b\", c");

        assertThat(List.of("my topic/1", "a,b", "c")).allMatch(topic -> publish(rules, topic));
        assertThat(publish(rules, "a")).isFalse();
    }

    @Test
    void placeholdersStandForTheClientsOwnValues() {
        ClientRules rules = rules("ann", "c-1", "allow publish %u/%c, by/%{ou}/x, emqx/${clientid}/${username}");

        assertThat(List.of("ann/c-1", "by/north/x", "emqx/c-1/ann")).allMatch(topic -> publish(rules, topic));
        assertThat(List.of("bob/c-1", "by/south/x", "emqx/c-2/ann")).noneMatch(topic -> publish(rules, topic));
    }

    /** A client chooses its id, so that must not open topics of others. */
    @ParameterizedTest
    @ValueSource(strings = {"+", "#", "a/b", "a+", ""})
    void aValueWithAWildcardOrASlashOpensNothing(String clientId) {
        ClientRules rules = rules(null, clientId, "allow %c/#, x/%c, %u/y");

        assertThat(List.of("a/b/c", "x/+", "x/a/b", "/y", "/a")).noneMatch(topic -> publish(rules, topic));
        assertThat(List.of("#", "+/#", "x/+", "x/#", "a/b/#", "/#")).noneMatch(filter -> subscribe(rules, filter));
    }

    /** EMQX's own file has such a rule: nobody may subscribe to everything at once, though each topic alone is allowed. */
    @Test
    void eqIsForExactlyOneFilter() {
        ClientRules rules = rules("ann", "c", "deny subscribe eq #, eq +/#", "allow all");
        ClientRules one = rules("ann", "c", "allow subscribe eq a/#");

        assertThat(subscribe(rules, "#")).isFalse();
        assertThat(subscribe(rules, "+/#")).isFalse();
        assertThat(subscribe(rules, "a/#")).isTrue();
        assertThat(rules.allow("a/b", Operation.RECEIVE)).isTrue();
        assertThat(subscribe(one, "a/#")).isTrue();
        assertThat(subscribe(one, "a/b")).isFalse();
        assertThat(one.allow("a/b", Operation.RECEIVE)).isTrue();
    }

    @Test
    void aSubscriptionOfWhichOnlyAPartIsDeniedIsGranted() {
        ClientRules rules = rules("ann", "c", "deny subscribe a/secret", "allow subscribe a/#");

        assertThat(subscribe(rules, "a/#")).isTrue();
        assertThat(subscribe(rules, "a/secret")).isFalse();
        assertThat(subscribe(rules, "#")).isFalse();
        assertThat(rules.allow("a/secret", Operation.RECEIVE)).isFalse();
        assertThat(rules.decideSubscribe("a/#", QoS.AT_MOST_ONCE, true).allowed())
                .as("the other members of a group would miss what this one may not have")
                .isFalse();
        assertThat(rules.decideSubscribe("a/b/#", QoS.AT_MOST_ONCE, true).allowed())
                .isTrue();
    }

    /** As for subscriptions, # leaves out names with a dollar sign. A denial of everything means these, too. */
    @Test
    void theBrokersOwnTopicsHaveToBeNamed() {
        assertThat(subscribe(rules("ann", "c", "allow all"), "$SYS/#")).isFalse();
        assertThat(subscribe(rules("ann", "c", "allow subscribe $SYS/#"), "$SYS/broker/#"))
                .isTrue();
        assertThat(subscribe(rules("ann", "c", "deny user ann", "allow subscribe $SYS/#"), "$SYS/#"))
                .isFalse();
    }

    @Test
    void aDenialForSomeLevelsOfQosLeavesLowerSubscriptionsAlone() {
        ClientRules rules = rules("ann", "c", "deny subscribe qos 2 a", "allow a");

        assertThat(rules.decideSubscribe("a", QoS.EXACTLY_ONCE, false).allowed())
                .isFalse();
        assertThat(rules.decideSubscribe("a", QoS.AT_LEAST_ONCE, false).allowed())
                .isTrue();
        assertThat(rules.allow("a", Operation.RECEIVE)).isTrue();
    }

    /** The end of a rule that is missing, perhaps because YAML took it for a comment, must not make it mean more. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "allow",
                "deny",
                "permit x",
                "allow subscribe",
                "allow user",
                "allow user ann publish",
                "allow publish a,",
                "allow publish a b",
                "allow publish a/#b",
                "allow publish ,a",
                "allow publish \"a",
                "deny subscribe eq",
                "allow publish qos 3 a",
                "allow publish qos a",
                "allow subscribe retain true a",
                "allow publish retain perhaps a",
                "allow address localhost a",
                "allow address 10.0.0.0/33 a",
                "allow publish ${cert}/a",
                "allow subscribe eq %c/#",
                "allow user ann, bob"
            })
    void whatIsNoRuleIsRefusedInOneLine(String text) {
        assertThatThrownBy(() -> RuleParser.parse(text, RuleLocation.line("covey.yaml", 7)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("covey.yaml line 7: '" + text + "' is not allowed; expected ")
                .hasMessageNotContaining("\n");
    }

    @Test
    void mutatedRulesAreReadOrRefused() {
        String[] seeds = {"allow user ann publish qos 0-1 retain false a/%c/#, \"b c\"", "deny address 10.0.0.0/8 #"};
        Random random = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            StringBuilder text = new StringBuilder(seeds[i % seeds.length]);
            for (int j = 0; j <= random.nextInt(4); j++) {
                text.setCharAt(random.nextInt(text.length()), (char) (random.nextInt(96) + 32));
            }
            try {
                assertThat(RuleParser.parse(text.toString(), RuleLocation.line("x", 1))
                                .topics())
                        .isNotEmpty();
            } catch (ConfigurationException told) {
                assertThat(told.getMessage()).startsWith("x line 1: '");
            }
        }
    }

    @Test
    void aDenyRuleHoldsForAClientIdWithASlash() {
        ClientRules rules = rules(null, "a/b", "deny dev/%c/config", "allow #");

        assertThat(publish(rules, "dev/a/b/config")).isFalse();
        assertThat(publish(rules, "dev/a/b/state")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"+", "a#", "", "////////////////"})
    void aDenyRuleWithAnUnusableValueCoversEverythingFromThatLevel(String clientId) {
        ClientRules rules = rules(null, clientId, "deny dev/%c/config", "allow #");

        assertThat(publish(rules, "dev/x/state")).isFalse();
        assertThat(publish(rules, "other")).isTrue();
    }

    @Test
    void anAttributeNamedLikeAPlaceholderIsNotTheClientId() {
        ClientRules rules = new Rules(List.of(
                        RuleParser.parse("allow %{c}, %{u}, x/${client_attrs.c}", RuleLocation.line("rules", 1))))
                .of(new ClientIdentity("FR", "ann", "10.0.0.1", Map.of("c", "DE")));

        assertThat(List.of("DE", "x/DE")).allMatch(topic -> publish(rules, topic));
        assertThat(List.of("FR", "x/FR", "ann")).noneMatch(topic -> publish(rules, topic));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "allow user a user b t",
                "allow client a client b t",
                "allow address 10.0.0.1 address 10.0.0.0/8 t",
                "deny publish qos 2-1 t"
            })
    void aRuleThatWouldLoseAConditionIsRejected(String rule) {
        assertThatThrownBy(() -> rules(null, "c", rule)).isInstanceOf(ConfigurationException.class);
    }
}
