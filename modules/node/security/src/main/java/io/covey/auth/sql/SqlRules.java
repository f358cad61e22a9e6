package io.covey.auth.sql;

import io.covey.access.ClientIdentity;
import io.covey.access.JsonObjects;
import io.covey.auth.provider.AclAttribute;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts a user's ACL rules from the database to the JSON format that tokens use. Invalid values are passed through
 * unchanged, so that the access control denies everything and logs the reason.
 */
final class SqlRules {
    /** The columns of the user row that this class reads. */
    static final Set<String> COLUMNS = Set.of("is_superuser", "acl", "publish_acl", "subscribe_acl");

    private static final Map<String, Object> NOTHING_ELSE =
            Map.of("permission", "deny", "action", "all", "topics", List.of("#"));
    private static final Pattern COMMA = Pattern.compile("\\s*,\\s*");

    private SqlRules() {}

    /** Returns the rules in a user's row, or null if there are none. */
    static @Nullable String ofUser(SqlRow user) {
        if (user.isTrue("is_superuser")) {
            return ClientIdentity.SUPERUSER_ACL;
        }
        String acl = user.text("acl");
        if (acl != null && !acl.isBlank() && !acl.strip().equals("null")) {
            return raw(acl);
        }
        boolean hasTopics = user.names().contains("publish_acl") || user.names().contains("subscribe_acl");
        return hasTopics ? ofTopics(user) : null;
    }

    /** Converts VerneMQ's format: one list of allowed patterns each for publish and subscribe. */
    private static String ofTopics(SqlRow user) {
        List<Object> rules = new ArrayList<>();
        for (String action : List.of("publish", "subscribe")) {
            String topics = user.text(action + "_acl");
            if (topics != null && !topics.isBlank()) {
                try {
                    for (Object each : list(JsonObjects.parse(raw(topics)).get(ClientIdentity.ACL))) {
                        rules.add(each instanceof Map<?, ?> fields ? ofTopic(fields, action) : String.valueOf(each));
                    }
                } catch (ParseException malformed) {
                    return raw(topics);
                }
            }
        }
        rules.add(NOTHING_ELSE);
        return AclAttribute.object(rules);
    }

    private static Map<String, Object> ofTopic(Map<?, ?> fields, String action) {
        Map<String, Object> rule = new LinkedHashMap<>(Map.of("permission", "allow", "action", action));
        fields.forEach((name, value) -> {
            switch (String.valueOf(name)) {
                case "pattern" -> rule.put("topic", value);
                case "max_qos" ->
                    rule.put(
                            "qos",
                            value instanceof Number most
                                    ? IntStream.rangeClosed(0, Math.min(most.intValue(), 2))
                                            .boxed()
                                            .toList()
                                    : String.valueOf(value));
                case "allowed_retain" -> {
                    if (!Boolean.TRUE.equals(value)) {
                        rule.put("retain", false);
                    }
                }
                default -> rule.put(String.valueOf(name), String.valueOf(value));
            }
        });
        return rule;
    }

    /** Converts EMQX's format: one row per rule. */
    static String ofRows(List<SqlRow> rows) {
        List<Object> rules = new ArrayList<>();
        for (SqlRow row : rows) {
            Map<String, Object> rule = new LinkedHashMap<>();
            for (String name : List.of("permission", "action", "topic")) {
                rule.put(name, Objects.requireNonNullElse(row.text(name), ""));
            }
            String qos = row.text("qos");
            if (qos != null) {
                rule.put("qos", COMMA.splitAsStream(qos.strip()).toList());
            }
            if (row.values().containsKey("retain") && !"all".equals(row.text("retain"))) {
                boolean valid = row.isTrue("retain") || row.isFalse("retain");
                rule.put("retain", valid ? row.isTrue("retain") : String.valueOf(row.text("retain")));
            }
            rules.add(rule);
        }
        return AclAttribute.object(rules);
    }

    private static List<?> list(@Nullable Object value) {
        return value instanceof List<?> list ? list : List.of(String.valueOf(value));
    }

    private static String raw(String acl) {
        return "{\"" + ClientIdentity.ACL + "\":" + acl + "}";
    }
}
