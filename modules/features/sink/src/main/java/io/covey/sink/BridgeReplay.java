package io.covey.sink;

import io.covey.broker.Node;
import io.covey.broker.operator.QueueMove;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Moves the oldest dead letters of a bridge back to its session. It takes only letters that existed at its start. A
 * session does not deduplicate them, so a node failure may replay one step's letters twice. Thread-safe.
 */
final class BridgeReplay implements DeadLetterQueue.Replay {
    private static final int STEP_MESSAGES = 100;

    private final String from;
    private final String to;
    private @Nullable Run last;

    BridgeReplay(String from, String to) {
        this.from = from;
        this.to = to;
    }

    @Override
    public synchronized CompletableFuture<ReplayResult> start(Node node, long max) {
        if (last != null && !last.done.isDone()) {
            return CompletableFuture.completedFuture(new ReplayResult(0, 0, "another replay is running"));
        }
        last = new Run(node);
        return last.start(max);
    }

    private final class Run {
        private final Node node;
        private final long startNanos = System.nanoTime();

        /** Completes with the failure, or with the empty string. */
        private final CompletableFuture<String> done = new CompletableFuture<>();

        private final AtomicLong replayed = new AtomicLong();
        private volatile long wanted;

        Run(Node node) {
            this.node = node;
        }

        CompletableFuture<ReplayResult> start(long max) {
            node.command(from, new Command.DescribeSession(from), result -> {
                if (result instanceof Result.SessionDescribed found) {
                    wanted = found.session() == null
                            ? 0
                            : Math.min(max, found.session().queue().messages());
                    step();
                } else {
                    done.complete("the dead-letter queue did not respond in time");
                }
            });
            return done.completeOnTimeout(
                            "the queues of the bridge did not respond",
                            DeadLetterReplay.TIMEOUT_MICROS,
                            TimeUnit.MICROSECONDS)
                    .thenApply(failure -> ReplayResult.of(replayed.get(), wanted, failure));
        }

        private void step() {
            long remaining = wanted - replayed.get();
            if (remaining == 0
                    || TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos) >= DeadLetterReplay.SLICE_MICROS) {
                done.complete("");
            } else {
                node.moveQueue(from, to, (int) Math.min(STEP_MESSAGES, remaining), this::moved);
            }
        }

        private void moved(QueueMove.Outcome outcome) {
            long total = replayed.addAndGet(outcome.messages());
            if (!outcome.failure().isEmpty()) {
                done.complete(outcome.failure());
                return;
            }
            if (outcome.messages() == 0) {
                wanted = total; // the others have expired or were purged
            }
            step();
        }
    }
}
