package io.covey.bucket.command;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.topic.Namespace;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Lists one kind of the data of some users. Requires {@code FormatVersion.USER_DELETIONS}.
 *
 * @param users their names, each with the prefix of its tenant
 */
public record UserDataQuery(Kind kind, SortedSet<String> users) implements RankedQuery<UserDataQuery.Item> {

    /** The ordinals are serialized, so do not reorder the constants. */
    public enum Kind {
        SESSIONS,
        DELAYED,
        /** The wills and delayed messages that are being published. */
        DUE,
        /** The queues of denied messages. */
        DEAD_LETTERS,
        /** The reserved client ids without a session. */
        CLIENT_IDS,
        /** The groups that a user owns. */
        GROUPS
    }

    /**
     * A session, a queue, a message, a client id or a group.
     *
     * @param id a client id, the filter of a group, or the cursor of a message
     * @param messages the queued messages, or -1 for a transient session
     * @param inUse whether it cannot be deleted now, because a connection or a shard is working on it
     * @param subject if not empty, the item is the user's only if this subject has a verified user
     */
    public record Item(String id, long messages, boolean inUse, String subject) {
        void write(ByteWriter out) {
            out.string(id).i64(messages).bool(inUse).string(subject);
        }

        static Item read(ByteReader in) {
            return new Item(in.string(), in.i64(), in.bool(), in.string());
        }
    }

    /** Returns whether the query selects a user of this client's namespace. */
    public boolean includes(String clientId, String user) {
        return !user.isEmpty() && users.contains(Namespace.containing(clientId).id(user));
    }

    @Override
    public Class<Item> itemType() {
        return Item.class;
    }

    @Override
    public Comparator<Item> order() {
        return Comparator.comparing(Item::id);
    }

    @Override
    public boolean scans() {
        return true;
    }

    void write(ByteWriter out) {
        ListCodec.write(List.copyOf(users), ByteWriter::string, out.u8(kind.ordinal()));
    }

    static UserDataQuery read(ByteReader in) {
        return new UserDataQuery(Kind.values()[in.u8()], new TreeSet<>(ListCodec.read(in, ByteReader::string)));
    }
}
