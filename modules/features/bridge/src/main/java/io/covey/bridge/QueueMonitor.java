package io.covey.bridge;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Polls the sizes of a bridge's queue and dead-letter queue, for the operator. Owned by the event loop. */
final class QueueMonitor {
    private static final long POLL_MILLIS = 2_000;

    private final BridgeContext context;
    private final String deadLettersId;
    private final String clientId;
    private Result.@Nullable QueueStatistics queue;
    private int deadLetters;
    private long nextPollMillis = Long.MIN_VALUE;

    QueueMonitor(BridgeContext context, String deadLettersId, String clientId) {
        this.deadLettersId = deadLettersId;
        this.context = context;
        this.clientId = clientId;
    }

    void tick(long nowMillis) {
        if (nowMillis < nextPollMillis) {
            return;
        }
        nextPollMillis = nowMillis + POLL_MILLIS;
        poll(clientId, now -> {
            if (queue != null && dropped(now) > dropped(queue)) {
                context.log.noteLoss();
            }
            queue = now;
        });
        poll(deadLettersId, now -> {
            deadLetters = now.messages();
            context.environment.deadLetters().measure(context.settings.name(), now.bytes());
        });
    }

    private void poll(String session, Consumer<Result.QueueStatistics> next) {
        context.environment.command(session, new Command.DescribeSession(session), result -> {
            if (result instanceof Result.SessionDescribed described) {
                next.accept(
                        described.session() == null
                                ? Result.QueueStatistics.NONE
                                : described.session().queue());
            }
        });
    }

    private static long dropped(Result.QueueStatistics figures) {
        return figures.droppedByLimit() + figures.droppedByExpiry();
    }

    BridgeState state(String connection, String problem) {
        Result.QueueStatistics known = queue == null ? Result.QueueStatistics.NONE : queue;
        return new BridgeState(
                connection, problem, known.messages(), dropped(known), deadLetters, context.log.hasRecentLoss());
    }
}
