package io.covey.connection.settings;

/**
 * The settings of delayed publish.
 *
 * @param enabled if false, topics below {@code $delayed/} are ordinary topics
 * @param partitionMessagesMax how many delayed messages one partition may store
 * @param retrySeconds for how long after it became due a message is retried if a queue or retained limit rejects it
 */
public record DelayedSettings(boolean enabled, int partitionMessagesMax, int retrySeconds) {
    public static final DelayedSettings DEFAULT =
            new DelayedSettings(/* enabled= */ true, /* partitionMessagesMax= */ 100_000, /* retrySeconds= */ 60);
}
