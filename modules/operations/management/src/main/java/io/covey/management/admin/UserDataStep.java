package io.covey.management.admin;

import io.covey.api.confirm.Effect;
import io.covey.broker.operator.UserDataSweep.Totals;
import io.covey.bucket.command.UserDataQuery;
import io.covey.bucket.command.UserDataQuery.Kind;
import io.covey.deadletter.DeadLetterException;
import io.covey.deadletter.DeadLetterQueue;
import io.covey.deadletter.DeadLetterQueueId;
import io.covey.deadletter.MessageDeadLetters;
import io.covey.management.confirm.Counts;
import io.covey.management.http.ApiException;
import io.covey.management.query.RunningBroker;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongUnaryOperator;

/** Counts or deletes one kind of the data of users. Called on the management event loop. */
@FunctionalInterface
public interface UserDataStep {

    /**
     * Runs one pass, which must be safe to repeat. The future fails if a part of the cluster did not respond.
     *
     * @param users their names, each with the prefix of the tenant in which it has data
     * @param deletes false for a dry run
     * @param counts receives what was found or deleted
     */
    Future<Pass> run(SortedSet<String> users, boolean deletes, Counts counts);

    /**
     * The result of one pass.
     *
     * @param complete false if some data is still in use, so that the deletion needs another pass
     * @param sessions the client ids of some sessions, for a preview
     * @param uncounted describes data that a dry run cannot count
     */
    record Pass(boolean complete, List<String> sessions, List<String> uncounted) {
        public Pass(boolean complete, List<String> sessions) {
            this(complete, sessions, List.of());
        }
    }

    /**
     * Returns the steps of a deletion in their order. Until its sessions have ended, a user can add delayed messages.
     * Deleting a session releases its will, and a message that is due can become a dead letter.
     */
    static List<UserDataStep> all(RunningBroker broker) {
        return List.of(
                inBuckets(broker, Kind.SESSIONS, (found, counts) -> {
                    counts.add(Effect.SESSIONS, found.items());
                    counts.add(Effect.MESSAGES, found.messages());
                }),
                inBuckets(broker, Kind.DELAYED, (found, counts) -> counts.add(Effect.DELAYED, found.items())),
                inBuckets(broker, Kind.DUE, (found, counts) -> {}), // the shards discard these
                inBuckets(
                        broker,
                        Kind.DEAD_LETTERS,
                        (found, counts) -> counts.add(Effect.DEAD_LETTERS, found.messages())),
                invalidMessages(broker),
                inBuckets(broker, Kind.CLIENT_IDS, (found, counts) -> {}),
                inBuckets(broker, Kind.GROUPS, (found, counts) -> {}));
    }

    /** A dry run does not count these by user, because those on disk can be read only by rewriting the queue. */
    private static UserDataStep invalidMessages(RunningBroker broker) {
        DeadLetterQueue queue = new MessageDeadLetters(broker::serving, LongUnaryOperator.identity())
                .of(DeadLetterQueueId.INVALID_MESSAGES);
        return (users, deletes, counts) -> {
            if (!deletes) {
                return Future.fromCompletionStage(queue.count(), Objects.requireNonNull(Vertx.currentContext()))
                        .recover(UserDataStep::unavailable)
                        .map(all -> new Pass(
                                true,
                                List.of(),
                                all == 0
                                        ? List.of()
                                        : List.of("this also deletes the user's messages among the " + all
                                                + " that validations have rejected")));
            }
            AtomicLong purged = new AtomicLong();
            return Future.fromCompletionStage(
                            queue.purgeUsers(List.copyOf(users), purged::addAndGet),
                            Objects.requireNonNull(Vertx.currentContext()))
                    .andThen(ended -> counts.add(Effect.DEAD_LETTERS, purged.get()))
                    .recover(UserDataStep::unavailable)
                    .map(complete -> new Pass(complete, List.of()));
        };
    }

    private static <T> Future<T> unavailable(Throwable failure) {
        return Future.failedFuture(
                failure instanceof DeadLetterException
                        ? new ApiException(RunningBroker.UNAVAILABLE, String.valueOf(failure.getMessage()))
                        : failure);
    }

    private static UserDataStep inBuckets(RunningBroker broker, Kind kind, BiConsumer<Totals, Counts> count) {
        return (users, deletes, counts) -> {
            CompletableFuture<Totals> swept = new CompletableFuture<>();
            broker.requireServing().userData().run(new UserDataQuery(kind, users), deletes, swept::complete);
            return Future.fromCompletionStage(swept, Objects.requireNonNull(Vertx.currentContext()))
                    .map(found -> {
                        count.accept(found, counts);
                        if (!found.missing().isEmpty()) {
                            throw new ApiException(
                                    RunningBroker.UNAVAILABLE, found.missing().size() + " partitions did not respond");
                        }
                        return new Pass(found.left() == 0, kind == Kind.SESSIONS ? found.examples() : List.of());
                    });
        };
    }
}
