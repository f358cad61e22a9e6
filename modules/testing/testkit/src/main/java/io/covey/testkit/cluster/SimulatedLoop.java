package io.covey.testkit.cluster;

import io.covey.control.EventLoop;
import io.covey.testkit.scenario.BugInjector;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedProcess;
import java.util.function.LongSupplier;

/** A shard's event loop in virtual time. */
final class SimulatedLoop implements EventLoop {
    private static final int SLICE_ITEMS_MAX = 8;

    /** The true wall-clock time at the start of a run. */
    static final long EPOCH_MILLIS = 1_700_000_000_000L;

    private final EventQueue events;
    private final SimulatedProcess process;
    private final BugInjector bugInjector;
    private final LongSupplier clusterMillis;
    private long busyUntilMicros;

    SimulatedLoop(EventQueue events, SimulatedProcess process, BugInjector bugInjector, LongSupplier clusterMillis) {
        this.clusterMillis = clusterMillis;
        this.events = events;
        this.process = process;
        this.bugInjector = bugInjector;
    }

    @Override
    public void submit(Runnable task) {
        // Tasks keep their order, so each starts no earlier than the one before it.
        busyUntilMicros = Math.max(busyUntilMicros, events.nowMicros() + events.between(0, 20));
        events.after(busyUntilMicros - events.nowMicros(), process, task);
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        process.atEndOfTurn(task);
    }

    @Override
    public Cancellable schedule(long delayMicros, Runnable task) {
        boolean[] cancelled = new boolean[1];
        events.after(delayMicros + events.between(0, 200), process, () -> {
            if (!cancelled[0]) {
                task.run();
            }
        });
        return () -> cancelled[0] = true;
    }

    @Override
    public long monotonicMillis() {
        return bugInjector.monotonicMillis(process, events.nowMillis());
    }

    /** Returns a size at which the simulation's few routes take several slices and pages. */
    @Override
    public int sliceItems() {
        return 1 + (int) (process.id() % SLICE_ITEMS_MAX);
    }

    @Override
    public boolean isBusy() {
        return true;
    }

    @Override
    public long clusterMillis() {
        return clusterMillis.getAsLong();
    }

    @Override
    public long uniqueLong() {
        return events.random().nextLong() >>> 1;
    }
}
