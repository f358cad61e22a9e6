package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The configuration keys that all sinks have, and those of republish sinks. Bind them with {@link Key#named}. */
public final class SinkKeys {
    /** The section that contains the sinks by name. */
    public static final String SECTION = "sinks";

    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<String> TYPE = KEYS.define("sinks.*.type")
            .describe("where the sink delivers to; see docs/guides/integrate/sinks.md")
            .reloadable()
            .choice("http", List.of("http", "sql", "kafka", "republish", "plugin"));

    public static final Key<String> SQL = KEYS.define("sinks.*.sql")
            .describe("the rule that selects and transforms messages; set either sql or topics")
            .knownAs("rule_engine.rules.*.sql", "", "")
            .reloadable()
            .text("");

    public static final Key<List<String>> TOPICS = KEYS.define("sinks.*.topics")
            .describe("Topic Filters whose messages the sink gets unchanged; set either sql or topics")
            .reloadable()
            .list("");

    public static final Key<List<String>> TENANTS = KEYS.define("sinks.*.tenants")
            .describe("the tenants whose messages the sink selects; *: all, and messages without a tenant; empty: only"
                    + " the latter; see docs/guides/secure/tenants.md")
            .reloadable()
            .list("");

    public static final Key<Boolean> ENABLED = KEYS.define("sinks.*.enabled")
            .describe("whether the sink queues new messages; a disabled sink still delivers those that are queued")
            .knownAs("rule_engine.rules.*.enable", "", "")
            .reloadable()
            .bool(true);

    public static final Key<Boolean> PAUSED = KEYS.define("sinks.*.paused")
            .describe("whether delivery is paused; a paused sink still queues new messages")
            .reloadable()
            .bool(false);

    public static final Key<Long> QUEUE_BYTES = KEYS.define("sinks.*.queue-bytes")
            .describe("backlog above which publishes for the sink are rejected; 0: all sinks share half of"
                    + " storage.max-size")
            .reloadable()
            .size(0, 0, 1L << 50);

    public static final Key<Long> DEAD_LETTER_BYTES = KEYS.define("sinks.*.dead-letter-bytes")
            .describe("size of the dead letters above which overflow applies; 0: an equal share of an eighth of"
                    + " storage.max-size")
            .reloadable()
            .size(0, 0, 1L << 50);

    public static final Key<String> OVERFLOW = KEYS.define("sinks.*.overflow")
            .describe("above queue-bytes or dead-letter-bytes: reject the publishes that add to them, drop only new"
                    + " dead letters, or also drop new rows")
            .reloadable()
            .choice("reject", List.of("reject", "drop-dead-letters", "drop"));

    public static final Key<Integer> QUEUES = KEYS.define("sinks.*.queues")
            .describe("number of queues and workers that the publishers are spread over; a change can reorder a"
                    + " publisher's messages unless the sink is empty")
            .tuning()
            .reloadable()
            .integer(16, 1, 256);

    public static final Key<Duration> RETRY_MIN = KEYS.define("sinks.*.retry-min")
            .describe("delay before a failed write is retried; doubles after each failure")
            .tuning()
            .reloadable()
            .duration(Unit.MILLISECONDS, 200, 1, 3_600_000);

    public static final Key<Duration> RETRY_MAX = KEYS.define("sinks.*.retry-max")
            .describe("maximum delay before a failed write is retried, unless the target requests a longer one")
            .tuning()
            .reloadable()
            .duration(Unit.MILLISECONDS, 10_000, 1, 86_400_000);

    public static final Key<Integer> MAX_ATTEMPTS = KEYS.define("sinks.*.max-attempts")
            .describe(
                    "number of failed writes after which the first row of a queue becomes a dead letter; 0: retry forever")
            .reloadable()
            .integer(0, 0, 1_000_000);

    public static final Key<String> PAYLOAD = KEYS.define("sinks.*.payload")
            .describe("republish: template of the payload; empty: the rule's output as JSON, or with topics the"
                    + " original payload")
            .reloadable()
            .text("");

    public static final Key<Integer> QOS = KEYS.define("sinks.*.qos")
            .describe("republish: QoS of the new message")
            .reloadable()
            .integer(1, 0, 2);

    public static final Key<Boolean> RETAIN = KEYS.define("sinks.*.retain")
            .describe("republish: whether the new message is retained")
            .reloadable()
            .bool(false);

    private SinkKeys() {}
}
