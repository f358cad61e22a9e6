package io.covey.cluster.replication;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.PayloadReader;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A batch and its encoding, each derived from the other lazily and at most once. A local owner encodes a batch only for
 * its backups, and a remote owner forwards the bytes that it received. The encoding of a batch with large payloads is
 * never cached, since that would be one copy per partition. Passed between threads with its operation, and used by one
 * at a time.
 */
final class EncodedBatch {
    private static final int CAPACITY = 512;

    private @Nullable Batch batch;
    private byte @Nullable [] bytes;
    private int length;

    EncodedBatch(Batch batch) {
        this.batch = batch;
    }

    private EncodedBatch(byte[] bytes) {
        this.bytes = bytes;
        this.length = bytes.length;
    }

    /** @param payloads shared by all batches of one message, since a batch may refer to a payload of an earlier one */
    static EncodedBatch read(ObjectDataInput in, PayloadReader payloads) throws IOException {
        byte[] bytes = BucketSerializer.bytes(in);
        EncodedBatch read = new EncodedBatch(bytes);
        if (bytes.length >= Message.LARGE_PAYLOAD_BYTES || !payloads.isEmpty()) {
            Batch decoded = BatchCodec.readBatch(new ByteReader(bytes).with(payloads));
            read.batch = decoded;
            return decoded.largePayloads().isEmpty() ? read : new EncodedBatch(decoded);
        }
        return read;
    }

    /** Returns whether the batch has large payloads. Then {@link #spliced} must be used instead of {@link #encoded}. */
    boolean isLarge() {
        return bytes == null && !batch().largePayloads().isEmpty();
    }

    /** Encodes the batch without copying its large payloads. */
    SplicedBytes spliced(@Nullable PayloadReferences references) {
        SplicedBytes spliced = new SplicedBytes(CAPACITY, references);
        BatchCodec.write(batch(), spliced.writer());
        return spliced;
    }

    Batch batch() {
        Batch known = batch;
        if (known == null) {
            if (bytes == null) {
                throw new IllegalStateException("encoded batch has neither a batch nor serialized bytes");
            }
            known = BatchCodec.readBatch(new ByteReader(bytes, 0, length));
            batch = known;
        }
        return known;
    }

    /** Sets the batch's timestamp to the owner's time, for the backups and the log. */
    void at(long millis) {
        Batch known = batch();
        if (known.timeMillis() != millis) {
            batch = known.at(millis);
            if (bytes != null && !BatchCodec.retime(bytes, length, millis)) {
                bytes = null;
            }
        }
    }

    /** Returns the form of the batch that is written to the log. */
    EncodedBatch forLog() {
        Batch known = batch();
        Batch logged = known.forLog();
        return logged.equals(known) ? this : new EncodedBatch(logged);
    }

    /** @param references shared by all batches of one message; null to write every payload in full */
    void write(ObjectDataOutput out, @Nullable PayloadReferences references) throws IOException {
        if (isLarge()) {
            BucketSerializer.write(out, spliced(references));
            return;
        }
        byte[] encoded = encoded();
        out.writeInt(length);
        out.write(encoded, 0, length);
    }

    /** Returns the number of valid bytes in {@link #encoded}, which must have been called. */
    int length() {
        return length;
    }

    /** Returns an array that starts with the encoded batch; see {@link #length}. */
    byte[] encoded() {
        byte[] encoded = bytes;
        if (encoded == null) {
            ByteWriter writer = new ByteWriter(CAPACITY);
            BatchCodec.write(batch(), writer);
            encoded = writer.array();
            bytes = encoded;
            length = writer.size();
        }
        return encoded;
    }
}
