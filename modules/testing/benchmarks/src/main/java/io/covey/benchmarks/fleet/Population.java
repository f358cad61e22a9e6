package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.EventLoop;
import io.covey.benchmarks.report.TargetOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** The devices, or the consumers, with their timers and statistics. Confined to their event loop. */
final class Population implements EventLoop.Ticker {
    private static final long TICK_NANOS = 2_000_000;

    /** Lets the loop read responses during a reconnect storm. */
    private static final int DIALS_PER_TICK = 100;

    final EventLoop loop;
    final TargetOptions target;
    final SplittableRandom random = new SplittableRandom(1);
    Interval current = new Interval();

    /** The time between the messages of a device, or 0 once publishing has stopped. */
    long periodNanos;

    /** The messages that a device sends in each period. */
    int burst;

    private final List<FleetClient> clients = new ArrayList<>();

    /** Each client's next timer. Scanning an array is cheaper than a priority queue at these sizes. */
    private final long[] dueNanos;

    private long tickedNanos = System.nanoTime();

    private long lastAckNanos;
    private int connected;
    private volatile long allConnectedNanos;

    Population(EventLoop loop, TargetOptions target, int size) {
        this.loop = loop;
        this.target = target;
        this.dueNanos = new long[size];
        Arrays.fill(dueNanos, tickedNanos);
    }

    /** Starts connecting the clients, which must be in the order of their indexes. Thread-safe. */
    void start(List<? extends FleetClient> all) {
        loop.submit(() -> {
            lastAckNanos = System.nanoTime();
            clients.addAll(all);
            loop.add(this);
        });
    }

    void wakeAt(int index, long nanos) {
        dueNanos[index] = nanos;
    }

    @Override
    public long tick(long nowNanos) {
        if (nowNanos - tickedNanos >= TICK_NANOS) {
            tickedNanos = nowNanos;
            int dials = 0;
            for (int i = 0; i < dueNanos.length; i++) {
                if (nowNanos - dueNanos[i] >= 0 && (clients.get(i).hasConnection() || dials++ < DIALS_PER_TICK)) {
                    clients.get(i).onTimer(nowNanos);
                }
            }
        }
        return tickedNanos + TICK_NANOS;
    }

    void addConnected(int change) {
        connected += change;
        if (connected == dueNanos.length && allConnectedNanos == 0) {
            allConnectedNanos = System.nanoTime();
        }
    }

    boolean isFullyConnected() {
        return connected == dueNanos.length;
    }

    /** Records a PUBACK. {@code resent} is whether the device had to reconnect since it first sent the message. */
    void recordAck(long sentNanos, long nowNanos, boolean resent) {
        current.acknowledged++;
        current.ackLatency.record(nowNanos - sentNanos);
        if (!resent) {
            current.connectedAckLatency.record(nowNanos - sentNanos);
        }
        current.ackGapNanos = Math.max(current.ackGapNanos, nowNanos - lastAckNanos);
        lastAckNanos = nowNanos;
    }

    /** Returns when all clients were first connected, or 0 if they have not been. Thread-safe. */
    long allConnectedNanos() {
        return allConnectedNanos;
    }

    /** Returns the current interval, and begins the next. */
    Interval takeInterval(long nowNanos) {
        Interval finished = current;
        if (periodNanos > 0) {
            finished.ackGapNanos = Math.max(finished.ackGapNanos, nowNanos - lastAckNanos);
        }
        finished.connected = connected;
        current = new Interval();
        return finished;
    }
}
