package io.covey.cli.mosquittodb;

import static io.covey.cli.mosquittodb.Chunks.flag;
import static io.covey.cli.mosquittodb.Chunks.qos;
import static io.covey.cli.mosquittodb.Chunks.require;
import static io.covey.cli.mosquittodb.Chunks.slice;

import java.nio.ByteBuffer;

/**
 * Decodes the chunks of a mosquitto.db of version 2 to 4, which Mosquitto wrote up to 1.5. They have no padding and
 * nothing of MQTT 5, and each text follows its length. The methods throw like those of {@link Chunks}.
 */
final class OldChunks {
    static final int NEWEST_VERSION = 4;

    private static final int WITH_DISCONNECT_TIMES = 3;
    private static final int WITH_PUBLISHER_USERS = 4;

    private OldChunks() {}

    static void configuration(ByteBuffer in) {
        in.get(); // whether Mosquitto has stopped
        require(in.get() == Long.BYTES, "message ids do not have 8 bytes");
        in.getLong(); // the last message id
        requireEnd(in);
    }

    /** Reads a client. Its session never expires, as in MQTT 3. */
    static Chunks.Client client(ByteBuffer in, int version) {
        String clientId = text(in);
        in.getShort(); // the last Packet Identifier
        if (version >= WITH_DISCONNECT_TIMES) { // a time_t of the machine that wrote the file
            slice(in, in.remaining() == Integer.BYTES ? Integer.BYTES : Long.BYTES);
        }
        requireEnd(in);
        return new Chunks.Client(clientId, "", Chunks.NEVER_EXPIRES, 0, 0);
    }

    /** Reads a message, and leaves the buffer at its end. */
    static Chunks.StoredMessage message(ByteBuffer in, int version) {
        long id = in.getLong();
        slice(in, in.getChar()); // the publisher's client id
        if (version >= WITH_PUBLISHER_USERS) {
            slice(in, in.getChar()); // its user
            in.getShort(); // its listener
        }
        in.getInt(); // two Packet Identifiers
        String topic = text(in);
        int qos = qos(in);
        boolean retain = flag(in.get());
        ByteBuffer payload = slice(in, in.getInt());
        return new Chunks.StoredMessage(id, topic, payload, qos, retain, slice(in, 0), 0);
    }

    static Chunks.QueueEntry queueEntry(ByteBuffer in) {
        String clientId = text(in);
        long messageId = in.getLong();
        int packetId = in.getChar();
        int qos = qos(in);
        boolean retain = flag(in.get());
        boolean outgoing = flag(in.get());
        int state = Chunks.state(in);
        in.get(); // the DUP flag
        requireEnd(in);
        return new Chunks.QueueEntry(clientId, messageId, packetId, qos, state, retain, !outgoing, 0);
    }

    static Chunks.ClientSubscription subscription(ByteBuffer in) {
        String clientId = text(in);
        String filter = text(in);
        int qos = qos(in);
        requireEnd(in);
        return new Chunks.ClientSubscription(clientId, filter, qos, false, false, 0);
    }

    private static String text(ByteBuffer in) {
        return Chunks.text(in, in.getChar());
    }

    private static void requireEnd(ByteBuffer in) {
        require(!in.hasRemaining(), "the length does not match the fields");
    }
}
