package io.covey.cluster;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.Batch;
import io.covey.bucket.BatchCodec;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.PayloadReader;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A batch and its bytes, each made from the other once and only when needed: a batch for an owner in this process is written only for its
 * backups, and an owner elsewhere passes on the bytes that it got. The bytes of a batch with large payloads are never kept, since they would be one copy per partition.
 * Handed from thread to thread with its operation, used by one at a time.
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
                throw new IllegalStateException("neither a batch nor its bytes");
            }
            known = BatchCodec.readBatch(new ByteReader(bytes, 0, length));
            batch = known;
        }
        return known;
    }

    /** From now on it is the batch at this time: the owner's, for the backups and the disks. */
    void at(long millis) {
        Batch known = batch();
        if (known.timeMillis() != millis) {
            batch = known.at(millis);
            if (bytes != null && !BatchCodec.retime(bytes, length, millis)) {
                bytes = null;
            }
        }
    }

    /** The batch as it is written to a log. */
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

    /** How many of {@link #encoded} are the batch's, once it was called. */
    int length() {
        return length;
    }

    /** The batch's bytes, from the first on. */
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
