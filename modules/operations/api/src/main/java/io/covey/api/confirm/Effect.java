package io.covey.api.confirm;

import io.covey.api.binding.Doc;
import io.covey.api.binding.OmitIfNull;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a destructive request would remove, or has removed. */
@Doc("what a dry run has found, or what this request has removed")
public record Effect(
        @Doc(
                "the numbers by kind: clients, sessions, messages, retained, delayed, deadLetters, history, withheld, groups, users, roles, tokens or records")
        Map<String, Long> counts,

        @Doc("after a dry run, the value of the parameter confirm; absent if a partition did not respond")
        @OmitIfNull
        @Nullable
        String confirm,

        @Doc(
                "after a slice of a confirmed request, the value of confirm that continues it within 5 minutes; absent after the last slice")
        @OmitIfNull
        @Nullable
        String next) {

    /** How long {@link #next} is valid. */
    public static final int NEXT_VALID_MINUTES = 5;

    public static final String CLIENTS = "clients";
    public static final String SESSIONS = "sessions";
    public static final String MESSAGES = "messages";
    public static final String RETAINED = "retained";
    public static final String DELAYED = "delayed";
    public static final String DEAD_LETTERS = "deadLetters";
    public static final String HISTORY = "history";
    public static final String WITHHELD = "withheld";
    public static final String GROUPS = "groups";
    public static final String USERS = "users";
    public static final String ROLES = "roles";
    public static final String TOKENS = "tokens";

    /** What the deletion of a tenant has removed, which buckets do not count by kind. */
    public static final String RECORDS = "records";

    /** Returns the number of one kind. */
    public long count(String kind) {
        return counts.getOrDefault(kind, 0L);
    }

    /** Describes numbers by kind, as in {@code 2 sessions, 1 message}. */
    public static String describe(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .map(each -> describe(each.getKey(), each.getValue()))
                .collect(Collectors.joining(", "));
    }

    /** Describes the number of one kind. */
    public static String describe(String kind, long count) {
        String plural = switch (kind) {
            case RETAINED, DELAYED, HISTORY, WITHHELD -> kind + " messages";
            case DEAD_LETTERS -> "dead letters";
            default -> kind;
        };
        return count + " " + (count == 1 ? plural.substring(0, plural.length() - 1) : plural);
    }
}
