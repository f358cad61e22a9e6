package io.covey.exclusion;

import io.covey.exclusion.HealthProbe.Route;
import io.covey.exclusion.HealthReport.Complaint;
import io.covey.exclusion.Vitals.Flag;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Turns the round trips to one other node into symptoms, and keeps its latest report. */
final class ProbedPeer {
    /** A report counts for this long after its request was sent. */
    static final int FRESH_MILLIS = 3_000;

    /** The tolerance above the fastest round trip. A TCP retransmission takes at least 200 ms. */
    static final int LATE_MILLIS = 150;

    private static final int SILENT_MILLIS = 1_250;

    private final UUID id;
    private final RoundTrips port;
    private final RoundTrips bus;
    private final Symptom slow = Symptom.ofDelay();
    private final SinglePause pause = new SinglePause();
    private long fastestMillis = ExclusionProtocol.TICK_MILLIS;
    private @Nullable HealthReport report;
    private long reportMillis;

    /** The probes on one route. */
    private static final class RoundTrips {
        private final Symptom silent = Symptom.ofStall();
        private long heardMillis;
        private boolean onTime = true;

        RoundTrips(long nowMillis) {
            heardMillis = nowMillis;
        }

        void sample(long nowMillis, long pausedMillis, boolean isExcused) {
            heardMillis = isExcused ? nowMillis : Math.min(nowMillis, heardMillis + pausedMillis);
            silent.sample(nowMillis - heardMillis > SILENT_MILLIS);
            onTime = false;
        }
    }

    ProbedPeer(UUID id, long nowMillis) {
        this.id = id;
        this.port = new RoundTrips(nowMillis);
        this.bus = new RoundTrips(nowMillis);
    }

    void responded(HealthProbe response, long nowMillis) {
        RoundTrips route = response.uses(Route.CLUSTER_PORT) ? port : bus;
        long millis = nowMillis - response.sentMillis();
        fastestMillis = Math.min(fastestMillis, millis);
        route.heardMillis = nowMillis;
        route.onTime |= millis <= fastestMillis + LATE_MILLIS;
        if (report == null || response.sentMillis() >= reportMillis) {
            report = response.report();
            reportMillis = response.sentMillis();
        }
    }

    /**
     * Evaluates the probes of the previous tick.
     *
     * @param pausedMillis how long this process did not run, which is not the peer's fault
     * @param loaded the routes that carry so much data that probes may queue behind it
     */
    void sample(long nowMillis, long pausedMillis, Vitals own, Set<Route> loaded) {
        Vitals other = report == null ? Vitals.STARTING : report.vitals();
        boolean hasBus = own.has(Flag.BUS_READY) && other.has(Flag.BUS_READY);
        // The event bus shares its thread with clients.
        boolean isBusLate = !bus.onTime && hasBus && !own.has(Flag.BUSY) && !other.has(Flag.BUSY);
        slow.sample((!port.onTime || isBusLate) && pausedMillis == 0 && loaded.isEmpty());
        port.sample(nowMillis, pausedMillis, loaded.contains(Route.CLUSTER_PORT));
        bus.sample(nowMillis, pausedMillis, !hasBus || loaded.contains(Route.EVENT_BUS));
        excusePause(nowMillis);
    }

    /** Counts a single pause only as silence, and only while it lasts. */
    private void excusePause(long nowMillis) {
        boolean wasPaused = pause.isExcused();
        if (pause.sample(nowMillis, nowMillis - port.heardMillis)) {
            slow.reset();
        } else if (wasPaused) {
            port.silent.reset();
            bus.silent.reset();
        }
    }

    boolean hasResponded() {
        return report != null;
    }

    /** Returns the latest report, or null if it is stale. */
    @Nullable
    HealthReport report(long nowMillis) {
        return nowMillis - reportMillis <= FRESH_MILLIS ? report : null;
    }

    List<Complaint> complaints(UUID self) {
        List<Complaint> found = new ArrayList<>();
        port.silent.report(self, id, Degradation.UNREACHABLE, found);
        bus.silent.report(self, id, Degradation.EVENT_BUS_BLOCKED, found);
        slow.report(self, id, Degradation.SLOW_RESPONSES, found);
        return found;
    }
}
