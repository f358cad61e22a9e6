package io.covey.cli.mosquitto;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the ACLs of dynamic security roles to Covey's rules. The plugin has separate lists for subscribing and for
 * receiving, and Covey has one, so the rules allow only what both lists allow.
 */
final class DynamicSecurityRules {
    private static final String SEND = "publishClientSend";
    private static final String RECEIVE = "publishClientReceive";
    private static final String LITERAL = "subscribeLiteral";
    private static final String PATTERN = "subscribePattern";
    private static final List<String> TYPES =
            List.of(SEND, RECEIVE, LITERAL, PATTERN, "unsubscribeLiteral", "unsubscribePattern");

    private final JsonObject defaults;
    private final Path file;
    private final ImportResult result;
    private final Set<String> reported = new LinkedHashSet<>();

    private record Entry(String type, String topic, boolean allow, int priority) {}

    /** @param defaults the file's {@code defaultACLAccess} */
    DynamicSecurityRules(JsonObject defaults, Path file, ImportResult result) {
        this.defaults = defaults;
        this.file = file;
        this.result = result;
        if (Boolean.FALSE.equals(defaults.getBoolean("unsubscribe"))) {
            rejectUnsubscribeDenial();
        }
    }

    private void rejectUnsubscribeDenial() {
        if (reported.add("unsubscribe")) {
            result.errors.add(file + ": Covey cannot deny UNSUBSCRIBE; allow it in a copy of the file");
        }
    }

    /**
     * Returns the rules of one client.
     *
     * @param condition the part of a rule that selects the client, with a final space; empty for all clients
     * @param roles the client's roles, in the order in which the plugin checks them
     */
    List<String> translate(String condition, List<JsonObject> roles) {
        Set<String> rules = new LinkedHashSet<>();
        for (Entry send : entries(roles, SEND, SEND)) {
            rules.add(rule(send.allow, condition + "publish", send.topic));
        }
        List<Entry> receive = entries(roles, RECEIVE, RECEIVE);
        receive.stream()
                .filter(entry -> !entry.allow)
                .forEach(entry -> rules.add(rule(false, condition + "subscribe", entry.topic)));
        for (Entry subscribe : entries(roles, "subscribe", LITERAL, PATTERN)) {
            boolean literal = subscribe.type.equals(LITERAL);
            String action = condition + (literal ? "subscribe eq" : "subscribe");
            if (!subscribe.allow) {
                rules.add(rule(false, action, subscribe.topic));
                continue;
            }
            receive.stream()
                    .filter(Entry::allow)
                    .flatMap(entry -> intersection(subscribe.topic, entry.topic).stream())
                    .filter(topic -> !literal || topic.equals(subscribe.topic))
                    .forEach(topic -> rules.add(rule(true, action, topic)));
        }
        return List.copyOf(rules);
    }

    private static String rule(boolean allow, String action, String topic) {
        return (allow ? "allow " : "deny ") + action + " \"" + topic + "\"";
    }

    /** Returns the entries of these types in the plugin's order, followed by the default access if that allows. */
    private List<Entry> entries(List<JsonObject> roles, String defaultName, String... types) {
        List<Entry> entries = new ArrayList<>();
        for (JsonObject role : roles) {
            List<Entry> all = DynamicSecurityImport.objects(role, "acls").stream()
                    .map(this::entry)
                    .sorted(Comparator.comparingInt(Entry::priority).reversed().thenComparing(Entry::allow))
                    .toList();
            for (String type : types) {
                all.stream().filter(entry -> entry.type.equals(type)).forEach(entries::add);
            }
        }
        if (Boolean.TRUE.equals(defaults.getBoolean(defaultName))) {
            entries.add(new Entry(defaultName, "#", true, 0));
            if (!defaultName.equals(SEND)) {
                entries.add(new Entry(defaultName, "$SYS/#", true, 0));
            }
        }
        return entries;
    }

    private Entry entry(JsonObject acl) {
        String given = acl.getString("acltype");
        String type = TYPES.stream()
                .filter(known -> known.equalsIgnoreCase(given))
                .findFirst()
                .orElseThrow(() -> new ConfigurationException(
                        file + ": the acltype '" + given + "' is not allowed; expected " + String.join(", ", TYPES)));
        String topic = acl.getString("topic");
        if (topic == null || topic.matches("(?s).*([\"\\p{Cntrl}]|[$%]\\{|[^/]%[cu]|%[cu][^/]).*")) {
            throw new ConfigurationException(file + ": the ACL topic '" + topic + "' is not allowed; expected one"
                    + " without quotes and control characters, and with %c or %u only as a whole level");
        }
        if (topic.matches(".*%[cu].*") && reported.add("placeholders")) {
            result.warnings.add(file + ": %c and %u are placeholders, as in Mosquitto 2.1; 2.0 reads them literally");
        }
        boolean allow = Boolean.TRUE.equals(acl.getBoolean("allow"));
        if (!allow && type.startsWith("unsubscribe")) {
            rejectUnsubscribeDenial();
        }
        return new Entry(type, topic, allow, DynamicSecurityImport.priority(acl, 0));
    }

    /** Returns the filter of the topics that match both filters, if there are any. */
    private static Optional<String> intersection(String first, String second) {
        if (first.startsWith("$") != second.startsWith("$")) {
            return Optional.empty(); // [MQTT-4.7.2-1]
        }
        List<String> one = List.of(first.split("/", -1));
        List<String> other = List.of(second.split("/", -1));
        List<String> levels = new ArrayList<>();
        for (int i = 0; i < Math.max(one.size(), other.size()); i++) {
            boolean oneIsOpen = i < one.size() && one.get(i).equals("#");
            if (oneIsOpen || (i < other.size() && other.get(i).equals("#"))) {
                List<String> rest = oneIsOpen ? other : one;
                levels.addAll(rest.subList(i, rest.size()));
                break;
            }
            if (i >= one.size() || i >= other.size()) {
                return Optional.empty();
            }
            if (!one.get(i).equals("+")
                    && !other.get(i).equals("+")
                    && !one.get(i).equals(other.get(i))) {
                return Optional.empty();
            }
            levels.add(one.get(i).equals("+") ? other.get(i) : one.get(i));
        }
        return Optional.of(String.join("/", levels));
    }
}
