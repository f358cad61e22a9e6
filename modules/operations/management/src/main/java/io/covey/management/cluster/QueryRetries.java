package io.covey.management.cluster;

import io.covey.broker.query.QueryPage;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** Retries background queries that time out without a match, as they can on a busy node. Thread-safe. */
final class QueryRetries {
    /** A long scan may really have no match, and must not run all the time. */
    static final int ATTEMPTS_MAX = 4;

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    /** Starts a query, and passes the page of its last attempt to {@code done}. */
    <T> void run(Consumer<Consumer<QueryPage<T>>> query, Consumer<QueryPage<T>> done) {
        attempt(1, query, done);
    }

    private <T> void attempt(int number, Consumer<Consumer<QueryPage<T>>> query, Consumer<QueryPage<T>> done) {
        query.accept(page -> {
            if (page.total() == 0 && page.partitionsMissing() > 0 && number < ATTEMPTS_MAX) {
                waiting.add(() -> attempt(number + 1, query, done));
            } else {
                done.accept(page);
            }
        });
    }

    /** Starts the next attempt of each query that has timed out. */
    synchronized void poll() {
        for (int count = waiting.size(); count > 0; count--) {
            waiting.remove().run();
        }
    }
}
