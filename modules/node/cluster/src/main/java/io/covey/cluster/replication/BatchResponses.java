package io.covey.cluster.replication;

import io.covey.protocol.ByteReader;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.format.PayloadPool;
import java.util.Arrays;

/** Encodes an owner's responses to an {@link OwnerBatchOperation}, in the order of the batches. */
final class BatchResponses {
    /** The bytes of large payloads, and of small messages, that a response may carry without reserved memory. */
    static final long PAYLOAD_BYTES_MAX = 2 << 20;

    private static final int CAPACITY = 512;

    private BatchResponses() {}

    /**
     * Encodes the responses. Results whose messages do not fit are omitted, and the sender retries their batches.
     *
     * @param reserved whether the receiver has reserved memory, so that one result may have any size
     */
    static byte[] toBytes(BatchResponse[] all, boolean reserved) {
        BatchResponse[] answers = limitSmallMessages(all, reserved);
        SplicedBytes plain = encode(answers, false);
        if (plain.splicedBytes() == 0) {
            return plain.toByteArray();
        }
        return encode(fitting(answers, reserved), true).toByteArray();
    }

    private static BatchResponse[] limitSmallMessages(BatchResponse[] answers, boolean oneOfAnySize) {
        BatchResponse[] limited = answers;
        long total = 0;
        for (int i = 0; i < answers.length; i++) {
            long bytes = answers[i] instanceof BatchResponse.Applied applied
                    ? applied.result().smallMessageBytes()
                    : 0;
            if (bytes == 0 || total + bytes <= PAYLOAD_BYTES_MAX || oneOfAnySize && total == 0) {
                total += bytes;
            } else {
                limited = limited == answers ? answers.clone() : limited;
                limited[i] = new BatchResponse.Oversized(bytes);
            }
        }
        return limited;
    }

    private static BatchResponse[] fitting(BatchResponse[] answers, boolean oneOfAnySize) {
        BatchResponse[] fitting = answers.clone();
        long bytes = 0;
        for (int i = 0; i < answers.length; i++) {
            long with = encode(Arrays.copyOf(fitting, i + 1), true).splicedBytes();
            if (with == bytes || with <= PAYLOAD_BYTES_MAX || oneOfAnySize && bytes == 0) {
                bytes = with;
            } else {
                fitting[i] = new BatchResponse.Oversized(
                        encode(new BatchResponse[] {answers[i]}, true).splicedBytes());
            }
        }
        return fitting;
    }

    private static SplicedBytes encode(BatchResponse[] answers, boolean backReferences) {
        SplicedBytes bytes = new SplicedBytes(CAPACITY, backReferences ? new PayloadReferences() : null);
        bytes.writer().u8(answers.length);
        for (BatchResponse answer : answers) {
            answer.write(bytes.writer());
        }
        // One value for each applied batch, reads included, because the reader assigns them by position.
        for (BatchResponse answer : answers) {
            if (answer instanceof BatchResponse.Applied applied) {
                bytes.writer().i64(applied.replicas());
            }
        }
        return bytes;
    }

    static BatchResponse[] read(byte[] bytes) {
        ByteReader in = PayloadPool.reader(bytes);
        BatchResponse[] answers = new BatchResponse[in.u8()];
        for (int i = 0; i < answers.length; i++) {
            answers[i] = BatchResponse.read(in);
        }
        for (int i = 0; i < answers.length; i++) {
            if (answers[i] instanceof BatchResponse.Applied applied) {
                answers[i] = new BatchResponse.Applied(applied.result(), in.i64());
            }
        }
        return answers;
    }
}
