package io.covey.config;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The keys that choose how Shared Subscriptions distribute messages, and those of declared groups. */
public final class SharedSubscriptionKeys {
    static final KeyGroup KEYS = new KeyGroup();

    /** The names of the strategies. */
    public static final List<String> STRATEGIES = List.of("round-robin", "sticky", "hash-client-id", "hash-topic");

    public static final Key<String> STRATEGY = KEYS.define("mqtt.shared.strategy")
            .describe("how a shared subscription picks a member; sticky and the hashes keep messages in order; see"
                    + " docs/guides/integrate/shared-subscriptions.md")
            .knownAs("mqtt.shared_subscription_strategy", "", "")
            .choice("round-robin", STRATEGIES);

    public static final Key<List<String>> GROUPS = KEYS.define("mqtt.shared.groups")
            .describe("strategies of single groups, as NAME=STRATEGY for $share/NAME/, such as billing=hash-client-id")
            .list("");

    public static final Key<String> ABANDONED_BACKLOG = KEYS.define("mqtt.shared.abandoned-backlog")
            .describe(
                    "action on the messages of an undeclared group when its last member leaves, and on"
                            + " rejected and interrupted jobs of groups without max-deliveries; dead-letter: keep them for the operator; drop: discard them")
            .choice("dead-letter", List.of("dead-letter", "drop"));

    public static final Key<Duration> STALL_TIMEOUT = KEYS.define("mqtt.shared.stall-timeout")
            .describe("how long a sticky or hashed group waits for a member that acknowledges nothing or skips a"
                    + " message, before other members get the later messages")
            .tuning()
            .duration(Unit.SECONDS, 30, 1, 86_400);

    public static final Key<Integer> SPREAD_AFTER = KEYS.define("mqtt.shared.spread-after")
            .describe("the backlog, or the messages in 0.5 s, at which a group's queue is spread over the partitions;"
                    + " 0: never")
            .tuning()
            .integer(10_000, 0, 1_000_000_000);

    public static final Key<Integer> MAX_INFLIGHT = KEYS.define("mqtt.shared.max-inflight")
            .describe("the most messages of one group that a member has unacknowledged; raise it for consumers that"
                    + " acknowledge in batches")
            .tuning()
            .integer(256, 1, 16_384);

    /** The keys of one declared group. Bind them with {@link Key#named}. */
    public static final class Declared {

        /** The section that contains the declared groups by name. */
        public static final String SECTION = "groups";

        /** The value of {@link #STRATEGY} and {@link #OVERFLOW} that selects the node's setting. */
        public static final String INHERITED = "default";

        static final KeyGroup KEYS = new KeyGroup();

        public static final Key<String> FILTER = KEYS.define("groups.*.filter")
                .describe("the Topic Filter whose QoS 1 and 2 messages the group collects for the members of"
                        + " $share/NAME/FILTER; see docs/guides/integrate/declared-groups.md")
                .reloadable()
                .text("");

        public static final Key<String> SHARE = KEYS.define("groups.*.share")
                .describe("the ShareName that members subscribe with; default: the group's name")
                .reloadable()
                .text("");

        public static final Key<String> TENANT = KEYS.define("groups.*.tenant")
                .describe("the tenant whose clients are the group's members; the filter is in its namespace")
                .reloadable()
                .text("");

        public static final Key<String> STRATEGY = KEYS.define("groups.*.strategy")
                .describe("how the group picks a member; default: as in mqtt.shared")
                .reloadable()
                .choice(
                        INHERITED,
                        Stream.concat(Stream.of(INHERITED), STRATEGIES.stream()).toList());

        public static final Key<Integer> MAX_MESSAGES = KEYS.define("groups.*.max-messages")
                .describe("maximum number of messages that wait in the group; 0: mqtt.queue.messages")
                .reloadable()
                .integer(0, 0, 2_000_000_000);

        public static final Key<Long> MAX_BYTES = KEYS.define("groups.*.max-bytes")
                .describe("maximum size of the messages that wait in the group; 0: mqtt.queue.bytes")
                .reloadable()
                .size(0, 0, 1L << 50);

        public static final Key<String> OVERFLOW = KEYS.define("groups.*.overflow")
                .describe("action when the group is full; refuse also exempts it from eviction; default:"
                        + " mqtt.queue.overflow")
                .reloadable()
                .choice(INHERITED, List.of(INHERITED, "drop-newest", "drop-oldest", "refuse"));

        public static final Key<Duration> MAX_AGE = KEYS.define("groups.*.max-age")
                .describe("a message that has waited this long is dropped; 0: no limit")
                .reloadable()
                .duration(Unit.SECONDS, 0, 0, 315_360_000);

        public static final Key<Duration> ACK_TIMEOUT = KEYS.define("groups.*.ack-timeout")
                .describe("how long a member may take to acknowledge a message before the delivery has failed; 0: no"
                        + " limit")
                .reloadable()
                .duration(Unit.SECONDS, 0, 0, 604_800);

        public static final Key<Integer> MAX_DELIVERIES = KEYS.define("groups.*.max-deliveries")
                .describe("after this many failed deliveries, a message becomes a dead letter; 0: no limit, and no dead"
                        + " letters")
                .reloadable()
                .integer(0, 0, 10_000);

        public static final Key<Duration> RETRY_DELAY = KEYS.define("groups.*.retry-delay")
                .describe("how long a failed message waits; doubles with each further failure")
                .reloadable()
                .duration(Unit.SECONDS, 0, 0, 86_400);

        public static final Key<Duration> MAX_RETRY_DELAY = KEYS.define("groups.*.max-retry-delay")
                .describe("the limit up to which retry-delay doubles")
                .reloadable()
                .duration(Unit.SECONDS, 900, 1, 86_400);

        public static final Key<Long> DEAD_LETTER_BYTES = KEYS.define("groups.*.dead-letter-bytes")
                .describe("size of the dead letters above which failed messages stay in the group")
                .reloadable()
                .size(128L << 20, 1, 1L << 50);

        public static final Key<Duration> HISTORY = KEYS.define("groups.*.history")
                .describe(
                        "how long the group keeps its messages, so that it can be rewound; 0: no history; an explicit 0 deletes an existing one")
                .reloadable()
                .duration(Unit.SECONDS, 0, 0, 315_360_000);

        public static final Key<Long> HISTORY_BYTES = KEYS.define("groups.*.history-bytes")
                .describe("size of the history above which its oldest messages are trimmed")
                .reloadable()
                .size(10L << 30, 1, 1L << 50);

        private Declared() {}
    }

    private SharedSubscriptionKeys() {}
}
