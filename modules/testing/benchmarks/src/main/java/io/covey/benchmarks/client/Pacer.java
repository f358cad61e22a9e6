package io.covey.benchmarks.client;

import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * Makes the clients of a loop send round-robin at a constant total rate. This is an open-loop load: a slow broker does
 * not reduce it. Send delays, including the selector's millisecond granularity, are recorded in
 * {@link LoopStats#sendLag}.
 */
public final class Pacer<C> implements EventLoop.Ticker {

    private final LoopStats stats;
    private final List<C> clients;
    private final ObjLongConsumer<C> send;
    private final double nanosApart;
    private final long startNanos;
    private long released;
    private boolean stopped;

    /**
     * @param send makes a client send one packet; receives the time in nanoseconds
     * @param perSecond the rate per client
     */
    public Pacer(LoopStats stats, List<C> clients, ObjLongConsumer<C> send, double perSecond, long startNanos) {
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
