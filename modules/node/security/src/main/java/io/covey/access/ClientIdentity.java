package io.covey.access;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The identity of an authenticated client.
 *
 * @param clientId the id that the client sent or the broker assigned
 * @param userName the user name, or null for an anonymous client
 * @param address the client's IP address, without the port
 * @param attributes additional named values, such as token claims
 */
public record ClientIdentity(
        String clientId, @Nullable String userName, String address, Map<String, String> attributes) {
    /** The attribute that holds per-client rules. Its value is a JSON object with a field of the same name. */
    public static final String ACL = "acl";

    /** The field that {@link #ACL} has instead if its rules are from a plugin: a list of rules in Covey's syntax. */
    public static final String PLUGIN_RULES = "pluginRules";

    /** A value of {@link #ACL} without rules. Like any value, it replaces the request to {@code access.http.url}. */
    public static final String EMPTY_ACL = "{}";

    /** The value of {@link #ACL} for a superuser. */
    public static final String SUPERUSER_ACL = """
        {"acl":[{"permission":"allow","action":"all","topics":["#","$SYS/#","$events/#","$share/#"]}]}""";

    /**
     * The attribute that holds the rules of a stored user and its roles, one per line: the rule's origin, a tab, and
     * the rule in Covey's syntax.
     */
    public static final String RULES = "\u0000rules";

    /** Returns whether ACL rules came with the client's authentication. */
    boolean hasSuppliedRules() {
        return !attributes.getOrDefault(ACL, EMPTY_ACL).equals(EMPTY_ACL);
    }
}
