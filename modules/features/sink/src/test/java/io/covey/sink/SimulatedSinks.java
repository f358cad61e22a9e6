package io.covey.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.Node;
import io.covey.broker.sink.SinkPort;
import io.covey.bucket.command.Command;
import io.covey.deadletter.DeadLetter;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.deadletter.DeadLetterQueue;
import io.covey.deadletter.ReplayResult;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rules.Rule;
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
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds a sink of each {@link Kind} to the cluster simulation, and pauses them on single nodes now and then. At
 * the end, it repairs the targets and replays the dead letters. Every accepted message must then have arrived, in its
 * publisher's order, and once where that is promised. The republish sink must have retained its last messages.
 */
final class SimulatedSinks implements SimulationAddOn {
    private final UnaryOperator<Command> bug;
    private final List<Checked> checked = new ArrayList<>();
    private final List<Sinks> serving = new ArrayList<>();
    private final FinalRetainedValues retained = new FinalRetainedValues(SimulatedRelay.PREFIX + "#");
    private @Nullable Node newestNode;
    private @Nullable World world;
    private final List<DeadLetter> listed = new ArrayList<>();
    private long replayed;
    private @Nullable ReplayResult beforeRepair;
    private @Nullable Sinks firewalled;

    private enum Kind {
        EXACTLY_ONCE,
        /** Like {@link #EXACTLY_ONCE}, but gets its messages from a republish sink, which also selects its own output. */
        REPUBLISHED,
        AT_LEAST_ONCE,
        /** Rows become dead letters during outages, so their order is not checked. */
        LIMITED_ATTEMPTS,
        /** The first incarnation never reaches the target, even after the faults. */
        HANDED_OVER,
        /** Poison rows block their queues until an operator skips them. */
        SKIPPED,
        /** The rule fails on some messages until it is repaired, and their replay passes the new rule. */
        RULE_REPAIRED,
        /** The dead letters are purged instead of replayed. */
        PURGED;

        boolean isExactlyOnce() {
            return this != AT_LEAST_ONCE && this != LIMITED_ATTEMPTS && this != PURGED;
        }
    }

    /** A sink and its target. */
    private static final class Checked {
        private final String name;
        private final List<String> filters;
        private final Kind kind;
        private final SimulatedTarget target;
        private final Map<String, SinkPort.Republished> newestRelayed = new HashMap<>();
        private boolean repaired;
        private boolean requeued;
        private CompletableFuture<?> replay = CompletableFuture.completedFuture(0L);

        Checked(World world, String name, List<String> filters, Kind kind) {
            this.name = name;
            this.filters = filters;
            this.kind = kind;
            this.target = new SimulatedTarget(world, kind.isExactlyOnce());
            if (kind == Kind.SKIPPED) {
                target.blockOnPoison();
            }
        }

        /** Returns whether a message becomes a dead letter before the repair. */
        boolean rejects(String payload) {
            return SimulatedTarget.isPoison(payload) || kind == Kind.RULE_REPAIRED && payload.contains("7");
        }

        private String sql() {
            String failing = repaired ? "" : " WHERE NOT regex_match(payload, '7') OR 1 / 0 = 1";
            return kind == Kind.RULE_REPAIRED ? "SELECT payload AS text FROM \"" + filters.get(0) + "\"" + failing : "";
        }

        boolean selects(Sent message) {
            return filters.stream().anyMatch(filter -> TopicFilters.matches(filter, message.topic()));
        }

        Stream<SinkSettings> settings(boolean paused, boolean firewalled) {
            Destination external = new ExternalDestination(
                    firewalled && kind == Kind.HANDED_OVER ? new UnreachableTarget(10, 4_096) : target);
            if (kind != Kind.REPUBLISHED) {
                return Stream.of(settings(name, filters, external, paused));
            }
            String relayed = SimulatedRelay.PREFIX + "#";
            List<String> looping =
                    Stream.concat(filters.stream(), Stream.of(relayed)).toList();
            return Stream.of(
                    settings(
                            name + "-relay",
                            looping,
                            new SimulatedRelay(target.maxBatchRecords(), newestRelayed),
                            paused),
                    settings(name, List.of(relayed), external, paused));
        }

        private SinkSettings settings(String sink, List<String> topics, Destination destination, boolean paused) {
            Rule rule = sql().isEmpty() ? Rule.ofTopics(topics) : Rule.parse(sql());
            return new SinkSettings(
                    sink,
                    "simulated",
                    new SinkSettings.Selection(
                            rule,
                            rule.topicFilters(),
                            sql(),
                            true,
                            kind.isExactlyOnce() ? 4 : 1,
                            0,
                            0,
                            SinkSettings.Overflow.REJECT,
                            List.of()),
                    new SinkSettings.Delivery(
                            () -> destination,
                            paused,
                            Duration.ofMillis(20),
                            Duration.ofSeconds(1),
                            kind == Kind.LIMITED_ATTEMPTS ? 3 : 0,
                            Map.of("paused", Boolean.toString(paused))));
        }
    }

    /** @param bug changes the commands that nodes submit */
    SimulatedSinks(UnaryOperator<Command> bug) {
        this.bug = bug;
    }

    private World world() {
        return Objects.requireNonNull(world);
    }

    long storedRows() {
        return checked.stream().mapToLong(sink -> sink.target.stored.size()).sum();
    }

    /** Returns the dead letters that were listed before a purge. */
    List<DeadLetter> listed() {
        return listed;
    }

    /** Returns how many dead letters failed again in a replay before their rule was repaired. */
    long failedAgain() {
        return beforeRepair == null ? 0 : beforeRepair.failed();
    }

    long replayed() {
        return replayed;
    }

    @Override
    public void begin(World of) {
        world = of;
        checked.add(new Checked(of, "once", List.of("#", "a/1"), Kind.EXACTLY_ONCE));
        checked.add(new Checked(of, "relayed", List.of("a/1", "w/#"), Kind.REPUBLISHED));
        checked.add(new Checked(of, "again", List.of("a/+", "w/#"), Kind.AT_LEAST_ONCE));
        checked.add(new Checked(of, "limited", List.of("b/1"), Kind.LIMITED_ATTEMPTS));
        checked.add(new Checked(of, "purged", List.of("a/2"), Kind.PURGED));
        checked.add(new Checked(of, "firewalled", List.of("a/2"), Kind.HANDED_OVER));
        checked.add(new Checked(of, "skipped", List.of("b/1"), Kind.SKIPPED));
        checked.add(new Checked(of, "repaired", List.of("a/1"), Kind.RULE_REPAIRED));
        skipBlockedRows();
    }

    private void skipBlockedRows() {
        for (Sinks sinks : serving) {
            for (SinkStatus.BlockedRow row :
                    Objects.requireNonNull(sinks.status("skipped")).findings().blocked()) {
                if (row.failure().reason().equals("poison")) {
                    sinks.skip("skipped", row.id());
                }
            }
        }
        world().after(200_000, this::skipBlockedRows);
    }

    private void configure(Sinks sinks, boolean paused) {
        sinks.configure(settings(paused, sinks.equals(firewalled)));
    }

    private List<SinkSettings> settings(boolean paused, boolean isFirewalled) {
        return checked.stream()
                .flatMap(sink -> sink.settings(paused, isFirewalled))
                .toList();
    }

    @Override
    public Incarnation attach(Node node) {
        Sinks sinks = new Sinks(
                settings(false, firewalled == null),
                new Sinks.Environment(
                        "node",
                        Runnable::run,
                        () -> "data",
                        () -> 1L << 40,
                        () -> 1L << 41,
                        new DeadLetterMonitor(() -> 1L << 41),
                        world().random()::nextLong));
        firewalled = firewalled == null ? sinks : firewalled;
        sinks.attach(node);
        return new Incarnation() {
            @Override
            public void serving() {
                sinks.serve();
                serving.add(sinks);
                newestNode = node;
                pauseSometimes(sinks);
            }

            @Override
            public void stopping() {
                var unused = sinks.suspend();
            }
        };
    }

    private void pauseSometimes(Sinks sinks) {
        world().after(world().random().nextLong(1_000_000, 60_000_000), () -> {
            if (!world().isCalm()) {
                configure(sinks, true);
                world().after(world().random().nextLong(1_000, 5_000_000), () -> configure(sinks, false));
                pauseSometimes(sinks);
            }
        });
    }

    @Override
    public Command tamper(Command command) {
        return bug.apply(command);
    }

    /** Returns the sinks of the incarnation that started serving last, which is alive once all nodes serve. */
    private Sinks newest() {
        return serving.get(serving.size() - 1);
    }

    @Override
    public String unsettled() {
        List<Sent> sent = world().sent();
        StringBuilder unsettled = new StringBuilder();
        for (Checked sink : checked) {
            Set<String> stored = new HashSet<>(sink.target.stored);
            List<String> missing = sent.stream()
                    .filter(message ->
                            message.accepted() && sink.selects(message) && !stored.contains(message.payload()))
                    .map(Sent::payload)
                    .filter(payload -> sink.kind != Kind.PURGED || !SimulatedTarget.isPoison(payload))
                    .toList();
            SinkStatus.Backlog backlog =
                    Objects.requireNonNull(newest().status(sink.name)).backlog();
            if (backlog.queued() == 0
                    && (sink.kind == Kind.LIMITED_ATTEMPTS || missing.stream().allMatch(sink::rejects))) {
                clearDeadLetters(sink, backlog);
            }
            if (!missing.isEmpty() || backlog.bytes() > 0) {
                unsettled.append("sink " + sink.name + " lacks " + missing.size() + " "
                        + missing.subList(0, Math.min(3, missing.size())) + " " + backlog + ";");
            }
        }
        return unsettled.isEmpty() ? checkRetained() : unsettled.toString();
    }

    private String checkRetained() {
        Map<String, String> expected = new HashMap<>();
        for (Checked sink : checked) {
            sink.newestRelayed.forEach((topic, last) ->
                    expected.put(topic, new String(last.input().message().payload(), UTF_8)));
        }
        return retained.poll(Objects.requireNonNull(newestNode), expected);
    }

    private void clearDeadLetters(Checked sink, SinkStatus.Backlog backlog) {
        if (backlog.deadLetters() == 0 || !sink.replay.isDone()) {
            return;
        }
        if (sink.kind == Kind.PURGED) {
            sink.replay = deadLetters(sink.name).list(3).thenCompose(letters -> {
                listed.addAll(letters.oldest());
                return deadLetters(sink.name).purge();
            });
        } else if (sink.kind == Kind.RULE_REPAIRED && beforeRepair == null) {
            sink.replay = deadLetters(sink.name).replay(100).thenAccept(result -> beforeRepair = result);
        } else if (sink.kind == Kind.EXACTLY_ONCE && !sink.requeued) {
            // An interrupted purge of a tenant leaves the older letters behind the newer ones.
            sink.requeued = true;
            sink.replay = deadLetters(sink.name).purgeTenant("unused", backlog.deadLetters() / 2);
        } else {
            sink.target.repair();
            sink.repaired = true;
            configure(newest(), false);
            sink.replay = deadLetters(sink.name).replay(100).thenAccept(result -> replayed += result.replayed());
        }
    }

    @Override
    public void verify() {
        Map<String, Sent> sent = world().sent().stream().collect(Collectors.toMap(Sent::payload, Function.identity()));
        for (Checked sink : checked) {
            verify(sink, sent);
            if (sink.kind == Kind.PURGED
                    && listed.isEmpty()
                    && sent.values().stream()
                            .anyMatch(each -> each.accepted()
                                    && sink.selects(each)
                                    && SimulatedTarget.isPoison(each.payload()))) {
                throw new AssertionError("sink " + sink.name + " has listed none of its rejected rows");
            }
        }
    }

    private static void verify(Checked sink, Map<String, Sent> sent) {
        Set<String> seen = new HashSet<>();
        Map<String, Long> newest = new HashMap<>();
        for (String payload : sink.target.stored) {
            if (payload.isEmpty()) {
                continue; // the deletion of a retained message
            }
            Sent message = sent.get(payload);
            if (message == null || !sink.selects(message)) {
                throw new AssertionError("sink " + sink.name + " has a message that it did not select: " + payload);
            }
            boolean first = seen.add(payload);
            // A backup keeps no record of the rows that a worker was copying to another queue
            // (docs/guides/integrate/sinks.md).
            boolean copiedAgain = message.beforeRestore() && (sink.kind == Kind.REPUBLISHED || sink.rejects(payload));
            if (!first && sink.kind.isExactlyOnce() && message.once() && !copiedAgain) {
                throw new AssertionError("[exactly once] sink " + sink.name + " has twice: " + payload);
            }
            if (first
                    && message.ordered()
                    && sink.kind != Kind.LIMITED_ATTEMPTS
                    && !sink.rejects(payload)
                    && newest.merge(message.publisher() + " " + message.topic(), message.number(), Math::max)
                            > message.number()) {
                throw new AssertionError("[message ordering] sink " + sink.name + " has too late: " + payload);
            }
        }
    }

    private DeadLetterQueue deadLetters(String name) {
        return Objects.requireNonNull(newest().deadLetterQueue(name));
    }
}
