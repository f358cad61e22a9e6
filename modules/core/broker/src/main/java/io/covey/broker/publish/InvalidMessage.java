package io.covey.broker.publish;

import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;

/**
 * The dead letter of an MQTT 3 message that a validation has rejected, and that was acknowledged nevertheless. Like that
 * of a source, it waits in a sink queue and has the whole input, so that a replay can validate it again.
 */
public record InvalidMessage(String reason, SinkInput input) {
    private static final int VERSION = 1;
    private static final int REASON_CHARS_MAX = 1_000;

    /** Has more levels than the queues of sinks, which therefore ignore it. */
    private static final String QUEUE_PREFIX = SessionKind.SINK_QUEUE.clientId("$validation/");

    /** Returns the client id of a validation's dead-letter queue. */
    public static String queueOf(String validation) {
        return QUEUE_PREFIX + validation + "/dead-letters";
    }

    /** Returns whether this is the client id of a validation's dead-letter queue. */
    public static boolean isQueue(String clientId) {
        return clientId.startsWith(QUEUE_PREFIX);
    }

    /** Returns the entry to append. It has the message's topic, so that it counts for the tenant. */
    public Message encode() {
        ByteWriter out = new ByteWriter(input.message().sizeBytes() + reason.length()).u8(VERSION);
        input.write(out.string(reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX))));
        return new Message(
                input.message().topic(),
                out.toByteArray(),
                QoS.AT_LEAST_ONCE,
                false,
                Properties.EMPTY,
                0,
                Message.NEVER);
    }

    /** Decodes a result of {@link #encode}. */
    public static InvalidMessage decode(Message entry) {
        ByteReader in = new ByteReader(entry.payload());
        int version = in.u8();
        if (version != VERSION) {
            throw new UnknownFormatException("a validation's dead letter", version, VERSION);
        }
        return new InvalidMessage(in.string(), SinkInput.read(in));
    }
}
