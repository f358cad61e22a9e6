package io.covey.bucket.command;

import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.seen.ConnectionStart;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The commands for client events. Shards send them only while something selects events, or for tracked messages. */
public sealed interface EventCommand extends Command.EventBase {
    /**
     * Makes the bucket record events until the end of this batch. The choice is part of each batch, because a bucket
     * knows neither the cluster's routes nor the sinks, and all replicas must record the same events.
     *
     * @param interest see {@link io.covey.protocol.topic.EventTopics#interestOf}
     * @param node the name of the sender's node
     */
    record RecordEvents(int interest, String node) implements EventCommand {
        @Override
        public CommandType type() {
            return CommandType.RECORD_EVENTS;
        }

        @Override
        public void write(ByteWriter out) {
            out.varInt(interest).string(node);
        }

        static RecordEvents read(ByteReader in) {
            return new RecordEvents(in.varInt(), in.string());
        }
    }

    /** Stores the details of a connection that was opened before anything selected events. */
    record IdentifyClient(String clientId, long epoch, ClientDetails client) implements EventCommand {
        @Override
        public long sizeBytes() {
            return BYTES + client.bytes();
        }

        @Override
        public CommandType type() {
            return CommandType.IDENTIFY_CLIENT;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(epoch);
            client.write(out);
        }

        static IdentifyClient read(ByteReader in) {
            return new IdentifyClient(in.string(), in.varLong(), ClientDetails.read(in));
        }
    }

    /** Records a connection that was opened before the cluster had format version 15. Only Covey 0.6 sends it. */
    record RecordConnection(String clientId, long epoch, ConnectionStart start) implements EventCommand {
        @Override
        public long sizeBytes() {
            return BYTES + start.origin().bytes();
        }

        @Override
        public CommandType type() {
            return CommandType.RECORD_CONNECTION;
        }

        @Override
        public void write(ByteWriter out) {
            start.write(out.string(clientId).varLong(epoch));
        }

        static RecordConnection read(ByteReader in) {
            return new RecordConnection(in.string(), in.varLong(), ConnectionStart.read(in));
        }
    }

    /** Records an event that only the client's shard can see, such as a subscription of a transient session. */
    record ReportEvent(String clientId, long epoch, ClientEvent.Detail detail) implements EventCommand {
        @Override
        public long sizeBytes() {
            return BYTES + detail.bytes();
        }

        @Override
        public CommandType type() {
            return CommandType.REPORT_EVENT;
        }

        @Override
        public void write(ByteWriter out) {
            EventCodec.writeDetail(out.string(clientId).varLong(epoch), detail);
        }

        static ReportEvent read(ByteReader in) {
            return new ReportEvent(in.string(), in.varLong(), EventCodec.readDetail(in));
        }
    }

    /**
     * Records the outcome of a message that no bucket has queued for this receiver.
     *
     * @param clientId empty if the message had no receiver
     */
    record ReportOutcome(
            String clientId,
            DeliveryOutcome outcome,
            @Nullable DeduplicationId origin) implements EventCommand {
        @Override
        public long sizeBytes() {
            return BYTES + outcome.bytes();
        }

        @Override
        public CommandType type() {
            return CommandType.REPORT_OUTCOME;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId);
            outcome.write(out);
            DeduplicationId.write(origin, out);
        }

        static ReportOutcome read(ByteReader in) {
            return new ReportOutcome(in.string(), DeliveryOutcome.read(in), DeduplicationId.read(in));
        }
    }

    /** Like {@link Command.Acknowledge}, for a message that the client has rejected or its connection has skipped. */
    record ReleaseUnacknowledged(String clientId, long epoch, long sequence, String reason) implements EventCommand {
        @Override
        public CommandType type() {
            return CommandType.RELEASE_UNACKNOWLEDGED;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(epoch).varLong(sequence).string(reason);
        }

        static ReleaseUnacknowledged read(ByteReader in) {
            return new ReleaseUnacknowledged(in.string(), in.varLong(), in.varLong(), in.string());
        }
    }

    /**
     * Numbers a REST publish, and gives its retries the same number [exactly once]. Returns
     * {@link Result.MessageIdClaimed}, {@link Result.Done} if an attempt is complete, {@link Result.Fenced} if the id
     * belongs to a message with other content, or {@link Result.QuotaExceeded}.
     *
     * @param key a hash of the topic and the message id
     * @param content a hash of the message
     * @param complete whether this reports that all receivers have the message
     * @param publisher the client id for all attempts if this is the first one; empty for a completion
     */
    record ClaimMessageId(UUID key, long content, boolean complete, String publisher) implements EventCommand {
        private static final int COMPLETE = 1;
        private static final int WITH_PUBLISHER = 2;

        /** Creates a command without a publisher. */
        public ClaimMessageId(UUID key, long content, boolean complete) {
            this(key, content, complete, "");
        }

        @Override
        public CommandType type() {
            return CommandType.CLAIM_MESSAGE_ID;
        }

        @Override
        public void write(ByteWriter out) {
            out.i64(key.getMostSignificantBits())
                    .i64(key.getLeastSignificantBits())
                    .i64(content)
                    .u8((complete ? COMPLETE : 0) | (publisher.isEmpty() ? 0 : WITH_PUBLISHER));
            if (!publisher.isEmpty()) {
                out.string(publisher);
            }
        }

        static ClaimMessageId read(ByteReader in) {
            UUID key = new UUID(in.i64(), in.i64());
            long content = in.i64();
            int flags = in.u8();
            String publisher = (flags & WITH_PUBLISHER) == 0 ? "" : in.string();
            return new ClaimMessageId(key, content, (flags & COMPLETE) != 0, publisher);
        }
    }

    /**
     * Changes the lock on one client's responses on one topic. Returns {@link Result.Done}, or {@link Result.Fenced} if
     * nothing has changed.
     *
     * @param holder the same for all attempts of a request
     */
    record LockResponses(UUID key, long holder, Action action, long millis) implements EventCommand {
        /** The ordinals are serialized. */
        public enum Action {
            /** Acquires or renews the lock for the given time. */
            ACQUIRE,
            /** Frees the lock of an attempt that has sent nothing, unless another attempt shares it. */
            WITHDRAW,
            /** Ends the turn of the last holder. Nobody can acquire the lock for the given time. */
            END
        }

        @Override
        public CommandType type() {
            return CommandType.LOCK_RESPONSES;
        }

        @Override
        public void write(ByteWriter out) {
            out.i64(key.getMostSignificantBits())
                    .i64(key.getLeastSignificantBits())
                    .i64(holder)
                    .u8(action.ordinal())
                    .varLong(millis);
        }

        static LockResponses read(ByteReader in) {
            return new LockResponses(new UUID(in.i64(), in.i64()), in.i64(), Action.values()[in.u8()], in.varLong());
        }
    }
}
