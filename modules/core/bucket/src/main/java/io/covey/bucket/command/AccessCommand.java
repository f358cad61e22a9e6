package io.covey.bucket.command;

import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.routing.ReadScope;
import io.covey.routing.Subscription;
import java.util.List;

/** A command for the owners of client ids and groups, or for the {@link ReadScope}s of subscriptions. */
public sealed interface AccessCommand extends Command.AccessBase {
    /**
     * Keeps a client id for the owner of its session after the session has ended, if that owner is {@code user}. It lasts
     * until a connection of the client closes without having sent it. Returns {@link Result.Done}.
     *
     * @param bytesMax the limit for all reserved ids of the bucket
     */
    record ReserveClientId(String clientId, String user, long bytesMax) implements AccessCommand {
        @Override
        public CommandType type() {
            return CommandType.RESERVE_CLIENT_ID;
        }

        @Override
        public int formatMin() {
            return FormatVersion.RESERVED_CLIENT_IDS;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).string(user).varLong(bytesMax);
        }

        static ReserveClientId read(ByteReader in) {
            return new ReserveClientId(in.string(), in.string(), in.varLong());
        }
    }

    /** Returns {@link Result.Owners} with the user of a reserved client id without a session. */
    record FindReservation(String clientId) implements AccessCommand {
        @Override
        public CommandType type() {
            return CommandType.FIND_RESERVATION;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId);
        }

        static FindReservation read(ByteReader in) {
            return new FindReservation(in.string());
        }
    }

    /** Returns the {@link Result.Owners} of a group that exists, or that has left dead letters. */
    record FindGroupOwner(String filter) implements AccessCommand {
        @Override
        public CommandType type() {
            return CommandType.FIND_GROUP_OWNER;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter);
        }

        static FindGroupOwner read(ByteReader in) {
            return new FindGroupOwner(in.string());
        }
    }

    /** Gives a group to another user, if it exists or has left dead letters. Its members stay. Returns {@link Result.Done}. */
    record BindGroup(String filter, String user, boolean keepsRoles) implements AccessCommand {
        @Override
        public CommandType type() {
            return CommandType.BIND_GROUP;
        }

        @Override
        public int formatMin() {
            return FormatVersion.KEPT_GROUP_OWNERS;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter).string(user).bool(keepsRoles);
        }

        static BindGroup read(ByteReader in) {
            return new BindGroup(in.string(), in.string(), in.bool());
        }
    }

    /**
     * Reports the outcome of an {@link OutboxEffect.CheckDeadLetters}. Returns {@link Result.Done}.
     *
     * @param empty the groups without dead letters, which lose their owners
     * @param others the groups that have dead letters
     */
    record SettleEndedGroups(long checkedAtMillis, List<String> empty, List<String> others) implements AccessCommand {
        @Override
        public CommandType type() {
            return CommandType.SETTLE_ENDED_GROUPS;
        }

        @Override
        public int formatMin() {
            return FormatVersion.KEPT_GROUP_OWNERS;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(empty, ByteWriter::string, out.varLong(checkedAtMillis));
            ListCodec.write(others, ByteWriter::string, out);
        }

        static SettleEndedGroups read(ByteReader in) {
            return new SettleEndedGroups(
                    in.varLong(), ListCodec.read(in, ByteReader::string), ListCodec.read(in, ByteReader::string));
        }
    }

    /**
     * Lists the next slice of the sessions that the ACL restricts. Returns {@link Result.RestrictedSessions}.
     *
     * @param after the {@link Result.RestrictedSessions#next} of the previous slice, or 0
     * @param withheld true for the sessions with withheld messages, false for the subscriptions whose scope is partial
     */
    record ListRestricted(long after, boolean withheld) implements AccessCommand {
        @Override
        public CommandType type() {
            return CommandType.LIST_RESTRICTED;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.varLong(after).bool(withheld);
        }

        static ListRestricted read(ByteReader in) {
            return new ListRestricted(in.varLong(), in.bool());
        }
    }

    /**
     * Adds the scopes of these subscriptions to those of a session's subscriptions with the same filters. Returns {@link
     * Result.Done}, or {@link Result.Fenced} if the session has ended.
     */
    record WidenScopes(String clientId, long incarnation, List<Subscription> subscriptions) implements AccessCommand {
        @Override
        public long sizeBytes() {
            return BYTES
                    + subscriptions.stream()
                            .mapToLong(each -> 2L * each.filter().length() + each.scopeBytes())
                            .sum();
        }

        @Override
        public CommandType type() {
            return CommandType.WIDEN_SCOPES;
        }

        @Override
        public int formatMin() {
            return FormatVersion.READ_SCOPES;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(
                    subscriptions,
                    (to, each) -> each.write(to),
                    out.string(clientId).varLong(incarnation));
        }

        static WidenScopes read(ByteReader in) {
            return new WidenScopes(in.string(), in.varLong(), ListCodec.read(in, Subscription::read));
        }
    }
}
