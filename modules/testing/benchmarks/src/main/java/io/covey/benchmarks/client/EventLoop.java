package io.covey.benchmarks.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A thread that serves a share of the connections, with one selector, one read buffer and one pool of write buffers.
 * Writes are flushed once per connection at the end of each iteration.
 */
public final class EventLoop {

    /** A timer task that runs on the loop. */
    public interface Ticker {
        /** @return the latest time for the next call */
        long tick(long nowNanos);
    }

    static final int WRITE_BUFFER_BYTES = 64 << 10;

    /** Buffers that have grown for large payloads are reused too, because allocating them is slow. */
    private static final int POOLED_BUFFER_BYTES_MAX = 4 << 20;

    private static final int READ_BUFFER_BYTES = 2 << 20;

    /** The maximum number of connections with unflushed data, which bounds the number of write buffers. */
    private static final int UNFLUSHED_MAX = 256;

    /**
     * Limits the tasks per iteration, so that in a reconnect storm no CONNECT waits until all connections are opened.
     */
    private static final int TASKS_PER_ROUND = 100;

    private static final long WAIT_MILLIS_MAX = 100;

    public final LoopStats stats = new LoopStats();

    private final Selector selector;
    private final Thread thread;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ByteBuffer readBuffer = ByteBuffer.allocateDirect(READ_BUFFER_BYTES);
    private final ArrayDeque<ByteBuffer> pool = new ArrayDeque<>();
    private final ArrayDeque<Connection> unflushed = new ArrayDeque<>();
    private final List<Ticker> tickers = new ArrayList<>();
    private final long roundNanos;
    private long roundStartNanos;
    private volatile boolean stopped;
    private volatile @Nullable Throwable failure;

    /**
     * @param roundNanos the minimum interval between iterations. A driver that woke for every packet would use as much
     *     CPU as the broker it measures, and compete with it
     */
    EventLoop(String name, long roundNanos) {
        this.roundNanos = roundNanos;
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        thread = new Thread(this::run, name);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Runs {@code task} on the loop. Callable from any thread. */
    public void submit(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    /** Returns the exception that terminated the loop, or null. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    void stop() {
        stopped = true;
        selector.wakeup();
    }

    /** Waits a few seconds for the thread to exit. It is a daemon thread, so it cannot block JVM exit. */
    void join() {
        try {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // The following methods must be called on the loop's thread.

    public void add(Ticker ticker) {
        tickers.add(ticker);
    }

    public void clearTickers() {
        tickers.clear();
    }

    Selector selector() {
        return selector;
    }

    ByteBuffer readBuffer() {
        return readBuffer;
    }

    ByteBuffer takeBuffer() {
        ByteBuffer pooled = pool.pollLast();
        return pooled != null ? pooled : ByteBuffer.allocateDirect(WRITE_BUFFER_BYTES);
    }

    void returnBuffer(ByteBuffer buffer) {
        if (buffer.capacity() <= POOLED_BUFFER_BYTES_MAX && pool.size() < UNFLUSHED_MAX) {
            pool.addLast(buffer.clear());
        }
    }

    void flushLater(Connection connection) {
        if (unflushed.size() >= UNFLUSHED_MAX) {
            flush();
        }
        unflushed.addLast(connection);
    }

    private void run() {
        try (selector) {
            while (!stopped) {
                runTasks();
                long waitMillis = tick();
                flush();
                awaitRound();
                selector.select(EventLoop::dispatch, waitMillis);
                flush();
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        } catch (Throwable e) {
            // Any failure ends the run; the main thread reports it.
            failure = e;
        }
    }

    private void awaitRound() {
        if (roundNanos > 0) {
            long restNanos = roundStartNanos + roundNanos - System.nanoTime();
            if (restNanos > 0) {
                LockSupport.parkNanos(restNanos);
            }
            roundStartNanos = System.nanoTime();
        }
    }

    private void runTasks() {
        for (int done = 0; done < TASKS_PER_ROUND; done++) {
            Runnable task = tasks.poll();
            if (task == null) {
                return;
            }
            task.run();
        }
        selector.wakeup(); // more tasks may be queued
    }

    private long tick() {
        if (tickers.isEmpty()) {
            return WAIT_MILLIS_MAX;
        }
        long now = System.nanoTime();
        long next = now + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MAX);
        for (Ticker ticker : tickers) {
            next = Math.min(next, ticker.tick(now));
        }
        // The selector's timeout is in whole milliseconds, and 0 would block indefinitely.
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(next - now));
    }

    private static void dispatch(SelectionKey key) {
        ((Connection) key.attachment()).onSelected();
    }

    private void flush() {
        for (Connection next = unflushed.pollFirst(); next != null; next = unflushed.pollFirst()) {
            next.flush();
        }
    }
}
