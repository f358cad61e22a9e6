package io.covey.bucket.command;

import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.DelayedMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands for delayed messages, which the bucket of their publisher stores. */
public sealed interface DelayedCommand extends Command.DelayedBase {
    /**
     * Stores a message until it is due. Returns {@link Result.Done} or {@link Result.QuotaExceeded}.
     *
     * @param delaySeconds counted from the time of the batch
     * @param messagesMax how many delayed messages the bucket may hold
     * @param origin the deduplication id of a publish that may be resent, or null
     */
    record Store(
            DelayedMessage delayed,
            int delaySeconds,
            int messagesMax,
            @Nullable DeduplicationId origin) implements DelayedCommand {
        @Override
        public long sizeBytes() {
            return BYTES + delayed.bytes();
        }

        @Override
        public CommandType type() {
            return CommandType.STORE_DELAYED;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            return delayed.message().addIfLarge(found);
        }

        @Override
        public void write(ByteWriter out) {
            DeduplicationId.write(
                    origin, delayed.write(out).varInt(delaySeconds).varInt(messagesMax));
        }

        static Store read(ByteReader in) {
            return new Store(DelayedMessage.read(in), in.varInt(), in.varInt(), DeduplicationId.read(in));
        }
    }

    /** Removes one message, unless it has entered the outbox. Returns {@link Result.DelayedCancelled}. */
    record Cancel(DelayedKey key) implements DelayedCommand {
        @Override
        public CommandType type() {
            return CommandType.CANCEL_DELAYED;
        }

        @Override
        public void write(ByteWriter out) {
            key.write(out);
        }

        static Cancel read(ByteReader in) {
            return new Cancel(DelayedKey.read(in));
        }
    }

    /** Removes the selected messages that have not entered the outbox. Returns {@link Result.DelayedCancelled}. */
    record CancelMatching(DelayedQuery query) implements DelayedCommand {
        @Override
        public CommandType type() {
            return CommandType.CANCEL_MATCHING_DELAYED;
        }

        @Override
        public void write(ByteWriter out) {
            query.write(out);
        }

        static CancelMatching read(ByteReader in) {
            return new CancelMatching(DelayedQuery.read(in));
        }
    }
}
