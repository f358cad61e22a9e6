package io.covey.protocol.codec;

import io.covey.protocol.ByteWriter;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import java.nio.ByteBuffer;
import java.util.Set;

/** Decodes the properties of a PUBLISH that come from a file or a request instead of a packet. */
public final class UntrustedProperties {
    private static final Set<Property> FORWARDED = Set.of(
            Property.PAYLOAD_FORMAT_INDICATOR,
            Property.CONTENT_TYPE,
            Property.RESPONSE_TOPIC,
            Property.CORRELATION_DATA,
            Property.USER_PROPERTY);
    private static final int HEADER_BYTES_MAX = 5;

    private UntrustedProperties() {}

    /**
     * Decodes Property Length and the properties that a server may send, or no bytes at all.
     *
     * @throws ProtocolViolation if they are invalid
     */
    public static Properties read(byte[] encoded) {
        if (encoded.length == 0) {
            return Properties.EMPTY;
        }
        // The reader checks lengths against a packet's frame.
        byte[] framed = new ByteWriter(HEADER_BYTES_MAX + encoded.length)
                .u8(0)
                .blob(encoded)
                .toByteArray();
        PacketReader in = new PacketReader("2.2.2", Integer.MAX_VALUE);
        in.open(ByteBuffer.wrap(framed), Integer.MAX_VALUE);
        Properties properties = PropertyReader.read(in, PacketRules.PUBLISH_FROM_SERVER);
        in.close();
        return properties;
    }

    /** Like {@link #read}, but keeps only the properties that a broker forwards unchanged. */
    public static Properties readForwarded(byte[] encoded) {
        return Properties.of(read(encoded).entries().stream()
                .filter(entry -> FORWARDED.contains(entry.property()))
                .toList());
    }
}
