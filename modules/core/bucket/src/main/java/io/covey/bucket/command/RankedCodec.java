package io.covey.bucket.command;

import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/** Serializes {@link RankedQuery}s and their items. An item has the tag of the first query that lists it. */
public final class RankedCodec {
    private static final int SESSIONS = 1;
    private static final int SUBSCRIPTIONS = 2;
    private static final int GROUPS = 3;
    private static final int OLDEST_RETAINED = 4;
    private static final int RETAINED_LEVEL = 5;
    private static final int DELAYED = 6;
    private static final int GROUP_QUEUES = 7;
    private static final int SELECTED = 8;
    private static final int DECLARED_GROUPS = 9;
    private static final int USER_DATA = 10;

    private RankedCodec() {}

    static void writeQuery(ByteWriter out, RankedQuery<?> query) {
        if (query instanceof RankedQuery.Sessions sessions) {
            sessions.filter().write(out.u8(SESSIONS));
            out.u8(sessions.key().ordinal()).bool(sessions.descending());
        } else if (query instanceof RankedQuery.Subscriptions subscriptions) {
            out.u8(SUBSCRIPTIONS).string(subscriptions.filterPart()).string(subscriptions.clientIdPart());
        } else if (query instanceof RankedQuery.Selected selected) {
            selected.selection().write(out.u8(SELECTED));
            out.u8(selected.sortOrder().ordinal());
        } else if (query instanceof DelayedQuery delayed) {
            delayed.write(out.u8(DELAYED));
        } else if (query instanceof GroupQueuesQuery group) {
            out.u8(GROUP_QUEUES).string(group.filter()).string(group.topic());
        } else if (query instanceof UserDataQuery data) {
            data.write(out.u8(USER_DATA));
        } else if (query instanceof DeclaredGroupsQuery) {
            out.u8(DECLARED_GROUPS);
        } else if (query instanceof RankedQuery.Groups groups) {
            out.u8(GROUPS).string(groups.filterPart());
        } else if (query instanceof RankedQuery.OldestRetained oldest) {
            out.u8(OLDEST_RETAINED)
                    .string(oldest.filter())
                    .string(oldest.topicPart())
                    .i64(oldest.untilMillis());
        } else {
            RankedQuery.RetainedLevel level = (RankedQuery.RetainedLevel) query;
            out.u8(RETAINED_LEVEL).string(level.prefix()).string(level.from());
        }
    }

    static RankedQuery<?> readQuery(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case SESSIONS ->
                new RankedQuery.Sessions(SessionFilter.read(in), RankedQuery.SessionKey.values()[in.u8()], in.bool());
            case SUBSCRIPTIONS -> new RankedQuery.Subscriptions(in.string(), in.string());
            case GROUPS -> new RankedQuery.Groups(in.string());
            case OLDEST_RETAINED -> new RankedQuery.OldestRetained(in.string(), in.string(), in.i64());
            case RETAINED_LEVEL -> new RankedQuery.RetainedLevel(in.string(), in.string());
            case DELAYED -> DelayedQuery.read(in);
            case GROUP_QUEUES -> new GroupQueuesQuery(in.string(), in.string());
            case SELECTED ->
                new RankedQuery.Selected(SessionSelection.read(in), MaintenanceCommand.SortOrder.of(in.u8()));
            case DECLARED_GROUPS -> new DeclaredGroupsQuery();
            case USER_DATA -> UserDataQuery.read(in);
            default -> throw new UnknownFormatException("a query", tag, USER_DATA);
        };
    }

    public static void writeItem(ByteWriter out, Object item) {
        if (item instanceof Result.SessionSummary session) {
            session.write(out.u8(SESSIONS));
        } else if (item instanceof Result.MatchingSubscription subscription) {
            subscription.write(out.u8(SUBSCRIPTIONS));
        } else if (item instanceof DelayedQuery.Item delayed) {
            delayed.write(out.u8(DELAYED));
        } else if (item instanceof GroupQueuesQuery.Queue queue) {
            queue.write(out.u8(GROUP_QUEUES));
        } else if (item instanceof UserDataQuery.Item data) {
            data.write(out.u8(USER_DATA));
        } else if (item instanceof DeclaredGroupsQuery.Item declared) {
            declared.write(out.u8(DECLARED_GROUPS));
        } else if (item instanceof RankedQuery.GroupSummary group) {
            out.u8(GROUPS).string(group.filter()).varInt(group.members()).varInt(group.connected());
            out.varInt(group.messages())
                    .varLong(group.bytes())
                    .varLong(group.assigned())
                    .i64(group.oldestAtMillis());
        } else if (item instanceof RankedQuery.RetainedTopic retained) {
            out.u8(OLDEST_RETAINED).string(retained.topic()).i64(retained.publishedAtMillis());
        } else {
            RankedQuery.Branch branch = (RankedQuery.Branch) item;
            out.u8(RETAINED_LEVEL).string(branch.name()).bool(branch.retained()).varInt(branch.below());
        }
    }

    public static Object readItem(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case SESSIONS -> Result.SessionSummary.read(in);
            case SUBSCRIPTIONS -> Result.MatchingSubscription.read(in);
            case GROUPS ->
                new RankedQuery.GroupSummary(
                        in.string(), in.varInt(), in.varInt(), in.varInt(), in.varLong(), in.varLong(), in.i64());
            case OLDEST_RETAINED -> new RankedQuery.RetainedTopic(in.string(), in.i64());
            case RETAINED_LEVEL -> new RankedQuery.Branch(in.string(), in.bool(), in.varInt());
            case DELAYED -> DelayedQuery.Item.read(in);
            case GROUP_QUEUES -> GroupQueuesQuery.Queue.read(in);
            case DECLARED_GROUPS -> DeclaredGroupsQuery.Item.read(in);
            case USER_DATA -> UserDataQuery.Item.read(in);
            default -> throw new UnknownFormatException("a query result", tag, USER_DATA);
        };
    }
}
