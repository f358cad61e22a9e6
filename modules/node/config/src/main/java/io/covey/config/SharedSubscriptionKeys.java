package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The keys that choose how Shared Subscriptions distribute messages. */
public final class SharedSubscriptionKeys {
    static final KeyGroup KEYS = new KeyGroup();

    /** The names of the strategies. */
    public static final List<String> STRATEGIES = List.of("round-robin", "sticky", "hash-client-id", "hash-topic");

    public static final Key<String> STRATEGY = KEYS.define("mqtt.shared.strategy")
            .describe("how a shared subscription picks a member; sticky and the hashes keep messages in order; see"
                    + " docs/shared-subscriptions.md")
            .knownAs("mqtt.shared_subscription_strategy", "", "")
            .choice("round-robin", STRATEGIES);

    public static final Key<List<String>> GROUPS = KEYS.define("mqtt.shared.groups")
            .describe("strategies of single groups, as NAME=STRATEGY for $share/NAME/, such as billing=hash-client-id")
            .list("");

    public static final Key<Duration> STALL_TIMEOUT = KEYS.define("mqtt.shared.stall-timeout")
            .describe("how long a sticky or hashed group waits for a member that acknowledges nothing or skips a"
                    + " message, before other members get the later messages")
            .tuning()
            .duration(Unit.SECONDS, 30, 1, 86_400);

    public static final Key<Integer> SPREAD_AFTER = KEYS.define("mqtt.shared.spread-after")
            .describe("the backlog, or the messages in 0.5 s, at which a group's queue is spread over the partitions;"
                    + " 0: never")
            .tuning()
            .integer(500, 0, 1_000_000_000);

    public static final Key<Integer> MAX_INFLIGHT = KEYS.define("mqtt.shared.max-inflight")
            .describe("the most messages of one group that a member has unacknowledged; raise it for consumers that"
                    + " acknowledge in batches")
            .tuning()
            .integer(256, 1, 16_384);

    private SharedSubscriptionKeys() {}
}
