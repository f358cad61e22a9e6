package io.covey.broker.operator;

import io.covey.broker.registry.ConnectionRegistry;
import io.covey.control.EventLoop;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Visits the connected clients of a shard in slices, and lets other work run in between. It copies the connections of
 * one partition at a time, so it may visit a connection that has closed since. Runs on the shard's event loop.
 */
final class ConnectionScan implements Runnable {

    /** The number of steps after which a slice ends. */
    static final int STEPS_MAX = 2_048;

    private final EventLoop loop;
    private final ConnectionRegistry<? extends ManagedClient.Session> registry;
    private final ToIntFunction<ManagedClient.Session> visit;
    private final Runnable done;
    private Iterator<? extends ManagedClient.Session> remaining = Collections.emptyIterator();
    private int nextPartition;

    /** @param visit handles a connection, and returns the number of steps that this took, at least 1 */
    ConnectionScan(
            EventLoop loop,
            ConnectionRegistry<? extends ManagedClient.Session> registry,
            ToIntFunction<ManagedClient.Session> visit,
            Runnable done) {
        this.loop = loop;
        this.registry = registry;
        this.visit = visit;
        this.done = done;
    }

    @Override
    public void run() {
        int steps = 0;
        while (steps < STEPS_MAX) {
            if (remaining.hasNext()) {
                steps += visit.applyAsInt(remaining.next());
            } else if (nextPartition < registry.partitions()) {
                remaining = List.copyOf(registry.ofPartition(nextPartition++)).iterator();
            } else {
                done.run();
                return;
            }
        }
        loop.schedule(0, this); // a submitted task could run before the loop polls its sockets
    }
}
