package io.covey.config;

import java.util.Map;
import java.util.Optional;

/** Derives the memory limits for stored data from the configuration and the heap size. */
public final class MemoryLimits {
    /**
     * The largest limit of a partition. A snapshot must fit into 2 GiB, although a partition may exceed its limit by a
     * quarter, and text can take half as much again in a snapshot as it counts in memory.
     */
    static final long BUCKET_BYTES_MAX = 1L << 30;

    private static final long BUCKET_BYTES_MIN = 1L << 20;
    private static final long DEFAULT_BUCKET_BYTES_MIN = 64L << 20;

    /**
     * With 31 partitions and one backup, each of nine nodes holds about seven replicas, so the nodes fill up before the
     * partitions. A larger share would not leave enough heap for the copies that a migration makes.
     */
    private static final int NODE_BYTES_PER_BUCKET_BYTE = 8;

    private static final int OVERRIDES_DIVISOR = 12;

    // The heap for the parts of overrides. A change has the old and the new configuration in memory.
    private static final long KEY_BYTES = 500;
    private static final long ITEM_BYTES = 800;
    private static final long LEVEL_BYTES = 256;
    private static final long CHARACTER_BYTES = 8;

    private MemoryLimits() {}

    /** Returns the effective {@code mqtt.memory-limit}. */
    public static long nodeBytes(Configuration configuration) {
        long configured = configuration.get(MqttKeys.MEMORY_LIMIT);
        return configured > 0 ? configured : Runtime.getRuntime().maxMemory() / 2;
    }

    /** Returns the effective {@code mqtt.subscription-bytes}. */
    public static long subscriptionBytes(Configuration configuration) {
        long configured = configuration.get(MqttKeys.SUBSCRIPTION_BYTES);
        return configured > 0 ? configured : Long.MAX_VALUE;
    }

    /** Returns the effective {@code mqtt.bucket.bytes}. */
    public static long bucketBytes(Configuration configuration) {
        long configured = configuration.get(MqttKeys.BUCKET_BYTES);
        if (configured > 0 && configured < BUCKET_BYTES_MIN) {
            throw configuration.notAllowed(
                    MqttKeys.BUCKET_BYTES, Long.toString(configured), "0, or at least " + BUCKET_BYTES_MIN + " bytes");
        }
        long derived = Math.max(DEFAULT_BUCKET_BYTES_MIN, nodeBytes(configuration) / NODE_BYTES_PER_BUCKET_BYTE);
        return Math.min(configured > 0 ? configured : derived, BUCKET_BYTES_MAX);
    }

    /** Returns a warning if {@link #bucketBytes} is lower than the configured value. */
    public static Optional<String> warning(Configuration configuration) {
        long configured = configuration.get(MqttKeys.BUCKET_BYTES);
        return configured <= BUCKET_BYTES_MAX
                ? Optional.empty()
                : Optional.of(MqttKeys.BUCKET_BYTES + ": " + configured + " (from "
                        + configuration.source(MqttKeys.BUCKET_BYTES) + ") is more than a snapshot can hold, using "
                        + BUCKET_BYTES_MAX
                        + "; for more capacity, raise cluster.partitions (docs/guides/operate/backup.md)");
    }

    /**
     * Rejects runtime overrides that would grow beyond their share of the heap. Those that are stored always apply.
     *
     * @param before the stored overrides
     * @param after the overrides after a change
     */
    public static void checkOverrides(Map<String, String> before, Map<String, String> after, long heapBytes) {
        long needed = bytesOf(after);
        if (needed > heapBytes / OVERRIDES_DIVISOR && needed > bytesOf(before)) {
            throw new ConfigurationException("the runtime overrides would need about " + (needed >> 20)
                    + " MiB of heap, and this node allows " + (heapBytes / OVERRIDES_DIVISOR >> 20)
                    + " MiB; remove sinks, groups, tenants or rules, or raise the heap of all nodes");
        }
    }

    /**
     * Estimates the heap for overrides: a few copies of each text, its parsed rules, and all keys of each named entry.
     */
    private static long bytesOf(Map<String, String> overrides) {
        long bytes = 0;
        for (String value : overrides.values()) {
            bytes += value.chars()
                    .mapToLong(c -> ";,\n".indexOf(c) >= 0 ? ITEM_BYTES : c == '/' ? LEVEL_BYTES : CHARACTER_BYTES)
                    .sum();
        }
        return bytes
                + overrides.keySet().stream()
                        .map(Configuration::entryOf)
                        .distinct()
                        .mapToLong(entry -> KEY_BYTES * Settings.keysPerEntry(entry))
                        .sum();
    }
}
