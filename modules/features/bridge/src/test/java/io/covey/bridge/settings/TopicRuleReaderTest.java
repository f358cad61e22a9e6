package io.covey.bridge.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bridge.settings.TopicRule.Direction;
import io.covey.config.BridgeKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.protocol.QoS;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicRuleReaderTest {
    private static final String KEY = "bridges.plant.topics";

    @TempDir
    Path directory;

    private static List<TopicRule> rules(String text) {
        return read(ConfigurationLoader.load(null, Map.of(), List.of(KEY + "=" + text)));
    }

    private static List<TopicRule> read(Configuration configuration) {
        return new TopicRuleReader(configuration, BridgeKeys.TOPICS.named("plant")).read("");
    }

    private Configuration file(String topics) throws Exception {
        Path file = Files.writeString(directory.resolve("covey.yaml"), "bridges:\n  plant:\n    topics:" + topics);
        return ConfigurationLoader.load(file, Map.of(), List.of());
    }

    @Test
    void aRuleDefaultsToOutAndKeepsTheQosOfItsMessages() {
        assertThat(rules("f/#; a in; b both 2; c out 1 l/; d in 0 \"\" r/; topic e out; topic in"))
                .containsExactly(
                        new TopicRule("f/#", Direction.OUT, QoS.EXACTLY_ONCE, "", ""),
                        new TopicRule("a", Direction.IN, QoS.EXACTLY_ONCE, "", ""),
                        new TopicRule("b", Direction.BOTH, QoS.EXACTLY_ONCE, "", ""),
                        new TopicRule("c", Direction.OUT, QoS.AT_LEAST_ONCE, "l/", ""),
                        new TopicRule("d", Direction.IN, QoS.AT_MOST_ONCE, "", "r/"),
                        new TopicRule("e", Direction.OUT, QoS.EXACTLY_ONCE, "", ""),
                        new TopicRule("topic", Direction.IN, QoS.EXACTLY_ONCE, "", ""));
    }

    @Test
    void anEmptyPatternGivesOneTopicTwoNames() {
        TopicRule rule = rules("\"\" both 1 here/x there/y").get(0);

        assertThat(rule.toRemote("here/x")).isEqualTo("there/y");
        assertThat(rule.toLocal("there/y")).isEqualTo("here/x");
        assertThat(rule.toRemote("here/x/z")).isNull();
    }

    @Test
    void blanksInATopicTakeQuotationMarks() {
        assertThat(rules("\"hall 1/#\" out 0 \"\" \"plant 2/\""))
                .containsExactly(new TopicRule("hall 1/#", Direction.OUT, QoS.AT_MOST_ONCE, "", "plant 2/"));
    }

    /** {@code docker run --env-file} keeps them. */
    @Test
    void quotationMarksRoundAllRulesMakeNoDifference() {
        assertThat(rules("\"a both 1; b in 1\""))
                .isEqualTo(rules("'a both 1; b in 1'"))
                .isEqualTo(rules("“a both 1; b in 1”"))
                .isEqualTo(rules("a both 1; b in 1"));
        assertThat(rules("'a out 1 \"\" r/'")).isEqualTo(rules("a out 1 \"\" r/"));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "a sideways, the direction 'sideways', in or both",
                "a out 3, the QoS '3', 0",
                "a out x, the QoS 'x', 0",
                "a/#/b, the Topic Filter 'a/#/b', # comes last",
                "a+ in, the Topic Filter 'a+', each occupy a whole level",
                "# out 1 l, the Topic Filter 'l#', must end with a slash",
                "a out 1 l/+/, the prefix 'l/+/', without + and #",
                "a out 1 l/ r/#, the prefix 'r/#', without + and #",
                "\"\" out 1 l, the empty pattern, both prefixes",
                "$share/g/a in, the Shared Subscription '$share/g/a', a plain topic filter",
                "$queue/a in, the Shared Subscription '$queue/a', a plain topic filter",
                "a out 1 l/ r/ x, pattern, direction"
            })
    void aMistakeNamesTheRuleAndWhatIsAllowed(String rule, String what, String takes) {
        assertThatThrownBy(() -> rules(rule))
                .hasMessageStartingWith(KEY + ": ")
                .hasMessageContainingAll("'" + rule + "' (from --set) is not allowed", what, takes);
    }

    /** Mosquitto takes the first rule, and passes over the second one without a word. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "#; alarms/# out 1 \"\" urgent/",
                "alarms/+ out 0 \"\" x/; alarms/fire out 0 \"\" y/",
                "a/# in 0 l/ r/; # in 0 m/ r/a/",
                "# both; a/# in 0 l/"
            })
    void aRuleThatWouldDoNothingIsRefused(String text) {
        assertThatThrownBy(() -> rules(text))
                .hasMessageContainingAll("is not allowed; expected this rule before", "use two bridges");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alarms/# out 1 \"\" urgent/; #",
                "# both; #",
                "# out; a/# in 0 l/",
                "a/# out; # out 0 a/ a/",
                "a/+/# out 0 \"\" x/; a/# out 0 \"\" y/",
                "a/+ out 0 \"\" x/; +/b out 0 \"\" y/",
                "+/b out; +/# out 0 \"\" y/"
            })
    void aMoreSpecialRuleMayComeFirst(String text) {
        assertThatCode(() -> rules(text)).doesNotThrowAnyException();
    }

    @Test
    void aRuleMayBeWrittenAsKeys() throws Exception {
        assertThat(read(file("\n      - pattern: hall 1/#\n        direction: in\n        remote-prefix: x/\n"
                        + "      - {local-prefix: a, remote-prefix: b, qos: 2}\n      - '# out 1'\n")))
                .containsExactly(
                        new TopicRule("hall 1/#", Direction.IN, QoS.EXACTLY_ONCE, "", "x/"),
                        new TopicRule("", Direction.OUT, QoS.EXACTLY_ONCE, "a", "b"),
                        new TopicRule("#", Direction.OUT, QoS.AT_LEAST_ONCE, "", ""));
    }

    @Test
    void mistakesInAFileNameTheirLine() {
        Path file = directory.resolve("covey.yaml");

        assertThatThrownBy(() -> file("\n      - # out 1\n"))
                .hasMessage(KEY + ": item 1 of the list (from " + file
                        + " line 4) is not allowed; expected strings (quoted if they start with #), or mappings with the keys pattern, direction, qos, local-prefix,"
                        + " remote-prefix");
        assertThatThrownBy(() -> file("\n      - patern: a\n"))
                .hasMessage(
                        KEY + ": 'patern' (from " + file + " line 4) is not allowed; expected pattern, direction, qos,"
                                + " local-prefix, remote-prefix");
        assertThatThrownBy(() -> file("\n      - pattern: a;b\n"))
                .hasMessageContaining("'pattern' (from " + file + " line 4) is not allowed with this value");
        assertThatThrownBy(() -> file("\n      - pattern: [a]\n"))
                .hasMessageContaining("is not allowed with this value");
        assertThatThrownBy(() -> read(file(" a both 4\n"))).hasMessageContaining("(from " + file + " line 3)");
    }
}
