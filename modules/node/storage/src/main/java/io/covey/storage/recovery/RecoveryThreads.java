package io.covey.storage.recovery;

import io.covey.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Worker threads that rebuild buckets while the caller reads files. All tasks of one partition run in order on the same
 * thread. The single submitting thread blocks while a worker has {@link #WAITING_MAX} queued tasks.
 */
final class RecoveryThreads implements AutoCloseable {
    private static final int THREADS_MAX = 8;
    private static final int WAITING_MAX = 4_096;

    /** Tasks keep the bytes of their files in memory, so only this many bytes are submitted at a time. */
    private static final long PENDING_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    private final List<ThreadPoolExecutor> threads = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private long pendingBytes;

    /** A task that may fail because it reads a file. */
    interface Task {
        void run() throws IOException;
    }

    RecoveryThreads() {
        int count = Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors());
        for (int i = 0; i < count; i++) {
            String name = "covey-recovery-" + i;
            threads.add(new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(WAITING_MAX),
                    task -> {
                        Thread thread = new Thread(task, name);
                        thread.setDaemon(true);
                        return thread;
                    },
                    RecoveryThreads::awaitCapacity));
        }
    }

    private static void awaitCapacity(Runnable task, ThreadPoolExecutor full) {
        try {
            full.getQueue().put(task);
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
            throw new StorageException("interrupted during recovery", ending);
        }
    }

    /**
     * Adds a task for a partition. First waits for all earlier tasks if they and this one need too much memory
     * together.
     *
     * @param bytes how many bytes of files the task holds in memory
     */
    void submit(int partition, long bytes, Task task) {
        if (pendingBytes > 0 && pendingBytes + bytes > PENDING_BYTES_MAX) {
            awaitUnchecked();
        }
        pendingBytes += bytes;
        threads.get(partition % threads.size()).execute(() -> {
            try {
                if (failure.get() == null) {
                    task.run();
                }
            } catch (IOException | RuntimeException | Error thrown) {
                failure.compareAndSet(null, thrown);
            }
        });
    }

    /** Waits for all tasks to finish, and rethrows the first failure. */
    void await() throws IOException {
        CountDownLatch done = new CountDownLatch(threads.size());
        threads.forEach(thread -> thread.execute(done::countDown));
        try {
            done.await();
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
            throw new StorageException("interrupted during recovery", ending);
        }
        pendingBytes = 0;
        Throwable thrown = failure.get();
        if (thrown instanceof IOException io) {
            throw io;
        }
        if (thrown instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        if (thrown instanceof Error fatal) {
            throw fatal;
        }
    }

    /** Like {@link #await}, but for callers that cannot throw checked exceptions. */
    void awaitUnchecked() {
        try {
            await();
        } catch (IOException io) {
            throw new UncheckedIOException(io);
        }
    }

    @Override
    public void close() {
        threads.forEach(ThreadPoolExecutor::shutdownNow);
    }
}
