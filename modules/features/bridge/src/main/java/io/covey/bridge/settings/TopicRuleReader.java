package io.covey.bridge.settings;

import io.covey.bridge.settings.TopicRule.Direction;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.FilterEntry;
import io.covey.routing.TopicTrie;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses a bridge's topic rules. They have the syntax of Mosquitto's {@code topic} option, but default to QoS 2. */
final class TopicRuleReader {
    private static final String ALLOWED =
            "pattern, direction (out, in, both), QoS (0, 1, 2), local prefix, remote prefix, such as"
                    + " 'sensors/# both 1 local/ remote/', where \"\" is an empty prefix";

    /** Matches a word or a quoted string. */
    private static final Pattern WORD = Pattern.compile("[\"“”„](?<quoted>[^\"“”„]*)[\"“”„]|\\S+");

    /** The option name, which is skipped so that a line can be pasted from mosquitto.conf. */
    private static final String OPTION = "topic";

    private static final int PARTS_MAX = 5;

    /** A topic level that occurs in no filter, used in place of wildcards in sample topics. */
    private static final String ANY = "\u0001";

    private final Configuration configuration;
    private final Key<List<String>> key;

    private record Earlier(String filter, int index) implements FilterEntry {}

    TopicRuleReader(Configuration configuration, Key<List<String>> key) {
        this.configuration = configuration;
        this.key = key;
    }

    /** @param given names a configured key of this bridge, for the error about missing rules */
    List<TopicRule> read(String given) {
        List<TopicRule> rules = new ArrayList<>();
        List<String> lines = configuration.get(key);
        TopicTrie<Earlier> byLocalFilter = new TopicTrie<>();
        TopicTrie<Earlier> byRemoteFilter = new TopicTrie<>();
        for (String line : lines) {
            TopicRule rule = rule(line);
            // A rule that shadows this one also matches its first sample.
            SortedSet<Integer> candidates = new TreeSet<>();
            byLocalFilter.match(samples(rule.localFilter(), 1).get(0), each -> candidates.add(each.index));
            byRemoteFilter.match(samples(rule.remoteFilter(), 1).get(0), each -> candidates.add(each.index));
            for (int earlier : candidates) {
                if (shadows(rules.get(earlier), rule)) {
                    throw configuration.notAllowed(
                            key,
                            line,
                            "this rule before '" + lines.get(earlier)
                                    + "', which shadows it with a different topic mapping; use two bridges to apply both"
                                    + " mappings");
                }
            }
            byLocalFilter.add(new Earlier(rule.localFilter(), rules.size()));
            byRemoteFilter.add(new Earlier(rule.remoteFilter(), rules.size()));
            rules.add(rule);
        }
        if (rules.isEmpty()) {
            throw new ConfigurationException(key + ": missing (" + given + "); expected " + ALLOWED);
        }
        return rules;
    }

    private TopicRule rule(String line) {
        List<String> words = new ArrayList<>();
        for (Matcher word = WORD.matcher(line); word.find(); ) {
            words.add(word.group("quoted") == null ? word.group() : word.group("quoted"));
        }
        if (words.size() > 1 && words.get(0).equals(OPTION) && direction(words.get(1)) == null) {
            words.remove(0);
        }
        if (words.size() > PARTS_MAX) {
            throw configuration.notAllowed(key, line, ALLOWED);
        }
        Function<Integer, String> part = i -> i < words.size() ? words.get(i) : "";
        Direction direction = direction(part.apply(1));
        if (direction == null) {
            throw error(line, "the direction '" + part.apply(1) + "'", "out, in or both");
        }
        String qos = part.apply(2).isEmpty() ? "2" : part.apply(2); // a maximum, so each message keeps its own QoS
        if (!qos.matches("[0-2]")) {
            throw error(line, "the QoS '" + qos + "'", "0, 1 or 2");
        }
        TopicRule rule =
                new TopicRule(part.apply(0), direction, QoS.of(Integer.parseInt(qos)), part.apply(3), part.apply(4));
        check(line, rule);
        return rule;
    }

    private static @Nullable Direction direction(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "", "out" -> Direction.OUT;
            case "in" -> Direction.IN;
            case "both" -> Direction.BOTH;
            default -> null;
        };
    }

    private void check(String line, TopicRule rule) {
        for (String prefix : List.of(rule.localPrefix(), rule.remotePrefix())) {
            if (TopicFilters.hasWildcard(prefix)) {
                throw error(line, "the prefix '" + prefix + "'", "a prefix without + and #");
            }
        }
        if (rule.filter().isEmpty()
                && (rule.localPrefix().isEmpty() || rule.remotePrefix().isEmpty())) {
            throw error(
                    line,
                    "the empty pattern",
                    "a pattern, or both prefixes, which then are the local and remote name of one topic");
        }
        for (String filter : List.of(rule.localFilter(), rule.remoteFilter())) {
            if (TopicFilters.isShared(TopicFilters.canonical(filter))) {
                throw error(line, "the Shared Subscription '" + filter + "'", "a plain topic filter");
            }
            if (!TopicFilters.isValidFilter(filter)) {
                throw error(
                        line,
                        "the Topic Filter '" + filter + "'",
                        "a filter in which + and # each occupy a whole level and # comes last; a prefix before a"
                                + " wildcard must end with a slash");
            }
        }
    }

    private ConfigurationException error(String line, String part, String expected) {
        return new ConfigurationException(key + ": " + part + " in '" + line + "' (from " + configuration.source(key)
                + ") is not allowed; expected " + expected);
    }

    /** Returns whether the first rule shadows the second in one direction, with a different topic mapping. */
    private static boolean shadows(TopicRule first, TopicRule second) {
        return first.isOut() && second.isOut() && renamesAll(first, second, second.localFilter(), TopicRule::toRemote)
                || first.isIn()
                        && second.isIn()
                        && renamesAll(first, second, second.remoteFilter(), TopicRule::toLocal);
    }

    private static boolean renamesAll(
            TopicRule first, TopicRule second, String filter, BiFunction<TopicRule, String, @Nullable String> rename) {
        boolean differs = false;
        for (String topic : samples(filter, TopicFilters.levels(first.filter()) + 1)) {
            String wanted = rename.apply(second, topic);
            String given = rename.apply(first, topic);
            if (wanted != null && given == null) {
                return false;
            }
            differs |= wanted != null && !wanted.equals(given);
        }
        return differs;
    }

    /** Returns sample topics of a filter. Any filter that matches all samples matches all topics of this filter. */
    private static List<String> samples(String filter, int levels) {
        String named = filter.replace("+", ANY);
        if (!named.endsWith("#")) {
            return List.of(named);
        }
        String parent = named.substring(0, named.length() - 1);
        String deep = parent + ANY + ("/" + ANY).repeat(levels);
        return Stream.of(parent + ANY, deep, parent.isEmpty() ? deep : parent.substring(0, parent.length() - 1))
                .filter(topic -> !topic.isEmpty())
                .toList();
    }
}
