package io.covey.access;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses Mosquitto's {@code acl_file} and VerneMQ's {@code vmq.acl}. Regardless of their order in the file,
 * {@code topic} lines take precedence over {@code pattern} lines, and within each kind, deny lines over allow lines.
 */
final class MosquittoRules {
    private static final Map<String, Integer> ACCESS = Map.of(
            "read",
            Operation.SUBSCRIBE | Operation.RECEIVE,
            "write",
            Operation.PUBLISH,
            "readwrite",
            Operation.ALL,
            "deny",
            Operation.ALL);

    private static final String ANONYMOUS_ONLY_HINT =
            " (a 'topic' line before the first 'user' applies only to anonymous clients; use"
                    + " 'pattern' for all clients)";

    private final List<Rule> topicDenials = new ArrayList<>();
    private final List<Rule> topics = new ArrayList<>();
    private final List<Rule> patternDenials = new ArrayList<>();
    private final List<Rule> patterns = new ArrayList<>();

    /**
     * Deny rules that only explain the denial when a named user matches a line for anonymous clients. VerneMQ applies
     * such a line to all clients.
     */
    private final List<Rule> notForUsers = new ArrayList<>();

    /** The user that the following lines apply to; null before the first {@code user} line. */
    private @Nullable String user;

    /** Returns whether a line is in Mosquitto's format. The line must not be empty or a comment. */
    static boolean isLine(String line) {
        return switch (word(line)) {
            case "user", "topic", "pattern" -> true;
            default -> false;
        };
    }

    static List<Rule> read(List<String> lines, String file) {
        MosquittoRules rules = new MosquittoRules();
        RuleLocation begin = RuleLocation.line(file, 0);
        for (int i = 0; i < lines.size(); i++) {
            String line = TextFile.strip(lines.get(i));
            if (!line.isEmpty() && !line.startsWith("#")) {
                rules.add(line, begin.at(i + 1));
            }
        }
        List<Rule> all = new ArrayList<>(rules.topicDenials);
        all.addAll(rules.topics);
        all.addAll(rules.patternDenials);
        all.addAll(rules.patterns);
        all.addAll(rules.notForUsers);
        return all;
    }

    private static String word(String text) {
        int end = 0;
        while (end < text.length() && !Character.isWhitespace(text.charAt(end))) {
            end++;
        }
        return text.substring(0, end);
    }

    private static String afterWord(String text) {
        return TextFile.strip(text.substring(word(text).length()));
    }

    private void add(String line, RuleLocation location) {
        String given = afterWord(line);
        switch (word(line)) {
            case "user" -> {
                if (given.isEmpty()) {
                    throw error(location, line, "expected a user name after 'user'");
                }
                user = given;
            }
            case "topic" -> add(line, location, given, false);
            case "pattern" -> add(line, location, given, true);
            default -> // do not quote the line: the key may point to a file with secrets by mistake
                throw new ConfigurationException(
                        location + ": not an ACL rule; expected lines that begin with user, topic, pattern or #, as"
                                + " Mosquitto does");
        }
    }

    private void add(String line, RuleLocation location, String given, boolean pattern) {
        boolean hasAccess = !afterWord(given).isEmpty();
        String access = hasAccess ? word(given) : "readwrite";
        String filter = hasAccess ? afterWord(given) : given;
        Integer operations = ACCESS.get(access);
        if (operations == null) {
            throw error(location, line, "expected read, write, readwrite or deny before the topic");
        }
        if (!TopicPattern.isFilter(filter)) {
            throw error(location, line, "expected " + TopicPattern.ALLOWED + "; a comment needs its own line");
        }
        if (pattern && List.of(filter.split("/")).contains("%m")) {
            throw error(location, line, "expected %c and %u; %m was VerneMQ's mountpoint, which is empty by default");
        }
        boolean allow = !access.equals("deny");
        ClientMatcher who = pattern
                ? new ClientMatcher(
                        null,
                        null,
                        null,
                        allow ? ClientMatcher.NameCondition.WITHOUT_WILDCARDS : ClientMatcher.NameCondition.ANY,
                        List.of())
                : new ClientMatcher(
                        user,
                        null,
                        null,
                        user == null ? ClientMatcher.NameCondition.ANONYMOUS : ClientMatcher.NameCondition.ANY,
                        List.of());
        List<TopicPattern> topic = List.of(new TopicPattern(filter, pattern, false, false));
        Rule rule =
                new Rule(location, line, allow, who, operations, topic, allow && (operations & Operation.RECEIVE) != 0);
        (pattern ? allow ? patterns : patternDenials : allow ? topics : topicDenials).add(rule);
        if (allow && who.names() == ClientMatcher.NameCondition.ANONYMOUS && !TopicFilters.isShared(filter)) {
            notForUsers.add(new Rule(
                    location, line + ANONYMOUS_ONLY_HINT, false, ClientMatcher.ANYBODY, operations, topic, false));
        }
    }

    private static ConfigurationException error(RuleLocation location, String line, String allowed) {
        return new ConfigurationException(location + ": '" + line + "' is not allowed; " + allowed);
    }
}
