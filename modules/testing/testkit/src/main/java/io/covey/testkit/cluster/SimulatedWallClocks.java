package io.covey.testkit.cluster;

import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Scenario.Feature;
import io.covey.testkit.time.EventQueue;
import java.util.function.Consumer;

/**
 * The machines' wall clocks. They are either identical, or skewed by seconds to decades, in which case they also drift
 * and jump while nodes run. None of this may be visible to clients [monotonic expiry].
 */
final class SimulatedWallClocks {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long DECADES_MILLIS = 50L * 365 * 24 * HOUR_MILLIS;
    private static final long DRIFT_MAX = 500;

    private final EventQueue events;
    private final Consumer<String> note;
    private final long[] offMillis;
    /** The drift of each clock, in microseconds per second. */
    private final long[] drift;

    SimulatedWallClocks(EventQueue events, Scenario scenario, Consumer<String> note) {
        this.events = events;
        this.note = note;
        offMillis = new long[scenario.hosts()];
        drift = new long[scenario.hosts()];
        if (scenario.has(Feature.CLOCKS)) {
            for (int host = 0; host < offMillis.length; host++) {
                drift[host] = events.between(-DRIFT_MAX, DRIFT_MAX);
                set(host);
            }
            setSometimes();
        }
    }

    long millis(int host) {
        long drifted = events.nowMillis() * drift[host] / 1_000_000;
        return SimulatedLoop.EPOCH_MILLIS + events.nowMillis() + offMillis[host] + drifted;
    }

    private void setSometimes() {
        events.after(events.between(1_000_000, 15_000_000), () -> {
            set((int) events.between(0, offMillis.length - 1));
            setSometimes();
        });
    }

    private void set(int host) {
        long most = switch ((int) events.between(0, 3)) {
            case 0 -> 0;
            case 1 -> 20_000;
            case 2 -> 2 * HOUR_MILLIS;
            default -> DECADES_MILLIS;
        };
        offMillis[host] = events.between(-most, most);
        note.accept(events.nowMillis() + " ms: the clock of host " + host + " is off by " + offMillis[host] + " ms");
    }
}
