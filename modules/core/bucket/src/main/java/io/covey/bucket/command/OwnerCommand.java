package io.covey.bucket.command;

import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;

/** A command about the owner of a session or of a Shared Subscription group. Requires {@link FormatVersion#OWNERS}. */
public sealed interface OwnerCommand extends Command.OwnerBase {
    /**
     * Why a client may join a group.
     *
     * @param principals the client's user and roles. Those of the first member own the group
     * @param granted whether the client may join regardless of the owner, because of a rule or because no ACL applies
     */
    record Claim(List<String> principals, boolean granted) {
        /** The principals of the operator, who owns the declared groups and those of bridges. No client has them. */
        public static final List<String> OPERATOR = List.of("$role/");

        public Claim {
            principals = List.copyOf(principals);
        }

        /** Returns the estimated heap size of a list of principals. */
        public static long bytesOf(List<String> principals) {
            return principals.stream()
                    .mapToLong(name -> 48 + 2L * name.length())
                    .sum();
        }

        void write(ByteWriter out) {
            ListCodec.write(principals, ByteWriter::string, out);
            out.bool(granted);
        }

        static Claim read(ByteReader in) {
            return new Claim(ListCodec.read(in, ByteReader::string), in.bool());
        }
    }

    /**
     * Tests whether a group's owner permits a {@link SharedCommand.Join}. Returns {@link Result.Done} or
     * {@link Result.BoundToOtherUser}.
     */
    record CheckClaim(String filter, String clientId, long incarnation, Claim claim) implements OwnerCommand {
        @Override
        public CommandType type() {
            return CommandType.CHECK_CLAIM;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            claim.write(out.string(filter).string(clientId).varLong(incarnation));
        }

        static CheckClaim read(ByteReader in) {
            return new CheckClaim(in.string(), in.string(), in.varLong(), Claim.read(in));
        }
    }

    /**
     * Gives a client's session to another user. Returns {@link Result.Done}, or {@link Result.Fenced} if there is no
     * such session.
     *
     * @param user the new owner, or {@link OpenSession#ANONYMOUS} for the next user who connects
     */
    record BindSession(String clientId, String user) implements OwnerCommand {
        @Override
        public CommandType type() {
            return CommandType.BIND_SESSION;
        }

        @Override
        public int formatMin() {
            return FormatVersion.OWNERS;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).string(user);
        }

        static BindSession read(ByteReader in) {
            return new BindSession(in.string(), in.string());
        }
    }
}
