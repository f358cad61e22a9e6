package io.covey.storage.backup;

import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;

/**
 * What a backup file contains.
 *
 * @param partitions the partition count of the node or cluster that the backup was taken from
 * @param buckets how many of these partitions are in the file
 */
public record BackupContents(
        int partitions, int buckets, long sessions, long queued, long retained, long delayed, long users) {
    static BackupContents empty(int partitions) {
        return new BackupContents(partitions, 0, 0, 0, 0, 0, 0);
    }

    BackupContents plus(Bucket bucket) {
        BucketStatistics held = bucket.statistics();
        return new BackupContents(
                partitions,
                buckets + 1,
                sessions + held.sessions().all(),
                queued + held.queues().messages(),
                retained + held.retained().messages(),
                delayed + held.delayed(),
                users + bucket.adminRecords().users());
    }

    /** Returns whether the file has every partition. */
    public boolean isComplete() {
        return buckets == partitions;
    }

    /** Returns the counts as a phrase for the operator. */
    public String summary() {
        return sessions + " sessions, " + queued + " queued messages"
                + (users == 0 ? "" : ", " + users + " stored users")
                + (delayed == 0 ? "" : ", " + delayed + " delayed messages") + " and " + retained
                + " retained messages in " + buckets + " of " + partitions + " partitions";
    }
}
