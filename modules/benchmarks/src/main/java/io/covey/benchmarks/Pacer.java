package io.covey.benchmarks;

import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * Lets the clients of a loop send one after the other at an even total rate, in an open loop: a slow broker does not slow it down.
 * How late a message leaves is recorded in {@link LoopStats#sendLag}; the selector's whole milliseconds are in it.
 */
final class Pacer<C> implements EventLoop.Ticker {

    private final LoopStats stats;
    private final List<C> clients;
    private final ObjLongConsumer<C> send;
    private final double nanosApart;
    private final long startNanos;
    private long released;
    private boolean stopped;

    /**
     * @param send has a client send one packet, at the time in nanoseconds
     * @param perSecond of each client
     */
    Pacer(LoopStats stats, List<C> clients, ObjLongConsumer<C> send, double perSecond, long startNanos) {
        this.stats = stats;
        this.clients = clients;
        this.send = send;
        this.nanosApart = 1e9 / (perSecond * clients.size());
        this.startNanos = startNanos;
    }

    void stop() {
        stopped = true;
    }

    @Override
    public long tick(long nowNanos) {
        if (stopped) {
            return Long.MAX_VALUE;
        }
        long due = dueNanos();
        while (due <= nowNanos) {
            long sendNanos = System.nanoTime();
            send.accept(clients.get((int) (released % clients.size())), sendNanos);
            if (stats.measures(sendNanos)) {
                stats.sendLag.record(sendNanos - due);
            }
            released++;
            due = dueNanos();
        }
        return due;
    }

    private long dueNanos() {
        return startNanos + (long) (released * nanosApart);
    }
}
