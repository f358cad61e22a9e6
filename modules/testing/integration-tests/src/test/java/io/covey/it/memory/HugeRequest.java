package io.covey.it.memory;

import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** A shape of REST request whose body can have any number of items. */
@NullMarked
enum HugeRequest {
    BATCH(
            "POST /publish/batch",
            4,
            "{\"messages\":[",
            "{\"topic\":\"@\",\"qos\":1,\"retain\":true,\"payload\":\"~\"}",
            ",",
            "]}"),
    EMPTY_OBJECTS("POST /publish/batch", 4, "{\"messages\":[", "{}", ",", "]}"),
    NUMBERS("POST /publish", 4, "{\"topic\":\"a\",\"payload\":[", "[1.5]", ",", "]}"),
    UNKNOWN_FIELDS("POST /bans", 4, "{", "\"@\":\"~\"", ",", "}"),
    PASSWORD_FILE("POST /users/import", 19, "{\"passwordFile\":\"", "@~:" + Parts.HASH, "\\n", "\"}"),
    USERS_AS_CSV("POST /users/import", 19, "{\"passwordFile\":\"user_id,rules\\n", "@,allow @~", "\\n", "\"}"),
    USERS_AS_YAML(
            "POST /users/import", 19, "{\"passwordFile\":\"users:\\n", "- {name: @, rules: [allow @~]}", "\\n", "\"}"),
    YAML_VALUES("POST /users/import", 19, "{\"passwordFile\":\"users:\\n- name: a\\n  roles: [", "a~", ",", "]\"}"),
    SESSIONS(
            "POST /sessions/import",
            19,
            "{\"defaults\":{\"subscriptions\":[\"${clientid}/~\"]},\"file\":\"",
            "@",
            "\\n",
            "\"}"),
    SESSIONS_AS_CSV(
            "POST /sessions/import",
            19,
            "{\"defaults\":{\"subscriptions\":[" + Parts.MANY_FILTERS + "]},\"file\":\"client_id,subscriptions\\n",
            "@,@~",
            "\\n",
            "\"}"),
    BANS("POST /import", 32, "{\"bans\":[", "{\"type\":\"client\",\"value\":\"@~\"}", ",", "]}"),
    ROLES("POST /import", 32, "{\"roles\":{", "\"@\":[\"allow @~\"]", ",", "}}"),
    ACL("PATCH /configuration", 4, "{\"access.rules\":\"allow #;", "allow @/+/a/b/c/d/~", ";", "\"}"),
    ACL_PREVIEW("POST /preview?seconds=1", 4, "{\"settings\":{\"access.rules\":\"", "allow @/+/a/b/c/d/~", ";", "\"}}"),
    SINKS(
            "PATCH /configuration",
            4,
            "{",
            "\"sinks.@.type\":\"republish\",\"sinks.@.topics\":\"@~\",\"sinks.@.topic\":\"b\"",
            ",",
            "}"),
    BRIDGE_RULES(
            "PATCH /configuration",
            4,
            "{\"bridges.@.enabled\":false,\"bridges.@.address\":\"127.0.0.1\",\"bridges.@.topics\":\"",
            "@/~/# both",
            ";",
            "\"}"),
    GROUPS("PATCH /configuration", 4, "{", "\"groups.@.filter\":\"@~\"", ",", "}"),
    TENANTS("PATCH /configuration", 4, "{", "\"tenants.@.connections\":1", ",", "}"),
    VALIDATIONS(
            "PATCH /configuration",
            4,
            "{",
            "\"validations.@.topics\":\"@\",\"validations.@.condition\":\"topic <> '~'\"",
            ",",
            "}"),
    RULE(
            "POST /rules/test",
            4,
            "{\"topic\":\"a\",\"sql\":\"SELECT ",
            "1+1+1+1+1+1+1+1 AS a~",
            ",",
            " FROM \\\"a\\\"\"}");

    final String method;
    final String path;
    final int bytesMax;
    private final String start;
    private final String item;
    private final String separator;
    private final String end;

    private static final class Parts {
        static final String HASH = "$7$1$" + "A".repeat(16) + "$" + "A".repeat(86) + "==";
        static final String MANY_FILTERS = IntStream.range(0, 99)
                .mapToObj(i -> "\"${clientid}/" + i + "\"")
                .collect(Collectors.joining(","));
    }

    /** In the texts, {@code @} stands for a new name, and {@code ~} for padding. */
    HugeRequest(String request, int mebibytesMax, String start, String item, String separator, String end) {
        method = request.substring(0, request.indexOf(' '));
        path = "/api/v1" + request.substring(method.length() + 1);
        bytesMax = mebibytesMax << 20;
        this.start = start;
        this.item = item;
        this.separator = separator;
        this.end = end;
    }

    /** Returns a body of nearly this size, or with one item. */
    String body(int bytes, String padding, Supplier<String> names) {
        UnaryOperator<String> fill = text -> text.replace("@", names.get()).replace("~", padding);
        StringBuilder body = new StringBuilder(fill.apply(start)).append(fill.apply(item));
        for (String next = separator + fill.apply(item);
                body.length() + next.length() + end.length() <= bytes;
                next = separator + fill.apply(item)) {
            body.append(next);
        }
        return body.append(end).toString();
    }
}
