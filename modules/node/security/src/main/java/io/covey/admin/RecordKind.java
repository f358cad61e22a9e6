package io.covey.admin;

import io.covey.bucket.model.AdminRecords;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The kinds of administrative records. The names are stored, so they must not change. */
public enum RecordKind {
    USER,
    ROLE,
    BAN,
    TOKEN,
    SETTING,
    AUDIT,
    IDENTITY,
    LOCK,
    /** Names spread users that are changing, so that nodes read them again. */
    NOTICE;

    private static final RecordKind[] ALL = values();

    private final String prefix = AdminRecords.PREFIX + name().toLowerCase(Locale.ROOT) + "/";

    String topicOf(String key) {
        return prefix + key;
    }

    String keyOf(String topic) {
        return topic.substring(prefix.length());
    }

    /** Returns the kind of a record's topic, or null for a kind that a newer release has stored. */
    static @Nullable RecordKind of(String topic) {
        for (RecordKind kind : ALL) {
            if (topic.startsWith(kind.prefix)) {
                return kind;
            }
        }
        return null;
    }
}
