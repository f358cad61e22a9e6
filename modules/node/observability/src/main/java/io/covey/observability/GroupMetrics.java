package io.covey.observability;

import io.covey.broker.declared.DeclaredGroup;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the declared groups in the metrics, and their problems in the log. */
public final class GroupMetrics implements MultiCollector {

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.DeclaredGroups");

    private final Supplier<List<DeclaredGroup>> groups;
    private final LongSupplier clusterMillis;

    // The groups at the last two calls of logChanges, by filter.
    private Map<String, DeclaredGroup> last = Map.of();
    private Map<String, DeclaredGroup> beforeLast = Map.of();

    public GroupMetrics(Supplier<List<DeclaredGroup>> groups, LongSupplier clusterMillis) {
        this.groups = groups;
        this.clusterMillis = clusterMillis;
    }

    @Override
    public MetricSnapshots collect() {
        Meters meters = new Meters();
        for (DeclaredGroup group : groups.get()) {
            String name = group.name();
            meters.register(Metric.GROUP_QUEUED, group::backlog, name);
            meters.register(Metric.GROUP_QUEUED_BYTES, group.measured().size()::bytes, name);
            meters.register(Metric.GROUP_LAG, () -> group.lagMillis(clusterMillis.getAsLong()) / 1_000.0, name);
            meters.register(Metric.GROUP_MEMBERS, group.measured()::connected, name);
            meters.register(Metric.GROUP_DEAD_LETTERS, group.measured()::deadLetters, name);
            meters.register(Metric.GROUP_DEAD_LETTERS_FULL, () -> group.areDeadLettersFull() ? 1 : 0, name);
            if (group.declaration().history() != null) {
                meters.register(
                        Metric.GROUP_HISTORY_BYTES, group.measured().history().size()::bytes, name);
                meters.register(
                        Metric.GROUP_HISTORY_AGE,
                        () -> group.historyAgeMillis(clusterMillis.getAsLong()) / 1_000.0,
                        name);
            }
        }
        return meters.collect();
    }

    /** Logs the problems that have arisen since the last call. Call it every few seconds, on one thread. */
    public void logChanges() {
        List<DeclaredGroup> now = groups.get();
        now.forEach(this::logChanges);
        beforeLast = last;
        last = now.stream().collect(Collectors.toMap(DeclaredGroup::filter, group -> group));
    }

    private void logChanges(DeclaredGroup group) {
        DeclaredGroup before = last.get(group.filter());
        // A deletion removes a group from the configuration first, so one measurement does not suffice.
        if (!group.configured() && isUnconfigured(last, group) && !isUnconfigured(beforeLast, group)) {
            LOG.warn(
                    "a declared group is not in this node's configuration, and still collects messages; group={}"
                            + " queued={}; configure it again, or run `covey groups delete {}`",
                    group.name(),
                    group.backlog(),
                    group.name());
        }
        long deadLetters = group.measured().deadLetters();
        if (deadLetters > 0 && (before == null || before.measured().deadLetters() == 0)) {
            LOG.warn(
                    "a declared group has dead letters; group={} count={}; see `covey groups {} --dead-letters`",
                    group.name(),
                    deadLetters,
                    group.name());
        }
    }

    private static boolean isUnconfigured(Map<String, DeclaredGroup> measurement, DeclaredGroup group) {
        DeclaredGroup found = measurement.get(group.filter());
        return found != null && !found.configured();
    }
}
