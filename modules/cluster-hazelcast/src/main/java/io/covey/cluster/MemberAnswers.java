package io.covey.cluster;

import io.covey.protocol.ByteReader;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.PayloadPool;
import java.util.Arrays;

/** The bytes of an owner's answers to {@link MemberBatches}, in the order of the batches. */
final class MemberAnswers {
    /** The bytes of large payloads that one answer carries without a reservation by its receiver. */
    static final long PAYLOAD_BYTES_MAX = 2 << 20;

    private static final int CAPACITY = 512;

    private MemberAnswers() {}

    /**
     * Encodes the answers. Results whose large payloads do not fit are left out, and their senders repeat the batches.
     *
     * @param reserved whether the receiver has reserved memory, so that one result may have any size
     */
    static byte[] toBytes(BatchAnswer[] answers, boolean reserved) {
        SplicedBytes plain = encode(answers, false);
        if (plain.splicedBytes() == 0) {
            return plain.toByteArray();
        }
        return encode(fitting(answers, reserved), true).toByteArray();
    }

    private static BatchAnswer[] fitting(BatchAnswer[] answers, boolean oneOfAnySize) {
        BatchAnswer[] fitting = answers.clone();
        long bytes = 0;
        for (int i = 0; i < answers.length; i++) {
            long with = encode(Arrays.copyOf(fitting, i + 1), true).splicedBytes();
            if (with == bytes || with <= PAYLOAD_BYTES_MAX || oneOfAnySize && bytes == 0) {
                bytes = with;
            } else {
                fitting[i] = new BatchAnswer.Oversized(
                        encode(new BatchAnswer[] {answers[i]}, true).splicedBytes());
            }
        }
        return fitting;
    }

    private static SplicedBytes encode(BatchAnswer[] answers, boolean backReferences) {
        SplicedBytes bytes = new SplicedBytes(CAPACITY, backReferences ? new PayloadReferences(0) : null);
        bytes.writer().u8(answers.length);
        for (BatchAnswer answer : answers) {
            answer.write(bytes.writer());
        }
        return bytes;
    }

    static BatchAnswer[] read(byte[] bytes) {
        ByteReader in = PayloadPool.reader(bytes);
        BatchAnswer[] answers = new BatchAnswer[in.u8()];
        for (int i = 0; i < answers.length; i++) {
            answers[i] = BatchAnswer.read(in);
        }
        return answers;
    }
}
