package io.covey.bucket.batch;

import io.covey.bucket.model.BucketVersion;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Identifies the state of a replica. The version alone does not: during a split brain, two owners can assign the same
 * version to different batches.
 *
 * @param owner the node incarnation that applied the last batch as owner; 0 before the first
 */
public record ReplicaVersion(BucketVersion version, long owner) {
    public static ReplicaVersion before(ReplicationStep step) {
        return new ReplicaVersion(step.before(), step.ownerBefore());
    }

    public static ReplicaVersion after(ReplicationStep step) {
        return new ReplicaVersion(step.after(), step.owner());
    }

    /** Returns whether the step starts from this state. */
    public boolean precedes(ReplicationStep step) {
        return version.equals(step.before())
                && owner == step.ownerBefore()
                && version.mayBeFollowedBy(step.after(), step.owner() == owner);
    }

    public void write(ByteWriter out) {
        version.write(out);
        out.i64(owner);
    }

    public static ReplicaVersion read(ByteReader in) {
        return new ReplicaVersion(BucketVersion.read(in), in.i64());
    }
}
