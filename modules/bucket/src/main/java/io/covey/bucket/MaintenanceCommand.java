package io.covey.bucket;

import io.covey.protocol.Message;
import java.util.Comparator;
import java.util.List;

/**
 * A command by which an operator, or a node that enforces its limits, reads or changes sessions without their clients.
 */
public sealed interface MaintenanceCommand extends Command.OfUpkeep {
    /**
     * Drops messages that wait for clients without a connection, until this many bytes are free or no such message is left ({@link OfflineQueueEviction}).
     * Drops a bounded number; the next such command goes on. The answer is {@link Result.RoomMade}.
     */
    record MakeRoom(long bytes) implements MaintenanceCommand {
        public MakeRoom {
            if (bytes <= 0) {
                throw new IllegalArgumentException("bytes is out of range");
            }
        }
    }

    /**
     * Applies lowered limits to sessions that began under higher ones. Drops messages from queues that are beyond the owner's limits, and shortens the
     * Session Expiry Interval of sessions without a connection. Drops a bounded number; the next such command goes on. The answer is
     * {@link Result.RoomMade}.
     */
    record KeepToLimits(long expirySecondsMax) implements MaintenanceCommand {}

    /** Asks for the first {@code max} sessions in this order. The answer is {@link Result.Sessions}. */
    record ListSessions(SessionSelection selection, Order order, int max) implements MaintenanceCommand {
        /** The most that one bucket lists. */
        public static final int MAX = 1_000;

        public ListSessions {
            if (max < 1 || max > MAX) {
                throw new IllegalArgumentException("max is out of range");
            }
        }

        @Override
        public boolean isQuestion() {
            return true;
        }
    }

    /**
     * Ends at most 1,000 sessions that have no connection, with their subscriptions and queues. The answer is {@link Result.SessionsEnded}.
     */
    record EndSessions(SessionSelection selection) implements MaintenanceCommand {}

    /** Asks which sessions get publishes of this topic, and by which subscriptions; lists at most {@code max}. The answer is {@link Result.Receivers}. */
    record FindReceivers(String topic, int max) implements MaintenanceCommand {
        @Override
        public boolean isQuestion() {
            return true;
        }
    }

    /**
     * Asks for the first {@code max} sessions whose client ids come after this one, sorted by client id. The answer is {@link Result.Sessions}, which selects more
     * than it lists if others follow.
     */
    record FindSessions(SessionFilter filter, String after, int max) implements MaintenanceCommand {
        public FindSessions {
            if (max < 1 || max > ListSessions.MAX) {
                throw new IllegalArgumentException("max is out of range");
            }
        }

        @Override
        public boolean isQuestion() {
            return true;
        }
    }

    /** Asks for the retained messages of many subscriptions. The answer is {@link Result.RetainedPages}. */
    record FindRetained(List<Command.ReadRetained> reads) implements MaintenanceCommand {
        /** How many subscriptions one command is for. */
        public static final int MAX = 256;

        public FindRetained {
            reads = List.copyOf(reads);
            if (reads.isEmpty() || reads.size() > MAX) {
                throw new IllegalArgumentException("the number of reads is out of range");
            }
        }

        @Override
        public long sizeBytes() {
            return BYTES * reads.size();
        }

        @Override
        public boolean isQuestion() {
            return true;
        }
    }

    /** Asks for the first messages of a session's queue. The answer is {@link Result.Queue}. */
    record ReadQueue(String clientId, boolean onlyWaiting, int max) implements MaintenanceCommand {
        /** The bucket lists no further messages beyond so many bytes. */
        public static final int BYTES_MAX = 1 << 20;

        @Override
        public boolean isQuestion() {
            return true;
        }
    }

    /**
     * Removes messages that wait in a session's queue and have not been sent. Those of Shared Subscriptions stay, since another member could get them. The
     * answer is {@link Result.RoomMade}.
     *
     * @param fingerprints of the messages ({@link #fingerprint}), one for each; none for all that wait
     */
    record RemoveWaiting(String clientId, List<Long> fingerprints) implements MaintenanceCommand {
        public RemoveWaiting {
            fingerprints = List.copyOf(fingerprints);
        }

        /** Names a waiting message, which has no number yet. */
        public static long fingerprint(Message message) {
            return OperatorQueries.fingerprint(message);
        }
    }

    /** Whether the command changes nothing. Such commands are not written to the log. */
    default boolean isQuestion() {
        return false;
    }

    /** How a list of sessions is sorted. The order of these constants is part of the written form. */
    enum Order {
        /** First the sessions without a connection, the longest absent first, then the connected ones. */
        ABSENT,
        /** The sessions with the most bytes in their queues first. */
        QUEUE;

        private static final Order[] ALL = values();

        static Order of(int ordinal) {
            return ALL[ordinal];
        }

        /** The first {@code max} of these sessions in this order. */
        public List<Result.SessionLine> first(int max, List<Result.SessionLine> sessions) {
            Comparator<Result.SessionLine> longestAbsent = Comparator.comparing(Result.SessionLine::connected)
                    .thenComparingLong(Result.SessionLine::disconnectedAtMillis)
                    .thenComparing(Result.SessionLine::clientId);
            Comparator<Result.SessionLine> order = this == ABSENT
                    ? longestAbsent
                    : Comparator.comparingLong(Result.SessionLine::queueBytes)
                            .reversed()
                            .thenComparing(longestAbsent);
            return sessions.stream().sorted(order).limit(max).toList();
        }
    }
}
