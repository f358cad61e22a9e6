package io.covey.bucket;

import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.batch.BatchRetryCache;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.batch.RouteDelta;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.deduplication.MessageIds;
import io.covey.bucket.deduplication.ResponseLocks;
import io.covey.bucket.delayed.DelayedStore;
import io.covey.bucket.event.EventLog;
import io.covey.bucket.event.EventRecorder;
import io.covey.bucket.eviction.OfflineDropCounts;
import io.covey.bucket.eviction.QueueEviction;
import io.covey.bucket.eviction.SessionMaintenance;
import io.covey.bucket.eviction.TenantMaintenance;
import io.covey.bucket.eviction.UserLetterPurge;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.group.Groups;
import io.covey.bucket.group.LegacyGroups;
import io.covey.bucket.group.SharedMessageTransfer;
import io.covey.bucket.legacy.Format14Eviction;
import io.covey.bucket.legacy.Format8Groups;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.migration.Imports;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.move.QueueMoves;
import io.covey.bucket.numbering.Derivation;
import io.covey.bucket.numbering.Issuer;
import io.covey.bucket.numbering.TimeScale;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.publish.MessageQueues;
import io.covey.bucket.publish.QueueProbe;
import io.covey.bucket.publish.ReceiptReaders;
import io.covey.bucket.publish.SinkQueues;
import io.covey.bucket.query.OperatorQueries;
import io.covey.bucket.query.RankedSearch;
import io.covey.bucket.query.SlicedSearch;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.recall.Recalls;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.retained.RetainedStore;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionCommands;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.session.SubscriptionIndex;
import io.covey.bucket.session.SubscriptionScopes;
import io.covey.bucket.spill.QueueSpiller;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The mutable state of a bucket. Dispatches each command to the component that handles it. */
public final class BucketState {
    /** The maximum work per Tick command; the next Tick continues with the rest. */
    private static final int TICK_SESSIONS_MAX = 1_000;

    private static final int TICK_ENTRIES_MAX = 100_000;
    private static final int TICK_RECORDS_MAX = 1_000;

    /**
     * The maximum number of sessions that one {@link Command.NodeDeparted} disconnects. It is small because
     * one event loop publishes the wills of all its node's partitions. Replay depends on the value.
     */
    static final int DEPARTURE_SESSIONS_MAX = 128;

    /** Placeholder for the result of ReadRoutes, replaced once all commands of the batch are applied. */
    private static final Result ROUTES_PLACEHOLDER = new Result.RouteList(0, List.of());

    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final BatchRetryCache senders;
    private final SubscriptionIndex index;
    private final Outbox outbox;
    private final EventLog eventLog;
    private final EventRecorder events;
    private final DeduplicationTable appendOrigins;
    private final DeduplicationTable retainOrigins;
    private final MessageIds messageIds;
    private final ResponseLocks responseLocks;
    private final SessionTable sessions;
    private final MessageQueues queues;
    private final SessionCommands connections;
    private final SubscriptionScopes scopes;
    private final RetainedStore retained;
    private final GroupTable groups;
    private final SharedMessageTransfer handOvers;
    private final QueueEviction eviction;
    private final Format14Eviction formerEviction;
    private final QueueProbe probe;
    private final SessionMaintenance maintenance;
    private final OperatorQueries queries;
    private final QueueMoves moves;
    private final Imports imports;
    private final RankedSearch ranked;
    private final SlicedSearch sliced;
    private final QueueSpiller spiller;
    private final SinkQueues sinks;
    private final ReceiptReaders readers;
    private final DelayedStore delayed;
    private final Recalls recalls;
    private final TenantMaintenance tenants;
    private long batchOwner;
    private boolean routesRequested;
    private long snapshotPasses;
    private long timeMillis;

    BucketState(BucketLimits limits, BatchRetryCache senders) {
        this.senders = senders;
        memoryAccount = new MemoryAccount(limits);
        spillIndex = new SpillIndex(memoryAccount);
        index = new SubscriptionIndex(memoryAccount.tenants());
        outbox = new Outbox(memoryAccount);
        // A retained publish arrives as a Retain and an Append with the same origin, so each needs its own
        // deduplication table.
        appendOrigins = new DeduplicationTable(memoryAccount);
        retainOrigins = new DeduplicationTable(memoryAccount);
        messageIds = new MessageIds(memoryAccount, appendOrigins);
        responseLocks = new ResponseLocks(memoryAccount);
        eventLog = new EventLog(memoryAccount, outbox);
        sessions = new SessionTable(memoryAccount, spillIndex, index, outbox, eventLog);
        events = sessions.events();
        memoryAccount.drops().reportTo(events::dropped);
        Groups current = new Groups(memoryAccount, spillIndex, index.routes(), outbox, appendOrigins);
        LegacyGroups legacy =
                new Format8Groups(memoryAccount, spillIndex, index.routes(), outbox, appendOrigins, current);
        groups = new GroupTable(memoryAccount, outbox, appendOrigins, current, legacy);
        handOvers = new SharedMessageTransfer(memoryAccount, sessions, appendOrigins);
        queues = new MessageQueues(memoryAccount, spillIndex, index, sessions, appendOrigins, groups);
        connections = new SessionCommands(memoryAccount, index, sessions, outbox);
        scopes = new SubscriptionScopes(index, sessions);
        retained = new RetainedStore(memoryAccount, retainOrigins, index.routes());
        eviction = new QueueEviction(sessions, groups);
        formerEviction = new Format14Eviction(memoryAccount, sessions, groups, eviction);
        memoryAccount.setEviction(formerEviction::free);
        memoryAccount.setHistoryTrim(groups.histories()::free);
        probe = new QueueProbe(memoryAccount, index, sessions, groups);
        maintenance = new SessionMaintenance(memoryAccount, sessions, eviction);
        queries = new OperatorQueries(memoryAccount, sessions);
        moves = new QueueMoves(memoryAccount, spillIndex, sessions, outbox, appendOrigins);
        delayed = new DelayedStore(memoryAccount, outbox, appendOrigins, retained::checkDelayed);
        imports = new Imports(memoryAccount, sessions, connections, retained, delayed);
        sliced = new SlicedSearch(sessions, maintenance, retained, delayed, outbox, groups.current());
        ranked = new RankedSearch(sessions, maintenance, index, groups, retained, sliced);
        recalls = new Recalls(memoryAccount, spillIndex, sessions, current, delayed, outbox);
        spiller = new QueueSpiller(memoryAccount, spillIndex, sessions, groups, eviction, recalls);
        sinks = new SinkQueues(memoryAccount, sessions, appendOrigins);
        readers = new ReceiptReaders(memoryAccount, index, sessions, groups);
        tenants = new TenantMaintenance(memoryAccount, sessions, groups, retained, delayed, eviction);
    }

    /** Adopts the owner's limits and decisions for the next batch, so that all replicas apply it identically. */
    void beginBatch(ReplicationStep step) {
        memoryAccount.setLimits(step.limits(), step.pressure());
        setFormat(step.format());
        memoryAccount
                .delivery()
                .beginBatch(step.delivery(), step.format() >= ReplayedFormat.STALLED_CONSUMERS ? timeMillis : 0);
        spiller.beginBatch(step);
        eventLog.measureBacklog(timeMillis);
        batchOwner = step.owner();
    }

    /** Sets the format whose rules apply from now on. */
    void setFormat(int format) {
        if (!memoryAccount.hasFormat(ReplayedFormat.BROADCAST_LOGS)
                && format >= ReplayedFormat.BROADCAST_LOGS
                && index.size() > 0) {
            sessions.audiences().requestSweep();
        }
        memoryAccount.setFormat(format);
    }

    /**
     * Skips the numbers and epochs that lost batches may have assigned since the last batch. Epochs advance only by the
     * elapsed milliseconds, which keeps them short: every session stores two.
     */
    void skipNumbers(long nowMillis) {
        outbox.skipNumbersTo(TimeScale.PUBLISH.numberAt(nowMillis));
        if (timeMillis > 0) {
            sessions.lastConnections().resumed(sessions.connections().nodes(), timeMillis, nowMillis);
            sessions.skipEpochsTo(sessions.lastEpoch() + nowMillis - timeMillis);
        }
    }

    /** Returns the cluster time of the last batch. */
    long timeMillis() {
        return timeMillis;
    }

    void setTime(long millis) {
        timeMillis = millis;
    }

    /** Applies one command and returns its result. */
    Result apply(Command command, long nowMillis) {
        // Fast path: the most frequent command skips the virtual call and the switch.
        return command instanceof Command.Append append ? append(append, nowMillis) : applyByType(command, nowMillis);
    }

    /** With a full queue, an event that pushes out a message and thereby raises the next event would empty the queue. */
    private void setOrigin(@Nullable DeduplicationId origin) {
        if (origin != null) {
            Issuer issuer = DeduplicationId.issuerOf(origin);
            events.mute(issuer.mayStemFromEvent());
            memoryAccount.setAppendsReceipt(issuer == Issuer.RECEIPT);
            memoryAccount.setFromOutbox(issuer.isOutbox());
            memoryAccount.setAccepted(issuer == Issuer.OUTBOX || issuer == Issuer.EVENT);
            memoryAccount.setAppendsEvent(issuer == Issuer.EVENT);
        }
    }

    /** Reverts {@link #setOrigin}. */
    private void clearOrigin(@Nullable DeduplicationId origin) {
        if (origin != null) {
            events.mute(false);
            memoryAccount.setAppendsReceipt(false);
            memoryAccount.setFromOutbox(false);
            memoryAccount.setAppendsEvent(false);
            memoryAccount.setAccepted(false);
        }
    }

    private Result.Appended paced(Result.Appended result, Message message) {
        return message.isTracked()
                ? result.withReceiptLag(memoryAccount.outcomes().lagMillis())
                : result;
    }

    /**
     * Reports a client event that is stored in a full bucket as rejected, so that its page is retried until there is
     * space. A real rejection would let the later events of the page pass it [ordered events].
     */
    private Result pauseEvents(Result result) {
        QuotaReason full = memoryAccount.checkEventQuota();
        if (full != null && result instanceof Result.Appended stored) {
            return new Result.Appended(stored.recipients(), stored.matched(), stored.dropped(), full, stored.logged());
        }
        return full != null && result instanceof Result.SinksAppended stored
                ? new Result.SinksAppended(stored.timeMillis(), stored.dispatched(), full)
                : result;
    }

    private Result append(Command.Append append, long nowMillis) {
        if (append.origin() == null) {
            return queue(append, nowMillis);
        }
        setOrigin(append.origin());
        Result result = pauseEvents(queue(append, nowMillis));
        clearOrigin(append.origin());
        return result;
    }

    private Result queue(Command.Append append, long nowMillis) {
        Result.Appended result = paced(queues.append(append, nowMillis), append.message());
        return append.shared().isEmpty()
                ? result
                : groups.queues().redirect(result, append.shared(), append.origin(), nowMillis);
    }

    private Result appendToGroup(GroupCommand.Append append, long nowMillis) {
        setOrigin(append.origin());
        Result result = pauseEvents(groups.queues().append(append, nowMillis));
        clearOrigin(append.origin());
        return result instanceof Result.Appended appended ? paced(appended, append.message()) : result;
    }

    private Result appendToSinks(Command.AppendToSinks append, long nowMillis) {
        setOrigin(append.origin());
        Result result = pauseEvents(sinks.append(append, batchOwner, nowMillis));
        clearOrigin(append.origin());
        return result;
    }

    private Result enqueueRetained(Command.EnqueueRetained enqueue, long nowMillis) {
        // Beyond that size, a client that repeats its SUBSCRIBE without acknowledging would grow its queue without
        // bound.
        DurableState durable = sessions.findDurable(enqueue.clientId(), enqueue.epoch());
        memoryAccount.setAccepted(durable != null && durable.queue().isBelowTwice(memoryAccount.limits()));
        Result result = queues.enqueue(enqueue, nowMillis);
        memoryAccount.setAccepted(false);
        return result;
    }

    private Result reportOutcome(EventCommand.ReportOutcome report, long nowMillis) {
        setOrigin(report.origin());
        Result result = queues.report(report, nowMillis);
        clearOrigin(report.origin());
        return result;
    }

    private Result applyByType(Command command, long nowMillis) {
        return switch (command.type()) {
            case APPEND -> append((Command.Append) command, nowMillis);
            case ACKNOWLEDGE -> queues.acknowledge((Command.Acknowledge) command, nowMillis);
            case OPEN_SESSION -> sessions.open((Command.OpenSession) command, nowMillis);
            case PREPARE_SESSION -> connections.prepare((Command.PrepareSession) command, nowMillis);
            case IMPORT_ITEM -> imports.apply((MaintenanceCommand.ImportStep) command, nowMillis);
            case CLOSE_SESSION -> sessions.close((Command.CloseSession) command, nowMillis);
            case SUBSCRIBE -> connections.subscribe((Command.Subscribe) command, nowMillis);
            case UNSUBSCRIBE -> connections.unsubscribe((Command.Unsubscribe) command, nowMillis);

            case FINISH_RETAINED -> connections.finishRetained((Command.FinishRetained) command);
            case ENQUEUE_RETAINED -> enqueueRetained((Command.EnqueueRetained) command, nowMillis);
            case FETCH -> queues.fetch((Command.Fetch) command, nowMillis);
            case WITHHOLD -> sessions.withheld().withhold((Command.Withhold) command, nowMillis);

            case RECEIVE_QOS2 -> receiveQos2((Command.ReceiveQos2) command, nowMillis);
            case RELEASE_QOS2 -> connections.release((Command.ReleaseQos2) command);
            case RECORD_FREE_IDS -> connections.recordFreeIds((Command.RecordFreeIds) command);
            case ADVANCE_WATERMARK -> advanceWatermark((Command.AdvanceWatermark) command, nowMillis);
            case STORE_RETAINED -> retained.retain((Command.StoreRetained) command, nowMillis);
            case DELETE_RETAINED -> retained.delete((Command.DeleteRetained) command);
            case READ_RETAINED -> retained.read((Command.ReadRetained) command, nowMillis);
            case INDEX_RETAINED -> retained.indexShapes();
            case LIST_PENDING_SESSIONS ->
                sessions.connections().pending(((MaintenanceCommand.ListPendingSessions) command).shard());
            case READ_ROUTES -> requestRoutes();
            case READ_ROUTE_PAGE ->
                new Result.RoutesRead(
                        index.routes().feed().read(((MaintenanceCommand.ReadRoutePage) command).request(), nowMillis));
            case RECONCILE -> connections.reconcile((Command.Reconcile) command);
            case TICK -> tick(nowMillis);
            case NODE_DEPARTED -> removeNode((Command.NodeDeparted) command, nowMillis);
            case READ_WILLS -> outbox.readWills((MaintenanceCommand.ReadWills) command);
            case FINISH_OUTBOX -> finishOutbox((Command.FinishOutbox) command, nowMillis);
            case DESCRIBE_SESSION -> connections.describe((Command.DescribeSession) command);
            case COMPLETE_TAKEOVER -> sessions.settle((Command.CompleteTakeover) command);
            case BIND_SESSION -> connections.bind((Command.BindSession) command, nowMillis);
            case RESERVE_CLIENT_ID -> connections.reserve((AccessCommand.ReserveClientId) command);
            case FIND_RESERVATION -> connections.find((AccessCommand.FindReservation) command);
            case FIND_GROUP_OWNER -> groups.current().ownersOf(((AccessCommand.FindGroupOwner) command).filter());
            case BIND_GROUP -> groups.current().bind((AccessCommand.BindGroup) command);
            case SETTLE_ENDED_GROUPS ->
                groups.current().ended().settle((AccessCommand.SettleEndedGroups) command, nowMillis);
            case LIST_RESTRICTED -> scopes.list((AccessCommand.ListRestricted) command);
            case WIDEN_SCOPES -> scopes.widen((AccessCommand.WidenScopes) command, nowMillis);
            case READ_NODES -> new Result.NodeList(nodes().boxed().toList());
            case APPEND_TO_SINKS -> appendToSinks((Command.AppendToSinks) command, nowMillis);
            case CHOOSE_PATHS -> sinks.choosePaths((Command.ChoosePaths) command, nowMillis);
            case LIST_SINK_QUEUES -> sinks.list();
            case READ_ADMIN_CHANGES ->
                retained.admin()
                        .read(((MaintenanceCommand.ReadAdminChanges) command).afterVersion(), retained.version());
            case RECORD_EVENTS -> events.start((EventCommand.RecordEvents) command, nowMillis);
            case RECORD_CONNECTION -> connections.recordConnection((EventCommand.RecordConnection) command);
            case IDENTIFY_CLIENT -> connections.identify((EventCommand.IdentifyClient) command);
            case REPORT_OUTCOME -> reportOutcome((EventCommand.ReportOutcome) command, nowMillis);
            case RELEASE_UNACKNOWLEDGED -> queues.release((EventCommand.ReleaseUnacknowledged) command, nowMillis);
            case FIND_FULL_READER -> readers.findFull((MaintenanceCommand.FindFullReader) command);
            case CLAIM_MESSAGE_ID -> messageIds.claim((EventCommand.ClaimMessageId) command, nowMillis);
            case LOCK_RESPONSES -> responseLocks.lock((EventCommand.LockResponses) command, nowMillis);
            case REPORT_EVENT -> events.report((EventCommand.ReportEvent) command);
            case STORE_DELAYED -> delayed.store((DelayedCommand.Store) command, nowMillis);
            case CANCEL_DELAYED -> delayed.cancel(((DelayedCommand.Cancel) command).key());
            case CANCEL_MATCHING_DELAYED -> delayed.cancel(((DelayedCommand.CancelMatching) command).query());
            case JOIN, LEAVE, MEMBER_OFFLINE, REPORT_PROGRESS, SETTLE_OFFERS, DECLINE_TRANSFER, RETURN_TO_GROUP ->
                groups.apply((SharedCommand) command, nowMillis);
            case TRANSFER_TO_SESSION -> handOvers.handOver((SharedCommand.TransferToSession) command, nowMillis);
            case APPEND_TO_GROUP -> appendToGroup((GroupCommand.Append) command, nowMillis);
            case ATTACH_TO_GROUP -> groups.attach((GroupCommand.Attach) command);
            case CHECK_CLAIM -> groups.check((GroupCommand.CheckClaim) command);
            case FORGET_EPOCH -> groups.current().forgetEpoch((GroupCommand.ForgetEpoch) command);
            case SETTLE_LOANS -> groups.queues().settle((GroupCommand.Settle) command, nowMillis);
            case UPDATE_GROUP -> groups.queues().update((GroupCommand.Update) command, nowMillis);
            case DECLARE_GROUP -> groups.declarations().declare((DeclarationCommand.Declare) command);
            case UNDECLARE_GROUP -> groups.declarations().undeclare((DeclarationCommand.Undeclare) command);
            case STORE_DEAD_LETTER ->
                sinks.storeDeadLetter((DeclarationCommand.StoreDeadLetter) command, batchOwner, nowMillis);
            case APPEND_DEAD_LETTER ->
                sinks.appendDeadLetter((DeclarationCommand.AppendDeadLetter) command, batchOwner, nowMillis);
            case REPLAY_DEAD_LETTERS ->
                groups.declarations().replay((DeclarationCommand.ReplayDeadLetters) command, nowMillis);
            case START_REWIND -> groups.declarations().rewind((DeclarationCommand.StartRewind) command, nowMillis);
            case COUNT_HISTORY -> groups.declarations().count((DeclarationCommand.CountHistory) command, nowMillis);
            case MEASURE_RECEIVERS -> probe.measure((SpaceCommand.MeasureReceivers) command, nowMillis);
            case MEASURE_GROUP -> probe.measure((SpaceCommand.MeasureGroup) command, nowMillis);
            case EVICT_QUEUES -> eviction.evict((SpaceCommand.EvictQueues) command);
            case EVICT_MESSAGES ->
                new Result.MessagesDropped(formerEviction.free(((MaintenanceCommand.EvictMessages) command).bytes()));
            case ENFORCE_LIMITS -> maintenance.enforceLimits((MaintenanceCommand.EnforceLimits) command);
            case LIST_SESSIONS -> ranked.list((MaintenanceCommand.ListSessions) command, nowMillis);
            case DELETE_UNCHANGED -> maintenance.delete((MaintenanceCommand.DeleteUnchanged) command, nowMillis);
            case DELETE_SESSIONS -> maintenance.delete((MaintenanceCommand.DeleteSessions) command, nowMillis);
            case FIND_SUBSCRIPTIONS -> ranked.find((MaintenanceCommand.FindSubscriptions) command);
            case FIND_SESSIONS -> ranked.find((MaintenanceCommand.FindSessions) command, nowMillis);
            case READ_QUEUE -> queries.read((MaintenanceCommand.ReadQueue) command);
            case PURGE_QUEUE -> queries.remove((MaintenanceCommand.PurgeQueue) command);
            case PURGE_OLDEST -> queries.remove((MaintenanceCommand.PurgeOldest) command);
            case RECALL ->
                recalls.run(
                        (MaintenanceCommand.Recall) command,
                        nowMillis,
                        (durable, consumers) -> spiller.dispatch(durable, nowMillis, consumers));
            case READ_QUEUE_AFTER -> queries.read((MaintenanceCommand.ReadQueueAfter) command);
            case READ_DELAYED -> delayed.read(((MaintenanceCommand.ReadDelayed) command).key());
            case START_MOVE -> moves.start((MaintenanceCommand.StartMove) command);
            case APPEND_MOVED -> moves.append((MaintenanceCommand.AppendMoved) command, nowMillis);
            case READ_FLOWS -> moves.flowsOf(((MaintenanceCommand.ReadFlows) command).clientId());
            case CONTINUE_FLOWS -> moves.continueFlows((MaintenanceCommand.ContinueFlows) command);
            case FINISH_MOVE -> moves.finish((MaintenanceCommand.FinishMove) command, nowMillis);
            case FIND_RETAINED -> retained.read((MaintenanceCommand.FindRetained) command, nowMillis);
            case LOAD_SPILLED -> spiller.load((MaintenanceCommand.LoadSpilled) command, nowMillis);
            case RANK -> ranked.run((MaintenanceCommand.Rank) command, nowMillis);
            case RANK_SLICE -> sliced.run((MaintenanceCommand.RankSlice) command, nowMillis);
            case COUNT_TENANT_HISTORY -> tenants.countHistory((MaintenanceCommand.CountTenantHistory) command);
            case READ_TENANTS -> tenants.read((MaintenanceCommand.ReadTenants) command);
            case TRIM_TENANT -> tenants.trim((MaintenanceCommand.TrimTenant) command, nowMillis);
            case PURGE_USER_LETTERS -> UserLetterPurge.apply((MaintenanceCommand.PurgeUserLetters) command, sessions);
            case PURGE_TENANT_LETTERS -> tenants.purge((MaintenanceCommand.PurgeTenantLetters) command, nowMillis);
            case DELETE_TENANT -> tenants.delete((MaintenanceCommand.DeleteTenant) command, nowMillis);
            case PIN_QUEUE -> spiller.pin((MaintenanceCommand.PinQueue) command, nowMillis);
        };
    }

    /** Makes all attempts of a publish agree on whether it is a dead letter, even if a validation changes [exactly once]. */
    private Result receiveQos2(Command.ReceiveQos2 receive, long nowMillis) {
        Result result = connections.receive(receive);
        if (!(result instanceof Result.Qos2Received received)
                || !(received.repeated() || receive.invalid() || receive.denied())) {
            return result;
        }
        long incarnation =
                Objects.requireNonNull(sessions.find(receive.clientId())).incarnation();
        DeduplicationId id =
                DeduplicationId.ofClient(receive.clientId(), incarnation, received.number(), received.floor());
        DeduplicationId invalid = id.derive(Derivation.CHOSEN_INVALID);
        DeduplicationId denied = id.derive(Derivation.CHOSEN_DENIED);
        if (!received.repeated()) {
            appendOrigins.record(receive.denied() ? denied : invalid, nowMillis);
        }
        return new Result.Qos2Received(
                received.number(),
                received.floor(),
                received.repeated(),
                appendOrigins.isDuplicate(invalid),
                appendOrigins.isDuplicate(denied));
    }

    private Result advanceWatermark(Command.AdvanceWatermark advance, long nowMillis) {
        appendOrigins.raiseFloor(advance, nowMillis);
        retainOrigins.raiseFloor(advance, nowMillis);
        sinks.raiseFloor(advance, nowMillis);
        groups.current().forEachDeduplicationTable((table, filter) -> table.raiseFloor(advance, nowMillis));
        return EmptyResults.DONE;
    }

    private Result requestRoutes() {
        routesRequested = true;
        return ROUTES_PLACEHOLDER;
    }

    private Result finishOutbox(Command.FinishOutbox finish, long nowMillis) {
        groups.finishOutbox(finish.numbers(), nowMillis);
        delayed.requestRelease();
        return EmptyResults.DONE;
    }

    private Result removeNode(Command.NodeDeparted departed, long nowMillis) {
        long node = departed.node();
        boolean first = !senders.hasDeparted(node);
        boolean sliced = memoryAccount.hasFormat(ReplayedFormat.SLICED_DEPARTURES);
        boolean more = (first || sliced)
                && sessions.endConnectionsOf(node, sliced ? DEPARTURE_SESSIONS_MAX : Integer.MAX_VALUE, nowMillis);
        if (first) {
            groups.removeNode(node, nowMillis);
            senders.markDeparted(node);
        }
        return more ? new Result.NodeList(List.of(node)) : EmptyResults.DONE;
    }

    /**
     * Returns the node incarnations that have connections or cached batch results in this bucket, in ascending order.
     */
    LongStream nodes() {
        return LongStream.concat(senders.nodes(), sessions.connections().nodes())
                .sorted()
                .distinct();
    }

    private Result tick(long nowMillis) {
        sessions.finishDue(nowMillis, TICK_SESSIONS_MAX, TICK_ENTRIES_MAX);
        sessions.membership().tick(nowMillis);
        groups.tick(nowMillis);
        delayed.requestRelease();
        retained.dropExpired(nowMillis, TICK_RECORDS_MAX);
        sessions.lastConnections().expire(nowMillis, TICK_RECORDS_MAX);
        appendOrigins.drop(nowMillis, TICK_RECORDS_MAX);
        retainOrigins.drop(nowMillis, TICK_RECORDS_MAX);
        checkPublishers(nowMillis);
        messageIds.expire(nowMillis, TICK_RECORDS_MAX);
        responseLocks.expire(nowMillis);
        // The connections fetch at their next reconciliation.
        recalls.expire(nowMillis, durable -> spiller.dispatch(durable, nowMillis, new ArrayList<>()));
        return new Result.TickResult(outbox.oldest());
    }

    private void checkPublishers(long nowMillis) {
        if (!outbox.admitsCheck()) {
            return;
        }
        List<Command.AdvanceWatermark> unused = new ArrayList<>();
        appendOrigins.collectUnused(nowMillis, unused);
        retainOrigins.collectUnused(nowMillis, unused);
        groups.current().forEachDeduplicationTable((table, filter) -> table.collectUnused(nowMillis, unused));
        if (!unused.isEmpty()) {
            unused.sort(Comparator.comparing(Command.AdvanceWatermark::source) // [deterministic replicas]
                    .thenComparingLong(Command.AdvanceWatermark::incarnation)
                    .thenComparingLong(Command.AdvanceWatermark::floor));
            outbox.add(new OutboxEffect.CheckPublishers(List.copyOf(unused)));
        }
    }

    /**
     * Returns the time at which the next Tick has work. A Tick is always due while there are outbox entries to list, or
     * Shared Subscription groups, which repeat lost notifications.
     *
     * @param quiet whether the bucket has had no work for long, so that empty groups have nothing left to repeat
     */
    long tickDueMillis(boolean quiet) {
        if (!outbox.entries().isEmpty() || !(groups.isEmpty() || (quiet && groups.isIdle()))) {
            return 0;
        }
        long origins = Math.min(appendOrigins.dropDueMillis(), retainOrigins.dropDueMillis());
        origins = Math.min(origins, Math.min(messageIds.dueMillis(), responseLocks.dueMillis()));
        long messages = Math.min(retained.expiryDueMillis(), delayed.dueMillis());
        long queued = Math.min(sessions.finishDueMillis(), sessions.membership().tickDueMillis());
        messages = Math.min(messages, groups.histories().tickDueMillis());
        messages = Math.min(messages, groups.current().ended().dueMillis());
        return Math.min(Math.min(origins, recalls.dueMillis()), Math.min(queued, messages));
    }

    /** Builds the batch's result from the command results, the route changes and the new outbox entries. */
    BatchResult finishBatch(List<Result> results, List<LoanGrant> loans) {
        events.finishBatch(timeMillis);
        sessions.store().encodeIdle(timeMillis);
        delayed.finishBatch(timeMillis);
        index.routes().feed().expire(timeMillis);
        RouteDelta delta = index.routes().takeDelta();
        if (routesRequested) {
            routesRequested = false;
            Result routes = new Result.RouteList(delta.version(), index.routes().filters());
            results.replaceAll(result -> result == ROUTES_PLACEHOLDER ? routes : result);
        }
        return new BatchResult(results, delta, outbox.takeCreated(), loans);
    }

    long oldestQueuedAtMillis() {
        return sessions.oldestQueuedAtMillis();
    }

    boolean exceedsLimits(BucketLimits limits, long expirySecondsMax) {
        return maintenance.exceedsLimits(limits, expirySecondsMax);
    }

    OfflineDropCounts takeEvictionCounts() {
        return eviction.takeEvictionCounts();
    }

    BucketStatistics statistics() {
        return new BucketStatistics(
                new BucketStatistics.SessionCounts(
                        sessions.counted()
                                - sessions.selfTests()
                                - sessions.reserved().size(),
                        sessions.connections().clients() - sessions.selfTests(),
                        memoryAccount.expiredSessions()),
                new BucketStatistics.SubscriptionCounts(index.size(), index.sharedSize()),
                new BucketStatistics.QueueTotals(
                        memoryAccount.queuedMessages(), memoryAccount.queuedBytes(), memoryAccount.withheldMessages()),
                new BucketStatistics.RetainedTotals(
                        retained.published(),
                        retained.bytes() - retained.admin().bytes()),
                new BucketStatistics.DropCounts(
                        memoryAccount.droppedByQueueLimit(),
                        memoryAccount.droppedByExpiry(),
                        outbox.dropped(),
                        memoryAccount.refused(),
                        appendOrigins.evicted() + retainOrigins.evicted(),
                        sessions.lastConnections().evicted(),
                        sessions.reservedIds().evicted()),
                outbox.entries().size(),
                memoryAccount.bytes() - savedBytes(),
                delayed.messages().size(),
                groups.totals());
    }

    /** Returns how much less this replica takes than its memory account, which all replicas must agree on. */
    long savedBytes() {
        return sessions.store().dormant().savedBytes() + retained.savedBytes();
    }

    /** Starts a snapshot or a fragment. Only the latest encoder may be used. */
    QueueEncoder newEncoder(ByteWriter out, int format) {
        return new QueueEncoder(out, ++snapshotPasses, timeMillis, format);
    }

    /** Returns how often this replica has decoded a dormant session. Tests bound the cost of a command by it. */
    public long sessionDecodes() {
        return sessions.store().decodes();
    }

    /** Returns how often a broadcast has checked one queue against its limits. Tests bound its cost by this. */
    public long queueSizeChecks() {
        return sessions.audiences().sizeChecks();
    }

    SpillIndex spillIndex() {
        return spillIndex;
    }

    QueueSpiller spiller() {
        return spiller;
    }

    MemoryAccount memoryAccount() {
        return memoryAccount;
    }

    SubscriptionIndex index() {
        return index;
    }

    public Outbox outbox() {
        return outbox;
    }

    public DelayedStore delayed() {
        return delayed;
    }

    Recalls recalls() {
        return recalls;
    }

    Imports imports() {
        return imports;
    }

    EventLog eventLog() {
        return eventLog;
    }

    DeduplicationTable appendOrigins() {
        return appendOrigins;
    }

    DeduplicationTable retainOrigins() {
        return retainOrigins;
    }

    MessageIds messageIds() {
        return messageIds;
    }

    ResponseLocks responseLocks() {
        return responseLocks;
    }

    GroupTable groups() {
        return groups;
    }

    /** Returns the highest epoch that this bucket has assigned or skipped. */
    public long lastEpoch() {
        return sessions.lastEpoch();
    }

    SessionTable sessions() {
        return sessions;
    }

    RetainedStore retained() {
        return retained;
    }
}
