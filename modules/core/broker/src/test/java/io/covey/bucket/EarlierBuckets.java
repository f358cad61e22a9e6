package io.covey.bucket;

import io.covey.bucket.model.BucketLimits;

/** Creates buckets of earlier releases, which only a recovery can otherwise have. */
public final class EarlierBuckets {
    private EarlierBuckets() {}

    public static Bucket empty(int format) {
        Bucket bucket = new Bucket(BucketLimits.DEFAULT);
        bucket.continueFrom(bucket.version(), format);
        return bucket;
    }
}
