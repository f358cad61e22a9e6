package io.covey.broker.deferral;

import io.covey.broker.publish.SinkInput;
import io.covey.broker.tenant.Remainder;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Identity;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.SparkplugMetrics;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a tenant's deferred queue: an admitted message, with its publisher as No Local and sinks need it.
 *
 * @param remainder null if no receiver has the message yet
 */
record DeferredMessage(
        String publisher, SinkInput input, @Nullable Remainder remainder) {
    private static final int HEADER_BYTES = 128;

    /** Precedes a remainder, in place of the publisher. No client may send U+0000 [MQTT-1.5.4-2]. */
    private static final String WITH_REMAINDER = "remainder\0";

    /** Returns the entry to append. It has the message's topic, so that it counts for the tenant. */
    Message encode() {
        ByteWriter out = new ByteWriter(input.message().sizeBytes() + HEADER_BYTES);
        if (remainder != null) {
            remainder.write(out.string(WITH_REMAINDER));
        }
        input.message().write(out.string(publisher));
        out.string(input.clientId()).string(input.identity().encode()).string(input.peerAddress());
        ListCodec.write(input.republishedBy(), ByteWriter::string, out);
        input.sparkplugMetrics().writeUsedBy(input.message().payload(), out);
        return new Message(
                input.message().topic(),
                out.toByteArray(),
                QoS.AT_LEAST_ONCE,
                false,
                Properties.EMPTY,
                0,
                Message.NEVER);
    }

    static DeferredMessage decode(Message entry) {
        ByteReader in = new ByteReader(entry.payload());
        String first = in.string();
        Remainder remainder = first.equals(WITH_REMAINDER) ? Remainder.read(in) : null;
        return new DeferredMessage(
                remainder == null ? first : in.string(),
                new SinkInput(
                        Message.read(in),
                        in.string(),
                        Identity.decode(in.string()),
                        in.string(),
                        ListCodec.read(in, ByteReader::string),
                        SparkplugMetrics.read(in)),
                remainder);
    }
}
