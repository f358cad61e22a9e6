package io.covey.server.integration;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.SharedSubscriptionKeys;
import io.covey.config.SinkKeys;
import io.covey.deadletter.ClientDeadLetters;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.local.QueueSpill;
import io.covey.observability.Metric;
import io.covey.observability.SinkMetrics;
import io.covey.rules.value.RuleException;
import io.covey.server.backend.Backend;
import io.covey.server.settings.LimitReader;
import io.covey.server.settings.ServerSettings;
import io.covey.sink.SinkRule;
import io.covey.sink.SinkSettings;
import io.covey.sink.SinkStatus;
import io.covey.sink.Sinks;
import io.covey.storage.StorageException;
import io.covey.targets.SinkExtensions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the sinks to the node's storage and lifecycle. Thread-safe. */
public final class NodeSinks {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.NodeSinks");
    private static final int SUSPEND_SECONDS_MAX = 3;

    private final ServerSettings settings;
    private final Backend backend;
    private final DeadLetterMonitor deadLetters = new DeadLetterMonitor(this::queueBytesMax);
    private final ClientDeadLetters ofClients;
    private final Sinks sinks;
    private final boolean spills;
    private volatile String dataId = "";
    /** The sinks that overrides define. Every node reads those itself. */
    private volatile Set<String> overridden = Set.of();

    private volatile List<SinkRule> peerRules = List.of();

    private boolean served;
    private boolean configured;

    public NodeSinks(ServerSettings settings, Backend backend) {
        this.settings = settings;
        this.backend = backend;
        this.ofClients = new ClientDeadLetters(
                deadLetters,
                settings.configuration()
                        .get(SharedSubscriptionKeys.ABANDONED_BACKLOG)
                        .equals("dead-letter"));
        this.spills = LimitReader.spills(settings.configuration());
        this.configured = !settings.sinks().isEmpty();
        this.sinks = new Sinks(
                settings.sinks(),
                new Sinks.Environment(
                        settings.nodeName(),
                        NodeSinks::inNewThread,
                        () -> dataId,
                        this::sharedBytesMax,
                        this::diskBytesMax,
                        deadLetters,
                        new SecureRandom()::nextLong));
    }

    /** Sinks are never evicted, so they must leave space for the queues of sessions. */
    private long sharedBytesMax() {
        return queueBytesMax() / 2;
    }

    /** Returns the node's space for queues: on disk, or else in memory. */
    public long queueBytesMax() {
        QueueSpill spill = backend.spill();
        return spill != null && spills ? spill.diskLimit() : settings.bucketMemoryBytes();
    }

    /** Returns the monitor of all dead letters, including those of sources, bridges and groups. */
    public DeadLetterMonitor deadLetters() {
        return deadLetters;
    }

    public ClientDeadLetters clientDeadLetters() {
        return ofClients;
    }

    private long diskBytesMax() {
        QueueSpill spill = backend.spill();
        return spill != null && spills ? spill.clusterDiskLimit() : Long.MAX_VALUE;
    }

    /** Targets are created rarely, so no pool is kept for that. */
    private static void inNewThread(Runnable task) {
        Thread thread = new Thread(task, "covey-sink-setup");
        thread.setDaemon(true);
        thread.start();
    }

    public Sinks sinks() {
        return sinks;
    }

    /** Reports the current state of every sink for one scrape. */
    public void report(SinkMetrics metrics) {
        for (SinkStatus status : sinks.status()) {
            String name = status.name();
            SinkStatus.Counters counters = status.counters();
            metrics.put(Metric.SINK_MATCHED, name, counters.matched());
            metrics.putRuleFailures(name, withAllReasons(counters.failed()));
            metrics.put(Metric.SINK_ROWS, name, counters.rows());
            metrics.put(Metric.SINK_OVER_LIMIT, name, counters.overLimit());
            metrics.put(Metric.SINK_DELIVERED, name, counters.delivered());
            metrics.put(Metric.SINK_RETRIES, name, counters.retried());
            metrics.put(Metric.SINK_DEAD_LETTERED, name, counters.deadLettered());
            metrics.put(Metric.SINK_FILTERED, name, counters.filtered());
            metrics.put(Metric.SINK_REJECTED, name, counters.rejected());
            metrics.put(Metric.SINK_DROPPED, name, counters.dropped());
            metrics.put(Metric.SINK_BLOCKED, name, status.findings().blocked().size());
            metrics.put(Metric.SINK_DEAD_LETTERS_FULL, name, status.findings().deadLettersFull() ? 1 : 0);
            SinkStatus.Backlog backlog = status.backlog();
            metrics.put(Metric.SINK_QUEUED, name, backlog.queued());
            metrics.put(Metric.SINK_QUEUED_BYTES, name, backlog.bytes());
            metrics.put(Metric.SINK_LAG, name, backlog.lagMillis() / 1_000.0);
            metrics.put(Metric.SINK_DEAD_LETTERS, name, backlog.deadLetters());
            metrics.put(Metric.SINK_FULL, name, status.full() ? 1 : 0);
            metrics.put(Metric.SINK_PAUSED, name, status.paused() ? 1 : 0);
        }
        for (DeadLetterMonitor.Usage usage : deadLetters.usage()) {
            metrics.put(Metric.DEAD_LETTERS_BYTES, usage.queue(), usage.bytes());
            metrics.put(Metric.DEAD_LETTERS_LIMIT_BYTES, usage.queue(), usage.bytesMax());
        }
        sinks.orphans().forEach((name, backlog) -> {
            metrics.put(Metric.SINK_ORPHANED_ROWS, name, backlog.queued() + backlog.deadLetters());
            metrics.put(Metric.SINK_ORPHANED_BYTES, name, backlog.bytes());
        });
    }

    /** Adds the reasons that have not occurred, because Prometheus cannot see the increase of a new series. */
    private static Map<String, Long> withAllReasons(Map<String, Long> failures) {
        Map<String, Long> all = new TreeMap<>(failures);
        for (RuleException.Reason reason : RuleException.Reason.values()) {
            all.putIfAbsent(reason.label(), 0L);
        }
        return all;
    }

    /** Starts the workers, because the node serves clients. May block. */
    public synchronized void serve() {
        served = true;
        readDataId();
        sinks.serve();
    }

    /** Reads the id only if there are sinks, because a standalone node writes it to disk on first use. */
    private void readDataId() {
        if (served && configured) {
            dataId = backend.dataId();
        }
    }

    /**
     * Validates the sinks of a reloaded configuration, and returns the action that applies them. May block.
     *
     * @throws ConfigurationException if they cannot be applied
     */
    public synchronized Runnable prepare(Configuration now, SinkExtensions extensions) {
        List<SinkSettings> changed = SinkSettings.all(now, extensions);
        configured |= !changed.isEmpty();
        try {
            readDataId();
        } catch (StorageException failure) {
            throw new ConfigurationException("cannot start the sinks: " + failure.getMessage());
        }
        Set<String> byOverride = now.names(SinkKeys.SECTION).stream()
                .filter(name -> Configuration.RUNTIME_OVERRIDE.equals(now.source(SinkKeys.TYPE.named(name))))
                .collect(Collectors.toSet());
        return () -> {
            overridden = byOverride;
            sinks.configure(changed);
            compilePeerRules(); // the functions may have changed
        };
    }

    /** Returns the rules of the enabled sinks that other nodes may lack. */
    List<SinkRule> fileRules() {
        return sinks.rules().stream()
                .filter(rule -> !overridden.contains(rule.name()))
                .toList();
    }

    void usePeerRules(List<SinkRule> rules) {
        peerRules = rules;
        compilePeerRules();
    }

    private void compilePeerRules() {
        synchronized (sinks) { // not this object's lock, under which other methods block
            sinks.usePeerRules(peerRules, settings.plugins().functions());
        }
    }

    /** Stops the workers, and waits briefly for their writes, which the next worker would otherwise send again. */
    public void suspend() throws InterruptedException {
        try {
            sinks.suspend().get(SUSPEND_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            LOG.warn("the workers of sinks did not stop in time; cause={}", failure.toString());
        }
    }
}
