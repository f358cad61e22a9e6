package io.covey.deadletter;

import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.bucket.model.SessionKind;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Identifies a dead-letter queue. Its string form, such as {@code sinks.archive}, is the name that operators use. */
public record DeadLetterQueueId(Owner owner, String name) {
    /** The queue of the messages that validations have rejected. */
    public static final DeadLetterQueueId INVALID_MESSAGES = Owner.INVALID.named("messages");

    private static final String SUFFIX = "/dead-letters";

    /** What has dead letters. A prefix that extends another is declared first. */
    public enum Owner {
        SOURCES(SessionKind.SINK_QUEUE, "$source/"),
        /** The client id has the group's filter in place of its name. */
        GROUPS(SessionKind.SINK_QUEUE, "$group:"),
        /** The backlog of an ended group, and the interrupted jobs of any group. The name is the group's filter. */
        BACKLOGS(SessionKind.SINK_QUEUE, "$backlog:"),
        /** Has only {@link #INVALID_MESSAGES}. */
        INVALID(SessionKind.SINK_QUEUE, "$invalid/"),
        /** The messages that the ACL has denied to one user. The name is that user, with the prefix of its tenant. */
        DENIED(SessionKind.SINK_QUEUE, DeniedQueue.NAME_PREFIX),
        SINKS(SessionKind.SINK_QUEUE, ""),
        BRIDGES(SessionKind.BRIDGE, "");

        private final String prefix;

        Owner(SessionKind kind, String prefix) {
            this.prefix = kind.clientId(prefix);
        }

        public DeadLetterQueueId named(String name) {
            return new DeadLetterQueueId(this, name);
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Parses the result of {@link #toString}. Returns null for another text. */
    public static @Nullable DeadLetterQueueId parse(String text) {
        for (Owner owner : Owner.values()) {
            if (text.startsWith(owner.label() + ".")) {
                return owner.named(text.substring(owner.label().length() + 1));
            }
        }
        return null;
    }

    /** Parses the result of {@link #clientId}. Returns null for another session. */
    public static @Nullable DeadLetterQueueId ofClientId(String clientId) {
        int end = clientId.length() - SUFFIX.length();
        for (Owner owner : Owner.values()) {
            if (clientId.startsWith(owner.prefix) && clientId.endsWith(SUFFIX) && end >= owner.prefix.length()) {
                return owner.named(clientId.substring(owner.prefix.length(), end));
            }
        }
        return null;
    }

    /** Returns the client id of the session that stores the letters. */
    public String clientId() {
        return owner.prefix + name + SUFFIX;
    }

    /** Describes where a replay sends a letter that names no receivers itself. */
    String receivers() {
        return switch (owner) {
            case SOURCES, INVALID, DENIED -> "all subscribers";
            case GROUPS, BACKLOGS -> name;
            case SINKS, BRIDGES -> toString();
        };
    }

    @Override
    public String toString() {
        return owner.label() + "." + name;
    }
}
