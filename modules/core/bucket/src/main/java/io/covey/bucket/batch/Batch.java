package io.covey.bucket.batch;

import io.covey.bucket.command.Command;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.SelfTestClient;
import io.covey.routing.ShardAddress;
import java.util.List;

/**
 * A list of commands from one shard to one bucket. The owner and each backup apply them atomically and in order.
 *
 * @param sender the sending shard, which has at most one batch in flight per partition
 * @param sequence numbers the sender's batches to this partition from 1, without gaps, or is {@link #READ}. A
 *     retry has the same number and the same commands
 * @param timeMillis the cluster time at the sender; in the write-ahead log, the time at which the owner applied the
 *     batch ({@link ReplicationStep#timeOf})
 * @param commands at least one; immutable
 */
public record Batch(ShardAddress sender, long sequence, long timeMillis, List<Command> commands) {
    /** A no-op command. No session has an empty client id, so the result is {@code EmptyResults.NO_SESSION}. */
    private static final Command NO_OP = new Command.DescribeSession("");

    /** The sequence of a batch of queries that only the owner executes. */
    public static final long READ = 0;

    /** Returns whether the batch is neither replicated nor logged; see {@code Bucket.read}. */
    public boolean isRead() {
        return sequence == READ;
    }

    /** Returns whether the batch has only commands that an idle node sends too: ticks, polls and its self-test. */
    public boolean isRoutine() {
        for (int i = 0; i < commands.size(); i++) {
            if (!isRoutine(commands.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isRoutine(Command command) {
        return switch (command.type()) {
            case TICK,
                    READ_NODES,
                    ADVANCE_WATERMARK,
                    LIST_PENDING_SESSIONS,
                    DESCRIBE_SESSION,
                    LIST_SINK_QUEUES,
                    READ_TENANTS,
                    FIND_FULL_READER,
                    READ_ADMIN_CHANGES -> true;
            case OPEN_SESSION -> SelfTestClient.matches(((Command.OpenSession) command).clientId());
            case CLOSE_SESSION -> SelfTestClient.matches(((Command.CloseSession) command).clientId());
            case STORE_RETAINED ->
                ((Command.StoreRetained) command).message().topic().startsWith(SelfTestClient.TOPIC);
            default -> false;
        };
    }

    /** Returns a copy of this batch with the given time. */
    public Batch at(long millis) {
        return new Batch(sender, sequence, millis, commands);
    }

    /**
     * Returns this batch as it is written to the write-ahead log. Read-only queries are replaced by a no-op that every
     * release can read, so that running a query does not prevent a downgrade.
     */
    public Batch forLog() {
        for (Command command : commands) {
            if (command.isQuery()) {
                List<Command> known = commands.stream()
                        .map(each -> each.isQuery() ? NO_OP : each)
                        .toList();
                return new Batch(sender, sequence, timeMillis, known);
            }
        }
        return this;
    }

    /**
     * Returns the large payloads of the messages in this batch, one element per message. Allocates nothing if there are
     * none.
     */
    public List<byte[]> largePayloads() {
        List<byte[]> found = List.of();
        for (int i = 0; i < commands.size(); i++) {
            found = commands.get(i).addLargePayloads(found);
        }
        return found;
    }

    /** Returns whether the batch has a published message to queue. */
    public boolean hasAppend() {
        return commands.stream().anyMatch(Command::isAppend);
    }

    /** Returns the oldest {@link FormatVersion} that has these commands. Their sender may learn of a new one first. */
    public int formatMin() {
        int format = Command.ANY_FORMAT;
        for (int i = 0; i < commands.size(); i++) {
            format = Math.max(format, commands.get(i).formatMin());
        }
        return format;
    }
}
