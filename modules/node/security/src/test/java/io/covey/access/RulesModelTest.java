package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ReadScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the tree of rules with a look at one rule after the other, for random rules, clients and topics. */
@Tag("sampled")
class RulesModelTest {
    private static final int SEEDS = Boolean.getBoolean("covey.sample") ? 30 : 150;
    private static final String[] LEVELS = {"a", "b", "%c", "%u", "%{site}", "x-%c", "+", "+", "$s"};
    private static final String[] NAMES = {"a", "b", "a/b", "+", "#", "$s", "", "n"};

    /** All topics of up to three levels. "other" stands for every level that no rule names. */
    private static final List<String> TOPICS = topics();

    private final List<Rule> rules = new ArrayList<>();
    private Random random = new Random(0);

    static IntStream seeds() {
        return IntStream.range(0, SEEDS);
    }

    private static List<String> topics() {
        String[] levels = {"a", "b", "x-a", "x-b", "$s", "other", "n", ""};
        List<String> topics = new ArrayList<>();
        for (String first : levels) {
            if (!first.isEmpty()) {
                topics.add(first);
            }
            for (String second : levels) {
                topics.add(first + "/" + second);
                for (String third : levels) {
                    topics.add(first + "/" + second + "/" + third);
                }
            }
        }
        return topics;
    }

    private String filter(boolean placeholders) {
        StringBuilder filter = new StringBuilder();
        int levels = 1 + random.nextInt(3);
        for (int i = 0; i < levels; i++) {
            String level = LEVELS[random.nextInt(LEVELS.length)];
            while (!placeholders && level.contains("%")) {
                level = LEVELS[random.nextInt(LEVELS.length)];
            }
            filter.append(i == 0 ? "" : "/").append(level);
        }
        return random.nextInt(3) > 0 ? filter.toString() : levels == 1 ? "#" : filter + "/#";
    }

    private @Nullable String name() {
        return random.nextInt(6) == 0 ? null : NAMES[random.nextInt(NAMES.length)];
    }

    private ClientIdentity client() {
        return new ClientIdentity(
                NAMES[random.nextInt(NAMES.length)], name(), "10.0.0." + random.nextInt(3), Map.of("site", "b"));
    }

    private void draw(boolean partial) {
        int count = 1 + random.nextInt(12);
        for (int i = 0; i < count; i++) {
            boolean allow = random.nextInt(3) > 0;
            String who = switch (random.nextInt(6)) {
                case 0 -> "user a ";
                case 1 -> "client b ";
                case 2 -> "user a client a ";
                case 3 -> "address 10.0.0.0/31 ";
                default -> "";
            };
            String action = switch (random.nextInt(7)) {
                case 0 -> "publish ";
                case 1 -> "subscribe ";
                case 2 -> partial ? "" : "qos 0-1 ";
                case 3 -> "publish retain false ";
                case 4 -> "publish qos 1 retain true ";
                default -> "";
            };
            Rule rule = RuleParser.parse(
                    (allow ? "allow " : "deny ") + who + action + filter(true) + ", " + filter(true),
                    RuleLocation.line("rules", i + 1));
            rules.add(new Rule(
                    rule.location(),
                    rule.text(),
                    allow,
                    rule.clients(),
                    rule.operations(),
                    rule.topics(),
                    partial && allow));
        }
    }

    /** The first rule for a topic, found in the plainest way. */
    private @Nullable Rule decides(ClientIdentity client, String topic, int operation) {
        for (Rule rule : rules) {
            if (rule.clients().matches(client)
                    && (rule.operations() & operation) != 0
                    && rule.topics().stream()
                            .anyMatch(pattern ->
                                    rule.allow() ? includes(pattern, topic, client) : denies(pattern, topic, client))) {
                return rule;
            }
        }
        return null;
    }

    private static boolean includes(TopicPattern pattern, String topic, ClientIdentity client) {
        String filter = with(pattern.filter(), "%c", client.clientId());
        filter = filter == null ? null : with(filter, "%u", client.userName());
        if (filter == null || topic.startsWith("$") && !pattern.filter().startsWith("$") && !pattern.dollar()) {
            return false;
        }
        boolean shifted = topic.startsWith("$") && pattern.dollar();
        return TopicFilters.matches(filter.replace("%{site}", "b"), shifted ? "x" + topic : topic);
    }

    /** A deny rule takes values literally, and covers everything from the first value that no topic can contain. */
    private static boolean denies(TopicPattern pattern, String topic, ClientIdentity client) {
        List<String> levels = new ArrayList<>();
        for (String level : pattern.filter().replace("%{site}", "b").split("/", -1)) {
            String value = level.contains("%c") ? client.clientId() : level.contains("%u") ? client.userName() : "-";
            if (value == null) {
                return false;
            }
            if (value.isEmpty() || value.matches(".*[+#].*")) {
                levels.add("#");
                break;
            }
            levels.add(level.replace("%c", value).replace("%u", value));
        }
        String filter = String.join("/", levels);
        boolean shifted = topic.startsWith("$") && (pattern.dollar() || filter.equals("#"));
        return TopicFilters.matches(filter, shifted ? "x" + topic : topic);
    }

    /** Compared with plain text substitution, no value gains a topic: neither by an allow rule nor by voiding a deny rule. */
    @ParameterizedTest
    @MethodSource("seeds")
    void noValueWidensRights(int seed) {
        random = new Random(seed);
        draw(false);
        rules.add(RuleParser.parse("allow #, $s/#", RuleLocation.line("rules", 99)));
        Rules tree = new Rules(rules);

        for (String name : NAMES) {
            ClientIdentity client = new ClientIdentity(name, name, "10.0.0.1", Map.of("site", "b"));
            ClientRules own = tree.of(client);
            for (String topic : TOPICS) {
                int operation = 1 << random.nextInt(10);
                assertThat(!own.allow(topic, operation) || allowsBySubstitution(client, topic, operation))
                        .as(() -> client + " to " + topic + ", operation " + operation + ", rules " + rules)
                        .isTrue();
            }
        }
    }

    /** A client may withhold an optional certificate, and with it an attribute. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aMissingAttributeNeverWidensRights(int seed) {
        random = new Random(seed);
        draw(false);
        rules.add(RuleParser.parse("allow #, $s/#", RuleLocation.line("rules", 99)));
        Rules tree = new Rules(rules);
        ClientIdentity client = client();
        ClientRules without =
                tree.of(new ClientIdentity(client.clientId(), client.userName(), client.address(), Map.of()));

        for (String topic : TOPICS) {
            int operation = 1 << random.nextInt(10);
            Rule with = decides(client, topic, operation);
            assertThat(!without.allow(topic, operation) || with != null && with.allow())
                    .as(() -> client + " to " + topic + ", operation " + operation + ", rules " + rules)
                    .isTrue();
        }
    }

    @Test
    void aMissingAttributeDeniesOnlyWhatSomeValueWould() {
        rules.add(RuleParser.parse("deny dev/%{cn}/config", RuleLocation.line("rules", 1)));
        rules.add(RuleParser.parse("allow #", RuleLocation.line("rules", 2)));

        ClientRules own = new Rules(rules).of(new ClientIdentity("c", "ann", "10.0.0.1", Map.of()));

        assertThat(own.allow("dev/press/config", Operation.RECEIVE)).isFalse();
        assertThat(own.allow("dev/press/state", Operation.RECEIVE)).isTrue();
    }

    /** Uses the client id for both placeholders. A wildcard in it works in deny rules only. */
    private boolean allowsBySubstitution(ClientIdentity client, String topic, int operation) {
        String name = client.clientId();
        for (Rule rule : rules) {
            if (!rule.clients().matches(client) || (rule.operations() & operation) == 0) {
                continue;
            }
            String value = rule.allow() ? name.replaceAll("[+#]", "none") : name;
            for (TopicPattern pattern : rule.topics()) {
                String filter = pattern.filter()
                        .replace("%c", value)
                        .replace("%u", value)
                        .replace("%{site}", "b");
                if (TopicFilters.isValidFilter(filter) && TopicFilters.matches(filter, topic)) {
                    return rule.allow();
                }
            }
        }
        return false;
    }

    private static @Nullable String with(String filter, String placeholder, @Nullable String value) {
        if (!filter.contains(placeholder)) {
            return filter;
        }
        boolean usable = value != null && !value.isEmpty() && !value.matches(".*[+#/].*");
        return usable ? filter.replace(placeholder, value) : null;
    }

    private boolean mayReceive(ClientIdentity client, String topic) {
        Rule rule = decides(client, topic, Operation.RECEIVE);
        return rule != null && rule.allow();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theTreeFindsTheFirstRule(int seed) {
        random = new Random(seed);
        draw(false);
        Rules tree = new Rules(rules);
        for (int i = 0; i < 5; i++) {
            ClientIdentity client = client();
            ClientRules own = tree.of(client);
            for (String topic : TOPICS) {
                int operation = 1 << random.nextInt(10);
                assertThat(own.decide(topic, operation).rule())
                        .as(() -> client + " to " + topic + ", operation " + operation + ", rules " + rules)
                        .isEqualTo(decides(client, topic, operation));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aScopeHasExactlyTheTopicsThatWereEverAllowed(int seed) {
        random = new Random(seed);
        ClientIdentity client = client();
        List<String> filters = Stream.concat(
                        Stream.of("#"), Stream.generate(() -> filter(false)).limit(9))
                .toList();
        Map<String, ReadScope> scopes = new HashMap<>();
        Set<String> everAllowed = new HashSet<>();
        for (int change = 0; change < 6; change++) {
            rules.clear();
            draw(random.nextBoolean());
            TOPICS.stream().filter(topic -> mayReceive(client, topic)).forEach(everAllowed::add);
            ClientRules own = new Rules(rules).of(client);
            for (String filter : filters) {
                ReadScope scope = scopes.merge(filter, own.readScope(filter), ReadScope::union);
                for (String topic : TOPICS) {
                    if (TopicFilters.matches(filter, topic)) {
                        assertThat(scope.allows(topic))
                                .as(() -> client + " to " + topic + " in " + filter + ", " + scope + ", rules " + rules)
                                .isEqualTo(everAllowed.contains(topic));
                    }
                }
            }
        }
    }

    @Test
    void aScopeOfManyRulesHasExactlyTheirTopics() {
        for (int i = 0; i < 200; i++) {
            rules.add(RuleParser.parse(
                    (i % 5 == 0 ? "deny " : "allow ") + "subscribe "
                            + filter(false).replaceFirst("^[+#]", "n"),
                    RuleLocation.line("rules", i + 1)));
        }
        ClientIdentity client = client();

        ReadScope scope = new Rules(rules).of(client).readScope("#");

        assertThat(scope.grants()).hasSizeGreaterThan(8);
        assertThat(TOPICS)
                .filteredOn(topic -> !topic.startsWith("$"))
                .allMatch(topic -> scope.allows(topic) == mayReceive(client, topic));
    }

    /** A Shared Subscription is granted only if its member may have everything; any other one also if a denial takes a part away. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aSharedSubscriptionThatIsGrantedBringsNothingThatIsDenied(int seed) {
        random = new Random(seed);
        draw(false);
        Rules tree = new Rules(rules);
        for (int i = 0; i < 40; i++) {
            ClientIdentity client = client();
            String filter = filter(false);
            boolean whole = TOPICS.stream()
                    .filter(topic -> TopicFilters.matches(filter, topic))
                    .allMatch(topic -> mayReceive(client, topic));

            boolean granted = tree.of(client)
                    .decideSubscribe(filter, QoS.AT_MOST_ONCE, true)
                    .allowed();

            assertThat(!granted || whole)
                    .as("%s for %s, rules %s", client, filter, rules)
                    .isTrue();
        }
    }

    /** So it is with rules of Mosquitto: a client that may have any of the topics gets its subscription. */
    @ParameterizedTest
    @MethodSource("seeds")
    void withPartialRulesEachSubscriptionIsGrantedThatBringsAnything(int seed) {
        random = new Random(seed);
        draw(true);
        Rules tree = new Rules(rules);
        for (int i = 0; i < 40; i++) {
            ClientIdentity client = client();
            String filter = filter(false);
            boolean any = TOPICS.stream()
                    .filter(topic -> TopicFilters.matches(filter, topic))
                    .anyMatch(topic -> mayReceive(client, topic));

            boolean granted = tree.of(client)
                    .decideSubscribe(filter, QoS.AT_MOST_ONCE, false)
                    .allowed();

            assertThat(granted || !any)
                    .as("%s for %s, rules %s", client, filter, rules)
                    .isTrue();
        }
    }

    @Test
    void aClientThatCallsItselfLikeTheBrokersTopicsDoesNotGetThem() {
        rules.add(RuleParser.parse("allow %c/#, %u", RuleLocation.line("rules", 1)));

        ClientRules own = new Rules(rules).of(new ClientIdentity("$SYS", "$SYS", "10.0.0.1", Map.of()));

        assertThat(own.allow("$SYS/broker/uptime", Operation.RECEIVE)).isFalse();
        assertThat(own.decideSubscribe("$SYS/#", QoS.AT_MOST_ONCE, false).allowed())
                .isFalse();
    }
}
