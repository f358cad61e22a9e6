package io.covey.deadletter;

import io.covey.broker.Node;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueEntry;
import io.covey.control.EventLoop;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.protocol.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists, replays and purges the dead letters of a sink, a bridge or a group. All keep them in the queue of an offline session
 * that is never evicted, so any node can serve a request. No method blocks. Thread-safe.
 *
 * <p>The futures fail with a {@link DeadLetterException}. A replay reports its failure in the result instead.
 */
public final class DeadLetterQueue {
    /** The most dead letters that one request lists. */
    public static final int LISTED_MAX = 1_000;

    /** A purge starts no step after this time, so that its response precedes the timeouts of clients and proxies. */
    private static final Duration PURGE_SLICE = Duration.ofSeconds(8);

    private static final int PURGE_POLL_MICROS = 50_000;

    private static final String NOT_SERVING = "this node is not serving";
    private static final String REPLAY_RUNNING = "a replay is running; retry when it has finished";
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.sink.DeadLetterQueue"); // a released name

    private final DeadLetterQueueId name;
    private final String id;
    private final ServingNode serving;
    private final Function<Message, DeadLetter> decoder;
    private final Replay replay;

    /** The oldest dead letters, and the number of all. */
    public record Listing(List<DeadLetter> oldest, long total) {}

    /**
     * The progress of {@link #purgeTenant}.
     *
     * @param remaining the dead letters that a further request must examine
     * @param left the tenant's dead letters that the queue still has
     */
    public record TenantPurge(long purged, long remaining, long left) {}

    /** Provides the node's incarnation, or null while it is not serving. */
    public interface ServingNode {
        @Nullable
        Node get();
    }

    /** Moves letters back to where they came from. */
    public interface Replay {
        CompletableFuture<ReplayResult> start(Node node, long max);
    }

    public DeadLetterQueue(
            DeadLetterQueueId name, ServingNode serving, Function<Message, DeadLetter> decoder, Replay replay) {
        this.name = name;
        this.id = name.clientId();
        this.serving = serving;
        this.decoder = decoder;
        this.replay = replay;
    }

    /** Lists the oldest dead letters: at most {@code max}, {@link #LISTED_MAX} and 1 to 8 MiB. */
    public CompletableFuture<Listing> list(int max) {
        return command(new MaintenanceCommand.ReadQueue(id, false, Math.max(1, Math.min(max, LISTED_MAX))))
                .thenApply(Result.QueueContents.class::cast)
                .thenApply(queue -> new Listing(
                        queue.first().stream()
                                .map(entry -> decoder.apply(entry.message()).withDefaultReceivers(name.receivers()))
                                .toList(),
                        queue.messages()));
    }

    /** Queues the oldest dead letters for delivery again, for at most a few seconds. */
    public CompletableFuture<ReplayResult> replay(long max) {
        Node node = serving.get();
        return node == null
                ? CompletableFuture.completedFuture(new ReplayResult(0, 0, NOT_SERVING))
                : replay.start(node, Math.max(0, max)).thenCompose(this::deleteIfEmpty);
    }

    /** Deletes all dead letters, and returns how many there were just before. */
    public CompletableFuture<Long> purge() {
        return describe().thenCompose(before -> {
            if (before == null) {
                return CompletableFuture.completedFuture(0L);
            }
            return command(new MaintenanceCommand.DeleteSessions(new SessionSelection(id, false, 0)))
                    .thenCompose(deleted -> describe())
                    .thenApply(after -> purged(before, after));
        });
    }

    /** Returns the number of dead letters. */
    public CompletableFuture<Long> count() {
        return describe().thenApply(queue -> queue == null ? 0L : queue.queue().messages());
    }

    /**
     * Returns a text that changes when dead letters are replayed, expire or leave the front of the queue, but not when
     * more arrive. Times cannot show that, because the dead letters of a bridge keep their publish times.
     */
    public CompletableFuture<String> position() {
        return describe()
                .thenCompose(session -> command(new MaintenanceCommand.ReadQueue(id, false, 1))
                        .thenApply(Result.QueueContents.class::cast)
                        .thenApply(queue -> {
                            if (session == null || queue.first().isEmpty()) {
                                return "";
                            }
                            QueueEntry first = queue.first().get(0);
                            return first.sequence() + "/" + session.queue().droppedByExpiry() + "/"
                                    + first.message().publishedAtMillis() + "/"
                                    + MaintenanceCommand.PurgeQueue.fingerprint(first.message());
                        }));
    }

    /** Returns the number of dead letters on a tenant's topics. */
    public CompletableFuture<Long> count(String tenant) {
        return continuePurge(tenant, new TenantPurge(0, 0, 0), System.nanoTime())
                .thenApply(TenantPurge::left);
    }

    /**
     * Deletes some of the oldest {@code max} dead letters, up to the first that was published after a cluster time. Returns
     * their number, which is 0 if none is left.
     */
    public CompletableFuture<Long> purgeOldest(long max, long untilMillis) {
        return describe()
                .thenCompose(queue -> {
                    if (queue != null && queue.owner() != null) {
                        throw new DeadLetterException(REPLAY_RUNNING);
                    }
                    return command(new MaintenanceCommand.PurgeOldest(id, max, untilMillis));
                })
                .thenApply(result -> {
                    if (!(result instanceof Result.MessagesDropped dropped)) {
                        throw new DeadLetterException("the queue is being moved; retry when the move has finished");
                    }
                    long purged = dropped.messages();
                    if (purged > 0) {
                        LOG.info("dead letters purged; queue={} count={}", id, purged);
                    }
                    return purged;
                })
                .thenCompose(this::deleteIfEmpty);
    }

    /** Deletes the queue of a backlog or a user if it is empty, because clients can create any number. Passes the result on. */
    private <T> CompletableFuture<T> deleteIfEmpty(T result) {
        if (name.owner() != Owner.BACKLOGS && name.owner() != Owner.DENIED) {
            return CompletableFuture.completedFuture(result);
        }
        return command(new MaintenanceCommand.DeleteUnchanged(id, 0, 0, Long.MAX_VALUE))
                .handle((deleted, failure) -> {
                    if (failure != null) { // the bucket deletes it when it creates the next such queue
                        LOG.warn(
                                "could not delete an empty dead-letter queue; queue={} reason={}",
                                id,
                                failure.getMessage());
                    }
                    return result;
                });
    }

    /**
     * Deletes a tenant's dead letters, for at most a few seconds. A caller continues with the remaining number.
     */
    public CompletableFuture<TenantPurge> purgeTenant(String tenant, long max) {
        long deadlineNanos = System.nanoTime() + PURGE_SLICE.toNanos();
        return describe()
                .thenApply(
                        queue -> queue == null ? 0 : Math.min(max, queue.queue().messages()))
                .thenCompose(wanted -> continuePurge(tenant, new TenantPurge(0, wanted, 0), deadlineNanos))
                .thenApply(done -> {
                    LOG.info("dead letters purged; queue={} tenant={} count={}", id, tenant, done.purged);
                    return done;
                })
                .thenCompose(this::deleteIfEmpty);
    }

    private CompletableFuture<TenantPurge> continuePurge(String tenant, TenantPurge before, long deadlineNanos) {
        return command(new MaintenanceCommand.PurgeTenantLetters(id, tenant, before.remaining, false))
                .thenCompose(result -> {
                    if (!(result instanceof Result.TenantLettersPurged step)) {
                        throw new DeadLetterException(
                                result instanceof Result.Fenced
                                        ? REPLAY_RUNNING
                                        : "a failover has interrupted the purge; repeat it");
                    }
                    Node node = serving.get();
                    // Letters on disk disappear between the steps.
                    long purged = Math.max(step.purged(), before.left - step.left());
                    TenantPurge now = new TenantPurge(
                            before.purged + purged, before.remaining > 0 ? step.left() : 0, step.left());
                    if (now.remaining == 0 || node == null || System.nanoTime() - deadlineNanos > 0) {
                        return CompletableFuture.completedFuture(now);
                    }
                    return delay(node.operatorLoop(), PURGE_POLL_MICROS)
                            .thenCompose(due -> continuePurge(tenant, now, deadlineNanos));
                });
    }

    /**
     * Deletes some users' letters from the queue of invalid messages. Requires {@link FormatVersion#USER_DELETIONS}.
     *
     * @param purged receives the number of letters that each step has deleted, on any thread
     * @return false if a replay, another purge or a failover has intervened, so that the caller must repeat it
     */
    public CompletableFuture<Boolean> purgeUsers(List<String> users, IntConsumer purged) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        continueUserPurge(new MaintenanceCommand.PurgeUserLetters(users, 0, 0), purged, done);
        return done;
    }

    private void continueUserPurge(
            MaintenanceCommand.PurgeUserLetters purge, IntConsumer purged, CompletableFuture<Boolean> done) {
        var unused = command(purge).whenComplete((result, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            } else if (result instanceof Result.UserLettersPurged step) {
                purged.accept(step.purged());
                if (step.remaining() == 0) {
                    done.complete(true);
                } else {
                    continueUserPurge(
                            new MaintenanceCommand.PurgeUserLetters(purge.users(), step.remaining(), step.epoch()),
                            purged,
                            done);
                }
            } else {
                done.complete(false);
            }
        });
    }

    private static CompletableFuture<Boolean> delay(EventLoop loop, int micros) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        loop.submit(() -> {
            var unused = loop.schedule(micros, () -> due.complete(true));
        });
        return due;
    }

    private long purged(Result.SessionDescription before, Result.@Nullable SessionDescription after) {
        if (after != null && (after.owner() != null || after.epoch() == before.epoch())) {
            throw new DeadLetterException(REPLAY_RUNNING);
        }
        LOG.info("dead letters purged; queue={} count={}", id, before.queue().messages());
        return before.queue().messages();
    }

    private CompletableFuture<Result.@Nullable SessionDescription> describe() {
        return command(new Command.DescribeSession(id))
                .thenApply(result -> ((Result.SessionDescribed) result).session());
    }

    private CompletableFuture<Result> command(Command command) {
        Node current = serving.get();
        if (current == null) {
            return CompletableFuture.failedFuture(new DeadLetterException(NOT_SERVING));
        }
        CompletableFuture<Result> response = new CompletableFuture<>();
        current.command(id, command, result -> {
            if (result == null) {
                response.completeExceptionally(
                        new DeadLetterException("the dead-letter queue did not respond in time"));
            } else {
                response.complete(result);
            }
        });
        return response;
    }
}
