package io.covey.storage.backup;

import java.util.Map;

/**
 * What a restore has written.
 *
 * @param backup the contents of the backup file
 * @param partitions the partition count of the restored directory
 * @param largestBucketBytes the size in memory of its largest partition
 * @param droppedMessages the messages of Shared Subscriptions that only connections without a persistent session could
 *     have received; counted only if the partition count has changed
 * @param overrides the records of the runtime overrides, by configuration key
 */
public record RestoreResult(
        BackupContents backup,
        int partitions,
        long largestBucketBytes,
        long droppedMessages,
        Map<String, byte[]> overrides) {}
