package io.covey.broker.lane;

import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.BucketGateway;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.CommandType;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QueueName;
import io.covey.control.EventLoop;
import io.covey.control.RouteAnnouncer;
import io.covey.routing.ShardAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All lanes of a shard, with their shared send tick and their combined memory limit. Confined to the shard's event
 * loop.
 */
public final class Lanes {

    private final Lane[] lanes;
    private final Map<QueryKey, RepeatedQuery> repeated = new HashMap<>();
    private final LaneBudget budget;
    private volatile String stuck = "";
    private volatile long oldestBatchMicros;

    /** Receives the outbox entries and loans that this shard's confirmed batches have created. */
    public interface OutboxHandler {
        /** Called for an entry before the results of its batch are handled. */
        void created(int partition, OutboxEntry entry);

        /** Publishes an entry after the results of its batch have been handled. */
        void publish(int partition, OutboxEntry entry);

        /** Forwards the loans of a batch after its results have been handled. */
        void lent(List<LoanGrant> grants);
    }

    /** @param leadingCommand returns the command that must lead the next batch, or null */
    public Lanes(
            NodeSettings settings,
            ShardAddress self,
            EventLoop loop,
            BucketGateway gateway,
            ShardStatus status,
            RouteAnnouncer announcer,
            BrokerEvents events,
            OutboxHandler outbox,
            Supplier<@Nullable Command> leadingCommand) {
        this.budget = new LaneBudget(settings.waiting().shardBytesMax());
        LaneTicker ticker = new LaneTicker(loop, settings.batching().lingerMicros());
        BatchEffects effects = new BatchEffects(self.shard(), announcer, outbox, leadingCommand);
        this.lanes = new Lane[gateway.partitionCount()];
        for (int partition = 0; partition < lanes.length; partition++) {
            lanes[partition] =
                    new Lane(partition, settings, self, loop, gateway, status, events, ticker, budget, effects);
        }
    }

    public int count() {
        return lanes.length;
    }

    public Lane lane(QueueName queue) {
        return lanes[queue.partition(lanes.length)];
    }

    public Lane lane(int partition) {
        return lanes[partition];
    }

    /**
     * Sends a {@link MaintenanceCommand}. Buckets do not store these results, so the command is resubmitted if a
     * response was lost.
     */
    public void ask(int partition, MaintenanceCommand command, Consumer<Result> answer) {
        lane(partition).submit(command, true, result -> {
            if (result instanceof Result.MaintenanceResult) {
                answer.accept(result);
            } else {
                ask(partition, command, answer);
            }
        });
    }

    /**
     * Like {@link #ask}, for a query that is repeated regularly. While its result stays the same, only the owner is
     * {@linkplain Lane#poll polled}. A result that differs is never passed on before the replicas have confirmed it.
     */
    public void poll(int partition, MaintenanceCommand query, Consumer<Result> handler) {
        RepeatedQuery state =
                repeated.computeIfAbsent(new QueryKey(partition, query.type()), first -> new RepeatedQuery());
        Runnable confirm = () -> ask(partition, query, result -> {
            state.stable = result.equals(state.confirmed);
            state.confirmed = result;
            handler.accept(result);
        });
        if (!state.stable) {
            confirm.run();
            return;
        }
        lane(partition).poll(query, true, result -> {
            if (result.equals(state.confirmed)) {
                handler.accept(result);
            } else {
                confirm.run();
            }
        });
    }

    private record QueryKey(int partition, CommandType type) {}

    private static final class RepeatedQuery {
        private @Nullable Result confirmed;
        private boolean stable;
    }

    public int partitionOfClient(String clientId) {
        return Partitions.ofClient(clientId, lanes.length);
    }

    public int partitionOfTopic(String topic) {
        return Partitions.ofTopic(topic, lanes.length);
    }

    public int partitionOfShared(String filter) {
        return Partitions.ofShared(filter, lanes.length);
    }

    /** Returns whether so much is queued that publishers have to pause. */
    public boolean isAboveHighWatermark() {
        return budget.isAboveHighWatermark();
    }

    /** Returns whether so much is queued that new clients must be refused. */
    public boolean isFull() {
        return budget.isFull();
    }

    /** Checks all lanes, and updates {@link #stuck}. */
    public void findStuck() {
        String found = "";
        for (Lane lane : lanes) {
            if (lane.isStuck()) {
                found = lane.describeStuck();
            }
        }
        stuck = found;
    }

    /** Describes a lane that the latest check found stuck, or returns the empty string. Thread-safe. */
    public String stuck() {
        return stuck;
    }

    /** Updates {@link #oldestBatchMicros}. */
    public void measure(long nowMicros) {
        long oldest = 0;
        for (Lane lane : lanes) {
            oldest = Math.max(oldest, lane.pendingMicros(nowMicros));
        }
        oldestBatchMicros = oldest;
    }

    /** Returns the age of the oldest unconfirmed batch at the latest measurement. Thread-safe. */
    public long oldestBatchMicros() {
        return oldestBatchMicros;
    }

    public boolean isIdle() {
        for (Lane lane : lanes) {
            if (!lane.isIdle()) {
                return false;
            }
        }
        return true;
    }

    public void close() {
        budget.close();
        for (Lane lane : lanes) {
            lane.close();
        }
    }
}
