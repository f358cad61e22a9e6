package io.covey.server;

import io.covey.broker.Node;
import io.covey.broker.SelfTest;
import io.covey.observability.Health;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether this node answers clients [ready means served]. Every few seconds it connects and publishes to itself, each time at another event loop and
 * for another partition.
 *
 * <p>The node stays ready as long as some tests are answered. If a single partition does not answer, its clients wait at every node. If all nodes called
 * themselves not ready because of that, the other clients would lose service too.
 */
final class ReadinessProbe {
    /** How often {@link #look} must be called. */
    static final long LOOK_MILLIS = 1_000;

    /**
     * After this time without any answer the node is not ready. Shorter waits are normal: when another node fails, clients that depend on it are served again
     * within 20 s.
     */
    static final int PATIENCE_SECONDS = 30;

    private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The time between two tests while an answer is missing. */
    private static final long ASK_SOON_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How many tests may wait for an answer at a time. One more gives up the oldest. */
    private static final int OPEN_MAX = 3;

    /** Of the time between two looks, only so much counts: a process that was paused could not answer. */
    private static final long COUNTED_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final Logger LOG = LoggerFactory.getLogger(ReadinessProbe.class);

    private final LongSupplier nanos;
    private final List<SelfTest> open = new ArrayList<>();
    private @Nullable LongFunction<SelfTest> node;
    private long number;
    private long lookedNanos;
    private long sinceAskedNanos;
    private long silentNanos;
    private boolean answered;
    private boolean told;

    ReadinessProbe(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Begins to test this incarnation of the node, or stops testing if it is null. Any thread may call this and the other methods. */
    void ask(@Nullable Node incarnation) {
        askBy(incarnation == null ? null : incarnation::test);
    }

    /** @param test begins the test with the given number */
    synchronized void askBy(@Nullable LongFunction<SelfTest> test) {
        open.forEach(SelfTest::giveUp);
        open.clear();
        node = test;
        answered = false;
        silentNanos = 0;
        lookedNanos = nanos.getAsLong();
        sinceAskedNanos = ASK_NANOS;
        look();
    }

    /** Looks for answers, and begins a new test when it is time. */
    synchronized void look() {
        LongFunction<SelfTest> asked = node;
        if (asked == null) {
            return;
        }
        long now = nanos.getAsLong();
        long passed = Math.min(now - lookedNanos, COUNTED_NANOS_MAX);
        lookedNanos = now;
        sinceAskedNanos += passed;
        if (open.removeIf(SelfTest::isAnswered)) {
            noteAnswer();
        } else if (!open.isEmpty()) {
            silentNanos += passed;
            logSilence();
        }
        if (sinceAskedNanos >= (open.isEmpty() ? ASK_NANOS : ASK_SOON_NANOS)) {
            sinceAskedNanos = 0;
            open.removeIf(SelfTest::isOver);
            if (open.size() == OPEN_MAX) {
                open.remove(0).giveUp();
            }
            open.add(asked.apply(number++));
        }
    }

    private void noteAnswer() {
        answered = true;
        silentNanos = 0;
        if (told) {
            told = false;
            LOG.info("clients are answered again");
        }
    }

    private void logSilence() {
        if (!told && silentSeconds() >= PATIENCE_SECONDS) {
            told = true;
            LOG.error("clients are not answered, so this node is not ready: {}", silence());
        }
    }

    private String silence() {
        return "nothing was answered for " + (long) silentSeconds() + " s, last " + waitsFor();
    }

    private String waitsFor() {
        return open.stream().map(SelfTest::toString).collect(Collectors.joining(", "));
    }

    /** Whether the present incarnation has answered any test. */
    synchronized boolean hasAnswered() {
        return answered;
    }

    /** For how long no test has been answered. */
    synchronized double silentSeconds() {
        return silentNanos / 1e9;
    }

    /** The condition of readiness, with the tests that have no answer. */
    synchronized Health.Condition condition() {
        boolean met = answered && silentSeconds() < PATIENCE_SECONDS;
        String detail = node == null
                ? "not asked while the node does not serve"
                : silentNanos > 0 ? silence() : "a CONNECT and a PUBLISH of the node itself are answered";
        return new Health.Condition("answers", met, detail);
    }
}
