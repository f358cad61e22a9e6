package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.client.LoopGroup;
import io.covey.benchmarks.fleet.DeviceVisit.Outcome;
import io.covey.benchmarks.report.TargetOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Visits every nth registered device, {@code --handshakes} at a time, and retries interrupted visits on the next node. */
final class FleetSweep implements EventLoop.Ticker {
    private static final long VISIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MISSING_PRINTED_MAX = 10;

    private final TargetOptions target;
    private final LoopGroup loops;
    private final int first;
    private final int every;
    private final int total;
    private final BiFunction<RegisteredDevice, Consumer<Outcome>, DeviceVisit> visits;
    private final List<Slot> slots = new ArrayList<>();
    private final AtomicIntegerArray outcomes = new AtomicIntegerArray(Outcome.values().length);
    private int started;
    private int nextNode;
    private volatile String lastInterruption = "none";

    FleetSweep(
            TargetOptions target,
            LoopGroup loops,
            int devices,
            int first,
            int every,
            BiFunction<RegisteredDevice, Consumer<Outcome>, DeviceVisit> visits) {
        this.target = target;
        this.loops = loops;
        this.every = every;
        this.first = first;
        this.total = sampleSize(devices - first, every);
        this.visits = visits;
    }

    /** Returns the number of ids below {@code devices} that are multiples of {@code every}. */
    static int sampleSize(int devices, int every) {
        return (devices - 1) / every + 1;
    }

    /** Runs until all devices are visited, or no visit has completed for {@code --connect-timeout}. */
    void run(String activity) throws InterruptedException {
        loops.loop(0).submit(() -> {
            for (int i = 0; i < target.handshakes; i++) {
                Slot slot = new Slot();
                slots.add(slot);
                slot.visitNext();
            }
            loops.loop(0).add(this);
        });
        new ProgressWatch(activity, total, target.connectTimeoutSeconds)
                .await(loops, () -> count(Outcome.COMPLETE), () -> unvisited() == 0);
        if (count(Outcome.INTERRUPTED) > 0) {
            System.out.println(activity + ": retries=" + count(Outcome.INTERRUPTED) + " last=" + lastInterruption);
        }
    }

    /** Returns how many visits had this outcome. Thread-safe. */
    int count(Outcome outcome) {
        return outcomes.get(outcome.ordinal());
    }

    int unvisited() {
        return total
                - count(Outcome.COMPLETE)
                - count(Outcome.SESSION_MISSING)
                - count(Outcome.SUBSCRIPTION_MISSING)
                - count(Outcome.BACKLOG_WRONG);
    }

    @Override
    public long tick(long nowNanos) {
        for (Slot slot : slots) {
            slot.tick(nowNanos);
        }
        return nowNanos + RETRY_DELAY_NANOS;
    }

    /** One of the concurrent visits. Confined to the event loop. */
    private final class Slot {
        private @Nullable RegisteredDevice device;
        private @Nullable DeviceVisit visit;
        private @Nullable Connection connection;
        private long dueNanos;

        void visitNext() {
            device = started < total ? new RegisteredDevice(first + started++ * every) : null;
            if (device != null) {
                connect(device);
            }
        }

        void tick(long nowNanos) {
            if (device == null || nowNanos - dueNanos < 0) {
                return;
            }
            if (connection == null || visit == null) {
                connect(device);
            } else {
                visit.onTimeout(nowNanos);
                connection.close("timeout");
            }
        }

        private void connect(RegisteredDevice to) {
            dueNanos = System.nanoTime() + VISIT_TIMEOUT_NANOS;
            visit = visits.apply(to, outcome -> onClosed(to, outcome));
            connection = new Connection(loops.loop(0), target.node(nextNode++), null, to.spec(), visit);
            connection.open();
        }

        private void onClosed(RegisteredDevice visited, Outcome outcome) {
            int count = outcomes.incrementAndGet(outcome.ordinal());
            if (outcome == Outcome.INTERRUPTED) {
                lastInterruption = String.valueOf(connection == null ? null : connection.closeReason());
                connection = null;
                dueNanos = System.nanoTime() + RETRY_DELAY_NANOS;
                return;
            }
            if (outcome != Outcome.COMPLETE && count <= MISSING_PRINTED_MAX) {
                System.out.println(outcome + " client=" + visited.spec().clientId());
            }
            visitNext();
        }
    }
}
