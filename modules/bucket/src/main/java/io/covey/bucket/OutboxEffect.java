package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Lists;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;

/** What a node has to do for an {@link OutboxEntry}. */
public sealed interface OutboxEffect {

    /**
     * Publish a will.
     *
     * @param clientId the client of the will, for No Local and logs
     */
    record Publish(String clientId, Message message) implements OutboxEffect {}

    /** Queue a message of a group for the persistent session of a member, by {@link SharedCommand.HandOver}. */
    record HandOver(String filter, String clientId, long incarnation, Message message) implements OutboxEffect {}

    /**
     * Lend a message of a group to a member's connection, which sends it without queuing it in a session. The effect is finished when the member's shard
     * has the message. The group keeps the message until {@link SharedCommand.Settle} tells what became of it.
     */
    record Offer(String filter, String clientId, long epoch, ShardAddress shard, Message message)
            implements OutboxEffect {}

    /** Give messages back to their group, by {@link SharedCommand.GiveBack}. */
    record GiveBack(String filter, String clientId, long incarnation, List<Message> messages, boolean left)
            implements OutboxEffect {}

    /** Returns the messages that this effect carries. */
    default List<Message> messages() {
        if (this instanceof Publish publish) {
            return List.of(publish.message);
        } else if (this instanceof HandOver over) {
            return List.of(over.message);
        }
        return List.of(((Offer) this).message); // GiveBack overrides this method with its accessor
    }

    /** An estimate of this effect's bytes. */
    default long bytes() {
        if (this instanceof Publish publish) {
            return 2L * publish.clientId.length() + publish.message.sizeBytes();
        } else if (this instanceof HandOver over) {
            return 2L * over.clientId.length() + over.message.sizeBytes();
        } else if (this instanceof Offer offer) {
            return 2L * offer.clientId.length() + offer.message.sizeBytes();
        }
        GiveBack back = (GiveBack) this;
        long bytes = 2L * back.clientId.length();
        for (int i = 0; i < back.messages.size(); i++) {
            bytes += back.messages.get(i).sizeBytes();
        }
        return bytes;
    }

    default void write(ByteWriter out) {
        if (this instanceof Publish publish) {
            publish.message.write(out.u8(1).string(publish.clientId));
        } else if (this instanceof HandOver over) {
            out.u8(2).string(over.filter).string(over.clientId).varLong(over.incarnation);
            over.message.write(out);
        } else if (this instanceof Offer offer) {
            out.u8(3).string(offer.filter).string(offer.clientId).varLong(offer.epoch);
            offer.shard.write(out);
            offer.message.write(out);
        } else {
            GiveBack back = (GiveBack) this;
            out.u8(4).string(back.filter).string(back.clientId).varLong(back.incarnation);
            Lists.write(back.messages, (writer, message) -> message.write(writer), out);
            out.bool(back.left);
        }
    }

    static OutboxEffect read(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new Publish(in.string(), Message.read(in));
            case 2 -> new HandOver(in.string(), in.string(), in.varLong(), Message.read(in));
            case 3 -> new Offer(in.string(), in.string(), in.varLong(), ShardAddress.read(in), Message.read(in));
            case 4 -> new GiveBack(in.string(), in.string(), in.varLong(), Lists.read(in, Message::read), in.bool());
            default -> throw new UnknownFormatException("an outbox effect", tag, 4);
        };
    }
}
