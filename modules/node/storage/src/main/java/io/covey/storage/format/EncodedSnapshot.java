package io.covey.storage.format;

import io.covey.bucket.batch.ReplicaVersion;

/**
 * A bucket in serialized form.
 *
 * @param array has the snapshot from {@code offset} to its end
 * @param bucketBytes the bucket's estimated size in memory
 */
@SuppressWarnings("ArrayRecordComponent") // too large to copy, and never changed
public record EncodedSnapshot(ReplicaVersion version, byte[] array, int offset, long bucketBytes) {
    public int length() {
        return array.length - offset;
    }
}
