package io.covey.server.health;

import io.covey.broker.Node;
import io.covey.broker.SelfTest;
import io.covey.observability.Health;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that this node really serves clients [end-to-end readiness]. Every few seconds, or once a minute while idle, it connects and publishes to
 * itself, rotating through the event loops and partitions.
 *
 * <p>The node stays ready as long as some probes succeed. An unresponsive partition affects its clients on every node;
 * if all nodes became unready for that reason, the other clients would lose service too. A stuck lane is a
 * fault of this node alone, and makes it unready.
 */
public final class ReadinessProbe {
    /** The interval at which {@link #poll} must be called. */
    public static final long POLL_MILLIS = 1_000;

    /**
     * The node becomes unready after this long without a successful probe. Shorter gaps are normal, because failover
     * from another node takes up to 20 s.
     */
    static final int TIMEOUT_SECONDS = 30;

    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A probe is written to disk, so an idle node runs fewer. */
    private static final long IDLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The interval between probes while one is outstanding. */
    private static final long RETRY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The maximum number of outstanding probes. Starting another one cancels the oldest. */
    private static final int OUTSTANDING_MAX = 3;

    /** Caps the time counted between two polls, because a paused process had no chance to respond. */
    private static final long COUNTED_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.ReadinessProbe");

    private final LongSupplier nanos;
    private final List<SelfTest> open = new ArrayList<>();
    private @Nullable LongFunction<SelfTest> node;
    private Supplier<List<String>> stuckLanes = List::of;
    private BooleanSupplier idle = () -> false;
    private String stuck = "";
    private long number;
    private long polledNanos;
    private long sinceProbeNanos;
    private long silentNanos;
    private boolean answered;
    private boolean failureLogged;

    public ReadinessProbe(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Sets the test for whether the node has long had no work, and none is waiting. */
    public synchronized void slowDownWhile(BooleanSupplier isIdle) {
        idle = isIdle;
    }

    /** Starts probing this incarnation of the node, or stops probing if it is null. All methods are thread-safe. */
    public synchronized void probe(@Nullable Node incarnation) {
        stuckLanes = incarnation == null ? List::of : incarnation::stuckLanes;
        probeWith(incarnation == null ? null : incarnation::test);
    }

    /** @param test starts the probe with the given sequence number */
    synchronized void probeWith(@Nullable LongFunction<SelfTest> test) {
        open.forEach(SelfTest::abort);
        open.clear();
        node = test;
        answered = false;
        silentNanos = 0;
        polledNanos = nanos.getAsLong();
        sinceProbeNanos = PROBE_INTERVAL_NANOS;
        poll();
    }

    /** Collects completed probes, and starts a new one when it is due. */
    public synchronized void poll() {
        checkLanes();
        LongFunction<SelfTest> asked = node;
        if (asked == null) {
            return;
        }
        long now = nanos.getAsLong();
        long passed = Math.min(now - polledNanos, COUNTED_NANOS_MAX);
        polledNanos = now;
        sinceProbeNanos += passed;
        if (open.removeIf(SelfTest::isAnswered)) {
            recordSuccess();
        } else if (!open.isEmpty()) {
            silentNanos += passed;
            logSilence();
        }
        long intervalNanos = answered && idle.getAsBoolean() ? IDLE_INTERVAL_NANOS : PROBE_INTERVAL_NANOS;
        if (sinceProbeNanos >= (open.isEmpty() ? intervalNanos : RETRY_INTERVAL_NANOS)) {
            sinceProbeNanos = 0;
            open.removeIf(SelfTest::isOver);
            if (open.size() == OUTSTANDING_MAX) {
                open.remove(0).abort();
            }
            open.add(asked.apply(number++));
        }
    }

    private void checkLanes() {
        String now = String.join(", ", stuckLanes.get());
        if (stuck.isEmpty() && !now.isEmpty()) {
            LOG.error("a lane is stuck, marking the node not ready: {}; restart the node", now);
        }
        stuck = now;
    }

    private void recordSuccess() {
        answered = true;
        silentNanos = 0;
        if (failureLogged) {
            failureLogged = false;
            LOG.info("the readiness probe succeeds again");
        }
    }

    private void logSilence() {
        if (!failureLogged && silentSeconds() >= TIMEOUT_SECONDS) {
            failureLogged = true;
            LOG.error("the readiness probe failed, marking the node not ready: {}", silence());
        }
    }

    private String silence() {
        return "no response for " + (long) silentSeconds() + " s; pending: " + waitsFor();
    }

    private String waitsFor() {
        return open.stream().map(SelfTest::toString).collect(Collectors.joining(", "));
    }

    /** Returns whether any probe of the current incarnation has succeeded. */
    public synchronized boolean hasSucceeded() {
        return answered;
    }

    /** Returns how long probes have been outstanding without any success. */
    synchronized double silentSeconds() {
        return silentNanos / 1e9;
    }

    /** Returns the readiness condition, which lists the outstanding probes. */
    synchronized Health.Condition condition() {
        if (!stuck.isEmpty()) {
            return new Health.Condition("answers", false, stuck);
        }
        boolean met = answered && silentSeconds() < TIMEOUT_SECONDS;
        String detail = node == null
                ? "not probed while the node is not serving"
                : silentNanos > 0 ? silence() : "the node responds to its own CONNECT and PUBLISH";
        return new Health.Condition("answers", met, detail);
    }
}
