package io.covey.bucket.batch;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.GroupDeadLetter;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.FormatVersion;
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
    private static final Command NO_OP = new Command.DescribeSession("");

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
            if (isQuery(command)) {
                List<Command> known = commands.stream()
                        .map(each -> isQuery(each) ? NO_OP : each)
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
            Command command = commands.get(i);
            // Fast path: the most frequent command skips the virtual call and the switch.
            found = command instanceof Command.Append append
                    ? append.message().addIfLarge(found)
                    : withLargePayloads(found, command);
        }
        return found;
    }

    /** Returns whether the batch has a published message to queue. */
    public boolean hasAppend() {
        return commands.stream()
                .anyMatch(each -> each instanceof Command.Append
                        || each instanceof Command.AppendToSinks
                        || each instanceof GroupCommand.Append);
    }

    /** Returns the oldest {@link FormatVersion} that has these commands. Their sender may learn of a new one first. */
    public int formatMin() {
        int format = FormatVersion.OLDEST;
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            if (command instanceof GroupCommand.Settle settle) {
                format = Math.max(format, settle.formatMin());
            } else if (command instanceof DeclarationCommand
                    || (command instanceof GroupCommand.Update update && update.hasDeclaration())) {
                format = Math.max(format, FormatVersion.DECLARED_GROUPS);
            } else if (command instanceof GroupCommand) {
                format = Math.max(format, FormatVersion.GROUP_LOANS);
            } else if (command instanceof MaintenanceCommand.IndexRetained) {
                format = Math.max(format, FormatVersion.RETAINED_SHAPES);
            } else if (command instanceof Command.PrepareSession) {
                format = Math.max(format, FormatVersion.PREPARED_SESSIONS);
            } else if (command instanceof Command.StoreRetained store
                    && store.onRejection() != Command.StoreRetained.OnRejection.KEEP_OLD) {
                format = Math.max(format, FormatVersion.RETAINED_UPDATES);
            }
        }
        return format;
    }

    /** Returns the large payloads of the messages in one command. */
    public static List<byte[]> largePayloads(Command command) {
        return withLargePayloads(List.of(), command);
    }

    private static List<byte[]> withLargePayloads(List<byte[]> before, Command command) {
        return switch (command.type()) {
            case APPEND -> ((Command.Append) command).message().addIfLarge(before);
            case STORE_RETAINED -> ((Command.StoreRetained) command).message().addIfLarge(before);
            case STORE_DELAYED ->
                ((DelayedCommand.Store) command).delayed().message().addIfLarge(before);
            case TRANSFER_TO_SESSION ->
                ((SharedCommand.TransferToSession) command).message().addIfLarge(before);
            case APPEND_TO_GROUP -> ((GroupCommand.Append) command).message().addIfLarge(before);
            case STORE_DEAD_LETTER ->
                ((DeclarationCommand.StoreDeadLetter) command)
                        .effect()
                        .letter()
                        .message()
                        .addIfLarge(before);
            case REPLAY_DEAD_LETTERS -> {
                List<byte[]> found = before;
                for (GroupDeadLetter letter : ((DeclarationCommand.ReplayDeadLetters) command).letters()) {
                    found = letter.message().addIfLarge(found);
                }
                yield found;
            }
            case ENQUEUE_RETAINED -> {
                List<byte[]> found = before;
                for (Command.EnqueueRetained.Item item : ((Command.EnqueueRetained) command).items()) {
                    found = item.message().addIfLarge(found);
                }
                yield found;
            }
            case APPEND_TO_SINKS -> {
                List<byte[]> found = before;
                for (Command.AppendToSinks.Row row : ((Command.AppendToSinks) command).rows()) {
                    found = row.message().addIfLarge(found);
                }
                yield found;
            }
            case RETURN_TO_GROUP -> {
                List<byte[]> found = before;
                for (Message message : ((SharedCommand.ReturnToGroup) command).messages()) {
                    found = message.addIfLarge(found);
                }
                yield found;
            }
            case LOAD_SPILLED -> {
                List<byte[]> found = before;
                for (QueuePart part : ((MaintenanceCommand.LoadSpilled) command).parts()) {
                    for (SpilledEntry entry : part.kept()) {
                        found = entry.message().addIfLarge(found);
                    }
                }
                yield found;
            }
            case ACKNOWLEDGE,
                    OPEN_SESSION,
                    PREPARE_SESSION,
                    CLOSE_SESSION,
                    SUBSCRIBE,
                    UNSUBSCRIBE,
                    FETCH,
                    RECEIVE_QOS2,
                    RELEASE_QOS2,
                    ADVANCE_WATERMARK,
                    READ_RETAINED,
                    READ_ROUTES,
                    READ_ROUTE_PAGE,
                    RECONCILE,
                    TICK,
                    NODE_DEPARTED,
                    FINISH_OUTBOX,
                    DESCRIBE_SESSION,
                    COMPLETE_TAKEOVER,
                    READ_NODES,
                    LIST_PENDING_SESSIONS,
                    INDEX_RETAINED,
                    READ_WILLS,
                    JOIN,
                    LEAVE,
                    MEMBER_OFFLINE,
                    REPORT_PROGRESS,
                    SETTLE_OFFERS,
                    DECLINE_TRANSFER,
                    ATTACH_TO_GROUP,
                    SETTLE_LOANS,
                    UPDATE_GROUP,
                    DECLARE_GROUP,
                    UNDECLARE_GROUP,
                    EVICT_MESSAGES,
                    ENFORCE_LIMITS,
                    LIST_SESSIONS,
                    DELETE_SESSIONS,
                    FIND_SUBSCRIPTIONS,
                    FIND_SESSIONS,
                    READ_QUEUE,
                    PURGE_QUEUE,
                    PIN_QUEUE,
                    READ_TENANTS,
                    TRIM_TENANT,
                    DELETE_TENANT,
                    LIST_SINK_QUEUES,
                    CHOOSE_PATHS,
                    READ_ADMIN_CHANGES,
                    RANK,
                    RANK_SLICE,
                    CANCEL_DELAYED,
                    CANCEL_MATCHING_DELAYED,
                    RECORD_EVENTS,
                    IDENTIFY_CLIENT,
                    REPORT_EVENT,
                    REPORT_OUTCOME,
                    RELEASE_UNACKNOWLEDGED,
                    FIND_RETAINED -> before;
        };
    }

    /** Returns whether the command is a read-only query, which older releases may not know. */
    public static boolean isQuery(Command command) {
        return command instanceof MaintenanceCommand maintenance && maintenance.isQuery();
    }
}
