package io.covey.bucket.command;

import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the queues of one group.
 *
 * @param topic the topic for {@link Home#keyOwner}, or the empty string
 */
public record GroupQueuesQuery(String filter, String topic) implements RankedQuery<GroupQueuesQuery.Queue> {
    /** The most queues of a group. */
    public static final int QUEUES_MAX = GroupLayout.PARTS + 1;

    @Override
    public Class<Queue> itemType() {
        return Queue.class;
    }

    @Override
    public Comparator<Queue> order() {
        return Comparator.comparingInt(Queue::part);
    }

    /** Whether a group is spread, or why not. The ordinals are serialized, so do not reorder the constants. */
    public enum Spreading {
        SPREAD,
        BELOW_THRESHOLD,
        DISABLED,
        STICKY,
        LOW_LIMITS,
        PARTITION_LIMIT,
        SET_ASIDE
    }

    /** A condition of a member in at least one queue. The ordinals are serialized, so do not reorder the constants. */
    public enum Condition {
        CONNECTED,
        BUSY,
        OVERDUE,
        DENIED_TOPICS,
        SIZE_LIMIT,
        SKIPPED;

        public int bitIf(boolean applies) {
            return applies ? 1 << ordinal() : 0;
        }
    }

    /**
     * One queue of the group.
     *
     * @param home null for a part
     * @param size includes the messages that are set aside
     * @param members may list a client several times
     */
    public record Queue(int part, @Nullable Home home, GroupSize size, long setAside, List<Member> members) {
        public void write(ByteWriter out) {
            out.varInt(part).bool(home != null);
            if (home != null) {
                home.write(out);
            }
            size.write(out);
            ListCodec.write(members, Member::write, out.varLong(setAside));
        }

        public static Queue read(ByteReader in) {
            return new Queue(
                    in.varInt(),
                    in.bool() ? Home.read(in) : null,
                    GroupSize.read(in),
                    in.varLong(),
                    ListCodec.read(in, Member::read));
        }
    }

    /**
     * What only the home bucket knows.
     *
     * @param spreadWith the strategy when the group was spread, otherwise the current one
     * @param keyOwner the member that gets all messages of the query's topic, or the empty string if there is none
     */
    public record Home(SharedStrategy strategy, Spreading spreading, SharedStrategy spreadWith, String keyOwner) {
        /** Returns whether the group is spread by a key that does not keep the order of its strategy. */
        public boolean hasKeyMismatch() {
            return spreading == Spreading.SPREAD
                    && (strategy == SharedStrategy.STICKY
                            || (strategy == SharedStrategy.HASH_TOPIC) != (spreadWith == SharedStrategy.HASH_TOPIC));
        }

        private void write(ByteWriter out) {
            out.u8(strategy.ordinal())
                    .u8(spreading.ordinal())
                    .u8(spreadWith.ordinal())
                    .string(keyOwner);
        }

        private static Home read(ByteReader in) {
            return new Home(
                    SharedStrategy.values()[in.u8()],
                    Spreading.values()[in.u8()],
                    SharedStrategy.values()[in.u8()],
                    in.string());
        }
    }

    /**
     * A member's share of one or several queues.
     *
     * @param conditions the bits of its {@link Condition}s
     * @param oldestAtMillis the publish time of the oldest message that it holds, or {@link Message#NEVER}
     * @param waiting an estimate of the waiting messages of its keys
     */
    public record Member(String clientId, int conditions, int held, long oldestAtMillis, long completed, long waiting) {
        public boolean has(Condition condition) {
            return (conditions & condition.bitIf(true)) != 0;
        }

        public Member plus(Member other) {
            return new Member(
                    clientId,
                    conditions | other.conditions,
                    held + other.held,
                    Math.min(oldestAtMillis, other.oldestAtMillis),
                    completed + other.completed,
                    waiting + other.waiting);
        }

        private static void write(ByteWriter out, Member member) {
            out.string(member.clientId).varInt(member.conditions).varInt(member.held);
            out.i64(member.oldestAtMillis).varLong(member.completed).varLong(member.waiting);
        }

        private static Member read(ByteReader in) {
            return new Member(in.string(), in.varInt(), in.varInt(), in.i64(), in.varLong(), in.varLong());
        }
    }
}
