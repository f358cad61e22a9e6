package io.covey.wire.loop;

import io.covey.control.EventLoop;
import io.covey.protocol.ByteWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.vertx.core.Context;
import io.vertx.core.internal.ContextInternal;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's event loop, backed by a Vert.x event loop. Each iteration (turn) reads all ready sockets, runs the
 * submitted tasks, runs the end-of-turn tasks, and finally flushes the connections that have output.
 *
 * <p>The NIO transport rounds delays below one millisecond up to one millisecond.
 */
public final class VertxEventLoop implements EventLoop {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.wire.VertxEventLoop");

    /**
     * End-of-turn tasks can add more such tasks. After this many rounds, the loop polls its sockets before running the
     * rest.
     */
    private static final int ROUNDS_MAX = 4;

    private static final int SCRATCH_BYTES = 512;
    private static final int SCRATCH_KEPT_BYTES_MAX = 1 << 16;
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long NANOS_PER_MICRO = 1_000;

    private final int shard;
    private final Context context;
    private final SingleThreadEventLoop eventLoop;
    private final SecureRandom random = new SecureRandom();
    private final LongSupplier clusterMillis;
    private final LongUnaryOperator wallMillis;

    private final LoopTraffic traffic = new LoopTraffic();
    private final CloseThrottle closeThrottle = new CloseThrottle(this);
    private final HandshakeThrottle handshakeThrottle = new HandshakeThrottle(this);
    private final LoopPacer pacing;
    private final LoopLoad load = new LoopLoad(System.nanoTime());
    private final Runnable turnEnd = this::endTurn;
    private boolean turnEndAwaited;

    /** The loop's thread while it is parked between iterations; otherwise null. */
    private volatile @Nullable Thread resting;

    /**
     * Whether another thread has requested a wake-up. That thread writes this field and then reads {@link #resting};
     * the loop writes {@link #resting} and then reads this field. At least one of them sees the other's write, so no
     * wake-up is lost.
     */
    private volatile boolean restEnds;

    private ArrayList<Runnable> ending = new ArrayList<>();
    private ArrayList<Runnable> endingSpare = new ArrayList<>();
    private ArrayList<DeferredFlush> unflushed = new ArrayList<>();
    private ArrayList<DeferredFlush> unflushedSpare = new ArrayList<>();

    private ByteWriter scratch = new ByteWriter(SCRATCH_BYTES);
    private byte @Nullable [] sharedPayload;
    private @Nullable ByteBuf sharedBytes;

    /** The loop's thread while it caches the clocks, otherwise null. Other threads never find themselves here. */
    private @Nullable Thread cachesClocks;

    private long cachedNanos;
    private long cachedClusterMillis;

    VertxEventLoop(
            int shard,
            Context context,
            int turnIntervalMicros,
            LongAdder nodeArrivals,
            LongSupplier clusterMillis,
            LongUnaryOperator wallMillis) {
        this.shard = shard;
        this.clusterMillis = clusterMillis;
        this.wallMillis = wallMillis;
        pacing = new LoopPacer(turnIntervalMicros * NANOS_PER_MICRO, nodeArrivals, System.nanoTime());
        this.context = context;
        eventLoop = (SingleThreadEventLoop) ((ContextInternal) context).nettyEventLoop();
    }

    public int shard() {
        return shard;
    }

    public LoopTraffic traffic() {
        return traffic;
    }

    public LoopLoad load() {
        return load;
    }

    /** Returns for how long the current iteration has been running. */
    public long iterationNanos() {
        awaitTurnEnd();
        return System.nanoTime() - load.startedNanos();
    }

    public HandshakeThrottle handshakeThrottle() {
        return handshakeThrottle;
    }

    public CloseThrottle closeThrottle() {
        return closeThrottle;
    }

    public Context context() {
        return context;
    }

    public SingleThreadEventLoop eventLoop() {
        return eventLoop;
    }

    @Override
    public void submit(Runnable task) {
        eventLoop.execute(task);
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        assert eventLoop.inEventLoop();
        ending.add(task);
        awaitTurnEnd();
    }

    /** Continues an end-of-turn task in the next iteration, so that the loop polls its sockets first. */
    public void atEndOfNextTurn(Runnable task) {
        submit(() -> atEndOfTurn(task));
    }

    /**
     * Schedules {@link DeferredFlush#endTurn} as the last step of this iteration. Call this at most once per channel and
     * iteration.
     */
    public void flushAtEndOfTurn(DeferredFlush channel) {
        assert eventLoop.inEventLoop();
        unflushed.add(channel);
        awaitTurnEnd();
    }

    private void awaitTurnEnd() {
        if (!turnEndAwaited) {
            turnEndAwaited = true;
            load.iterationStarted(System.nanoTime());
            eventLoop.executeAfterEventLoopIteration(turnEnd);
        }
    }

    private void endTurn() {
        for (int round = 0; round < ROUNDS_MAX && !(ending.isEmpty() && unflushed.isEmpty()); round++) {
            runEnding();
            if (ending.isEmpty() || round == ROUNDS_MAX - 1) {
                flushAll();
            }
        }
        forgetSharedPayload();
        turnEndAwaited = !(ending.isEmpty() && unflushed.isEmpty());
        long now = System.nanoTime();
        load.iterationEnded(now);
        if (turnEndAwaited) {
            load.iterationStarted(now);
            // Defer the rest to the next iteration. Netty would otherwise keep running end-of-iteration tasks without
            // polling the sockets.
            eventLoop.execute(() -> eventLoop.executeAfterEventLoopIteration(turnEnd));
            return;
        }
        long pauseNanos = pacing.pauseNanos(now);
        if (pauseNanos > 0) {
            resting = Thread.currentThread();
            if (!restEnds) {
                LockSupport.parkNanos(pauseNanos);
            }
            resting = null;
            pacing.resumed(System.nanoTime());
        }
        restEnds = false;
    }

    @Override
    public void wakeUp() {
        restEnds = true;
        Thread rests = resting;
        if (rests != null) {
            LockSupport.unpark(rests);
        }
    }

    /**
     * Counts a connection as active for {@link LoopPacer}.
     *
     * @param countedIn the value previously returned for this connection, initially 0
     */
    public int count(int countedIn) {
        awaitTurnEnd();
        return pacing.count(countedIn);
    }

    private void runEnding() {
        ArrayList<Runnable> tasks = ending;
        ending = endingSpare;
        for (int i = 0; i < tasks.size(); i++) {
            try {
                tasks.get(i).run();
            } catch (RuntimeException | AssertionError internalError) {
                // One failing task must not prevent the others from running. Netty treats submitted tasks the same way.
                LOG.error("an end-of-iteration task failed; shard={}", shard, internalError);
            }
        }
        tasks.clear();
        endingSpare = tasks;
    }

    private void flushAll() {
        ArrayList<DeferredFlush> channels = unflushed;
        unflushed = unflushedSpare;
        for (int i = 0; i < channels.size(); i++) {
            DeferredFlush channel = channels.get(i);
            try {
                channel.endTurn();
            } catch (RuntimeException | AssertionError internalError) {
                channel.failed(internalError);
            }
        }
        channels.clear();
        unflushedSpare = channels;
    }

    /** Returns a reusable, empty writer for encoding one packet. */
    public ByteWriter scratch() {
        if (scratch.array().length > SCRATCH_KEPT_BYTES_MAX) {
            scratch = new ByteWriter(SCRATCH_BYTES);
        }
        return scratch.clear();
    }

    /** Records a receiver of a payload, and returns whether the previous one of this iteration had another payload. */
    public boolean isFirstReceiver(byte[] payload) {
        if (sharedPayload == payload) {
            return false;
        }
        forgetSharedPayload();
        sharedPayload = payload;
        awaitTurnEnd();
        return true;
    }

    /**
     * Returns one copy in direct memory of the payload of {@link #isFirstReceiver}, for all further receivers to
     * release.
     */
    public ByteBuf sharedPayload(ByteBufAllocator allocator) {
        if (sharedBytes == null) {
            byte[] payload = Objects.requireNonNull(sharedPayload);
            sharedBytes = allocator.directBuffer(payload.length, payload.length).writeBytes(payload);
        }
        return sharedBytes.retainedDuplicate();
    }

    private void forgetSharedPayload() {
        sharedPayload = null;
        ByteBuf bytes = sharedBytes;
        if (bytes != null) {
            sharedBytes = null;
            bytes.release();
        }
    }

    @Override
    public Cancellable schedule(long delayMicros, Runnable task) {
        assert eventLoop.inEventLoop();
        ScheduledFuture<?> scheduled = eventLoop.schedule(() -> runTimed(task), delayMicros, TimeUnit.MICROSECONDS);
        return () -> scheduled.cancel(false);
    }

    /**
     * Runs a scheduled task and logs its exceptions, which Netty would otherwise store in a future that is never read.
     */
    private void runTimed(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | AssertionError internalError) {
            LOG.error("a scheduled task failed; shard={}", shard, internalError);
        }
    }

    @Override
    public long monotonicMillis() {
        return monotonicNanos() / NANOS_PER_MILLI;
    }

    @Override
    public long monotonicMicros() {
        return monotonicNanos() / NANOS_PER_MICRO;
    }

    private long monotonicNanos() {
        return areClocksCached() ? cachedNanos : System.nanoTime();
    }

    private boolean areClocksCached() {
        return cachesClocks == Thread.currentThread();
    }

    /**
     * Reads the clocks, which then return these values until {@link #uncacheClocks}. A packet needs several readings.
     */
    public void cacheClocks() {
        cachedNanos = System.nanoTime();
        cachedClusterMillis = clusterMillis.getAsLong();
        cachesClocks = Thread.currentThread();
    }

    public void uncacheClocks() {
        cachesClocks = null;
    }

    @Override
    public boolean isBusy() {
        return pacing.isCrowded();
    }

    @Override
    public void reportBacklog(long micros) {
        awaitTurnEnd();
        load.reportBacklog(micros * NANOS_PER_MICRO);
    }

    @Override
    public int lingerMicros(int configuredMicros) {
        return pacing.lingerMicros(configuredMicros);
    }

    @Override
    public long clusterMillis() {
        return areClocksCached() ? cachedClusterMillis : clusterMillis.getAsLong();
    }

    @Override
    public long wallMillis(long eventMillis) {
        return wallMillis.applyAsLong(eventMillis);
    }

    @Override
    public long uniqueLong() {
        return random.nextLong() & Long.MAX_VALUE;
    }
}
