package io.covey.sink;

import io.covey.broker.Node;
import io.covey.broker.sink.SinkPort;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.deadletter.DeadLetterQueue;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.rules.expression.FunctionTable;
import io.covey.targets.SinkExtensions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sinks of one process: installs their rules in each incarnation of the node, runs their workers, and serves the
 * operator's requests. Only {@link #checkChange} may block. Thread-safe.
 */
public final class Sinks {

    private static final Logger LOG = LoggerFactory.getLogger(Sinks.class);

    private final Environment environment;
    /** The sinks of this node's configuration. */
    private volatile Map<String, Sink> sinks = Map.of();
    /** Those, and the sinks for which this node only queues rows. */
    private Map<String, Sink> all = Map.of();

    private List<SinkSettings> ofPeers = List.of();
    private volatile @Nullable Node node;
    private volatile @Nullable Supervisor supervisor;

    /**
     * What sinks need from their process.
     *
     * @param blocking creates targets, which may load classes
     * @param dataId the random id of the cluster's data, or empty if it is kept in memory only. Read only while the node
     *     serves and has sinks; must not block
     * @param sharedBytesMax the limit for the backlogs of all sinks that have none of their own; must not block
     * @param diskBytesMax the disk budget, which bounds all sinks together whatever their own limits; must not block
     * @param random seeds message ids and the random functions of rules
     */
    public record Environment(
            String nodeName,
            Executor blocking,
            Supplier<String> dataId,
            LongSupplier sharedBytesMax,
            LongSupplier diskBytesMax,
            DeadLetterMonitor deadLetters,
            LongSupplier random) {}

    public Sinks(List<SinkSettings> settings, Environment environment) {
        this.environment = environment;
        use(settings);
    }

    private void use(List<SinkSettings> own) {
        Set<String> names = own.stream().map(SinkSettings::name).collect(Collectors.toSet());
        all = merge(Stream.concat(own.stream(), ofPeers.stream().filter(each -> !names.contains(each.name)))
                .toList());
        Map<String, Sink> configured = new TreeMap<>(all);
        configured.keySet().retainAll(names);
        sinks = Collections.unmodifiableMap(configured);
    }

    private Map<String, Sink> merge(List<SinkSettings> settings) {
        Map<String, Sink> merged = new TreeMap<>();
        for (SinkSettings each : settings) {
            Sink before = all.get(each.name);
            if (before == null || !before.settings().warnings().equals(each.warnings())) {
                each.warnings().forEach(LOG::warn);
            }
            SinkMonitor monitor = before == null ? new SinkMonitor(each.name) : before.monitor();
            monitor.deadLetterLimit.configure(each.selection.overflow());
            merged.put(each.name, new Sink(each, monitor));
        }
        environment
                .deadLetters()
                .configure(
                        Owner.SINKS,
                        settings.stream()
                                .collect(Collectors.toMap(
                                        each -> each.name, each -> each.selection.deadLetterBytesMax())));
        return Collections.unmodifiableMap(merged);
    }

    /**
     * Rejects a change that adds one of the {@link SinkSettings#warnings}. May read certificate files.
     *
     * @throws ConfigurationException with the first new warning
     */
    public void checkChange(Configuration now, SinkExtensions extensions) {
        Set<String> known = sinks.values().stream()
                .flatMap(sink -> sink.settings().selection.warnings().stream())
                .map(SinkSettings.Warning::subject)
                .collect(Collectors.toSet());
        for (SinkSettings sink : SinkSettings.all(now, extensions)) {
            for (SinkSettings.Warning warning : sink.selection.warnings()) {
                if (!known.contains(warning.subject())) {
                    throw new ConfigurationException(warning.message());
                }
            }
        }
    }

    /** Applies new settings. The rules apply to every publish that arrives after the call. */
    public synchronized void configure(List<SinkSettings> settings) {
        Map<String, Sink> before = sinks;
        use(settings);
        logChanges(before, sinks);
        installRules();
        Supervisor running = supervisor;
        if (running != null) {
            running.configure(all);
        }
    }

    /** Sets the rules of the other nodes' sinks. This node queues the rows of those that it lacks (ADR 0052). */
    public synchronized void usePeerRules(List<SinkRule> rules, FunctionTable functions) {
        ofPeers = rules.stream().map(rule -> rule.toSettings(functions)).toList();
        if (all.size() > sinks.size() || rules.stream().anyMatch(rule -> !sinks.containsKey(rule.name()))) {
            configure(sinks.values().stream().map(Sink::settings).toList());
        }
    }

    /** Returns the rules of this node's enabled sinks, sorted by name. */
    public List<SinkRule> rules() {
        return sinks.values().stream()
                .map(Sink::settings)
                .filter(each -> each.selection.enabled())
                .map(SinkRule::of)
                .toList();
    }

    private static void logChanges(Map<String, Sink> before, Map<String, Sink> now) {
        now.forEach((name, sink) -> {
            Sink previous = before.get(name);
            SinkSettings settings = sink.settings();
            if (previous == null || !settings.equalsConfigured(previous.settings())) {
                LOG.info(
                        "sink {}; sink={} enabled={} paused={}",
                        previous == null ? "added" : "changed",
                        name,
                        settings.selection.enabled(),
                        settings.delivery.paused());
            }
            if (previous != null && previous.settings().selection.queues() != settings.selection.queues()) {
                LOG.warn(
                        "sink has a different number of queues, so new rows can overtake queued ones;"
                                + " sink={} before={} now={}",
                        name,
                        previous.settings().selection.queues(),
                        settings.selection.queues());
            }
        });
        before.keySet().stream()
                .filter(name -> !now.containsKey(name))
                .forEach(name -> LOG.info("sink removed, keeping its queued rows and dead letters; sink={}", name));
    }

    /** Installs the rules in a new incarnation. Call it before that starts, because it may publish wills immediately. */
    public synchronized void attach(Node incarnation) {
        node = incarnation;
        installRules();
    }

    private void installRules() {
        Node current = node;
        List<Sink> enabled = all.values().stream()
                .filter(sink -> sink.settings().selection.enabled())
                .toList();
        for (SinkPort port : current == null ? List.<SinkPort>of() : current.sinkPorts()) {
            SplittableRandom random = new SplittableRandom(environment.random().getAsLong());
            port.setRouter(
                    enabled.isEmpty()
                            ? null
                            : new RuleRouter(enabled, environment.nodeName(), random, port.loop()::wallMillis));
        }
    }

    /** Starts the workers, because the attached incarnation serves clients. */
    public synchronized void serve() {
        Node current = node;
        if (current != null && supervisor == null) {
            Supervisor started = new Supervisor(current, environment);
            supervisor = started;
            started.start(all);
        }
    }

    /**
     * Stops the workers, so that other nodes take their queues over. The rules stay installed.
     *
     * @return completes within about two seconds, when the writes in flight have finished or timed out
     */
    public synchronized CompletableFuture<Void> suspend() {
        Supervisor running = supervisor;
        supervisor = null;
        return running == null ? CompletableFuture.completedFuture(null) : running.stop();
    }

    /** Returns the state of all sinks, sorted by name. */
    public List<SinkStatus> status() {
        return sinks.values().stream()
                .map(sink -> sink.monitor().status(sink.settings()))
                .toList();
    }

    /** Returns the state of one sink, or null if it is not configured. */
    public @Nullable SinkStatus status(String name) {
        Sink sink = sinks.get(name);
        return sink == null ? null : sink.monitor().status(sink.settings());
    }

    /** Returns the rows that remain of sinks which are not configured on this node, by name. */
    public Map<String, SinkStatus.Backlog> orphans() {
        Supervisor running = supervisor;
        return running == null ? Map.of() : running.orphans();
    }

    /** Has a blocked row moved to the dead letters. Returns false if it does not block a worker of this node. */
    public boolean skip(String name, String row) {
        Sink sink = sinks.get(name);
        return sink != null && sink.monitor().skip(row);
    }

    /** Returns the dead letters of a sink, for one request, or null if the sink is not configured. */
    public @Nullable DeadLetterQueue deadLetterQueue(String name) {
        Sink sink = sinks.get(name);
        if (sink == null) {
            return null;
        }
        Supervisor running = supervisor;
        return new DeadLetterQueue(
                Owner.SINKS.named(name),
                () -> running == null ? null : node,
                sink.settings().letterDecoder(),
                (serving, max) -> Objects.requireNonNull(running).replay(sink.settings(), max));
    }
}
