package io.covey.protocol.topic;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Eclipse Tahu's compression: an envelope with a fixed {@code uuid}, whose {@code body} is the compressed payload. Its
 * metric {@code algorithm} is DEFLATE, which is the default, or GZIP.
 */
public final class SparkplugCompression {
    /** The {@code uuid} of an envelope. */
    public static final String UUID = "SPBV1.0_COMPRESSED";

    /** The largest payload in an envelope. It has space for the most metrics that a birth can declare. */
    public static final int BYTES_MAX = 8 << 20;

    private static final int CHUNK_BYTES = 4 << 10;

    // The numbers of the fields of a payload.
    private static final int METRICS = 2;
    private static final int PAYLOAD_UUID = 4;
    private static final int BODY = 5;

    // The numbers of the fields of a metric.
    private static final int NAME = 1;
    private static final int STRING_VALUE = 15;

    private SparkplugCompression() {}

    /**
     * Returns the payload in an envelope, or any other payload as it is.
     *
     * @param charge receives the size of each decompressed chunk, and may throw to stop
     * @throws IllegalArgumentException if the body is corrupt or too large, or the algorithm is unknown
     */
    public static byte[] unwrap(byte[] payload, LongConsumer charge) {
        boolean compressed = false;
        InputStream body = InputStream.nullInputStream();
        ProtobufFields fields = new ProtobufFields(payload);
        while (fields.next()) {
            if (fields.isDelimited(PAYLOAD_UUID)) {
                compressed = fields.text().equals(UUID);
            } else if (fields.isDelimited(BODY)) {
                body = fields.content();
            }
        }
        if (!compressed || fields.isMalformed()) {
            return payload;
        }
        try (InputStream in = open(algorithmOf(payload), body)) {
            return readAll(in, charge);
        } catch (IOException corrupt) {
            throw new IllegalArgumentException("the compressed body is corrupt or truncated", corrupt);
        }
    }

    private static String algorithmOf(byte[] envelope) {
        String algorithm = "DEFLATE";
        for (ProtobufFields fields = new ProtobufFields(envelope); fields.next(); ) {
            String named = fields.isDelimited(METRICS) ? algorithmIn(fields.message()) : null;
            algorithm = named == null ? algorithm : named.toUpperCase(Locale.ROOT);
        }
        return algorithm;
    }

    private static @Nullable String algorithmIn(ProtobufFields metric) {
        String name = "";
        String value = "";
        while (metric.next()) {
            name = metric.isDelimited(NAME) ? metric.text() : name;
            value = metric.isDelimited(STRING_VALUE) ? metric.text() : value;
        }
        return name.equals("algorithm") ? value : null;
    }

    private static InputStream open(String algorithm, InputStream body) throws IOException {
        return switch (algorithm) {
            case "DEFLATE" -> new InflaterInputStream(body);
            case "GZIP" -> new GZIPInputStream(body);
            default -> throw new IllegalArgumentException("unknown compression algorithm; expected DEFLATE or GZIP");
        };
    }

    private static byte[] readAll(InputStream in, LongConsumer charge) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
            if (out.size() + read > BYTES_MAX) {
                throw new IllegalArgumentException("the decompressed payload exceeds " + (BYTES_MAX >> 20) + " MiB");
            }
            charge.accept(read);
            out.write(chunk, 0, read);
        }
        if (out.size() == 0) { // a zlib stream that needs a dictionary also ends like this
            throw new IllegalArgumentException("the compressed body is empty");
        }
        return out.toByteArray();
    }
}
