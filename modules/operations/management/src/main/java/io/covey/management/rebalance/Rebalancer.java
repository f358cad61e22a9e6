package io.covey.management.rebalance;

import io.covey.api.RebalanceApi.RebalanceRun;
import io.covey.api.RebalanceApi.RebalanceStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the rebalances that start on this node, and closes connections for those of any node. A node closes
 * connections only on request, so a rebalance ends with its coordinator. Confined to the management event loop.
 */
final class Rebalancer {
    static final long TICK_MILLIS = 1_000;

    /** How long a rebalance pauses for a node that is slow or not ready. */
    private static final long BLOCKED_MILLIS_MAX = 30_000;

    private static final Request POLL = new Request(Map.of(), 0, false);
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.Rebalancer");

    private final Participant self;
    private boolean automatic;
    private int defaultRate;
    private final AutoTrigger trigger = new AutoTrigger();
    private @Nullable Run latest;
    private List<String> loggedBlockers = List.of();

    /** A request to all nodes. */
    record Request(Map<String, Integer> closes, long startedAtMillis, boolean cancel) {}

    /** A rebalance that this node coordinates. */
    private final class Run {
        final RebalancePlan plan;
        final List<Long> members = self.members();
        final long startedAtMillis = self.clusterMillis();
        final Instant startedAt = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        long lastStepMillis = startedAtMillis;
        long closed;
        boolean awaitsResponses;

        Run(RebalancePlan plan) {
            this.plan = plan;
        }

        boolean isRunning() {
            return plan.state() == RebalanceState.RUNNING;
        }

        RebalanceRun describe() {
            return new RebalanceRun(
                    plan.state().id, plan.state().detail, self.name(), startedAt, closed, plan.notReturned());
        }
    }

    Rebalancer(Participant self, boolean automatic, int defaultRate) {
        this.self = self;
        this.automatic = automatic;
        this.defaultRate = defaultRate;
    }

    /** Handles a request from any node, including this one. */
    void handle(Request request, Consumer<ClusterReport.NodeReport> respond) {
        if (request.cancel()) {
            trigger.finished(RebalanceState.CANCELLED, self.clusterMillis());
            stop(RebalanceState.CANCELLED);
        }
        self.shed(
                request.closes().getOrDefault(self.name(), 0),
                request.startedAtMillis(),
                closed -> respond.accept(new ClusterReport.NodeReport(
                        self.name(),
                        self.isReady(),
                        self.connections(),
                        closed,
                        latest == null ? null : latest.describe())));
    }

    void status(Consumer<RebalanceStatus> done) {
        self.broadcast(POLL, report -> done.accept(report.toStatus(self.nodesDown(), report.latestRun())));
    }

    void cancel(Consumer<RebalanceStatus> done) {
        self.broadcast(
                new Request(Map.of(), 0, true),
                report -> done.accept(report.toStatus(self.nodesDown(), report.latestRun())));
    }

    /** Applies reloaded settings. A running rebalance keeps its rate. */
    void configure(boolean isAutomatic, int rate) {
        automatic = isAutomatic;
        defaultRate = rate;
    }

    /** Starts a rebalance, or reports why it cannot. A null rate means the configured one. */
    void start(@Nullable Integer rate, Consumer<RebalanceStatus> started, Consumer<String> rejected) {
        self.broadcast(POLL, report -> {
            if (isRunningAnywhere(report)) {
                rejected.accept("a rebalance is already running");
            } else if (!report.blockers().isEmpty()) {
                rejected.accept("cannot rebalance: " + String.join("; ", report.blockers()));
            } else {
                Run run = begin(report, rate == null ? defaultRate : rate, "operator");
                started.accept(report.toStatus(self.nodesDown(), run.describe()));
            }
        });
    }

    private boolean isRunningAnywhere(ClusterReport report) {
        return (latest != null && latest.isRunning()) || !report.coordinator().isEmpty();
    }

    private Run begin(ClusterReport report, int rate, String cause) {
        LOG.info(
                "rebalance started; cause={} rate={} connections={} nodesDown={}",
                cause,
                rate,
                report.distribution().connections(),
                self.nodesDown());
        Run run = new Run(new RebalancePlan(rate, report.distribution()));
        latest = run;
        if (!run.isRunning()) {
            finished(run);
        }
        return run;
    }

    /** Advances the running rebalance, or checks whether to start one. Call it every {@link #TICK_MILLIS}. */
    void tick() {
        long now = self.clusterMillis();
        boolean due = trigger.isDue(self.members(), now);
        Run run = latest;
        if (run == null || !run.isRunning()) {
            if (due && automatic && self.isOldest()) {
                self.broadcast(POLL, this::startIfUneven);
            }
        } else if (!run.members.equals(self.members()) || now - run.lastStepMillis > BLOCKED_MILLIS_MAX) {
            stop(RebalanceState.INTERRUPTED);
        } else if (!run.awaitsResponses) {
            run.awaitsResponses = true;
            self.broadcast(POLL, report -> step(run, report));
        }
    }

    private void startIfUneven(ClusterReport report) {
        if (isBlocked(report) || self.nodesDown() > 0 || isRunningAnywhere(report)) {
            trigger.postpone(self.clusterMillis());
        } else if (trigger.shouldStart(report.distribution())) {
            begin(report, defaultRate, "auto");
        }
    }

    /** Returns whether a node cannot take part, and logs a change of the reasons. */
    private boolean isBlocked(ClusterReport report) {
        List<String> blockers = report.blockers();
        if (!blockers.isEmpty() && !blockers.equals(loggedBlockers)) {
            LOG.info("rebalancing waits for a node; reason={}", String.join("; ", blockers));
        }
        loggedBlockers = blockers;
        return !blockers.isEmpty();
    }

    private void step(Run run, ClusterReport report) {
        run.awaitsResponses = false;
        if (!run.isRunning() || isBlocked(report) || !run.members.equals(self.members())) {
            return;
        }
        if (!report.coordinator().equals(self.name())) {
            LOG.info("another node started a rebalance concurrently and continues it; node={}", report.coordinator());
            latest = null;
            return;
        }
        run.lastStepMillis = self.clusterMillis();
        Map<String, Integer> closes = run.plan.step(report.distribution(), run.lastStepMillis);
        if (!run.isRunning()) {
            finished(run);
        } else if (!closes.isEmpty()) {
            run.awaitsResponses = true;
            self.broadcast(new Request(closes, run.startedAtMillis, false), result -> {
                run.awaitsResponses = false;
                run.closed += result.nodes().stream()
                        .mapToInt(ClusterReport.NodeReport::closed)
                        .sum();
            });
        }
    }

    private void stop(RebalanceState reason) {
        Run run = latest;
        if (run != null && run.isRunning()) {
            run.plan.stop(reason);
            finished(run);
        }
    }

    private void finished(Run run) {
        RebalanceState result = run.plan.state();
        trigger.finished(result, self.clusterMillis());
        if (result == RebalanceState.BALANCED || result == RebalanceState.CANCELLED) {
            LOG.info("rebalance finished; result={} closed={}", result.id, run.closed);
        } else {
            LOG.warn(
                    "rebalance stopped; result={} closed={} notReturned={}; {}",
                    result.id,
                    run.closed,
                    run.plan.notReturned(),
                    result.detail);
        }
    }
}
