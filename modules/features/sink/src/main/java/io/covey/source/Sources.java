package io.covey.source;

import io.covey.broker.Node;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.deadletter.DeadLetterQueue;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.source.log.RecordLog;
import io.covey.source.log.SourceStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sources of one process: runs them while the node serves, and handles the operator's requests.
 * Thread-safe.
 */
public final class Sources {

    private static final Logger LOG = LoggerFactory.getLogger(Sources.class);

    private final Environment environment;
    private final Map<String, RunningSource> running = new TreeMap<>();
    private final List<CompletableFuture<Void>> stopping = new ArrayList<>();

    private Map<String, Source> sources = Map.of();
    private final AtomicLong bufferedBytes = new AtomicLong();
    private @Nullable Node node;
    private @Nullable DeadLetterWatch watch;

    /**
     * What sources need from their process. The suppliers must be thread-safe and must not block.
     *
     * @param wallMillis the system time, with which the timestamps of records compare
     * @param deadLetters applies the limits of dead letters
     * @param random seeds the random functions of rules
     */
    public record Environment(
            String nodeName,
            LongSupplier wallMillis,
            SourceStore store,
            DeadLetterMonitor deadLetters,
            LongSupplier random) {}

    public Sources(List<SourceSettings> settings, Environment environment) {
        this.environment = environment;
        this.sources = merge(settings);
    }

    /** Keeps the sources whose settings are unchanged, and the monitors of the others. */
    private Map<String, Source> merge(List<SourceSettings> settings) {
        Map<String, Source> merged = new TreeMap<>();
        for (SourceSettings each : settings) {
            Source before = sources.get(each.name);
            merged.put(
                    each.name,
                    before != null && before.settings().description.equals(each.description)
                            ? before
                            : new Source(each, before == null ? new SourceMonitor(each.name) : before.monitor()));
        }
        environment
                .deadLetters()
                .configure(
                        Owner.SOURCES,
                        settings.stream()
                                .collect(
                                        Collectors.toMap(each -> each.name, each -> each.policy.deadLetterBytesMax())));
        return Collections.unmodifiableMap(merged);
    }

    /** Applies new settings. Sources whose settings are unchanged keep running. */
    public synchronized void configure(List<SourceSettings> settings) {
        Map<String, Source> before = sources;
        sources = merge(settings);
        if (sources.equals(before)) {
            return;
        }
        sources.forEach((name, source) -> {
            if (!source.equals(before.get(name))) {
                SourceSettings.Policy policy = source.settings().policy;
                LOG.info(
                        "source {}; source={} enabled={} paused={}",
                        before.containsKey(name) ? "changed" : "added",
                        name,
                        policy.enabled(),
                        policy.paused());
            }
        });
        before.keySet().stream()
                .filter(name -> !sources.containsKey(name))
                .forEach(name -> LOG.info("source removed, keeping its offsets and dead letters; source={}", name));
        update();
    }

    /** Starts the sources, because this incarnation is ready. */
    public synchronized void serve(Node incarnation) {
        if (node == null) {
            node = incarnation;
            watch = new DeadLetterWatch(incarnation.sinkPorts().get(0), environment);
            update();
        }
    }

    /**
     * Stops the sources, so that other nodes take their partitions over.
     *
     * @return completes when they have committed their offsets and left their groups, or that has timed out
     */
    public synchronized CompletableFuture<Void> suspend() {
        if (watch != null) {
            watch.stop();
        }
        node = null;
        watch = null;
        update();
        return CompletableFuture.allOf(stopping.toArray(CompletableFuture<?>[]::new));
    }

    private void update() {
        stopping.removeIf(CompletableFuture::isDone);
        for (RunningSource each : List.copyOf(running.values())) {
            String name = each.source.settings().name;
            if (node == null || !each.source.equals(sources.get(name))) {
                running.remove(name);
                stopping.add(each.stop());
            }
        }
        if (node == null || watch == null) {
            return;
        }
        watch.configure(sources);
        for (Source source : sources.values()) {
            if (source.settings().policy.enabled() && !running.containsKey(source.settings().name)) {
                RunningSource started = new RunningSource(source, node.sinkPorts(), environment, bufferedBytes);
                running.put(source.settings().name, started);
                started.start();
            }
        }
    }

    /** Returns the settings of a source, or null. */
    private synchronized @Nullable SourceSettings settingsOf(String name) {
        Source source = sources.get(name);
        return source == null ? null : source.settings();
    }

    /** Runs {@link RecordLog#continueFrom}. This is the only method that blocks. */
    public List<String> continueFrom(String name, RecordLog.ContinueFrom choice) {
        SourceSettings settings = settingsOf(name);
        if (settings == null || !settings.policy.enabled()) {
            throw new IllegalArgumentException("the source " + name + " is not enabled on this node");
        }
        return settings.log.continueFrom(choice, environment.store());
    }

    /** Returns the size of the unpublished records of all sources. */
    public long bufferedBytes() {
        return bufferedBytes.get();
    }

    /** Returns the state of all sources, sorted by name. */
    public synchronized List<SourceStatus> status() {
        return sources.values().stream().map(this::statusOf).toList();
    }

    private SourceStatus statusOf(Source source) {
        SourceSettings settings = source.settings();
        RunningSource current = running.get(settings.name);
        return new SourceStatus(
                settings.name,
                settings.description.topics(),
                settings.description.sql(),
                settings.description.group(),
                settings.policy.enabled(),
                settings.policy.paused(),
                current == null ? SourceStatus.Reading.NONE : current.reading(),
                source.monitor().counters(),
                source.monitor().deadLetters());
    }

    /** Returns the number of dead letters of each source that is not configured on this node. */
    public synchronized Map<String, Long> orphans() {
        Map<String, Long> found = watch == null ? new TreeMap<>() : watch.orphans();
        found.keySet().removeAll(sources.keySet());
        return found;
    }

    /** Returns the dead letters of a source, for one request, or null if the source is not configured. */
    public synchronized @Nullable DeadLetterQueue deadLetterQueue(String name) {
        Source source = sources.get(name);
        Node serving = node;
        DeadLetterWatch current = watch;
        return source == null
                ? null
                : new DeadLetterQueue(
                        Owner.SOURCES.named(name),
                        () -> serving,
                        SourceLetters::describe,
                        (incarnation, max) -> Objects.requireNonNull(current).replay(source, max));
    }
}
