package io.covey.auth.rehash;

import io.covey.auth.provider.AuthThreadPool;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hashes verified passwords at full strength in the background, and stores them in batches. It uses less than half a
 * core, and a tenth of that during a reconnect storm. A password that it skips is offered again at the user's next
 * connection. Thread-safe.
 */
public final class PasswordRehasher implements AutoCloseable {
    /** The memory for waiting passwords, which suffices for about 15,000 users. */
    static final int QUEUE_BYTES_MAX = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.auth.PasswordRehasher");
    private static final int ENTRY_BYTES = 256;
    private static final long STEP_MILLIS = 100;

    /** More authentications than this between two steps are a reconnect storm. */
    private static final int STORM_OFFERS = 20;

    private static final int STORM_STEPS_PER_HASH = 15;

    private final Store store;
    private final CachedComparisons comparisons;
    private final ObjIntConsumer<Outcome> counter;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, AuthThreadPool.named("covey-rehash"), new ThreadPoolExecutor.DiscardPolicy());
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final Semaphore freeBytes = new Semaphore(QUEUE_BYTES_MAX);
    private final LongAdder offers = new LongAdder();
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /** The users that are waiting, or hashed and not stored yet. */
    private final Set<String> users = ConcurrentHashMap.newKeySet();

    // Confined to the thread.
    private final List<Rehash> batch = new ArrayList<>();
    private long nextWriteNanos = System.nanoTime();
    private int skippedSteps;

    /** What has become of an offered password. Used as a metric label. */
    public enum Outcome {
        STORED,
        /** The user was changed or deleted meanwhile, or another node was faster. */
        SUPERSEDED,
        QUEUE_FULL,
        FAILED
    }

    /** A full-strength hash for a user that still has the weak one. */
    public record Rehash(String user, StoredPassword weak, String hash, ReplacedHash replaced) {}

    /** Where the users are stored. */
    public interface Store {
        /** Atomically replaces each weak hash that is still stored, and returns their number. */
        CompletableFuture<Integer> replace(List<Rehash> batch);

        /** Returns the least time between two writes, each of which makes all nodes check their connections. */
        long writeIntervalMillis();
    }

    private static final class Waiting {
        final String user;
        final StoredPassword weak;
        final byte[] password;

        Waiting(String user, StoredPassword weak, byte[] password) {
            this.user = user;
            this.weak = weak;
            this.password = password;
        }
    }

    public PasswordRehasher(Store store, CachedComparisons comparisons, ObjIntConsumer<Outcome> counter) {
        this.store = store;
        this.comparisons = comparisons;
        this.counter = counter;
    }

    /** Queues a password that has matched a user's weak hash. Never blocks. */
    public void offer(String user, StoredPassword weak, byte[] password) {
        offers.increment();
        // PBKDF2 ignores trailing zero bytes, so the user's other clients may send the password without them.
        if (password.length == 0 || password[password.length - 1] == 0 || !users.add(user)) {
            return;
        }
        if (!freeBytes.tryAcquire(bytesOf(user, password))) {
            users.remove(user);
            counter.accept(Outcome.QUEUE_FULL, 1);
            return;
        }
        waiting.add(new Waiting(user, weak, password.clone()));
        startIfIdle();
    }

    private static int bytesOf(String user, byte[] password) {
        return ENTRY_BYTES + user.length() + password.length;
    }

    private void startIfIdle() {
        if (isRunning.compareAndSet(false, true)) {
            var unused = thread.schedule(this::step, STEP_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void step() {
        try {
            if (offers.sumThenReset() <= STORM_OFFERS || ++skippedSteps == STORM_STEPS_PER_HASH) {
                skippedSteps = 0;
                hashNext();
            }
            if (!batch.isEmpty() && System.nanoTime() - nextWriteNanos >= 0) {
                write();
            }
        } catch (RuntimeException bug) { // the executor would swallow it
            LOG.error("internal error while rehashing a password", bug);
        } finally {
            isRunning.set(false);
            if (!waiting.isEmpty() || !batch.isEmpty()) {
                startIfIdle();
            }
        }
    }

    private void hashNext() {
        Waiting next = waiting.poll();
        if (next != null) {
            freeBytes.release(bytesOf(next.user, next.password));
            batch.add(new Rehash(
                    next.user, next.weak, comparisons.hash(next.password), ReplacedHash.of(next.weak, comparisons)));
            Arrays.fill(next.password, (byte) 0);
        }
    }

    private void write() {
        try {
            int stored = store.replace(List.copyOf(batch)).join();
            counter.accept(Outcome.STORED, stored);
            counter.accept(Outcome.SUPERSEDED, batch.size() - stored);
        } catch (CompletionException failure) {
            counter.accept(Outcome.FAILED, batch.size());
            LOG.warn(
                    "cannot store rehashed passwords, retrying at the users' next connections; users={} cause={}",
                    batch.size(),
                    failure.getMessage());
        } finally {
            batch.forEach(each -> users.remove(each.user()));
            batch.clear();
            nextWriteNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(store.writeIntervalMillis());
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
