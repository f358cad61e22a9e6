package io.covey.access;

import io.covey.access.RuleTree.Entry;
import io.covey.config.ConfigurationException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Parses per-client rules from the {@code acl} field of a token or an HTTP response. Supports both of EMQX's JSON
 * formats: a list of rules, and the older lists of topics. Per-client rules take precedence over the configured rules.
 *
 * <p>If the rules cannot be parsed, the client is denied everything and the reason is logged.
 */
final class ClientAclParser {
    private static final RuleLocation PLACE = new RuleLocation("the per-client acl", 0, "");

    /**
     * The supported fields of a rule. Other EMQX conditions are rejected, because ignoring one would widen the rule.
     */
    private static final List<String> FIELDS =
            List.of("permission", "action", "topic", "topics", "qos", "retain", "ipaddr");

    private static final Map<String, String> ACTIONS = Map.of("pub", "publish", "sub", "subscribe");
    private static final Map<String, String> FLAGS = Map.of("0", "false", "1", "true");

    /** The rules of a stored user precede those from a token, a database or a service. */
    private static final int STORED_ORDER = Integer.MIN_VALUE / 2;

    private ClientAclParser() {}

    /** Parses the rules in a JSON object. Returns null if it has no {@code acl} field. */
    static @Nullable RuleTree of(String json, ClientIdentity client) {
        try {
            Map<String, Object> fields = JsonObjects.parse(json);
            if (fields.size() == 1 && fields.get(ClientIdentity.PLUGIN_RULES) instanceof List<?> lines) {
                return tree(
                        lines.stream().map(line -> parse(String.valueOf(line))).toList(), client);
            }
            Object acl = fields.get(ClientIdentity.ACL);
            return acl == null ? null : tree(rules(acl), client);
        } catch (ParseException | ConfigurationException error) {
            String why = String.valueOf(error.getMessage());
            return tree(
                    List.of(new Rule(
                            new RuleLocation(PLACE + " cannot be used", 0, ""),
                            why,
                            false,
                            ClientMatcher.ANYBODY,
                            Operation.ALL,
                            List.of(new TopicPattern("#", false, false, true)),
                            false)),
                    client);
        }
    }

    /** Parses the attribute {@link ClientIdentity#RULES}, whose rules were validated when they were stored. */
    static RuleTree ofStored(String lines, ClientIdentity client) {
        List<Rule> rules = new ArrayList<>();
        lines.lines().forEach(line -> {
            int tab = line.indexOf('\t');
            rules.add(RuleParser.parse(line.substring(tab + 1), new RuleLocation(line.substring(0, tab), 0, "")));
        });
        return tree(rules, client, STORED_ORDER);
    }

    private static RuleTree tree(List<Rule> rules, ClientIdentity client) {
        return tree(rules, client, -rules.size());
    }

    private static RuleTree tree(List<Rule> rules, ClientIdentity client, int firstOrder) {
        RuleTree tree = new RuleTree();
        for (int i = 0; i < rules.size(); i++) {
            Rule rule = rules.get(i);
            for (TopicPattern topics : rule.clients().matches(client) ? rule.topics() : List.<TopicPattern>of()) {
                tree.add(new Entry(firstOrder + i, rule.operations(), rule), topics);
            }
        }
        return tree;
    }

    private static List<Rule> rules(Object acl) {
        List<Rule> rules = new ArrayList<>();
        if (acl instanceof Map<?, ?> topics) {
            addTopics(topics, "pub", "publish", rules);
            addTopics(topics, "sub", "subscribe", rules);
            addTopics(topics, "all", "", rules);
            rules.add(parse("deny all"));
        } else {
            for (Object rule : list(acl)) {
                if (!(rule instanceof Map<?, ?> fields)) {
                    throw error("a list of rules, each an object");
                }
                add(fields, rules);
            }
        }
        return rules;
    }

    /** Adds the rules for one topic list of the older format, which groups topics by the allowed action. */
    private static void addTopics(Map<?, ?> acl, String field, String action, List<Rule> rules) {
        if (acl.get(field) != null && !list(acl.get(field)).isEmpty()) {
            rules.add(parse("allow " + action + " " + topics(list(acl.get(field)))));
        }
    }

    private static void add(Map<?, ?> rule, List<Rule> rules) {
        for (Object field : rule.keySet()) {
            if (!FIELDS.contains(String.valueOf(field))) {
                throw error("no field '" + field + "', only " + String.join(", ", FIELDS));
            }
        }
        String action = normalized(rule.get("action"), ACTIONS);
        if (!List.of("publish", "subscribe", "all").contains(action)) {
            throw error("publish, subscribe or all as action");
        }
        String permission = String.valueOf(rule.get("permission"));
        if (!List.of("allow", "deny").contains(permission)) {
            throw error("allow or deny as permission");
        }
        if (rule.get("topic") == null && List.of().equals(rule.get("topics"))) {
            return; // matches nothing, as in EMQX
        }
        String address = option("address", rule.get("ipaddr"));
        String topics = topics(rule.get("topic") == null ? list(rule.get("topics")) : List.of(rule.get("topic")));
        for (String qos : qosOptions(rule.get("qos"))) {
            if (!action.equals("subscribe")) {
                boolean any = rule.get("retain") == null || rule.get("retain").equals("all");
                String retain = any ? "" : option("retain", normalized(rule.get("retain"), FLAGS));
                rules.add(parse(permission + address + " publish" + qos + retain + " " + topics));
            }
            if (!action.equals("publish")) {
                rules.add(parse(permission + address + " subscribe" + qos + " " + topics));
            }
        }
    }

    private static String normalized(@Nullable Object value, Map<String, String> aliases) {
        String text = String.valueOf(value);
        return aliases.getOrDefault(text, text);
    }

    /** Reads a level, a list of levels, or a string such as "0,1". */
    private static List<String> qosOptions(@Nullable Object qos) {
        if (qos == null) {
            return List.of("");
        }
        List<?> levels = qos instanceof String text ? List.of(text.split(",", -1)) : list(qos);
        return levels.stream()
                .map(level -> option("qos", String.valueOf(level).strip()))
                .toList();
    }

    private static String option(String name, @Nullable Object value) {
        return value == null ? "" : " " + name + " " + quoted(String.valueOf(value));
    }

    private static String topics(List<?> topics) {
        List<String> quoted = new ArrayList<>();
        for (Object topic : topics) {
            if (!(topic instanceof String text)) {
                throw error("strings as topics");
            }
            quoted.add(text.startsWith("eq ") ? "eq " + quoted(text.substring("eq ".length())) : quoted(text));
        }
        return String.join(", ", quoted);
    }

    /** Quotes a value, so that it cannot inject other parts of a rule. */
    private static String quoted(String value) {
        if (value.indexOf('"') >= 0) {
            throw error("no double quotes in values");
        }
        return '"' + value + '"';
    }

    private static List<?> list(@Nullable Object value) {
        return value instanceof List<?> list ? list : List.of(Objects.requireNonNullElse(value, ""));
    }

    private static Rule parse(String text) {
        return RuleParser.parse(text, PLACE);
    }

    private static ConfigurationException error(String allowed) {
        return new ConfigurationException("expected " + allowed);
    }
}
