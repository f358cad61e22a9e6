package io.covey.connection.settings;

/**
 * The settings of delayed publish.
 *
 * @param enabled if false, topics below {@code $delayed/} are ordinary topics
 * @param partitionMessagesMax how many delayed messages one partition may store
 */
public record DelayedSettings(boolean enabled, int partitionMessagesMax) {
    public static final DelayedSettings DEFAULT =
            new DelayedSettings(/* enabled= */ true, /* partitionMessagesMax= */ 100_000);
}
