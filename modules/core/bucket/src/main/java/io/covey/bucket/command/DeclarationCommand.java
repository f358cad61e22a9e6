package io.covey.bucket.command;

import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.bucket.rewind.Rewind;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A command for a declared group, or for dead letters. */
public sealed interface DeclarationCommand extends Command.SharedBase {

    /**
     * Declares a group, or changes its declaration. Returns {@link Result.Done}; {@link Result.QuotaExceeded}; or {@link
     * Result.Fenced} if the caller must retry, because an earlier group with this filter is being deleted or converted.
     *
     * @param spreadAfter see {@link GroupCommand.Attach#spreadAfter}
     * @param deletesHistory whether a declaration without a history deletes the existing one. A sender also omits
     *     the history if its file is outdated
     */
    record Declare(String filter, GroupDeclaration declaration, int spreadAfter, boolean deletesHistory)
            implements DeclarationCommand {
        public Declare(String filter, GroupDeclaration declaration, int spreadAfter) {
            this(filter, declaration, spreadAfter, false);
        }

        public Declare {
            if (!TopicFilters.isValidShared(filter) || TopicFilters.levels(filter) > Command.Subscribe.LEVELS_MAX) {
                throw new IllegalArgumentException("not the filter of a Shared Subscription: " + filter);
            }
        }

        @Override
        public CommandType type() {
            return CommandType.DECLARE_GROUP;
        }

        @Override
        public int tag() {
            return deletesHistory ? CommandType.DECLARE_WITHOUT_HISTORY_TAG : type().tag();
        }

        @Override
        public void write(ByteWriter out) {
            GroupDeclaration.write(declaration, out.string(filter)).varInt(spreadAfter);
        }

        static Declare read(ByteReader in, int tag) {
            return new Declare(
                    in.string(),
                    Objects.requireNonNull(GroupDeclaration.read(in)),
                    in.varInt(),
                    tag == CommandType.DECLARE_WITHOUT_HISTORY_TAG);
        }
    }

    /**
     * Removes a declaration, so that the group ends with its last member. Returns {@link Result.Done}, or {@link
     * Result.Fenced} if the group has messages and {@code force} is false.
     */
    record Undeclare(String filter, boolean force) implements DeclarationCommand {

        @Override
        public CommandType type() {
            return CommandType.UNDECLARE_GROUP;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter).bool(force);
        }

        static Undeclare read(ByteReader in) {
            return new Undeclare(in.string(), in.bool());
        }
    }

    /**
     * Rewinds a group, or cancels its rewind. Returns {@link Result.Done}, also for a retry; or {@link Result.Fenced} if
     * the group has no history, or another rewind is running or has a later id.
     */
    record StartRewind(String filter, Rewind rewind) implements DeclarationCommand {
        @Override
        public CommandType type() {
            return CommandType.START_REWIND;
        }

        @Override
        public void write(ByteWriter out) {
            rewind.write(out.string(filter));
        }

        static StartRewind read(ByteReader in) {
            return new StartRewind(in.string(), Rewind.read(in));
        }
    }

    /**
     * Starts or continues to count what a rewind would send from one queue of a group. The caller repeats it until the
     * {@link Result.HistoryCounted} is complete. Returns {@link Result.Fenced} if too many counts are running.
     *
     * @param id negative for a preview, or the id of a rewind that has started, to count what that one sends
     */
    record CountHistory(QueueName queue, long id, HistoryRange range) implements DeclarationCommand {
        public CountHistory {
            if (id == 0) {
                throw new IllegalArgumentException("the id of a count must not be 0");
            }
        }

        @Override
        public CommandType type() {
            return CommandType.COUNT_HISTORY;
        }

        @Override
        public int formatMin() {
            return id < 0 ? ANY_FORMAT : FormatVersion.COUNTED_REWINDS;
        }

        @Override
        public void write(ByteWriter out) {
            queue.write(out);
            range.write(out.i64(id));
        }

        static CountHistory read(ByteReader in) {
            return new CountHistory(QueueName.read(in), in.i64(), HistoryRange.read(in));
        }
    }

    /**
     * Appends a letter to its group's dead-letter queue. Returns {@link Result.Done}, or {@link Result.QuotaExceeded} if
     * that queue is full. A retry gets the same result.
     */
    record StoreDeadLetter(OutboxEffect.StoreDeadLetter effect, DeduplicationId origin) implements DeclarationCommand {

        @Override
        public long sizeBytes() {
            return BYTES + effect.bytes();
        }

        @Override
        public CommandType type() {
            return CommandType.STORE_DEAD_LETTER;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            return effect.letter().message().addIfLarge(found);
        }

        @Override
        public void write(ByteWriter out) {
            effect.write(out);
            DeduplicationId.write(origin, out);
        }

        static StoreDeadLetter read(ByteReader in) {
            return new StoreDeadLetter(
                    (OutboxEffect.StoreDeadLetter) OutboxEffect.read(in),
                    Objects.requireNonNull(DeduplicationId.read(in)));
        }
    }

    /**
     * Appends dead letters to their group again, until one does not fit. Returns {@link Result.Appended} with the number
     * of letters that the group has taken, of which it has dropped the expired ones,
     * or {@link Result.Fenced} if it has neither a declaration nor a member.
     *
     * @param source the identity of the dead-letter queue
     * @param firstSequence the first letter's sequence in that queue; the others follow without gaps
     */
    record ReplayDeadLetters(String filter, String source, long firstSequence, List<GroupDeadLetter> letters)
            implements DeclarationCommand {

        @Override
        public long sizeBytes() {
            return BYTES
                    + letters.stream()
                            .mapToLong(each -> each.message().sizeBytes())
                            .sum();
        }

        @Override
        public CommandType type() {
            return CommandType.REPLAY_DEAD_LETTERS;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            List<byte[]> all = found;
            for (GroupDeadLetter letter : letters) {
                all = letter.message().addIfLarge(all);
            }
            return all;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(
                    letters,
                    GroupDeadLetter::write,
                    out.string(filter).string(source).varLong(firstSequence));
        }

        static ReplayDeadLetters read(ByteReader in) {
            return new ReplayDeadLetters(
                    in.string(), in.string(), in.varLong(), ListCodec.read(in, GroupDeadLetter::read));
        }
    }

    /**
     * Appends an encoded {@code MessageLetter} to a dead-letter queue. Returns {@link Result.Done}, {@link
     * Result.QuotaExceeded}, or {@link Result.Fenced} if the queue of a bridge does not exist.
     *
     * @param origin for a bridge, see {@link DeduplicationId#ofQueuedMessage}
     * @param bytesMax the size from which the queue rejects letters. A {@link DeniedQueue} never exceeds it, and with
     *     {@link Long#MAX_VALUE} it takes the letter regardless of any quota
     */
    record AppendDeadLetter(
            String queue, Message letter, @Nullable DeduplicationId origin, long bytesMax)
            implements DeclarationCommand {
        @Override
        public long sizeBytes() {
            return BYTES + letter.sizeBytes();
        }

        @Override
        public CommandType type() {
            return CommandType.APPEND_DEAD_LETTER;
        }

        @Override
        public int formatMin() {
            return DeniedQueue.userOf(queue) == null ? ANY_FORMAT : FormatVersion.DENIED_LETTERS;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            return letter.addIfLarge(found);
        }

        @Override
        public void write(ByteWriter out) {
            letter.write(out.string(queue));
            DeduplicationId.write(origin, out);
            out.varLong(bytesMax);
        }

        static AppendDeadLetter read(ByteReader in) {
            return new AppendDeadLetter(in.string(), Message.read(in), DeduplicationId.read(in), in.varLong());
        }
    }
}
