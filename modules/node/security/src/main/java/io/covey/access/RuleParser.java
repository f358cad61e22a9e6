package io.covey.access;

import io.covey.config.AddressRange;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Parses one rule in Covey's format, such as {@code allow user meter-7 publish qos 0-1 meters/%c/#, alarms}.
 *
 * <p>In YAML, a {@code #} after a space starts a comment, which can truncate a rule. A rule that ends where topics are
 * expected is therefore rejected, so that it never grants more than intended.
 */
final class RuleParser {
    static final String FORM = "allow or deny, then any of: user NAME, client ID, address RANGE; publish or subscribe;"
            + " qos 0-1; retain true; topics, separated by commas";

    /** Matches a quoted string, a comma, or a word. */
    private static final Pattern TOKEN =
            Pattern.compile("\\s*(?:\"(?<quoted>[^\"]*)\"(?=[\\s,]|$)|(?<word>,|[^\\s,\"][^\\s,]*))");

    private static final Pattern BEGINNING = Pattern.compile("(?i)(allow|deny)(\\s|$)");

    private static final Pattern LEVELS = Pattern.compile("(?<min>[0-2])(?:-(?<max>[0-2]))?");

    private final RuleLocation location;
    private final String text;
    private final List<Token> tokens = new ArrayList<>();
    private int next;
    private ClientMatcher who = ClientMatcher.ANYBODY;
    private int operations = Operation.ALL;
    private boolean limitedQos;

    /** @param quoted whether the token was quoted, and is therefore not a keyword */
    private record Token(String text, boolean quoted) {
        private boolean isComma() {
            return !quoted && text.equals(",");
        }
    }

    private RuleParser(RuleLocation location, String text) {
        this.location = location;
        this.text = text;
        Matcher found = TOKEN.matcher(text);
        int end = 0;
        while (found.find() && found.start() == end) {
            end = found.end();
            String quoted = found.group("quoted");
            tokens.add(quoted != null ? new Token(quoted, true) : new Token(found.group("word"), false));
        }
        if (!text.substring(end).isBlank()) {
            throw error("balanced double quotes around a whole name or topic");
        }
    }

    /**
     * Parses a rule.
     *
     * @param location the location of the rule, for error messages
     * @throws ConfigurationException if the rule is invalid
     */
    static Rule parse(String text, RuleLocation location) {
        return new RuleParser(location, TextFile.strip(text)).rule();
    }

    /** Returns whether a line starts like a rule. The line must not be empty or a comment. */
    static boolean isLine(String line) {
        return BEGINNING.matcher(line).lookingAt();
    }

    private Rule rule() {
        boolean allow = accept("allow");
        if (!allow && !accept("deny")) {
            throw error(FORM);
        }
        boolean everybody = accept("all");
        while (!everybody && readCondition()) {
            // Each condition narrows the clients.
        }
        boolean limited = readOperation();
        if (!allow && limitedQos) {
            operations &=
                    ~Operation.RECEIVE; // the rule denies subscribing at some QoS levels, not the topics themselves
        }
        List<TopicPattern> topics = readTopics(allow);
        if (topics.isEmpty()) {
            if (limited || !everybody && who.equals(ClientMatcher.ANYBODY)) {
                throw error("topics at the end; in YAML, put a rule with # into single quotes");
            }
            topics.add(pattern("#", false, allow));
        }
        return new Rule(location, text, allow, who, operations, List.copyOf(topics), false);
    }

    private boolean readCondition() {
        if (accept("user")) {
            who = accept("matching")
                    ? withPattern(true)
                    : new ClientMatcher(
                            only(who.userName(), "a user name"),
                            who.clientId(),
                            who.addresses(),
                            who.names(),
                            who.patterns());
        } else if (accept("client")) {
            who = accept("matching")
                    ? withPattern(false)
                    : new ClientMatcher(
                            who.userName(),
                            only(who.clientId(), "a client id"),
                            who.addresses(),
                            who.names(),
                            who.patterns());
        } else if (accept("address")) {
            String range = only(who.addresses(), "an address");
            try {
                who = new ClientMatcher(
                        who.userName(), who.clientId(), AddressRange.of(range), who.names(), who.patterns());
            } catch (IllegalArgumentException noRange) {
                throw error("an address such as 192.168.0.7, or a range such as 10.0.0.0/8, after 'address'");
            }
        } else {
            return false;
        }
        return true;
    }

    /** Reads a condition's value. A second one would replace the first and widen the rule. */
    private String only(@Nullable Object earlier, String what) {
        if (earlier != null) {
            throw error(what + " only once; write a rule for each");
        }
        return value(what);
    }

    private ClientMatcher withPattern(boolean ofUser) {
        String expression = value("a regular expression");
        try {
            List<ClientMatcher.NamePattern> patterns = new ArrayList<>(who.patterns());
            patterns.add(new ClientMatcher.NamePattern(ofUser, Pattern.compile(expression)));
            return new ClientMatcher(
                    who.userName(), who.clientId(), who.addresses(), who.names(), List.copyOf(patterns));
        } catch (PatternSyntaxException malformed) {
            throw error("a regular expression after 'matching': " + malformed.getDescription());
        }
    }

    /** Reads the action and its limits. Returns whether there was any. */
    private boolean readOperation() {
        int before = next;
        boolean publish = accept("publish");
        if (publish) {
            operations = Operation.PUBLISH;
        } else if (accept("subscribe")) {
            operations = Operation.SUBSCRIBE | Operation.RECEIVE;
        }
        if (accept("qos")) {
            Matcher levels = LEVELS.matcher(value("a QoS or a QoS range"));
            if (!levels.matches()) {
                throw error("0, 1, 2 or a range such as 0-1 after 'qos'");
            }
            limitedQos = true;
            String max = levels.group("max");
            int min = Integer.parseInt(levels.group("min"));
            if (max != null && Integer.parseInt(max) < min) {
                throw error("the lower level first after 'qos'");
            }
            operations = Operation.ofQos(operations, min, max == null ? min : Integer.parseInt(max));
        }
        if (accept("retain")) {
            String flag = value("true or false").toLowerCase(Locale.ROOT);
            if (!publish || !flag.equals("true") && !flag.equals("false")) {
                throw error("true or false after 'retain', and 'publish' before it");
            }
            operations = Operation.ofRetain(operations, flag.equals("true"));
        }
        return next > before;
    }

    private List<TopicPattern> readTopics(boolean allow) {
        List<TopicPattern> topics = new ArrayList<>();
        while (next < tokens.size()) {
            boolean exact = accept("eq");
            String filter = value("a topic");
            if (!TopicPattern.isFilter(filter)) {
                throw error(TopicPattern.ALLOWED + ", instead of '" + filter + "'");
            }
            topics.add(pattern(filter, exact && TopicFilters.hasWildcard(filter), allow));
            if (next < tokens.size()) {
                if (!tokens.get(next).isComma()) {
                    throw error("a comma between topics, and quotes around a topic with spaces, before '"
                            + tokens.get(next).text + "'");
                }
                next++;
                if (next == tokens.size()) {
                    throw error("a topic after the last comma; in YAML, put a rule with # into single quotes");
                }
            }
        }
        return topics;
    }

    private TopicPattern pattern(String filter, boolean exact, boolean allow) {
        try {
            boolean placeholders = false;
            for (String level : filter.split("/", -1)) {
                placeholders |= LevelTemplate.of(level) != null;
            }
            if (exact && placeholders) {
                throw error("no placeholders after 'eq'");
            }
            return new TopicPattern(filter, placeholders, exact, !allow && TopicPattern.beginsWithWildcard(filter));
        } catch (IllegalArgumentException unknown) {
            throw error(String.valueOf(unknown.getMessage()));
        }
    }

    private boolean accept(String keyword) {
        boolean taken = next < tokens.size()
                && !tokens.get(next).quoted
                && tokens.get(next).text.equalsIgnoreCase(keyword);
        next += taken ? 1 : 0;
        return taken;
    }

    private String value(String what) {
        @Nullable Token token = next < tokens.size() ? tokens.get(next) : null;
        if (token == null || token.isComma() || token.text.isEmpty()) {
            throw error(what + (next == 0 ? "" : " after '" + tokens.get(next - 1).text + "'"));
        }
        next++;
        return token.text;
    }

    private ConfigurationException error(String allowed) {
        return new ConfigurationException(location + ": '" + text + "' is not allowed; expected " + allowed);
    }
}
