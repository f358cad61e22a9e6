package io.covey.broker.declared;

import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.bucket.rewind.Rewind;
import io.covey.control.EventLoop;
import io.covey.control.NodeState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts and starts the rewinds of declared groups. The buckets run a rewind by themselves, so it does not depend on this
 * node. The public methods are thread-safe, and their callbacks run on the shard's event loop.
 */
public final class GroupRewinds {
    private static final int POLL_MICROS = 50_000;

    /** How long a partition may leave a command without a response. It covers a failover. */
    private static final int TIMEOUT_MICROS = 20_000_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final NodeState state;
    private final Lanes lanes;
    private int lastCount;

    /** How a request has ended. */
    public enum Outcome {
        DONE,

        /** The group has no history, another rewind is running or is newer, or too many counts are running. */
        REJECTED,

        /** A partition did not respond in time, or the caller has cancelled. A rewind may still start. */
        UNAVAILABLE
    }

    /** The result of {@link #count}. */
    public record Count(Outcome outcome, long messages) {}

    GroupRewinds(EventLoop loop, ShardStatus status, NodeState state, Lanes lanes) {
        this.loop = loop;
        this.status = status;
        this.state = state;
        this.lanes = lanes;
    }

    /** Counts the messages that a rewind would deliver.  */
    public void count(String filter, HistoryRange range, BooleanSupplier cancelled, Consumer<Count> done) {
        // Counts of different nodes meet in one bucket.
        loop.submit(() -> count(
                filter, SharedStrategy.weight(state.node(), ++lastCount) | Long.MIN_VALUE, range, cancelled, done));
    }

    /** Counts the messages of a rewind that has started. The cluster must have {@link FormatVersion#COUNTED_REWINDS}. */
    public void countStarted(String filter, Rewind rewind, BooleanSupplier cancelled, Consumer<Count> done) {
        loop.submit(() -> count(filter, rewind.id(), rewind.range(), cancelled, done));
    }

    private void count(String filter, long id, HistoryRange range, BooleanSupplier cancelled, Consumer<Count> done) {
        List<Count> counts = new ArrayList<>();
        for (int part = 0; part < GroupQueuesQuery.QUEUES_MAX; part++) {
            poll(new DeclarationCommand.CountHistory(QueueName.ofGroup(filter, part), id, range), cancelled, count -> {
                counts.add(count);
                if (counts.size() == GroupQueuesQuery.QUEUES_MAX) {
                    done.accept(new Count(
                            Collections.max(counts.stream().map(Count::outcome).toList()),
                            counts.stream().mapToLong(Count::messages).sum()));
                }
            });
        }
    }

    private void poll(DeclarationCommand.CountHistory command, BooleanSupplier cancelled, Consumer<Count> done) {
        send(command.queue(), command, result -> {
            if (!(result instanceof Result.HistoryCounted counted)) {
                done.accept(new Count(outcomeOf(result), 0));
            } else if (counted.complete()) {
                done.accept(new Count(Outcome.DONE, counted.messages()));
            } else if (cancelled.getAsBoolean()) {
                done.accept(new Count(Outcome.UNAVAILABLE, 0));
            } else {
                loop.schedule(POLL_MICROS, () -> poll(command, cancelled, done));
            }
        });
    }

    /** Starts or cancels a rewind. Repeating the same request has no further effect. */
    public void start(String filter, Rewind rewind, Consumer<Outcome> done) {
        loop.submit(() -> send(
                QueueName.ofGroup(filter, QueueName.HOME),
                new DeclarationCommand.StartRewind(filter, rewind),
                result -> done.accept(outcomeOf(result))));
    }

    private static Outcome outcomeOf(@Nullable Result result) {
        if (result == null) {
            return Outcome.UNAVAILABLE;
        }
        return result instanceof Result.Done ? Outcome.DONE : Outcome.REJECTED;
    }

    /** Reports null if the bucket does not respond in time. */
    private void send(QueueName queue, Command command, Consumer<@Nullable Result> done) {
        if (!status.takesClients()) {
            done.accept(null);
            return;
        }
        boolean[] reported = {false};
        Consumer<@Nullable Result> once = result -> {
            if (!reported[0]) {
                reported[0] = true;
                done.accept(result);
            }
        };
        loop.schedule(TIMEOUT_MICROS, () -> once.accept(null));
        lanes.lane(queue).submit(command, true, once);
    }
}
