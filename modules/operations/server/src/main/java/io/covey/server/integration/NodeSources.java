package io.covey.server.integration;

import io.covey.config.Configuration;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.observability.Metric;
import io.covey.observability.SinkMetrics;
import io.covey.rules.expression.FunctionTable;
import io.covey.server.settings.ServerSettings;
import io.covey.source.SourceSettings;
import io.covey.source.SourceStatus;
import io.covey.source.Sources;
import io.covey.source.log.SourceStore;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the sources to the node's lifecycle and metrics. Thread-safe. */
public final class NodeSources {

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.NodeSources");
    private static final int SUSPEND_SECONDS_MAX = 3;

    private final Sources sources;

    public NodeSources(ServerSettings settings, DeadLetterMonitor deadLetters, SourceStore store) {
        this.sources = new Sources(
                settings.sources(),
                new Sources.Environment(
                        settings.nodeName(),
                        System::currentTimeMillis,
                        store,
                        deadLetters,
                        new SecureRandom()::nextLong));
    }

    public Sources sources() {
        return sources;
    }

    /** Reports the current state of every source for one scrape. */
    public void report(SinkMetrics metrics) {
        for (SourceStatus status : sources.status()) {
            String name = status.name();
            SourceStatus.Counters counters = status.counters();
            metrics.put(Metric.SOURCE_RECEIVED, name, counters.received());
            metrics.put(Metric.SOURCE_PUBLISHED, name, counters.published());
            metrics.put(Metric.SOURCE_UNMATCHED, name, counters.unmatched());
            counters.skipped().forEach((reason, count) -> metrics.putSkipped(name, reason.label(), count));
            metrics.put(Metric.SOURCE_RETRIES, name, counters.retried());
            metrics.put(Metric.SOURCE_DEAD_LETTERED, name, counters.deadLettered());
            metrics.put(Metric.SOURCE_DROPPED, name, counters.dropped());
            metrics.put(Metric.SOURCE_LOST, name, counters.lost());
            SourceStatus.Reading reading = status.reading();
            if (!reading.partitions().isEmpty()) {
                metrics.put(Metric.SOURCE_LAG_RECORDS, name, reading.lag());
            }
            metrics.put(Metric.SOURCE_LAG, name, reading.lagMillis() / 1_000.0);
            metrics.put(Metric.SOURCE_PARTITIONS, name, reading.assigned().size());
            metrics.put(Metric.SOURCE_BUFFERED_BYTES, name, reading.bufferedBytes());
            metrics.put(Metric.SOURCE_FAILING, name, reading.problem().isEmpty() ? 0 : 1);
            metrics.put(Metric.SOURCE_PAUSED, name, status.paused() || !status.enabled() ? 1 : 0);
            metrics.put(Metric.SOURCE_DEAD_LETTERS, name, status.deadLetters().count());
            metrics.put(
                    Metric.SOURCE_DEAD_LETTERS_FULL, name, status.deadLetters().full() ? 1 : 0);
        }
        sources.orphans().forEach((name, count) -> metrics.put(Metric.SOURCE_DEAD_LETTERS, name, count.longValue()));
    }

    /**
     * Validates the sources of a reloaded configuration, and returns the action that applies them. May block.
     *
     * @throws io.covey.config.ConfigurationException if they are invalid
     */
    public Runnable prepare(Configuration now, FunctionTable functions) {
        List<SourceSettings> changed = SourceSettings.all(now, functions);
        return () -> sources.configure(changed);
    }

    /** Stops the sources, and waits briefly until they have left their groups, so that others need no timeout. */
    public void suspend() throws InterruptedException {
        try {
            sources.suspend().get(SUSPEND_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            LOG.warn("the sources did not leave their consumer groups in time; cause={}", failure.toString());
        }
    }
}
