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
import org.junit.jupiter.params.provider.ValueSource;

/** EMQX's acl.conf means the same here. */
class EmqxRulesTest {
    /** Much like the file that comes with EMQX 5. */
    private static final String DEFAULT = """
            %%--------------------------------------------------------------------
            %% -type(ipaddr() :: {ipaddr, string()}).

            {allow, {username, {re, "^dashboard$"}}, subscribe, ["$SYS/#"]}.

            {allow, {ipaddr, "127.0.0.1"}, all, ["$SYS/#", "#"]}.

            {deny, all, subscribe, ["$SYS/#", {eq, "#"}, {eq, "+/#"}]}.

            {allow, all}.
            %% NOTE: change the last rule
            """;

    private static ClientRules rules(@Nullable String user, String address, String file) {
        return new Rules(AccessRules.rulesOf(file.lines().toList(), "acl.conf"))
                .of(new ClientIdentity("c1", user, address, Map.of()));
    }

    private static boolean subscribe(ClientRules rules, String filter) {
        return rules.decideSubscribe(filter, QoS.AT_LEAST_ONCE, false).allowed();
    }

    private static boolean publish(ClientRules rules, String topic, QoS qos, boolean retain) {
        return rules.allow(topic, Operation.publish(qos, retain));
    }

    @Test
    void theFileThatComesWithEmqxWorks() {
        ClientRules ann = rules("ann", "10.0.0.1", DEFAULT);

        assertThat(subscribe(ann, "a/#")).isTrue();
        assertThat(List.of("#", "+/#", "$SYS/#", "$SYS/broker/uptime")).noneMatch(filter -> subscribe(ann, filter));
        assertThat(subscribe(rules("dashboard", "10.0.0.1", DEFAULT), "$SYS/#")).isTrue();
        assertThat(subscribe(rules("dashboards", "10.0.0.1", DEFAULT), "$SYS/#"))
                .isFalse();
        assertThat(subscribe(rules(null, "127.0.0.1", DEFAULT), "#")).isTrue();
        assertThat(publish(ann, "$own/topic", QoS.AT_MOST_ONCE, false)).isTrue();
        assertThat(ann.decideSubscribe("#", QoS.AT_MOST_ONCE, false).rule())
                .hasToString(ann.decideSubscribe("+/#", QoS.AT_MOST_ONCE, false).rule() + "")
                .extracting(Rule::describe)
                .isEqualTo("acl.conf line 8: {deny, all, subscribe, [\"$SYS/#\", {eq, \"#\"}, {eq, \"+/#\"}]}");
    }

    @Test
    void aCatchAllDoesNotAllowClientEvents() {
        assertThat(subscribe(rules("ann", "10.0.0.1", DEFAULT), "$events/client_connected"))
                .isFalse();
        assertThat(rules("ann", "10.0.0.1", DEFAULT).allow("$events/message_dropped", Operation.RECEIVE))
                .isFalse();
        String explicit = "{allow, {username, \"ann\"}, subscribe, [\"$events/#\"]}.\n{allow, all}.";
        assertThat(subscribe(rules("ann", "10.0.0.1", explicit), "$events/#")).isTrue();
    }

    @Test
    void conditionsAndLimitsHold() {
        String file = """
                {allow, {'and', [{user, "ann"}, {ipaddrs, ["10.0.0.0/24", "10.9.0.1"]}]},
                    {publish, [{qos, [0, 1]}, {retain, false}]}, ["t/${clientid}", <<"b">>]}.
                {allow, {'or', [{client, "c1"}, {clientid, {re, "^x"}}]}, pubsub, ["or"]}.
                {deny, all}.
                """;
        ClientRules ann = rules("ann", "10.9.0.1", file);

        assertThat(publish(ann, "t/c1", QoS.AT_LEAST_ONCE, false)).isTrue();
        assertThat(publish(ann, "b", QoS.AT_MOST_ONCE, false)).isTrue();
        assertThat(publish(ann, "t/c1", QoS.AT_LEAST_ONCE, true)).isFalse();
        assertThat(publish(ann, "t/c1", QoS.EXACTLY_ONCE, false)).isFalse();
        assertThat(publish(ann, "or", QoS.EXACTLY_ONCE, true) && subscribe(ann, "or"))
                .isTrue();
        assertThat(publish(rules("ann", "10.8.0.1", file), "t/c1", QoS.AT_MOST_ONCE, false))
                .isFalse();
        assertThat(publish(rules("bob", "10.0.0.1", file), "b", QoS.AT_MOST_ONCE, false))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{allow, all}",
                "{allow}.",
                "{allow, all, read, [\"a\"]}.",
                "{allow, {zone, \"a\"}, all, [\"a\"]}.",
                "{allow, all, publish, []}.",
                "{allow, all, publish, [\"a#\"]}.",
                "{permit, all}.",
                "{allow, all, publish [\"a\"]}.",
                "{allow, {username, {re, \"(\"}}, all, [\"a\"]}.",
                "{allow, all, {subscribe, [{retain, true}]}, [\"a\"]}.",
                "{allow, all, publish, [\"a\"}."
            })
    void aMistakeIsToldWithItsLine(String line) {
        assertThatThrownBy(() -> rules(null, "", "%% rules\n\n" + line))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("acl.conf line 3: ")
                .hasMessageContaining("expected ")
                .hasMessageNotContaining("\n");
    }

    @Test
    void mutatedFilesAreReadOrRefused() {
        Random random = new Random(3);
        for (int i = 0; i < 5_000; i++) {
            StringBuilder text = new StringBuilder(DEFAULT.substring(DEFAULT.indexOf("{allow")));
            for (int j = 0; j <= random.nextInt(4); j++) {
                text.setCharAt(random.nextInt(text.length()), (char) (random.nextInt(96) + 32));
            }
            try {
                assertThat(EmqxRules.read(text.toString().lines().toList(), "acl.conf"))
                        .isNotNull();
            } catch (ConfigurationException told) {
                assertThat(told.getMessage()).startsWith("acl.conf line ");
            }
        }
    }

    @Test
    void denyRulesHoldInEverySpelling() {
        ClientRules ann = rules("ann", "10.0.0.1", """
                {deny, all, subscribe, ["eq plant/#"]}.
                {deny, all, {publish, [{qos, 1}, {qos, 2}]}, all}.
                {allow, all}.
                """);

        assertThat(subscribe(ann, "plant/#")).isFalse();
        assertThat(subscribe(ann, "plant/1")).isTrue();
        assertThat(publish(ann, "a", QoS.AT_LEAST_ONCE, false)).isFalse();
        assertThat(publish(ann, "$a", QoS.EXACTLY_ONCE, false)).isFalse();
        assertThat(publish(ann, "a", QoS.AT_MOST_ONCE, false)).isTrue();
    }

    @Test
    void retainLimitsOnlyThePublishingOfTheActionAll() {
        ClientRules ann = rules("ann", "10.0.0.1", "{allow, all, {all, [{qos, 1}, {retain, false}]}, [\"a\"]}.");

        assertThat(publish(ann, "a", QoS.AT_LEAST_ONCE, false)).isTrue();
        assertThat(publish(ann, "a", QoS.AT_LEAST_ONCE, true)).isFalse();
        assertThat(publish(ann, "a", QoS.AT_MOST_ONCE, false)).isFalse();
        assertThat(subscribe(ann, "a")).isTrue();
    }

    @Test
    void theCommonNameIsAPlaceholder() {
        ClientRules device = new Rules(
                        EmqxRules.read(List.of("{allow, all, subscribe, [\"d/${cert_common_name}\"]}."), "acl.conf"))
                .of(new ClientIdentity("c1", null, "10.0.0.1", Map.of("cn", "press")));

        assertThat(subscribe(device, "d/press")).isTrue();
        assertThat(subscribe(device, "d/c1")).isFalse();
    }
}
