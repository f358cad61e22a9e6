package io.covey.bucket.command;

import io.covey.bucket.model.UnknownFormatException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One constant per {@link Result} record, with the tag that identifies it on disk and on the wire. A tag must never
 * change or be reused.
 */
public enum ResultType {
    DONE(1),
    FENCED(2),
    QUOTA_EXCEEDED(3),
    SESSION_OPENED(4),
    SESSION_CLOSED(5),
    SUBSCRIPTIONS_CHANGED(6),
    APPENDED(7),
    DISPATCHED(8),
    QOS2_RECEIVED(9),
    QOS2_RELEASED(10),
    RETAINED_STORED(11),
    RETAINED_PAGE(12),
    ROUTE_LIST(13),
    RECONCILED(14),
    TICK_RESULT(15),
    SESSION_DESCRIBED(16),
    CONNECTED_ELSEWHERE(17),
    NODE_LIST(18),
    BOUND_TO_OTHER_USER(19),
    WITHHELD(60),
    OWNERS(210),
    RESTRICTED_SESSIONS(211),
    SINKS_APPENDED(20),
    PATHS_CHOSEN(114),
    ROUTE_PAGE(31),
    WILL_PAGE(21),
    TENANT_USAGES(116),
    PENDING_SESSIONS(23),
    DELAYED_CANCELLED(40),
    RECALLED(170),
    MESSAGE_ID_CLAIMED(41),
    TRANSFER_RESULT(64),
    REDIRECTED(65),
    SETTLED(66),
    HISTORY_COUNTED(160),
    QUEUE_SIZES(123),
    SUPERSEDED(44),
    MESSAGES_DROPPED(96),
    SESSION_LIST(97),
    SESSIONS_DELETED(98),
    TENANT_LETTERS_PURGED(121),
    USER_LETTERS_PURGED(217),
    MOVE_STARTED(122),
    UNFINISHED_FLOWS(56),
    SUBSCRIPTION_LIST(99),
    QUEUE_CONTENTS(100),
    RETAINED_PAGES(101),
    QUEUES_LOADED(102),
    QUEUE_ON_DISK(103),
    SINK_QUEUE_LIST(104),
    ADMIN_CHANGES(105),
    RANKED(106),
    SESSION_PREPARED(110),
    IMPORTED(183),
    RANKED_SLICE(115);

    /** The tag of a {@link #RETAINED_STORED} that has a shapes version. */
    public static final int STORED_WITH_SHAPES_TAG = 22;

    /** The tag of a {@link #RETAINED_STORED} result whose rejection has deleted the old value. */
    public static final int DELETED_OLD_TAG = 25;

    /** The tag of a {@link #RETAINED_PAGES} that has a version. */
    public static final int PAGES_WITH_VERSION_TAG = 55;

    /** The tag of a {@link #RECONCILED} that lists waiting sessions. */
    public static final int RECONCILED_WITH_WAITS_TAG = 24;

    /** The tag of a {@link #TENANT_USAGES} that lists shared queues. */
    public static final int USAGES_WITH_SHARED_TAG = 117;

    private static final @Nullable ResultType[] BY_TAG = new ResultType[256];

    static {
        for (ResultType type : values()) {
            register(type.tag, type);
        }
        register(USAGES_WITH_SHARED_TAG, TENANT_USAGES);
        register(STORED_WITH_SHAPES_TAG, RETAINED_STORED);
        register(DELETED_OLD_TAG, RETAINED_STORED);
        register(PAGES_WITH_VERSION_TAG, RETAINED_PAGES);
        register(RECONCILED_WITH_WAITS_TAG, RECONCILED);
    }

    private final int tag;

    ResultType(int tag) {
        this.tag = tag;
    }

    private static void register(int tag, ResultType type) {
        if (BY_TAG[tag] != null) {
            throw new IllegalStateException("duplicate result tag " + tag);
        }
        BY_TAG[tag] = type;
    }

    public int tag() {
        return tag;
    }

    /**
     * Returns the type that a serialized tag, 0 to 255, identifies.
     *
     * @throws UnknownFormatException if this release does not know the tag
     */
    public static ResultType ofTag(int tag) {
        ResultType type = BY_TAG[tag];
        if (type == null) {
            int highest =
                    Arrays.stream(values()).mapToInt(ResultType::tag).max().orElseThrow();
            throw new UnknownFormatException("a result", tag, highest);
        }
        return type;
    }
}
