package io.covey.config;

/** The keys of delayed publish. */
public final class DelayedPublishKeys {
    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<Boolean> ENABLED = KEYS.define("mqtt.delayed.enabled")
            .describe(
                    "whether a message to $delayed/SECONDS/TOPIC is published on TOPIC after that delay; if false, these"
                            + " are ordinary topics; see docs/guides/integrate/delayed-publish.md")
            .knownAs("delayed.enable", "", "")
            .bool(true);

    public static final Key<Integer> PARTITION_MESSAGES = KEYS.define("mqtt.delayed.partition-messages")
            .describe("maximum number of delayed messages in one partition; all those of one publisher are in the same"
                    + " partition")
            .integer(100_000, 1, 100_000_000);

    private DelayedPublishKeys() {}
}
