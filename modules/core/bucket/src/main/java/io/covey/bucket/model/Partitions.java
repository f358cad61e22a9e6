package io.covey.bucket.model;

/**
 * Computes the partition of a client id, a retained topic or a group. Data on disk depends on these hashes, so no
 * release may change them.
 */
public final class Partitions {
    private Partitions() {}

    /** Returns the partition of a client id, 0 to {@code count - 1}. It also stores the client's withheld messages. */
    public static int ofClient(String clientId, int count) {
        return Math.floorMod(hash(clientId.startsWith("$") ? SessionKind.receiverOf(clientId) : clientId), count);
    }

    /** Returns the partition of a retained message's topic, 0 to {@code count - 1}. */
    public static int ofTopic(String topic, int count) {
        return RetainedKind.of(topic) == RetainedKind.ADMIN_RECORD && !AdminRecords.isSpread(topic)
                ? AdminRecords.PARTITION
                : Math.floorMod(hash(topic) * 31 + 7, count);
    }

    /** Returns the partition of a Shared Subscription's group, 0 to {@code count - 1}. */
    public static int ofShared(String filter, int count) {
        return Math.floorMod(hash(filter) * 31 + 13, count);
    }

    /**
     * Computes FNV-1a over the UTF-16 code units. A final mixing step spreads short client ids evenly over the
     * partitions.
     */
    private static int hash(String text) {
        int hash = 0x811C9DC5;
        for (int i = 0, length = text.length(); i < length; i++) {
            hash = (hash ^ text.charAt(i)) * 0x01000193;
        }
        hash ^= hash >>> 16;
        hash *= 0x85EBCA6B;
        return hash ^ hash >>> 13;
    }
}
