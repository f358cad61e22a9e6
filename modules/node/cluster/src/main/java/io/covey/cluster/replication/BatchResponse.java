package io.covey.cluster.replication;

import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.batch.BatchResult;
import io.covey.cluster.ReplicaSyncs;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/** An owner's response to a batch. The first byte of its encoding is the type. */
sealed interface BatchResponse {

    /**
     * The batch was applied. Valid only after the backups have confirmed it.
     *
     * @param replicas the members that must sync it, as bits of {@link ReplicaSyncs#bitOf}
     */
    record Applied(BatchResult result, long replicas) implements BatchResponse {
        Applied(BatchResult result) {
            this(result, ReplicaSyncs.NO_MEMBER);
        }
    }

    /** The bucket rejected the batch. */
    record Refused(BatchRejection refusal) implements BatchResponse {}

    /** The owner has no bucket for the partition. */
    record Missing() implements BatchResponse {}

    /**
     * The batch may have been applied, but a replica left or the lease expired during replication. The sender must
     * retry.
     */
    record Unconfirmed() implements BatchResponse {}

    /**
     * The batch was applied, but the result's messages exceed the response limit. The sender reserves memory and
     * retries.
     *
     * @param bytes the size of the result's payloads
     */
    record Oversized(long bytes) implements BatchResponse {}

    int APPLIED = 0;
    int REFUSED = 1;
    int MISSING = 2;
    int UNCONFIRMED = 3;
    int OVERSIZED = 4;

    default void write(ByteWriter out) {
        if (this instanceof Applied applied) {
            BatchCodec.write(applied.result, out.u8(APPLIED));
        } else if (this instanceof Refused refused) {
            out.u8(REFUSED).u8(refused.refusal.ordinal());
        } else if (this instanceof Oversized oversized) {
            out.u8(OVERSIZED).varLong(oversized.bytes);
        } else {
            out.u8(this instanceof Missing ? MISSING : UNCONFIRMED);
        }
    }

    static BatchResponse read(ByteReader in) {
        int kind = in.u8();
        return switch (kind) {
            case APPLIED -> new Applied(BatchCodec.readResult(in));
            case REFUSED -> new Refused(BatchRejection.values()[in.u8()]);
            case MISSING -> new Missing();
            case UNCONFIRMED -> new Unconfirmed();
            case OVERSIZED -> new Oversized(in.varLong());
            default -> throw new IllegalArgumentException("unknown batch response kind " + kind);
        };
    }
}
