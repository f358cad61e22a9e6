package io.covey.access;

import io.covey.config.TextFile;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The formats of an ACL file. Advice must use the format of the operator's file, because a line in another makes it invalid. */
public enum AclSyntax {
    COVEY,
    MOSQUITTO,
    EMQX;

    /** The names that need no escaping in any format, or in a shell's single quotes. */
    private static final Pattern PLAIN_NAME = Pattern.compile("(?!\\s)[^\"'\\\\%$;\\p{Cc}]{1,128}(?<!\\s)");

    /** Returns the format of a file, which its first rule determines. */
    static AclSyntax of(List<String> lines) {
        String first = lines.stream()
                .map(TextFile::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .findFirst()
                .orElse("");
        if (MosquittoRules.isLine(first)) {
            return MOSQUITTO;
        }
        return EmqxRules.isLine(first) ? EMQX : COVEY;
    }

    /**
     * Describes how to let a client join a Shared Subscription group.
     *
     * @param file the ACL file that applies to the client, or null
     * @param user null for an anonymous client
     */
    public static String groupAdvice(
            @Nullable AclFileListing file, @Nullable String user, String clientId, String shareName) {
        String filter = "$share/" + plain(shareName, "NAME") + "/#";
        String kind = user == null ? "client" : "user";
        String name = user == null ? plain(clientId, "CLIENT-ID") : plain(user, "USER");
        String rule = "allow " + kind + " " + word(name) + " subscribe " + word(filter);
        if (file == null) {
            return "run covey acl add '" + rule + "'";
        }
        String atStart = "' as the first line of " + file.path();
        return switch (file.syntax()) {
            case COVEY -> "add '" + rule + atStart;
            case EMQX ->
                "add '{allow, {" + (user == null ? "clientid" : "username") + ", \"" + name + "\"}, subscribe, [\""
                        + filter + "\"]}." + atStart;
            case MOSQUITTO ->
                user == null
                        ? "add 'topic read " + filter + atStart
                        : "add 'user " + name + "' and 'topic read " + filter + "' as the last two lines of "
                                + file.path();
        };
    }

    private static String plain(String name, String placeholder) {
        return PLAIN_NAME.matcher(name).matches() ? name : placeholder;
    }

    /** The word matching would start a regular expression. */
    private static String word(String text) {
        return text.matches("[\\w$/#.:@-]+") && !text.equalsIgnoreCase("matching") ? text : '"' + text + '"';
    }
}
