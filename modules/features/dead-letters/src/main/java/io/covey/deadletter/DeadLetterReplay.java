package io.covey.deadletter;

import io.covey.control.EventLoop;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the oldest dead letters back to where they came from, in steps. It takes only letters that existed at its start,
 * so those that fail again do not circle. A subclass moves the letters. Confined to one event loop.
 */
public abstract class DeadLetterReplay {
    /** A replay starts no step after this time, so that its response precedes the timeouts of clients and proxies. */
    private static final int SLICE_MICROS = 8_000_000;

    private static final int TIMEOUT_MICROS = 25_000_000;
    private static final String STOPPED = "this node has stopped serving";

    private final EventLoop loop;
    private final long max;
    private final CompletableFuture<ReplayResult> result = new CompletableFuture<>();
    private long wanted;
    private long replayed;
    private boolean timeIsUp;

    /** The replayed letters that have become dead letters again. */
    protected long failed;

    /** The replayed letters for which a rule has no output. */
    protected long filtered;
    /** The moved letters that were dropped, because their messages had expired. */
    protected long expired;

    /** Runs at most one replay of each queue. Thread-safe. */
    public static final class Running {
        private final Map<String, DeadLetterReplay> replays = new ConcurrentSkipListMap<>();
        private volatile boolean stopped;

        /** Starts a replay, and returns its outcome, which never completes exceptionally. */
        public CompletableFuture<ReplayResult> start(String queue, DeadLetterReplay replay) {
            replay.loop.submit(() -> {
                replays.values().removeIf(DeadLetterReplay::isDone);
                if (stopped) {
                    replay.fail(STOPPED);
                } else if (replays.putIfAbsent(queue, replay) == null) {
                    replay.start();
                } else {
                    replay.complete("another replay is running");
                }
            });
            return replay.result;
        }

        /** Fails the running replays and all later ones. Call it on their event loop. */
        public void stop() {
            stopped = true;
            replays.values().forEach(replay -> replay.fail(STOPPED));
        }
    }

    protected DeadLetterReplay(EventLoop loop, long max) {
        this.loop = loop;
        this.max = max;
    }

    /** Counts the dead letters. */
    protected abstract void count(LongConsumer counted);

    /** Moves between one and {@code remaining} letters, and then calls {@link #moved}. */
    protected abstract void move(long remaining);

    /** Releases the queue. {@code done} may be called once a listing no longer shows the moved letters. */
    protected void close(Runnable done) {
        done.run();
    }

    protected final boolean isDone() {
        return result.isDone();
    }

    private void start() {
        var unusedSlice = loop.schedule(SLICE_MICROS, () -> timeIsUp = true);
        var unusedTimeout = loop.schedule(TIMEOUT_MICROS, () -> fail("the queues did not respond"));
        count(letters -> {
            wanted = Math.min(max, letters);
            proceed();
        });
    }

    /**
     * Completes a step.
     *
     * @param letters 0 without a failure means that the others have expired or were purged
     * @param failure why the replay cannot continue, or the empty string
     */
    protected final void moved(int letters, String failure) {
        replayed += letters;
        if (!failure.isEmpty()) {
            fail(failure);
            return;
        }
        wanted = letters == 0 ? replayed : wanted;
        proceed();
    }

    private void proceed() {
        if (replayed == wanted || (timeIsUp && replayed > 0)) {
            close(() -> complete(null));
        } else if (!result.isDone()) {
            move(wanted - replayed);
        }
    }

    /** Ends the replay with an error, unless it has ended. */
    public final void fail(String reason) {
        if (!result.isDone()) {
            complete(reason + "; replayed " + (replayed - expired) + " dead letters");
            close(() -> {});
        }
    }

    private void complete(@Nullable String error) {
        result.complete(new ReplayResult(replayed - expired, failed, filtered, expired, wanted - replayed, error));
    }
}
