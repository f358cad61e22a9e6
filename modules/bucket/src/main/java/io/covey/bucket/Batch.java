package io.covey.bucket;

import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;

/**
 * A list of commands from one shard to one bucket. The owner and each backup apply them atomically and in order.
 *
 * @param sender the sending shard, which has at most one batch in flight per partition
 * @param sequence numbers the sender's batches to this partition from 1, without gaps. A retry has the same number and
 *     the same commands
 * @param timeMillis the cluster time at the sender; in the write-ahead log, the time at which the owner applied the
 *     batch ({@link ReplicationStep#timeOf})
 * @param commands at least one; immutable
 */
public record Batch(ShardAddress sender, long sequence, long timeMillis, List<Command> commands) {
    /** A no-op command. No session has an empty client id, so the result is {@link BatchResult#NO_SESSION}. */
    private static final Command NOTHING = new Command.Describe("");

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
            if (isQuestion(command)) {
                List<Command> known = commands.stream()
                        .map(each -> isQuestion(each) ? NOTHING : each)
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
            found = withLargePayloads(found, commands.get(i));
        }
        return found;
    }

    /** Returns the large payloads of the messages in one command. */
    public static List<byte[]> largePayloads(Command command) {
        return withLargePayloads(List.of(), command);
    }

    private static List<byte[]> withLargePayloads(List<byte[]> before, Command command) {
        List<byte[]> found = before;
        if (command instanceof Command.Append append) {
            found = append.message().addIfLarge(found);
        } else if (command instanceof Command.Retain retain) {
            found = retain.message().addIfLarge(found);
        } else if (command instanceof Command.Enqueue enqueue) {
            for (Command.Enqueue.Item item : enqueue.items()) {
                found = item.message().addIfLarge(found);
            }
        } else if (command instanceof SharedCommand.HandOver over) {
            found = over.message().addIfLarge(found);
        } else if (command instanceof SharedCommand.GiveBack back) {
            for (Message message : back.messages()) {
                found = message.addIfLarge(found);
            }
        }
        return found;
    }

    /** Returns whether the command is a read-only query, which older releases may not know. */
    static boolean isQuestion(Command command) {
        return command instanceof MaintenanceCommand asked && asked.isQuestion();
    }
}
