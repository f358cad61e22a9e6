package io.covey.bucket.publish;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.numbering.Derivation;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.tenant.DeferralPath;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Appends to the queues of sinks, and lists them. Such a queue is a persistent session without subscriptions, marked by
 * {@code QueueLimits.SINK}. It never expires, and none of its messages is dropped or evicted.
 */
public final class SinkQueues {

    /** The Session Expiry Interval with which a worker opens a queue. */
    public static final long EXPIRY_SECONDS = SessionState.EXPIRY_NEVER_SECONDS;

    private static final int TENANT_BACKLOG_QUEUES_MAX = 256;
    private static final int BACKLOG_QUEUES_MAX = 4_096;
    private static final int[] NO_IDS = {};

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final DeduplicationTable origins;

    public SinkQueues(MemoryAccount memoryAccount, SessionTable sessions, DeduplicationTable origins) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
        this.origins = origins;
    }

    /** Returns the name of the sink in the client id of one of its queues. */
    public static String sinkOf(String queue) {
        String name = SessionKind.SINK_QUEUE.nameOf(queue);
        return name.substring(0, name.lastIndexOf('/'));
    }

    /** Returns a row as a bucket queues it at the given time. */
    public static Message stamped(Message row, long nowMillis) {
        return new Message(
                row.topic(), row.payload(), QoS.AT_LEAST_ONCE, false, row.properties(), nowMillis, Message.NEVER);
    }

    /** @param owner the incarnation of the partition's owner, whose randomness makes the token of a new queue unique */
    public Result append(Command.AppendToSinks append, long owner, long nowMillis) {
        DeduplicationId origin = append.origin();
        if (origin != null) {
            origin = origin.derive(Derivation.SINK);
            if (origins.isDuplicate(origin)) { // [exactly once]
                return new Result.SinksAppended(nowMillis, List.of(), null);
            }
        }
        QuotaReason quotaReason = memoryAccount.checkMessageQuota(append.sizeBytes());
        quotaReason = origins.rejectInOrder(origin, quotaReason, nowMillis);
        if (quotaReason != null) {
            memoryAccount.countRejected();
            return new Result.SinksAppended(nowMillis, List.of(), quotaReason);
        }
        if (origin != null) {
            origins.record(origin, nowMillis);
        }
        return new Result.SinksAppended(nowMillis, queue(append.rows(), origin, owner, nowMillis), null);
    }

    private List<Result.SinksAppended.Dispatch> queue(
            List<Command.AppendToSinks.Row> rows, @Nullable DeduplicationId origin, long owner, long now) {
        List<Result.SinksAppended.Dispatch> dispatched = List.of();
        for (int i = 0; i < rows.size(); i++) {
            Command.AppendToSinks.Row row = rows.get(i);
            if (origins.former().sessionHas(origin, row.queue())) {
                continue;
            }
            SessionState session = sessions.sinkQueue(row.queue(), owner, now);
            RefCountedMessage held = new RefCountedMessage(stamped(row.message(), now));
            long sequence = Objects.requireNonNull(session.durable())
                    .queue()
                    .add(new QueuedMessage(held, QoS.AT_LEAST_ONCE, false, NO_IDS), session.window());
            ShardAddress worker = session.owner();
            if (sequence != 0 && worker != null) {
                dispatched = dispatched.isEmpty() ? new ArrayList<>(rows.size()) : dispatched;
                dispatched.add(new Result.SinksAppended.Dispatch(i, worker, session.epoch(), sequence));
            }
        }
        return dispatched;
    }

    public Result choosePaths(Command.ChoosePaths choose, long nowMillis) {
        boolean defers = choose.defers() || isInUse(choose.queue());
        List<DeferralPath> paths = new ArrayList<>(choose.origins().size());
        for (Optional<DeduplicationId> origin : choose.origins()) {
            DeferralPath path = defers ? DeferralPath.DEFERRED : DeferralPath.DIRECT;
            path = origin.isPresent() ? recordedPath(origin.get(), path, nowMillis) : path;
            defers |= path == DeferralPath.DEFERRED; // [message ordering]
            paths.add(path);
        }
        return new Result.PathsChosen(paths);
    }

    private boolean isInUse(String queue) {
        SessionState session = sessions.store().peek(queue);
        DurableState durable = session == null ? null : session.durable();
        return durable != null
                && (durable.session().owner() != null || durable.queue().messages() > 0);
    }

    /** Returns the path that follows from an earlier attempt, or else records the proposed one. */
    private DeferralPath recordedPath(DeduplicationId origin, DeferralPath proposed, long nowMillis) {
        DeduplicationId direct = origin.derive(Derivation.CHOSEN_DIRECT);
        DeduplicationId deferred = origin.derive(Derivation.CHOSEN_DEFERRED);
        if (origins.isFinished(direct) || origins.isFinished(deferred)) {
            return DeferralPath.FINISHED;
        }
        if (origins.isDuplicate(direct)) {
            return proposed == DeferralPath.DIRECT ? proposed : DeferralPath.RESUMED;
        }
        if (origins.isDuplicate(deferred)) {
            return DeferralPath.DEFERRED;
        }
        origins.record(proposed == DeferralPath.DIRECT ? direct : deferred, nowMillis);
        return proposed;
    }

    /** Stores a dead letter of a group. The memory quota does not apply, because the message only moves. */
    public Result storeDeadLetter(DeclarationCommand.StoreDeadLetter store, long owner, long nowMillis) {
        DeduplicationId origin = store.origin();
        if (origins.isDuplicate(origin)) { // [exactly once]
            return EmptyResults.DONE;
        }
        if (store.effect().isOfBacklog() && !admitsBacklog(store.effect(), nowMillis)) {
            origins.record(origin.rejection(), nowMillis);
            return new Result.QuotaExceeded(QuotaReason.QUEUE);
        }
        SessionState session = sessions.sinkQueue(store.effect().queue(), owner, nowMillis);
        DeliveryQueue queue = Objects.requireNonNull(session.durable()).queue();
        // A retry must be rejected too, because the group may already have taken the message back.
        boolean wasRejected = origins.isDuplicate(origin.rejection());
        if (wasRejected || queue.bytes() >= store.effect().bytesMax()) {
            if (!wasRejected) {
                origins.record(origin.rejection(), nowMillis);
            }
            return new Result.QuotaExceeded(QuotaReason.QUEUE);
        }
        origins.record(origin, nowMillis);
        GroupDeadLetter letter = store.effect().letter();
        memoryAccount
                .outcomes()
                .record(
                        letter.member(),
                        store.effect().from().name(),
                        letter.message(),
                        letter.cause().isRejection() ? DeliveryOutcome.REJECTED : DeliveryOutcome.DEAD_LETTER);
        RefCountedMessage held = new RefCountedMessage(store.effect().letter().toStored(nowMillis));
        queue.add(new QueuedMessage(held, QoS.AT_LEAST_ONCE, false, NO_IDS), session.window());
        return EmptyResults.DONE;
    }

    /** Bounds the number of queues, because clients choose the names of groups. Deletes those that a replay has emptied. */
    private boolean admitsBacklog(OutboxEffect.StoreDeadLetter effect, long nowMillis) {
        if (effect.bytesMax() == 0 || sessions.find(effect.queue()) != null) {
            return effect.bytesMax() > 0;
        }
        return admitsQueue(
                effect.from().name(),
                id -> GroupDeclaration.isBacklogQueue(id) ? GroupDeclaration.groupOfDeadLetters(id) : null,
                nowMillis);
    }

    /**
     * Returns whether the bucket creates another queue of one kind, and deletes the empty ones.
     *
     * @param ownerOf returns the group or user of a queue of that kind, and null for other sessions
     */
    private boolean admitsQueue(String owner, Function<String, @Nullable String> ownerOf, long nowMillis) {
        String tenant = Namespace.tenantOf(owner);
        int queues = 0;
        int ofTenant = 0;
        for (SessionState session : List.copyOf(sessions.reserved())) {
            String other = ownerOf.apply(session.clientId());
            if (other != null && isInUse(session.clientId())) {
                queues++;
                ofTenant += Namespace.tenantOf(other).equals(tenant) ? 1 : 0;
            } else if (other != null) {
                sessions.deleteOffline(session, nowMillis);
            }
        }
        return admitsBacklogQueue(ofTenant, queues);
    }

    /** Returns whether a partition with this many queues of backlogs, or of denied messages, creates another one for a tenant. */
    public static boolean admitsBacklogQueue(int ofTenant, int all) {
        return ofTenant < TENANT_BACKLOG_QUEUES_MAX && all < BACKLOG_QUEUES_MAX;
    }

    /** Stores a letter of a bridge, a validation or the ACL, with the current time. */
    public Result appendDeadLetter(DeclarationCommand.AppendDeadLetter append, long owner, long nowMillis) {
        boolean ofBridge = SessionKind.of(append.queue()) != SessionKind.SINK_QUEUE;
        DeduplicationId origin = append.origin();
        if (origin != null && ofBridge) {
            origins.removeOtherIncarnation(origin);
        }
        if (origin != null && origins.isDuplicate(origin)) { // [exactly once]
            return EmptyResults.DONE;
        }
        String user = DeniedQueue.userOf(append.queue());
        QuotaReason denial = user == null ? null : checkShare(append, user, nowMillis);
        if (denial != null) {
            memoryAccount.countRejected();
            return new Result.QuotaExceeded(denial);
        }
        SessionState session =
                ofBridge ? sessions.find(append.queue()) : sessions.sinkQueue(append.queue(), owner, nowMillis);
        DurableState durable = session == null ? null : session.durable();
        if (durable == null) {
            return EmptyResults.FENCED;
        }
        QuotaReason quotaReason = durable.queue().bytes() >= append.bytesMax()
                ? QuotaReason.QUEUE
                : memoryAccount.checkMessageQuota(append.sizeBytes());
        if (quotaReason != null && user == null) {
            memoryAccount.countRejected();
            return new Result.QuotaExceeded(quotaReason);
        }
        if (origin != null) {
            origins.record(origin, nowMillis);
        }
        Message letter = append.letter();
        RefCountedMessage held = new RefCountedMessage(new Message(
                letter.topic(),
                letter.payload(),
                letter.qos(),
                letter.retain(),
                letter.properties(),
                nowMillis,
                letter.expiresAtMillis()));
        durable.queue().add(new QueuedMessage(held, letter.qos(), false, NO_IDS), 0);
        sessions.reschedule(durable.session());
        return EmptyResults.DONE;
    }

    /** Returns the quota that rejects a user's denied message, or null. A message that only moves has no limit. */
    private @Nullable QuotaReason checkShare(DeclarationCommand.AppendDeadLetter append, String user, long nowMillis) {
        if (append.bytesMax() == Long.MAX_VALUE) {
            return null;
        }
        SessionState session = sessions.find(append.queue());
        DurableState durable = session == null ? null : session.durable();
        boolean fits = (durable == null ? 0 : durable.queue().bytes())
                                + append.letter().sizeBytes()
                        <= append.bytesMax()
                && (durable != null || admitsQueue(user, DeniedQueue::userOf, nowMillis));
        return fits ? memoryAccount.checkMessageQuota(append.sizeBytes()) : QuotaReason.QUEUE;
    }

    public void raiseFloor(Command.AdvanceWatermark advance, long nowMillis) {
        String source = Derivation.SINK.of(advance.source());
        origins.raiseFloor(new Command.AdvanceWatermark(source, advance.incarnation(), advance.floor()), nowMillis);
    }

    public Result list() {
        List<Result.SinkQueueList.Queue> queues = new ArrayList<>();
        for (SessionState session : sessions.reserved()) {
            DurableState durable = session.durable();
            if (durable != null && session.isSinkQueue()) {
                DeliveryQueue queue = durable.queue();
                queues.add(new Result.SinkQueueList.Queue(
                        session.clientId(),
                        Objects.requireNonNullElse(session.user(), ""),
                        session.epoch(),
                        session.owner() != null,
                        queue.nextSequence(),
                        queue.messages(),
                        queue.bytes(),
                        queue.oldestPublishedAtMillis()));
            }
        }
        return new Result.SinkQueueList(queues);
    }
}
