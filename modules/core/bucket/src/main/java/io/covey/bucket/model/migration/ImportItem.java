package io.covey.bucket.model.migration;

import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.routing.Subscription;
import java.util.List;

/** A piece of another broker's data, which one {@code ImportStep} stores atomically. The tags are serialized. */
public sealed interface ImportItem {
    /** Returns the item's messages. */
    List<SpilledEntry> entries();

    /**
     * A session with the first messages of its queue.
     *
     * @param fromSequence the first sequence whose Packet Identifier the other broker has left unfinished
     * @param toSequence the end of those sequences, or 0 if there are none
     * @param unreleased the Packet Identifiers of the client's QoS 2 publishes that await PUBREL. The import publishes
     *     their messages
     */
    record Session(
            String clientId,
            long expirySeconds,
            String user,
            List<Subscription> subscriptions,
            long fromSequence,
            long toSequence,
            List<Integer> unreleased,
            List<SpilledEntry> entries)
            implements ImportItem {}

    /** Further messages for the session of the preceding item. */
    record Queue(String clientId, List<SpilledEntry> entries) implements ImportItem {}

    /** A retained message. */
    record Retained(Message message) implements ImportItem {
        @Override
        public List<SpilledEntry> entries() {
            return List.of(new SpilledEntry(message, 0, new int[0], 0));
        }
    }

    /**
     * A message for the current subscribers. It is stored as a delayed message that is due, in the step that records the
     * item, so that no interruption can lose or duplicate it [exactly once].
     */
    record Publish(Message message) implements ImportItem {
        /** The client id of the delayed messages. Its partition stores them, and publishes them in order. */
        public static final String PUBLISHER = "$import";

        @Override
        public List<SpilledEntry> entries() {
            return List.of(new SpilledEntry(message, 0, new int[0], 0));
        }
    }

    /** Stands for an item that the sender has rejected, so that a later run does not take it for stored. */
    record Skipped() implements ImportItem {
        @Override
        public List<SpilledEntry> entries() {
            return List.of();
        }
    }

    static void write(ImportItem item, ByteWriter out) {
        switch (item) {
            case Session session -> {
                out.u8(1)
                        .string(session.clientId)
                        .varLong(session.expirySeconds)
                        .string(session.user);
                ListCodec.write(session.subscriptions, (to, each) -> each.write(to), out);
                out.varLong(session.fromSequence).varLong(session.toSequence);
                ListCodec.write(session.unreleased, ByteWriter::varInt, out);
                writeEntries(session, out);
            }
            case Queue queue -> writeEntries(queue, out.u8(2).string(queue.clientId));
            case Retained retained -> retained.message.write(out.u8(3));
            case Publish publish -> publish.message.write(out.u8(4));
            case Skipped _ -> out.u8(5);
        }
    }

    private static void writeEntries(ImportItem item, ByteWriter out) {
        ListCodec.write(item.entries(), (to, entry) -> entry.write(to), out);
    }

    static ImportItem read(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 ->
                new Session(
                        in.string(),
                        in.varLong(),
                        in.string(),
                        ListCodec.read(in, Subscription::read),
                        in.varLong(),
                        in.varLong(),
                        ListCodec.read(in, ByteReader::varInt),
                        ListCodec.read(in, SpilledEntry::read));
            case 2 -> new Queue(in.string(), ListCodec.read(in, SpilledEntry::read));
            case 3 -> new Retained(Message.read(in));
            case 4 -> new Publish(Message.read(in));
            case 5 -> new Skipped();
            default -> throw new UnknownFormatException("an imported item", tag, 5);
        };
    }
}
