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
    public static AclSyntax of(List<String> lines) {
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
    public static String adviceForGroup(
            @Nullable AclFileListing file, @Nullable String user, String clientId, String shareName) {
        return file == null
                ? COVEY.groupAdvice("", user, clientId, shareName)
                : file.syntax().groupAdvice(file.path(), user, clientId, shareName);
    }

    /** Describes the lines of a file in this format that let a client join a group, or without a path, the command. */
    public String groupAdvice(String path, @Nullable String user, String clientId, String shareName) {
        String filter = "$share/" + plain(shareName, "NAME") + "/#";
        String kind = user == null ? "client" : "user";
        String name = user == null ? plain(clientId, "CLIENT-ID") : plain(user, "USER");
        String rule = "allow " + kind + " " + word(name) + " subscribe " + word(filter);
        if (path.isEmpty()) {
            return "run covey acl add '" + rule + "'";
        }
        String atStart = "' as the first line of " + path;
        return switch (this) {
            case COVEY -> "add '" + rule + atStart;
            case EMQX ->
                "add '{allow, {" + (user == null ? "clientid" : "username") + ", \"" + name + "\"}, subscribe, [\""
                        + filter + "\"]}." + atStart;
            case MOSQUITTO ->
                user == null
                        ? "add 'topic read " + filter + atStart
                        : "add 'user " + name + "' and 'topic read " + filter + "' as the last two lines of " + path;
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
