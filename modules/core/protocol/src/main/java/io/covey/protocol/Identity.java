package io.covey.protocol;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Who a client is. Authentication creates it, and rules, events, validations, traces and listings read it.
 *
 * @param user the user that authentication has established, or the empty string for an anonymous client. It is the
 *     claimed name if the client was refused before that, or if the broker has no authentication method
 * @param claimedUser the User Name in CONNECT, or the empty string
 * @param attributes the values that authentication has attached, such as the claims of a token
 * @param method the authentication method that has accepted or refused the client, or the empty string if none has
 */
public record Identity(String user, String claimedUser, Map<String, String> attributes, String method) {
    /** An anonymous client without a User Name, or the broker itself. */
    public static final Identity NONE = new Identity("", "", Map.of(), "");

    /** Separates the fields of {@link #encode}. An MQTT string cannot contain it. */
    private static final String SEPARATOR = "\0";

    /** Returns the identity of a client whose User Name nothing has checked. */
    public static Identity unverified(String userName) {
        return userName.isEmpty() ? NONE : new Identity(userName, userName, Map.of(), "");
    }

    /** Returns the user if credentials prove it, or else the empty string. Use it for decisions about a client. */
    public String verifiedUser() {
        return method.isEmpty() ? "" : user;
    }

    /** Returns whether {@link #user} is all that {@link #encode} has to store. */
    public boolean isPlain() {
        return attributes.isEmpty() && claimedUser.equals(user);
    }

    /** Returns the stored form, without the method. That of a plain identity is its user name. */
    public String encode() {
        return isPlain() ? field(user) : allFields();
    }

    /** Like {@link #encode}, but {@link #decode} also restores whether the user is verified. */
    public String encodeWithMethod() {
        return method.isEmpty() ? encode() : allFields() + SEPARATOR + field(method);
    }

    private String allFields() {
        List<String> fields = new ArrayList<>(List.of(field(user), field(claimedUser)));
        new TreeMap<>(attributes).forEach((name, value) -> fields.addAll(List.of(field(name), field(value))));
        return String.join(SEPARATOR, fields);
    }

    private static String field(String text) {
        return text.replace('\0', '\uFFFD');
    }

    /** Reads the result of {@link #encode}. */
    public static Identity decode(String stored) {
        if (!stored.contains(SEPARATOR)) {
            return unverified(stored);
        }
        String[] fields = stored.split(SEPARATOR, -1);
        Map<String, String> attributes = new HashMap<>();
        for (int i = 2; i + 1 < fields.length; i += 2) {
            attributes.put(fields[i], fields[i + 1]);
        }
        return new Identity(
                fields[0], fields[1], Map.copyOf(attributes), fields.length % 2 == 0 ? "" : fields[fields.length - 1]);
    }
}
