package io.covey.bucket;

import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.model.BucketVersion;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;

/**
 * The first fields of a bucket's snapshot, which can be read without the rest.
 *
 * @param layout the format version in which the snapshot was written
 * @param timeMillis the cluster time of the last batch
 */
public record SnapshotHeader(int layout, ReplicaVersion version, long timeMillis) {
    /**
     * Reads the header of a snapshot that {@link Bucket#write} has written.
     *
     * @throws UnknownFormatException if the snapshot's format is newer than this release supports
     */
    public static SnapshotHeader read(ByteReader in) {
        int layout = in.u8();
        if (layout < 1 || layout > FormatVersion.NEWEST) {
            throw new UnknownFormatException("a bucket's snapshot", layout, FormatVersion.NEWEST);
        }
        return new SnapshotHeader(layout, new ReplicaVersion(BucketVersion.read(in), in.i64()), in.i64());
    }

    /** Returns the format version of the restored bucket, which migrates older layouts. */
    public int format() {
        return Math.max(layout, ReplayedFormat.FIRST);
    }
}
