package io.covey.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.Node;
import io.covey.config.ConfigurationLoader;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.protocol.QoS;
import io.covey.rules.Rule;
import io.covey.rules.Template;
import io.covey.rules.expression.FunctionTable;
import io.covey.sink.SinkSettings;
import io.covey.sink.Sinks;
import io.covey.source.log.SourceRecord;
import io.covey.targets.PayloadTemplate;
import io.covey.targets.QueueIdentity;
import io.covey.targets.SinkExtensions;
import io.covey.targets.SinkRecord;
import io.covey.targets.SinkTarget;
import io.covey.targets.SinkWriter;
import io.covey.targets.WriteResult;
import io.covey.testkit.check.FinalRetainedValues;
import io.covey.testkit.scenario.SimulationAddOn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds a source to the cluster simulation. Its messages go to the queues of a sink, which are persistent sessions that
 * no limit of the scenario trims. At the end, the dead letters are replayed through a repaired rule, and a partition is
 * rewound. Each message must have been queued once and in order, and once more after the rewind.
 * The last message of each partition must be retained.
 */
final class SimulatedSources implements SimulationAddOn {

    /** Each record has two rows. Until the repair, the rule fails on offsets that end in 7. */
    private static final String RULE = "FOREACH ['a', 'b'] AS part DO part, payload AS id FROM \"commands\"";

    /** Gives its only row the index that the other rule gives to another row. */
    private static final String SHORT_RULE = RULE.replace("'a', ", "");

    private static final String TOPICS = "$tenants/fleet/commands/";

    private static final String FAILING = " WHERE NOT regex_match(payload, '7$') OR 1 / 0 = 1";

    private final UnaryOperator<String> metadataBug;
    private final List<Sources> serving = new ArrayList<>();
    private final RecordingTarget target = new RecordingTarget();

    private final FinalRetainedValues retained = new FinalRetainedValues(TOPICS + "#");
    private @Nullable Node newestNode;
    private @Nullable World world;
    private @Nullable SimulatedLog log;
    private CompletableFuture<?> replay = CompletableFuture.completedFuture(null);
    private boolean changesRule;
    private int shortRules;
    private long replayed;
    private int storedBeforeRewind = -1;
    private long rewoundTo;

    /** Stores each row once, by its position in its queue. */
    private static final class RecordingTarget implements SinkTarget {
        private final List<String> stored = new ArrayList<>();
        private final Map<String, Long> positions = new HashMap<>();

        @Override
        public int maxBatchRecords() {
            return 100;
        }

        @Override
        public int maxBatchBytes() {
            return 1 << 20;
        }

        @Override
        public SinkWriter open(QueueIdentity queue) {
            return new SinkWriter() {
                @Override
                public CompletionStage<WriteResult> write(List<SinkRecord> records) {
                    for (SinkRecord record : records) {
                        if (record.position() > positions.getOrDefault(queue.id(), -1L)) {
                            positions.put(queue.id(), record.position());
                            stored.add(new String(record.row().body(), UTF_8));
                        }
                    }
                    return check();
                }

                @Override
                public void close() {
                    // There is no connection.
                }
            };
        }

        @Override
        public CompletionStage<WriteResult> check() {
            return CompletableFuture.completedFuture(WriteResult.DELIVERED);
        }

        @Override
        public void close() {
            // There is no connection.
        }
    }

    /** @param metadataBug changes the metadata of the committed offsets that readers see */
    SimulatedSources(UnaryOperator<String> metadataBug) {
        this.metadataBug = metadataBug;
    }

    /**
     * Gives every second incarnation another rule. Each record must then have all rows of the reader that has finished
     * it, but may have duplicates.
     */
    SimulatedSources changingTheRule() {
        changesRule = true;
        return this;
    }

    int shortRules() {
        return shortRules;
    }

    private World world() {
        return Objects.requireNonNull(world);
    }

    private SimulatedLog log() {
        return Objects.requireNonNull(log);
    }

    long replayed() {
        return replayed;
    }

    @Override
    public void begin(World of) {
        world = of;
        log = new SimulatedLog(of, metadataBug);
        of.after(0, this::produce);
    }

    private void produce() {
        if (!world().isCalm()) {
            SimulatedLog.Partition partition =
                    log().partitions.get(world().random().nextInt(SimulatedLog.PARTITIONS));
            for (int i = world().random().nextInt(1, 8); i > 0; i--) {
                partition.append("device" + partition.index, offset -> partition.index + "-" + offset);
            }
            world().after(world().random().nextLong(1_000, 400_000), this::produce);
        }
    }

    private List<SourceSettings> settings(boolean repaired) {
        return settings(repaired ? RULE : RULE + FAILING);
    }

    /** Publishes in a tenant, which hides the messages from the simulation's own subscribers of {@code #}. */
    private List<SourceSettings> settings(String sql) {
        MessageTemplate template = new MessageTemplate(
                Template.parse("fleet"),
                Template.parse("commands/${key}"),
                new PayloadTemplate(Template.parse("${part} ${id}")),
                QoS.AT_LEAST_ONCE,
                true,
                Duration.ZERO);
        return List.of(new SourceSettings(
                "commands",
                log(),
                new RecordConverter("commands", Rule.parseForRecords(sql, FunctionTable.BUILT_IN), template, Map.of()),
                new SourceSettings.Description(List.of(SimulatedLog.TOPIC), sql, "group", Map.of(), List.of()),
                new SourceSettings.Policy(true, false, 0, 0, false, 4_096)));
    }

    private Sinks newSinks() {
        List<String> keys = Stream.of("type=plugin", "plugin=test/recording", "topics=commands/#", "tenants=fleet")
                .map(key -> "sinks.devices." + key)
                .toList();
        SinkExtensions extensions = new SinkExtensions(
                FunctionTable.BUILT_IN, Map.of("test/recording", (configuration, name) -> () -> target));
        return new Sinks(
                SinkSettings.all(ConfigurationLoader.load(null, Map.of(), keys), extensions),
                new Sinks.Environment(
                        "node",
                        Runnable::run,
                        () -> "data",
                        () -> 1L << 40,
                        () -> 1L << 41,
                        new DeadLetterMonitor(() -> 1L << 41),
                        world().random()::nextLong));
    }

    @Override
    public Incarnation attach(Node node) {
        Sinks sinks = newSinks();
        sinks.attach(node);
        Sources sources = new Sources(
                settings(false),
                new Sources.Environment(
                        "node",
                        () -> world().nowMicros() / 1_000,
                        new MemoryStore(),
                        new DeadLetterMonitor(() -> 1L << 41),
                        world().random()::nextLong));
        return new Incarnation() {
            @Override
            public void serving() {
                if (changesRule && serving.size() % 2 == 1) {
                    sources.configure(settings(SHORT_RULE + FAILING));
                    shortRules++;
                }
                sinks.serve();
                sources.serve(node);
                serving.add(sources);
                newestNode = node;
            }

            @Override
            public void stopping() {
                var unusedSources = sources.suspend();
                var unusedSinks = sinks.suspend();
            }
        };
    }

    private static Stream<String> messagesOf(SourceRecord record) {
        return Stream.of("a ", "b ").map(part -> part + record.partition() + "-" + record.offset());
    }

    private Stream<String> requiredMessagesOf(SourceRecord record) {
        RunningSource reader =
                (RunningSource) log().partitions.get(record.partition()).finisherOf(record);
        return messagesOf(record)
                .skip(reader.source.settings().description.sql().startsWith(SHORT_RULE) ? 1 : 0);
    }

    private List<String> rewoundMessages() {
        return log().partitions.get(0).records.stream()
                .filter(record -> record.offset() >= rewoundTo)
                .flatMap(SimulatedSources::messagesOf)
                .toList();
    }

    @Override
    public String unsettled() {
        if (log().hasZombies() || !log().partitions.stream().allMatch(SimulatedLog.Partition::isCommitted)) {
            return "the source has not committed all offsets;";
        }
        if (storedBeforeRewind >= 0) {
            return target.stored.size() - storedBeforeRewind < rewoundMessages().size()
                    ? "the rewind lacks messages;"
                    : checkRetained();
        }
        Sources newest = serving.get(serving.size() - 1);
        Set<String> stored = new HashSet<>(target.stored);
        List<String> missing = log().partitions.stream()
                .flatMap(partition -> partition.records.stream())
                .flatMap(this::requiredMessagesOf)
                .filter(message -> !stored.contains(message))
                .toList();
        long letters = newest.status().get(0).deadLetters().count();
        if (missing.isEmpty() && letters == 0) {
            rewindLater();
        } else if (letters > 0 && replay.isDone()) {
            serving.forEach(each -> each.configure(each.equals(newest) ? settings(true) : List.of()));
            replay = Objects.requireNonNull(newest.deadLetterQueue("commands"))
                    .replay(100)
                    .thenAccept(result -> replayed += result.replayed());
        }
        return "the source lacks " + missing.size() + " " + missing.subList(0, Math.min(3, missing.size())) + ";";
    }

    private String checkRetained() {
        if (shortRules > 0) {
            return ""; // the messages of two generations have no order
        }
        Map<String, String> expected = new HashMap<>();
        target.stored.forEach(message -> expected.put(TOPICS + "device" + message.split("[ -]", -1)[1], message));
        return retained.poll(Objects.requireNonNull(newestNode), expected);
    }

    /** Waits until any duplicates have arrived, so that they cannot pass for the rewound messages. */
    private void rewindLater() {
        if (replay.isDone()) {
            replay = new CompletableFuture<>();
            world().after(5_000_000, () -> {
                storedBeforeRewind = target.stored.size();
                rewoundTo = log().partitions.get(0).end() / 2;
                serving.get(serving.size() - 1).configure(settings(true));
                log().partitions.get(0).rewind(rewoundTo);
            });
        }
    }

    @Override
    public void verify() {
        if (shortRules == 0) {
            verifyOnceAndInOrder();
        }
        assertThat(target.stored.subList(storedBeforeRewind, target.stored.size()))
                .as("the messages after the rewind")
                .isEqualTo(rewoundMessages());
    }

    private void verifyOnceAndInOrder() {
        Set<String> repeatable = log().partitions.stream() // a backup keeps no deduplication ids
                .flatMap(partition -> partition.records.stream())
                .filter(record -> record.timestamp() * 1_000 <= world().restoredMicros())
                .flatMap(SimulatedSources::messagesOf)
                .collect(Collectors.toSet());
        Set<String> seen = new HashSet<>();
        Map<String, Long> newest = new HashMap<>();
        for (String message : target.stored.subList(0, storedBeforeRewind)) {
            String[] fields = message.split("[ -]", -1);
            long number = 2 * Long.parseLong(fields[2]) + (fields[0].equals("a") ? 0 : 1);
            boolean first = seen.add(message);
            if (!first && !repeatable.contains(message)) {
                throw new AssertionError("[exactly once] the source has queued twice: " + message);
            }
            if (first && !message.endsWith("7") && newest.merge(fields[1], number, Math::max) > number) {
                throw new AssertionError("[message ordering] the source has queued too late: " + message);
            }
        }
    }
}
