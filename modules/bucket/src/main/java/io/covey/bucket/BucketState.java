package io.covey.bucket;

import java.util.List;
import java.util.stream.LongStream;

/** The mutable state of a bucket. Dispatches each command to the component that handles it. */
final class BucketState {
    /** The maximum work per Tick command; the next Tick continues with the rest. */
    private static final int TICK_SESSIONS_MAX = 1_000;

    private static final int TICK_ENTRIES_MAX = 100_000;
    private static final int TICK_RECORDS_MAX = 1_000;

    /** Placeholder for the result of ReadRoutes, replaced once all commands of the batch are applied. */
    private static final Result ROUTES_PLACEHOLDER = new Result.Routes(0, List.of());

    private final MemoryAccount memoryAccount;
    private final SenderTable senders;
    private final SubscriptionIndex index = new SubscriptionIndex();
    private final Outbox outbox;
    private final OriginTable appendOrigins;
    private final OriginTable retainOrigins;
    private final SessionTable sessions;
    private final MessageQueues queues;
    private final SessionCommands connections;
    private final RetainedStore retained;
    private final SharedGroups groups;
    private final SharedHandOvers handOvers;
    private final OfflineQueueEviction absent;
    private final SessionMaintenance upkeep;
    private boolean routesRequested;
    private long snapshotPasses;

    BucketState(BucketLimits limits, SenderTable senders) {
        this.senders = senders;
        memoryAccount = new MemoryAccount(limits);
        outbox = new Outbox(memoryAccount);
        // A retained publish arrives as a Retain and an Append with the same origin, so each needs its own
        // deduplication table.
        appendOrigins = new OriginTable(memoryAccount);
        retainOrigins = new OriginTable(memoryAccount);
        sessions = new SessionTable(memoryAccount, index, outbox);
        groups = new SharedGroups(memoryAccount, index.routes(), outbox, appendOrigins);
        handOvers = new SharedHandOvers(memoryAccount, sessions, appendOrigins);
        queues = new MessageQueues(memoryAccount, index, sessions, appendOrigins, groups);
        connections = new SessionCommands(memoryAccount, index, sessions);
        retained = new RetainedStore(memoryAccount, retainOrigins);
        absent = new OfflineQueueEviction(memoryAccount, sessions, groups);
        memoryAccount.makeRoomFrom(absent);
        upkeep = new SessionMaintenance(memoryAccount, sessions, absent, new ReceiverSearch(index, groups));
    }

    /** Sets the owner's limits for the next batch, so that all replicas make the same decisions. */
    void boundBy(BucketLimits limits, NodeCapacity room) {
        memoryAccount.boundBy(limits, room);
    }

    /** Applies one command and returns its result. */
    Result apply(Command command, long nowMillis) {
        if (command instanceof Command.Append append) {
            return queues.append(append, nowMillis);
        }
        if (command instanceof Command.Acknowledge acknowledge) {
            return queues.acknowledge(acknowledge, nowMillis);
        }
        if (command instanceof Command.Receive receive) {
            return connections.receive(receive);
        }
        if (command instanceof Command.Release release) {
            return connections.release(release);
        }
        if (command instanceof Command.RaiseFloor raise) {
            appendOrigins.raiseFloor(raise, nowMillis);
            retainOrigins.raiseFloor(raise, nowMillis);
            return EmptyResults.DONE;
        }
        if (command instanceof Command.Retain retain) {
            return retained.retain(retain, nowMillis);
        }
        if (command instanceof SharedCommand.HandOver over) {
            return handOvers.handOver(over, nowMillis);
        }
        if (command instanceof SharedCommand shared) {
            return groups.apply(shared, nowMillis);
        }
        return applyForConnection(command, nowMillis);
    }

    private Result applyForConnection(Command command, long nowMillis) {
        if (command instanceof Command.OpenSession open) {
            return sessions.open(open, nowMillis);
        }
        if (command instanceof Command.CloseSession close) {
            return sessions.close(close, nowMillis);
        }
        if (command instanceof Command.Settle settle) {
            return sessions.settle(settle);
        }
        if (command instanceof Command.Subscribe subscribe) {
            return connections.subscribe(subscribe);
        }
        if (command instanceof Command.Unsubscribe unsubscribe) {
            return connections.unsubscribe(unsubscribe);
        }
        if (command instanceof Command.Enqueue enqueue) {
            return queues.enqueue(enqueue, nowMillis);
        }
        if (command instanceof Command.Fetch fetch) {
            return queues.fetch(fetch, nowMillis);
        }
        if (command instanceof Command.ReadRetained read) {
            return retained.read(read, nowMillis);
        }
        return applyForNode(command, nowMillis);
    }

    private Result applyForNode(Command command, long nowMillis) {
        if (command instanceof Command.Reconcile reconcile) {
            return connections.reconcile(reconcile);
        }
        if (command instanceof Command.Tick) {
            return tick(nowMillis);
        }
        if (command instanceof Command.ReadNodes) {
            return new Result.Nodes(nodes().boxed().toList());
        }
        if (command instanceof Command.ReadRoutes) {
            routesRequested = true;
            return ROUTES_PLACEHOLDER;
        }
        if (command instanceof Command.FinishOutbox finish) {
            outbox.finish(finish.numbers());
            groups.resume(nowMillis);
            return EmptyResults.DONE;
        }
        if (command instanceof Command.NodeGone gone) {
            if (!senders.isGone(gone.node())) {
                sessions.endConnectionsOf(gone.node(), nowMillis);
                groups.removeNode(gone.node(), nowMillis);
                senders.markGone(gone.node());
            }
            return EmptyResults.DONE;
        }
        if (command instanceof MaintenanceCommand.FindRetained find) {
            return retained.read(find, nowMillis);
        }
        if (command instanceof MaintenanceCommand forSessions) {
            return upkeep.apply(forSessions, nowMillis);
        }
        return connections.describe((Command.Describe) command);
    }

    /**
     * Returns the node incarnations that have connections or cached batch results in this bucket, in ascending order.
     */
    LongStream nodes() {
        return LongStream.concat(senders.nodes(), sessions.nodes()).sorted().distinct();
    }

    private Result tick(long nowMillis) {
        sessions.finishDue(nowMillis, TICK_SESSIONS_MAX, TICK_ENTRIES_MAX);
        groups.tick(nowMillis);
        retained.dropExpired(nowMillis, TICK_RECORDS_MAX);
        appendOrigins.drop(nowMillis, TICK_RECORDS_MAX);
        retainOrigins.drop(nowMillis, TICK_RECORDS_MAX);
        return new Result.Ticked(outbox.oldest());
    }

    /**
     * Returns the time at which the next Tick has work. A Tick is always due while there are outbox entries to list, or
     * Shared Subscription groups, which retry stalled members.
     */
    long tickDueMillis() {
        if (!outbox.entries().isEmpty() || !groups.groups().isEmpty()) {
            return 0;
        }
        long origins = Math.min(appendOrigins.dropDueMillis(), retainOrigins.dropDueMillis());
        return Math.min(origins, Math.min(sessions.finishDueMillis(), retained.expiryDueMillis()));
    }

    /** Builds the batch's result from the command results, the route changes and the new outbox entries. */
    BatchResult finishBatch(List<Result> results) {
        RouteDelta delta = index.routes().takeDelta();
        if (routesRequested) {
            routesRequested = false;
            Result routes = new Result.Routes(delta.version(), index.routes().filters());
            results.replaceAll(result -> result == ROUTES_PLACEHOLDER ? routes : result);
        }
        return new BatchResult(results, delta, outbox.takeCreated());
    }

    long oldestQueuedAtMillis() {
        return sessions.oldestQueuedAtMillis();
    }

    boolean isBeyond(BucketLimits limits, long expirySecondsMax) {
        return upkeep.isBeyond(limits, expirySecondsMax);
    }

    OfflineDropCounts takeLosses() {
        return absent.takeLosses();
    }

    BucketStatistics figures() {
        return new BucketStatistics(
                new BucketStatistics.Sessions(
                        sessions.sessions().size() - sessions.selfTests(),
                        sessions.connected() - sessions.selfTests(),
                        memoryAccount.expiredSessions()),
                new BucketStatistics.Subscriptions(index.size(), index.sharedSize()),
                new BucketStatistics.Queues(memoryAccount.queuedMessages(), memoryAccount.queuedBytes()),
                new BucketStatistics.Retained(retained.size(), retained.bytes()),
                new BucketStatistics.Losses(
                        memoryAccount.droppedByQueueLimit(),
                        memoryAccount.droppedByExpiry(),
                        outbox.dropped(),
                        memoryAccount.refused(),
                        appendOrigins.forgotten() + retainOrigins.forgotten()),
                outbox.entries().size(),
                memoryAccount.bytes());
    }

    /**
     * Returns a new snapshot number, by which a {@link HeldMessage} detects that the snapshot already contains it. Not
     * part of the replicated state.
     */
    long nextSnapshotPass() {
        return ++snapshotPasses;
    }

    MemoryAccount memoryAccount() {
        return memoryAccount;
    }

    SubscriptionIndex index() {
        return index;
    }

    Outbox outbox() {
        return outbox;
    }

    OriginTable appendOrigins() {
        return appendOrigins;
    }

    OriginTable retainOrigins() {
        return retainOrigins;
    }

    SharedGroups groups() {
        return groups;
    }

    SessionTable sessions() {
        return sessions;
    }

    RetainedStore retained() {
        return retained;
    }
}
