package io.covey.auth;

import io.covey.access.CertificateAttributes;
import io.covey.access.ClientIdentity;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.protocol.topic.Namespace;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Derives the names under which a client owns sessions and groups. Buckets store them, so their forms must not change.
 * Each source has its own prefix, because a client may be able to choose its user name.
 *
 * @param bindsSessions whether a session can be opened only by its owner
 * @param attribute the attribute that identifies the owner instead of the user name, or the empty string
 */
record OwnerNames(boolean bindsSessions, String attribute) {
    static final String ATTRIBUTE = "$attribute/";
    private static final String USER = "$user/";
    private static final Pattern PREFIXED = Pattern.compile("\\$(user|attribute|certificate|role)/");

    static OwnerNames of(Configuration configuration) {
        return new OwnerNames(configuration.get(AuthKeys.BIND_SESSIONS), configuration.get(AuthKeys.SESSION_OWNER));
    }

    /** Returns the names that a client has proved, starting with the one that its session is bound to. */
    List<String> ofSession(ClientIdentity client, @Nullable X509Certificate certificate) {
        List<String> names = new ArrayList<>(1);
        addAttribute(client, names);
        addUser(client, Namespace.GLOBAL, names); // the client id has the tenant
        String commonName = CertificateAttributes.ofSubject(certificate).get("cn");
        if (commonName != null) {
            names.add("$certificate/" + commonName);
        }
        return List.copyOf(names);
    }

    /**
     * Returns the names with which a client joins groups, starting with its user. All anonymous clients have the same.
     *
     * @param sessionNames the result of {@link #ofSession}
     */
    List<String> ofGroups(ClientIdentity client, Namespace namespace, List<String> sessionNames, List<String> roles) {
        List<String> names = new ArrayList<>();
        addUser(client, namespace, names);
        if (names.isEmpty()) { // different users may share a certificate, so it counts only without a user
            names.add(sessionNames.isEmpty() ? "" : sessionNames.get(0));
        } else {
            addAttribute(client, names);
        }
        roles.forEach(role -> names.add("$role/" + role));
        return names;
    }

    /** Returns the name under which a user owns sessions, or the empty string for none. */
    static String ofUser(String userName) {
        List<String> names = new ArrayList<>(1);
        addUser(new ClientIdentity("", userName, "", Map.of()), Namespace.GLOBAL, names);
        return names.isEmpty() ? "" : names.getFirst();
    }

    /** Returns the user that a session's owner stands for, or null if it is none or has another kind of name. */
    static @Nullable String userOf(@Nullable String owner) {
        if (owner == null || !PREFIXED.matcher(owner).lookingAt()) {
            return owner;
        }
        return owner.startsWith(USER) ? owner.substring(USER.length()) : null;
    }

    private static void addUser(ClientIdentity client, Namespace namespace, List<String> names) {
        String user = client.userName();
        if (user != null && !user.isEmpty()) {
            boolean imitates = user.startsWith("$") && PREFIXED.matcher(user).lookingAt();
            names.add(namespace.id(imitates ? USER + user : user));
        }
    }

    private void addAttribute(ClientIdentity client, List<String> names) {
        String value = attribute.isEmpty() ? null : client.attributes().get(attribute);
        if (value != null && !value.isEmpty()) {
            names.add(ATTRIBUTE + value);
        }
    }
}
