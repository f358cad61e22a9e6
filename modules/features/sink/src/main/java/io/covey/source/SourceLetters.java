package io.covey.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.tenant.Remainder;
import io.covey.deadletter.DeadLetter;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.source.log.SourceRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the dead letters of sources. A letter contains the whole record. */
public final class SourceLetters {

    private static final int VERSION = 1;
    private static final int REASON_CHARS_MAX = 1_000;

    private SourceLetters() {}

    /** Returns the letter of a failed step. The bucket sets its time. */
    static Message encode(Step step) {
        SourceRecord record = step.record();
        String reason = step.failure().substring(0, Math.min(step.failure().length(), REASON_CHARS_MAX));
        ByteWriter out = new ByteWriter(record.sizeBytes() + reason.length()).u8(VERSION);
        writeBytes(reason.getBytes(UTF_8), out);
        out.i32(step.row()).i32(record.partition()).i64(record.offset()).i64(record.timestamp());
        writeBytes(record.key(), out);
        writeBytes(record.value(), out);
        out.i32(record.headers().size());
        for (SourceRecord.Header header : record.headers()) {
            writeBytes(header.name().getBytes(UTF_8), out);
            writeBytes(header.value(), out);
        }
        Step.Receivers missing = step.missing();
        if (missing != null) { // earlier releases ignore it
            missing.queues().write(out.string(missing.topic()));
        }
        return new Message(
                record.topic(), out.toByteArray(), QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
    }

    private static void writeBytes(byte @Nullable [] bytes, ByteWriter out) {
        out.i32(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            out.raw(bytes);
        }
    }

    /** Returns the failed step in a letter, without its number, or null if a later release has written it. */
    static @Nullable Step decode(Message letter) {
        ByteReader in = new ByteReader(letter.payload());
        if (in.u8() != VERSION) {
            return null;
        }
        String reason = new String(in.raw(in.i32()), UTF_8);
        int row = in.i32();
        SourceRecord record = new SourceRecord(
                letter.topic(), in.i32(), in.i64(), in.i64(), readBytes(in), readBytes(in), readHeaders(in));
        return new Step(
                0,
                record,
                row,
                null,
                reason,
                in.remaining() == 0 ? null : new Step.Receivers(in.string(), Remainder.read(in)));
    }

    private static byte @Nullable [] readBytes(ByteReader in) {
        int length = in.i32();
        return length < 0 ? null : in.raw(length);
    }

    private static List<SourceRecord.Header> readHeaders(ByteReader in) {
        List<SourceRecord.Header> headers = new ArrayList<>();
        for (int i = in.i32(); i > 0; i--) {
            headers.add(new SourceRecord.Header(new String(in.raw(in.i32()), UTF_8), in.raw(in.i32())));
        }
        return headers;
    }

    /** Describes a letter for the operator. */
    public static DeadLetter describe(Message letter) {
        Step step = decode(letter);
        if (step == null) {
            return new DeadLetter(letter.publishedAtMillis(), "the dead letter has an unknown format version", null);
        }
        SourceRecord record = step.record();
        byte[] body = Objects.requireNonNullElse(record.value(), new byte[0]);
        return new DeadLetter(
                letter.publishedAtMillis(),
                "partition " + record.partition() + ", offset " + record.offset()
                        + (step.row() == Step.WHOLE_RECORD ? "" : ", row " + (step.row() + 1)) + ": " + step.failure(),
                new DeadLetter.Content("", record.topic(), record.timestamp(), body, true),
                describe(step.missing()));
    }

    private static String describe(Step.@Nullable Receivers missing) {
        if (missing == null) {
            return "";
        }
        List<String> names = new ArrayList<>();
        for (Remainder.InBucket bucket : missing.queues().buckets()) {
            names.add("the subscribers in partition " + bucket.partition());
            names.addAll(bucket.groups());
        }
        missing.queues().parts().forEach(part -> names.add(part.queue().name()));
        return names.isEmpty() ? "none" : String.join(", ", names);
    }
}
