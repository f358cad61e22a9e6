package io.covey.bucket.command;

import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.bucket.model.Will;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The action that a node must perform for an {@link OutboxEntry}. */
public sealed interface OutboxEffect {

    /**
     * Publishes a will.
     *
     * @param clientId the will's client, for No Local and logging
     */
    record PublishWill(String clientId, Message message, Will.@Nullable Sender sender) implements OutboxEffect {
        /** Creates the effect of a will without a sender. */
        public PublishWill(String clientId, Message message) {
            this(clientId, message, null);
        }
    }

    /** Transfers a Shared Subscription message to a member's persistent session with {@link SharedCommand.TransferToSession}. */
    record TransferToSession(String filter, String clientId, long incarnation, Message message, long orderedEpoch)
            implements OutboxEffect {
        /** The {@code orderedEpoch} in a round-robin group. Otherwise, only the connection with that epoch accepts. */
        public static final long UNORDERED = -1;

        /** Creates a transfer of a round-robin group. */
        public TransferToSession(String filter, String clientId, long incarnation, Message message) {
            this(filter, clientId, incarnation, message, UNORDERED);
        }

        boolean isOrdered() {
            return orderedEpoch != UNORDERED;
        }
    }

    /**
     * Offers a Shared Subscription message directly to a member's connection, bypassing the session queue. The effect
     * is complete when the member's shard has the message. The group keeps the message until
     * {@link SharedCommand.SettleOffers} reports the outcome.
     */
    record OfferToConnection(String filter, String clientId, long epoch, ShardAddress shard, Message message)
            implements OutboxEffect {}

    /** Returns messages to their Shared Subscription group with {@link SharedCommand.ReturnToGroup}. */
    record ReturnToGroup(String filter, String clientId, long incarnation, List<Message> messages, boolean left)
            implements OutboxEffect {}

    /**
     * Publishes a page of client events, in order.
     *
     * @param timeMillis when the page entered the outbox
     */
    record PublishEvents(long timeMillis, List<ClientEvent> events) implements OutboxEffect {
        /** The maximum number of events in a page. */
        public static final int EVENTS_MAX = 512;

        @Override
        public List<Message> messages() {
            return List.of();
        }

        @Override
        public long bytes() {
            return events.stream().mapToLong(ClientEvent::bytes).sum();
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(events, EventCodec::write, out.u8(5).i64(timeMillis));
        }
    }

    /**
     * Publishes a delayed message.
     *
     * @param dueMillis when the message became due
     */
    record PublishDelayed(long dueMillis, DelayedMessage delayed) implements OutboxEffect {
        @Override
        public List<Message> messages() {
            return List.of(delayed.message());
        }

        @Override
        public long bytes() {
            return delayed.bytes();
        }

        @Override
        public void write(ByteWriter out) {
            delayed.write(out.u8(7).i64(dueMillis));
        }
    }

    /** Sends each watermark to the outbox's own bucket, if the session of its client has no unfinished QoS 2 publish. */
    record CheckPublishers(List<Command.AdvanceWatermark> watermarks) implements OutboxEffect {
        @Override
        public List<Message> messages() {
            return List.of();
        }

        @Override
        public long bytes() {
            return watermarks.stream()
                    .mapToLong(each -> Command.BYTES + 2L * each.source().length())
                    .sum();
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(watermarks, (to, each) -> each.write(to), out.u8(12));
        }
    }

    /** Finds out which of these ended groups have dead letters, and sends {@link AccessCommand.SettleEndedGroups}. */
    record CheckDeadLetters(long timeMillis, List<String> filters) implements OutboxEffect {
        @Override
        public List<Message> messages() {
            return List.of();
        }

        @Override
        public long bytes() {
            return filters.stream()
                    .mapToLong(filter -> Command.BYTES + 2L * filter.length())
                    .sum();
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(filters, ByteWriter::string, out.u8(13).varLong(timeMillis));
        }
    }

    /** Sends a {@link GroupCommand.Update}. */
    record UpdateGroup(GroupUpdate update) implements OutboxEffect {
        @Override
        public List<Message> messages() {
            return List.of();
        }

        @Override
        public long bytes() {
            long sessions = update instanceof GroupUpdate.Unlock unlock
                    ? unlock.sessions().stream()
                            .mapToLong(GroupUpdate.EndedSession::bytes)
                            .sum()
                    : 0;
            return 2L * update.part().name().length() + sessions;
        }

        @Override
        public void write(ByteWriter out) {
            update.write(out.u8(8));
        }
    }

    /**
     * Moves a message of a group to its dead letters with {@link DeclarationCommand.StoreDeadLetter}.
     *
     * @param from the queue that has lent the message
     * @param bytesMax the limit of the dead-letter queue
     * @param repeatable whether the message may be delivered again if that queue is full
     */
    record StoreDeadLetter(QueueName from, GroupDeadLetter letter, long bytesMax, boolean repeatable)
            implements OutboxEffect {

        /** Returns the client id of the dead-letter queue. */
        public String queue() {
            return isOfBacklog()
                    ? GroupDeclaration.backlogQueue(from.name())
                    : GroupDeclaration.deadLetterQueue(from.name());
        }

        /** Returns whether the letter goes to the queue of backlogs, whose limit the shard sets. */
        public boolean isOfBacklog() {
            return letter.cause().isOfBacklog();
        }

        @Override
        public List<Message> messages() {
            return List.of(letter.message());
        }

        @Override
        public long bytes() {
            return 2L * (from.name().length() + letter.member().length())
                    + letter.message().sizeBytes();
        }

        @Override
        public void write(ByteWriter out) {
            from.write(out.u8(10));
            GroupDeadLetter.write(out, letter);
            out.varLong(bytesMax).bool(repeatable);
        }
    }

    /**
     * Moves messages from one session's queue to another's, with {@link MaintenanceCommand.AppendMoved} and then
     * {@link MaintenanceCommand.FinishMove}.
     *
     * @param inFlight the sequences of the first entries. These are copies of dispatched messages, which keep their
     *     Packet Identifiers in the source until the target has them
     */
    record MoveMessages(String from, String to, List<SpilledEntry> entries, List<Long> inFlight)
            implements OutboxEffect {
        @Override
        public List<Message> messages() {
            return entries.stream().map(SpilledEntry::message).toList();
        }

        @Override
        public long bytes() {
            return 2L * (from.length() + to.length())
                    + entries.stream().mapToLong(SpilledEntry::queueBytes).sum()
                    + (long) Long.BYTES * inFlight.size();
        }

        @Override
        public void write(ByteWriter out) {
            out.u8(11).string(from).string(to);
            ListCodec.write(entries, (writer, entry) -> entry.write(writer), out);
            ListCodec.write(inFlight, ByteWriter::varLong, out);
        }
    }

    /** Returns the messages that this effect carries. */
    default List<Message> messages() {
        if (this instanceof PublishWill publish) {
            return List.of(publish.message);
        } else if (this instanceof TransferToSession over) {
            return List.of(over.message);
        }
        return List.of(((OfferToConnection) this).message); // GiveBack overrides this method with its accessor
    }

    /** Returns the estimated size of this effect in bytes. */
    default long bytes() {
        if (this instanceof PublishWill publish) {
            return 2L * publish.clientId.length()
                    + publish.message.sizeBytes()
                    + (publish.sender == null ? 0 : publish.sender.bytes());
        } else if (this instanceof TransferToSession over) {
            return 2L * over.clientId.length() + over.message.sizeBytes();
        } else if (this instanceof OfferToConnection offer) {
            return 2L * offer.clientId.length() + offer.message.sizeBytes();
        }
        ReturnToGroup back = (ReturnToGroup) this;
        long bytes = 2L * back.clientId.length();
        for (int i = 0; i < back.messages.size(); i++) {
            bytes += back.messages.get(i).sizeBytes();
        }
        return bytes;
    }

    default void write(ByteWriter out) {
        if (this instanceof PublishWill publish) {
            publish.message.write(out.u8(publish.sender == null ? 1 : 9).string(publish.clientId));
            if (publish.sender != null) {
                publish.sender.write(out);
            }
        } else if (this instanceof TransferToSession over) {
            out.u8(over.isOrdered() ? 6 : 2)
                    .string(over.filter)
                    .string(over.clientId)
                    .varLong(over.incarnation);
            over.message.write(out);
            if (over.isOrdered()) {
                out.varLong(over.orderedEpoch);
            }
        } else if (this instanceof OfferToConnection offer) {
            out.u8(3).string(offer.filter).string(offer.clientId).varLong(offer.epoch);
            offer.shard.write(out);
            offer.message.write(out);
        } else {
            ReturnToGroup back = (ReturnToGroup) this;
            out.u8(4).string(back.filter).string(back.clientId).varLong(back.incarnation);
            ListCodec.write(back.messages, (writer, message) -> message.write(writer), out);
            out.bool(back.left);
        }
    }

    static OutboxEffect read(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new PublishWill(in.string(), Message.read(in));
            case 2 -> new TransferToSession(in.string(), in.string(), in.varLong(), Message.read(in));
            case 3 ->
                new OfferToConnection(in.string(), in.string(), in.varLong(), ShardAddress.read(in), Message.read(in));
            case 4 ->
                new ReturnToGroup(in.string(), in.string(), in.varLong(), ListCodec.read(in, Message::read), in.bool());
            case 5 -> new PublishEvents(in.i64(), ListCodec.read(in, EventCodec::read));
            case 6 -> new TransferToSession(in.string(), in.string(), in.varLong(), Message.read(in), in.varLong());
            case 7 -> new PublishDelayed(in.i64(), DelayedMessage.read(in));
            case 8 -> new UpdateGroup(GroupUpdate.read(in));
            case 9 -> new PublishWill(in.string(), Message.read(in), Will.Sender.read(in));
            case 10 -> new StoreDeadLetter(QueueName.read(in), GroupDeadLetter.read(in), in.varLong(), in.bool());
            case 11 ->
                new MoveMessages(
                        in.string(),
                        in.string(),
                        ListCodec.read(in, SpilledEntry::read),
                        ListCodec.read(in, ByteReader::varLong));
            case 12 -> new CheckPublishers(ListCodec.read(in, Command.AdvanceWatermark::read));
            case 13 -> new CheckDeadLetters(in.varLong(), ListCodec.read(in, ByteReader::string));
            default -> throw new UnknownFormatException("an outbox effect", tag, 13);
        };
    }
}
