package io.covey.broker.delivery;

import io.covey.broker.lane.Lanes;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Periodically compares what the buckets have handed out to this shard's connections with what has arrived, so that a
 * lost hint causes a delay but no loss [persist before delivery]. The comparison also finds connections whose session
 * has been taken over [single session owner]. The bucket first names the sessions with pending messages, so idle
 * connections cost nothing. Confined to the shard's event loop.
 */
public final class Reconciler {
    /** The maximum number of sessions in one command. */
    private static final int SESSIONS_MAX = 512;

    /** The poll interval of a shard without connections. */
    private static final long IDLE_MICROS = 1_000_000;

    private final ShardAddress self;
    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final ConnectionRegistry<? extends QueueConsumer.Session> registry;
    private final int periodMillis;
    private int nextPartition;

    public Reconciler(
            ShardAddress self,
            EventLoop loop,
            ShardStatus status,
            Lanes lanes,
            ConnectionRegistry<? extends QueueConsumer.Session> registry,
            int periodMillis) {
        this.self = self;
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.registry = registry;
        this.periodMillis = periodMillis;
    }

    /** Starts visiting the partitions round-robin, each once per period. */
    public void start() {
        int partitions = lanes.count();
        long pauseMicros = Math.max(1_000L, periodMillis * 1_000L / partitions);
        loop.schedule(registry.isEmpty() ? Math.max(IDLE_MICROS, pauseMicros) : pauseMicros, () -> {
            if (!status.isOver()) {
                reconcile(nextPartition);
                nextPartition = (nextPartition + 1) % partitions;
                start();
            }
        });
    }

    /** Reconciles all partitions immediately, since a failed node may have lost hints. */
    public void reconcileAll() {
        for (int partition = 0; partition < lanes.count(); partition++) {
            reconcile(partition);
        }
    }

    private void reconcile(int partition) {
        if (!registry.ofPartition(partition).isEmpty()) {
            lanes.lane(partition)
                    .poll(new MaintenanceCommand.ListPendingSessions(self), false, result -> listed(partition, result));
        }
    }

    private void listed(int partition, Result result) {
        Collection<? extends QueueConsumer.Session> all = registry.ofPartition(partition);
        // With fewer connections in the bucket than here, one has lost its session.
        if (result instanceof Result.PendingSessions pending
                && pending.connected() >= all.size()
                && pending.clientIds().size() < MaintenanceCommand.ListPendingSessions.MAX) {
            reconcile(
                    partition,
                    pending.clientIds().stream()
                            .map(registry::current)
                            .filter(Objects::nonNull)
                            .toList());
        } else {
            reconcile(partition, all);
        }
    }

    private void reconcile(int partition, Collection<? extends QueueConsumer.Session> connections) {
        List<Command.Reconcile.ConnectionProgress> sessions = new ArrayList<>();
        for (QueueConsumer.Session connection : connections) {
            if (connection.isOpen()) {
                sessions.add(new Command.Reconcile.ConnectionProgress(
                        connection.clientId(),
                        connection.epoch(),
                        connection.consumer().nextSequence()));
                if (sessions.size() == SESSIONS_MAX) {
                    ask(partition, sessions);
                    sessions = new ArrayList<>();
                }
            }
        }
        if (!sessions.isEmpty()) {
            ask(partition, sessions);
        }
    }

    private void ask(int partition, List<Command.Reconcile.ConnectionProgress> sessions) {
        lanes.lane(partition)
                .submit(new Command.Reconcile(List.copyOf(sessions)), false, result -> compare(sessions, result));
    }

    private void compare(List<Command.Reconcile.ConnectionProgress> asked, Result result) {
        if (!(result instanceof Result.Reconciled reconciled)) {
            throw new IllegalStateException("unexpected result for Reconcile: " + result);
        }
        if (reconciled.behind().isEmpty()
                && reconciled.fenced().isEmpty()
                && reconciled.waiting().isEmpty()) {
            return;
        }
        Map<String, Command.Reconcile.ConnectionProgress> progress = new HashMap<>();
        asked.forEach(each -> progress.put(each.clientId(), each));
        for (String clientId : reconciled.fenced()) {
            QueueConsumer.Session connection = registry.current(clientId);
            Command.Reconcile.ConnectionProgress then = progress.get(clientId);
            if (connection != null && then != null && connection.epoch() == then.epoch()) {
                connection.superseded();
            }
        }
        for (String clientId : reconciled.behind()) {
            unlessProgressed(progress.get(clientId), QueueConsumer::fetchMissing);
        }
        for (Result.Reconciled.Waiting each : reconciled.waiting()) {
            unlessProgressed(progress.get(each.clientId()), consumer -> consumer.waitsFor(each.reason()));
        }
    }

    /** A connection that has received messages meanwhile was only busy. If it is stuck, the next round finds it. */
    private void unlessProgressed(Command.Reconcile.@Nullable ConnectionProgress then, Consumer<QueueConsumer> action) {
        QueueConsumer.Session connection = then == null ? null : registry.current(then.clientId());
        if (then != null
                && connection != null
                && connection.isOpen()
                && connection.epoch() == then.epoch()
                && connection.consumer().nextSequence() == then.nextSequence()) {
            action.accept(connection.consumer());
        }
    }
}
