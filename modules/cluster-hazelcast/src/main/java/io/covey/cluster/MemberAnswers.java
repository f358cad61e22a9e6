package io.covey.cluster;

import io.covey.protocol.ByteReader;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.PayloadPool;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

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
     * @param backReferences whether the receiver reads back-references and {@link BatchAnswer.Oversized}; called only if there are large payloads
     */
    static byte[] toBytes(BatchAnswer[] answers, boolean reserved, BooleanSupplier backReferences) {
        SplicedBytes plain = encode(answers, false);
        if (plain.splicedBytes() == 0) {
            return plain.toByteArray();
        }
        boolean supported = backReferences.getAsBoolean();
        return encode(fitting(answers, reserved || !supported, supported), supported)
                .toByteArray();
    }

    private static BatchAnswer[] fitting(BatchAnswer[] answers, boolean oneOfAnySize, boolean backReferences) {
        BatchAnswer[] fitting = answers.clone();
        long bytes = 0;
        for (int i = 0; i < answers.length; i++) {
            long with = encode(Arrays.copyOf(fitting, i + 1), backReferences).splicedBytes();
            if (with == bytes || with <= PAYLOAD_BYTES_MAX || oneOfAnySize && bytes == 0) {
                bytes = with;
            } else if (backReferences) {
                fitting[i] = new BatchAnswer.Oversized(
                        encode(new BatchAnswer[] {answers[i]}, true).splicedBytes());
            } else {
                fitting[i] = new BatchAnswer.Unconfirmed();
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
