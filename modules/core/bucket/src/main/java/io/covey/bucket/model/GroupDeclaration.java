package io.covey.bucket.model;

import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a Shared Subscription group that exists without members. Requires {@link
 * ReplayedFormat#DECLARED_GROUPS}.
 *
 * @param name the operator's name for the group
 * @param limits apply to the sum of the group's queues
 * @param overflow the policy for a full group, or null for the bucket's
 * @param retries null if a message is redelivered only after a disconnect, and any number of times
 * @param history null if the group keeps none
 */
public record GroupDeclaration(
        String name,
        SharedPolicy policy,
        QueueLimits limits,
        @Nullable QueueOverflow overflow,
        @Nullable Retries retries,
        @Nullable History history) {

    private static final String DEAD_LETTERS_PREFIX = SessionKind.SINK_QUEUE.clientId("$group:");
    private static final String BACKLOG_PREFIX = SessionKind.SINK_QUEUE.clientId("$backlog:");
    private static final String DEAD_LETTERS_SUFFIX = "/dead-letters";

    // The flags of the encoding.
    private static final int WITH_RETRIES = 1;
    private static final int WITH_HISTORY = 2;

    /** Declares a group without a history. */
    public GroupDeclaration(
            String name,
            SharedPolicy policy,
            QueueLimits limits,
            @Nullable QueueOverflow overflow,
            @Nullable Retries retries) {
        this(name, policy, limits, overflow, retries, null);
    }

    /** How long, and up to which size in all its queues, a group keeps its messages for rewinds. */
    public record History(long seconds, long bytesMax) {
        public History {
            if (seconds <= 0 || bytesMax <= 0) {
                throw new IllegalArgumentException("the limits of a history must be positive");
            }
        }
    }

    public GroupDeclaration withHistory(@Nullable History kept) {
        return new GroupDeclaration(name, policy, limits, overflow, retries, kept);
    }

    /**
     * Bounds the deliveries of a message that members do not acknowledge.
     *
     * @param ackTimeoutMillis how long a member may take for one message, or 0 for no limit
     * @param deliveriesMax the number of failed deliveries that makes a message a dead letter, or 0 for no limit
     * @param deadLetterBytesMax the size limit of the group's dead letters
     * @param delayMillis how long the first retry waits. Above 0, it requires {@link ReplayedFormat#ATTRIBUTED_FAILURES}
     * @param delayMillisMax the limit of the delay, which doubles with each further failure
     */
    public record Retries(
            int ackTimeoutMillis, int deliveriesMax, long deadLetterBytesMax, int delayMillis, int delayMillisMax) {
        /** Announces the delays in the encoding of {@link #deliveriesMax}. */
        private static final int WITH_DELAY = 1 << 20;

        public Retries {
            delayMillisMax = delayMillis == 0 ? 0 : Math.max(delayMillis, delayMillisMax);
        }

        /** Creates settings with immediate retries. */
        public Retries(int ackTimeoutMillis, int deliveriesMax, long deadLetterBytesMax) {
            this(ackTimeoutMillis, deliveriesMax, deadLetterBytesMax, 0, 0);
        }

        /** Returns how long a message waits after this many failures. */
        public long backOffMillis(int failures) {
            return Math.min(
                    delayMillisMax, (long) delayMillis << Math.min(Integer.SIZE - 1, Math.max(0, failures - 1)));
        }

        public boolean hasDeadLetters() {
            return deliveriesMax > 0;
        }

        public void write(ByteWriter out) {
            out.varInt(ackTimeoutMillis)
                    .varInt(delayMillis == 0 ? deliveriesMax : deliveriesMax | WITH_DELAY)
                    .varLong(deadLetterBytesMax);
            if (delayMillis > 0) {
                out.varInt(delayMillis).varInt(delayMillisMax);
            }
        }

        public static Retries read(ByteReader in) {
            int timeoutMillis = in.varInt();
            int deliveries = in.varInt();
            return (deliveries & WITH_DELAY) == 0
                    ? new Retries(timeoutMillis, deliveries, in.varLong())
                    : new Retries(timeoutMillis, deliveries & ~WITH_DELAY, in.varLong(), in.varInt(), in.varInt());
        }
    }

    /** Returns the bucket's limits with those of this group in place of the queue limits. */
    public BucketLimits applyTo(BucketLimits bucket) {
        return bucket.withQueues(
                limits.messagesMax(bucket),
                limits.bytesMax(bucket),
                overflow == null ? bucket.queueOverflow() : overflow);
    }

    /** Returns the client id of the queue with the dead letters of the group {@code $share/name/filter}. */
    public static String deadLetterQueue(String filter) {
        return DEAD_LETTERS_PREFIX + filter + DEAD_LETTERS_SUFFIX;
    }

    /** Returns the client id of the dead-letter queue with the abandoned backlogs of a group. */
    public static String backlogQueue(String filter) {
        return BACKLOG_PREFIX + filter + DEAD_LETTERS_SUFFIX;
    }

    public static boolean isBacklogQueue(String clientId) {
        return clientId.startsWith(BACKLOG_PREFIX);
    }

    /** Returns the group whose dead letters or abandoned backlogs have this client id, or null if it is another queue. */
    public static @Nullable String groupOfDeadLetters(String clientId) {
        String prefix = isBacklogQueue(clientId) ? BACKLOG_PREFIX : DEAD_LETTERS_PREFIX;
        return clientId.startsWith(prefix) && clientId.endsWith(DEAD_LETTERS_SUFFIX)
                ? clientId.substring(prefix.length(), clientId.length() - DEAD_LETTERS_SUFFIX.length())
                : null;
    }

    /** Writes a declaration, which may be null. */
    public static ByteWriter write(@Nullable GroupDeclaration declaration, ByteWriter out) {
        out.bool(declaration != null);
        if (declaration != null) {
            declaration.policy.write(out.string(declaration.name));
            declaration.limits.write(out);
            out.u8(declaration.overflow == null ? 0 : 1 + declaration.overflow.ordinal());
            out.u8((declaration.retries == null ? 0 : WITH_RETRIES) | (declaration.history == null ? 0 : WITH_HISTORY));
            if (declaration.retries != null) {
                declaration.retries.write(out);
            }
            if (declaration.history != null) {
                out.varLong(declaration.history.seconds).varLong(declaration.history.bytesMax);
            }
        }
        return out;
    }

    public static @Nullable GroupDeclaration read(ByteReader in) {
        if (!in.bool()) {
            return null;
        }
        String name = in.string();
        SharedPolicy policy = SharedPolicy.read(in);
        QueueLimits limits = QueueLimits.read(in);
        int overflow = in.u8();
        int flags = in.u8();
        return new GroupDeclaration(
                name,
                policy,
                limits,
                overflow == 0 ? null : QueueOverflow.of(overflow - 1),
                (flags & WITH_RETRIES) == 0 ? null : Retries.read(in),
                (flags & WITH_HISTORY) == 0 ? null : new History(in.varLong(), in.varLong()));
    }

    /** Returns a warning if this declaration can reorder the backlog that was queued under an earlier one, otherwise null. */
    public @Nullable String orderWarning(GroupDeclaration before, long backlog) {
        return backlog == 0 || before.policy.strategy() == policy.strategy()
                ? null
                : "group " + name + " had " + backlog
                        + " messages when its strategy changed, which may arrive out of order;"
                        + " to keep their order, change it back until the group is empty";
    }
}
