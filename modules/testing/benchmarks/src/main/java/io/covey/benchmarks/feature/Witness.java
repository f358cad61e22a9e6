package io.covey.benchmarks.feature;

import io.covey.benchmarks.report.DriverFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A client that keeps writing to all partitions, and records how long a measured feature makes it wait. */
final class Witness implements AutoCloseable {
    static final String TOPIC_PREFIX = "witness/";

    private static final long PAUSE_MILLIS = 50;
    private static final int TOPICS = 97;

    private final BlockingClient client;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> publishing;
    private final AtomicLong longestNanos = new AtomicLong();
    private int sent;

    Witness(Broker broker) throws IOException {
        client = broker.client("witness-" + System.nanoTime());
        publishing = thread.scheduleWithFixedDelay(this::publish, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void publish() {
        long began = System.nanoTime();
        try {
            client.publish(1, i -> BlockingClient.message(TOPIC_PREFIX + sent++ % TOPICS, new byte[1], true));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
    }

    /** Returns the longest wait for a PUBACK since the previous call, including one that is in flight. */
    double takeLongestMillis() {
        CompletableFuture.runAsync(() -> {}, thread).join();
        if (publishing.isDone()) {
            throw new DriverFailure("the broker has rejected or disconnected a client beside the measured one");
        }
        return longestNanos.getAndSet(0) / 1e6;
    }

    @Override
    public void close() throws IOException {
        thread.shutdown();
        client.abort();
    }
}
