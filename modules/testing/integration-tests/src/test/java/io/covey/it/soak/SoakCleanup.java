package io.covey.it.soak;

import io.covey.it.Waiting;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;

/** Releases processes and mounts in the reverse order of their creation, also when the JVM is told to exit. */
@NullMarked
final class SoakCleanup implements AutoCloseable {
    private final Deque<Waiting.Attempt> steps = new ArrayDeque<>();

    SoakCleanup() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    synchronized void add(Waiting.Attempt step) {
        steps.push(step);
    }

    @Override
    public synchronized void close() {
        IllegalStateException failures = new IllegalStateException("the cleanup after the soak run failed");
        while (!steps.isEmpty()) {
            try {
                steps.pop().run();
            } catch (Exception | AssertionError failure) {
                failures.addSuppressed(failure);
            }
        }
        if (failures.getSuppressed().length > 0) {
            throw failures;
        }
    }
}
