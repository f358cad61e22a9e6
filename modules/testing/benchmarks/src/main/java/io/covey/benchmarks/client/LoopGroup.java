package io.covey.benchmarks.client;

import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.LatencyHistogram;
import io.covey.benchmarks.report.TargetOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** The event loops of a run, with methods to control them. Owned by the main thread. */
public final class LoopGroup implements AutoCloseable {

    private static final long POLL_MILLIS = 2;

    private final List<EventLoop> loops = new ArrayList<>();
    private final int handshakesMax;

    public LoopGroup(TargetOptions target) {
        handshakesMax = target.handshakes;
        for (int i = 0; i < target.threads; i++) {
            loops.add(new EventLoop("load-" + i, TimeUnit.MICROSECONDS.toNanos(target.roundMicros)));
        }
        loops.forEach(EventLoop::start);
    }

    public EventLoop loop(int index) {
        return loops.get(index % loops.size());
    }

    /** Returns the clients of the loop with this index, given that client i runs on {@link #loop} i. */
    public <C> List<C> clientsOf(int index, List<C> all) {
        List<C> own = new ArrayList<>();
        for (int i = index; i < all.size(); i += loops.size()) {
            own.add(all.get(i));
        }
        return own;
    }

    public List<EventLoop> loops() {
        return loops;
    }

    public long sum(Function<LoopStats, AtomicLong> counter) {
        long sum = 0;
        for (EventLoop loop : loops) {
            sum += counter.apply(loop.stats).getOpaque();
        }
        return sum;
    }

    public LatencyHistogram merged(Function<LoopStats, LatencyHistogram> histogram) {
        LatencyHistogram merged = new LatencyHistogram();
        for (EventLoop loop : loops) {
            merged.add(histogram.apply(loop.stats));
        }
        return merged;
    }

    /**
     * Opens the connections at a constant rate and waits until each is ready (or, with {@link ConnectOnlyClient}s, closed).
     *
     * @param perSecond the connection rate; 0 for no limit
     */
    public void connect(List<Connection> connections, int perSecond, int timeoutSeconds) throws InterruptedException {
        long start = System.nanoTime();
        int first = 0;
        for (int i = 0; i < connections.size(); i++) {
            Connection next = connections.get(i);
            long due = perSecond == 0 ? start : start + i * 1_000_000_000L / perSecond;
            int opened = i;
            int oldest = first;
            first = waitForTurn(connections, oldest, opened, due, timeoutSeconds);
            next.loop.submit(next::open);
        }
        int settled = first;
        await("connecting", timeoutSeconds, () -> firstUnsettled(connections, settled) == connections.size());
        failIfClosed(connections);
    }

    /** Sends DISCONNECT on the connections and waits until the broker has closed them. */
    public void disconnect(List<Connection> connections, int timeoutSeconds) throws InterruptedException {
        for (Connection connection : connections) {
            connection.loop.submit(connection::disconnect);
        }
        await(
                "waiting for the broker to close after DISCONNECT",
                timeoutSeconds,
                () -> connections.stream().allMatch(connection -> connection.state() == Connection.State.CLOSED));
    }

    /**
     * Runs {@code task} on every loop and waits for it. Afterwards, the loops' earlier writes are visible to the
     * caller.
     */
    public void onEachLoop(Consumer<EventLoop> task) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(loops.size());
        for (EventLoop loop : loops) {
            loop.submit(() -> {
                task.accept(loop);
                done.countDown();
            });
        }
        await("waiting for an event loop", 10, () -> done.getCount() == 0);
        done.await();
    }

    /** Makes the loops' writes so far visible to the calling thread. */
    public void settle() throws InterruptedException {
        onEachLoop(loop -> {});
    }

    /** @throws DriverFailure on timeout */
    public void await(String what, int timeoutSeconds, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        while (!condition.getAsBoolean()) {
            requireLoops();
            if (System.nanoTime() > deadline) {
                throw new DriverFailure(what + " took more than " + timeoutSeconds + " s");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Waits until {@code done} holds or there has been no progress for {@code quietSeconds}. */
    public void awaitQuiet(int quietSeconds, BooleanSupplier done) throws InterruptedException {
        long seen = -1;
        long changedAt = System.nanoTime();
        while (!done.getAsBoolean()) {
            requireLoops();
            long now = System.nanoTime();
            long sum = sum(stats -> stats.delivered)
                    + sum(stats -> stats.acknowledged)
                    + sum(stats -> stats.completed)
                    + sum(stats -> stats.served);
            if (sum != seen) {
                seen = sum;
                changedAt = now;
            } else if (now - changedAt > TimeUnit.SECONDS.toNanos(quietSeconds)) {
                return;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    public void requireLoops() {
        for (EventLoop loop : loops) {
            Throwable failure = loop.failure();
            if (failure instanceof DriverFailure driverFailure) {
                throw driverFailure;
            }
            if (failure != null) {
                throw new IllegalStateException("an event loop died", failure);
            }
        }
    }

    private int waitForTurn(List<Connection> connections, int oldest, int opened, long due, int timeoutSeconds)
            throws InterruptedException {
        int[] first = {oldest};
        await("connecting", timeoutSeconds, () -> {
            first[0] = firstUnsettled(connections, first[0]);
            return opened - first[0] < handshakesMax && System.nanoTime() >= due;
        });
        return first[0];
    }

    private static int firstUnsettled(List<Connection> connections, int from) {
        int at = from;
        while (at < connections.size() && isSettled(connections.get(at).state())) {
            at++;
        }
        return at;
    }

    private static boolean isSettled(Connection.State state) {
        return state == Connection.State.READY || state == Connection.State.CLOSED;
    }

    private static void failIfClosed(List<Connection> connections) {
        for (Connection connection : connections) {
            String closeReason = connection.closeReason();
            if (closeReason != null) {
                throw new DriverFailure(closeReason);
            }
        }
    }

    @Override
    public void close() {
        loops.forEach(EventLoop::stop);
        loops.forEach(EventLoop::join);
    }
}
