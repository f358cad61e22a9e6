package io.covey.bucket.eviction;

import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.bucket.delayed.DelayedStore;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.memory.TenantLedger;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueueRotation;
import io.covey.bucket.queue.SpillableQueue;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.retained.RetainedStore;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionStore;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.tenant.FairShare;
import io.covey.bucket.tenant.RequeuedLetter;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports, trims and deletes the data of tenants. A command may scan every session, but changes a bounded amount. */
public final class TenantMaintenance {
    private final MemoryAccount memoryAccount;
    private final TenantLedger ledger;
    private final SessionTable sessions;
    private final GroupTable groups;
    private final RetainedStore retained;
    private final DelayedStore delayed;
    private final QueueEviction eviction;

    /** @param bytes the size of this queue alone, which for a group is one of its parts */
    private record Trimmable(
            SpillableQueue queue, LongSupplier bytes, BooleanSupplier dropOldest, Supplier<List<String>> filters) {}

    public TenantMaintenance(
            MemoryAccount memoryAccount,
            SessionTable sessions,
            GroupTable groups,
            RetainedStore retained,
            DelayedStore delayed,
            QueueEviction eviction) {
        this.memoryAccount = memoryAccount;
        this.ledger = memoryAccount.tenants();
        this.sessions = sessions;
        this.groups = groups;
        this.retained = retained;
        this.delayed = delayed;
        this.eviction = eviction;
    }

    public Result read(MaintenanceCommand.ReadTenants read) {
        List<SharedBacklog> shared =
                memoryAccount.hasFormat(ReplayedFormat.FAIR_TENANTS) ? sharedBacklogs() : List.of();
        long digest = ledger.digest() + (shared.isEmpty() ? 0 : shared.hashCode());
        return digest == read.knownDigest()
                ? new Result.TenantUsages(digest, List.of(), List.of())
                : new Result.TenantUsages(digest, ledger.list(), shared);
    }

    /** Lists the queues without a tenant that have messages of tenants, and the deferred queues that have a worker. */
    private List<SharedBacklog> sharedBacklogs() {
        Map<String, SpillableQueue> queues = new TreeMap<>();
        for (String consumer : ledger.shared().keySet()) {
            addQueueOf(sessions.store().peek(consumer), queues);
        }
        for (GroupBacklog group : groups.backlogs()) {
            if (!group.name().setAside()
                    && ledger.shared().containsKey(group.name().name())) {
                queues.put(group.name().name(), group);
            }
        }
        for (SessionState session : sessions.reserved()) {
            if (session.owner() != null
                    && !SharedBacklog.tenantOfDeferred(session.clientId()).isEmpty()) {
                addQueueOf(session, queues);
            }
        }
        List<SharedBacklog> backlogs = new ArrayList<>();
        queues.forEach((consumer, queue) -> backlogs.add(queue.asShared(
                consumer,
                ledger.shared().getOrDefault(consumer, TenantSizes.NONE).copy(),
                memoryAccount.limits())));
        return backlogs;
    }

    private static void addQueueOf(@Nullable SessionState session, Map<String, SpillableQueue> queues) {
        DurableState durable = session == null ? null : session.durable();
        if (durable != null) {
            queues.put(durable.clientId(), durable.queue());
        }
    }

    public Result countHistory(MaintenanceCommand.CountTenantHistory count) {
        return new Result.MessagesDropped(Math.clamp(groups.histories().count(count.tenant()), 0, Integer.MAX_VALUE));
    }

    public Result trim(MaintenanceCommand.TrimTenant trim, long nowMillis) {
        List<DurableState> own = sessionsOf(trim.tenant());
        List<Trimmable> shared = groupsOf(trim);
        long keptBytes = FairShare.of(
                LongStream.concat(
                        own.stream().mapToLong(each -> each.queue().bytes()),
                        shared.stream().mapToLong(each -> each.bytes.getAsLong())),
                trim.keptBytes());
        Stream<Trimmable> above =
                own.stream().filter(each -> each.queue().bytes() > keptBytes).map(each -> wake(each, trim.quota()));
        int all = 0;
        for (Trimmable each : Stream.concat(above, shared.stream()).toList()) {
            int dropped = 0;
            while (each.bytes.getAsLong() > keptBytes
                    && all + dropped < SessionMaintenance.ENTRIES_MAX
                    && each.dropOldest.getAsBoolean()) {
                dropped++;
            }
            if (dropped > 0) {
                eviction.countEvicted(each.filters.get(), dropped);
                all += dropped;
            }
            long excess = each.bytes.getAsLong() - keptBytes;
            if (excess > 0
                    && each.queue.backlog().first() == null
                    && each.queue.backlog().broadcasts() instanceof BroadcastReader reader) {
                reader.requestLoad();
            }
            SpilledQueue spilled = each.queue.backlog().spilled();
            if (excess > 0 && spilled != null && each.queue.backlog().first() == null) {
                spilled.requestEviction(
                        new QueueRead.Excess(0, excess, QueuePart.Reason.TENANT_QUOTA, trim.quota()), nowMillis);
            }
        }
        return new Result.MessagesDropped(all);
    }

    /** Peeks at a tenant's sessions that have messages. */
    private List<DurableState> sessionsOf(String tenant) {
        SessionStore store = sessions.store();
        return store.scan(slot -> Namespace.tenantOf(store.clientIdAt(slot)).equals(tenant))
                .flatMap(session -> Stream.ofNullable(session.durable()))
                .filter(durable -> durable.queue().bytes() > 0)
                .toList();
    }

    private Trimmable wake(DurableState peeked, long quota) {
        DurableState durable =
                Objects.requireNonNull(sessions.store().wake(peeked.session()).durable());
        return new Trimmable(
                durable.queue(),
                durable.queue()::bytes,
                () -> durable.queue().drops().dropOldestWaiting(DropReport.Cause.TENANT_QUOTA, quota),
                durable::filters);
    }

    private List<Trimmable> groupsOf(MaintenanceCommand.TrimTenant trim) {
        DropReport.Cause cause = DropReport.Cause.TENANT_QUOTA;
        List<Trimmable> queues = new ArrayList<>();

        for (GroupBacklog group : groups.backlogs()) {
            if (group.tenant().equals(trim.tenant())) {
                queues.add(new Trimmable(
                        group,
                        () -> group.bytes() - group.owner().otherBytes(),
                        () -> group.dropOldest(cause, trim.quota()),
                        () -> List.of(group.name().name())));
            }
        }
        return queues;
    }

    /** A group loses its declaration, and ends when its last member is deleted. */
    public Result delete(MaintenanceCommand.DeleteTenant delete, long nowMillis) {
        Namespace tenant = Namespace.of(delete.tenant());
        int max = SessionMaintenance.DELETIONS_MAX;
        SessionStore store = sessions.store();
        List<SessionState> offline = store.scan(slot -> !store.isDormant(slot) || tenant.owns(store.clientIdAt(slot)))
                .filter(session -> session.owner() == null && owns(tenant, session))
                .filter(session -> session.kind() != SessionKind.WITHHELD) // it ends with its client's session
                .limit(max)
                .toList();
        offline.forEach(session -> sessions.deleteWithoutWill(store.wake(session), nowMillis));
        int deleted = offline.size() + groups.declarations().undeclareAll(tenant) + delayed.deleteOf(tenant, max);
        deleted += (int) Math.min(Integer.MAX_VALUE / 2, groups.histories().purge(delete.tenant()));
        for (String prefix : tenant.prefixes()) {
            deleted += retained.deleteBelow(prefix, max);
        }
        boolean hasRecords = sessions.lastConnections().deleteOf(tenant, max);
        hasRecords |= sessions.reservedIds().deleteOf(tenant, max);
        return new Result.SessionsDeleted(deleted, hasRecords || ledger.has(delete.tenant()));
    }

    public Result purge(MaintenanceCommand.PurgeTenantLetters purge, long nowMillis) {
        SessionState session = sessions.find(purge.queue());
        DurableState durable = session == null ? null : session.durable();
        if (session == null
                || durable == null
                || !(session.isSinkQueue() || session.kind() == SessionKind.BRIDGE_DEAD_LETTERS)) {
            return new Result.TenantLettersPurged(0, 0, 0);
        }
        if (session.owner() != null || session.isMoving()) {
            return EmptyResults.FENCED;
        }
        if (memoryAccount.hasFormat(ReplayedFormat.ORDERED_PURGES)) {
            int deleted = purge.max() == 0 ? 0 : purgeInPlace(durable.queue(), purge.tenant(), nowMillis);
            sessions.reschedule(session);
            return new Result.TenantLettersPurged(deleted, deleted, lettersLeft(purge));
        }
        QueueRotation rotation = new QueueRotation(
                durable.queue(),
                letter -> Namespace.tenantOf(letter.topic()).equals(purge.tenant()),
                held -> purge.restamps()
                        ? new RefCountedMessage(RequeuedLetter.wrap(held.message(), nowMillis))
                        : held);
        rotation.run(purge.max());
        sessions.reschedule(session);
        if (rotation.examined() == 0 && purge.max() > 0 && durable.queue().messages() > 0) {
            return new Result.QueueOnDisk();
        }
        return new Result.TenantLettersPurged(rotation.examined(), rotation.deleted(), lettersLeft(purge));
    }

    private long lettersLeft(MaintenanceCommand.PurgeTenantLetters purge) {
        return ledger.shared().getOrDefault(purge.queue(), TenantSizes.NONE).messages(purge.tenant());
    }

    /** Deletes a tenant's letters from memory and returns their number. Those on disk follow when their runs are rewritten. */
    private static int purgeInPlace(DeliveryQueue queue, String tenant, long nowMillis) {
        int deleted = purgeInMemory(
                queue, letter -> Namespace.tenantOf(letter.topic()).equals(tenant));
        SpilledQueue spilled = queue.backlog().spilled();
        if (spilled != null) {
            spilled.requestPurge(tenant, nowMillis);
        }
        return deleted;
    }

    /** Deletes the matching letters of a queue without a consumer from memory, and returns their number. */
    static int purgeInMemory(DeliveryQueue queue, Predicate<Message> unwanted) {
        List<QueueEntry> dispatched = new ArrayList<>(); // what a partial replay has left
        queue.listDispatched(0, dispatched);
        if (dispatched.stream().map(QueueEntry::message).anyMatch(unwanted)) { // a replay needs sequences without gaps
            queue.returnToBacklog(dispatched);
        }
        int deleted = queue.removeWaiting(unwanted, DropReport.Cause.DELETED.reason());
        if (deleted > 0) {
            queue.drops().reportPurged(deleted);
        }
        return deleted;
    }

    private static boolean owns(Namespace tenant, SessionState session) {
        String group = session.isSinkQueue() ? GroupDeclaration.groupOfDeadLetters(session.clientId()) : null;
        return group == null
                ? tenant.owns(session.clientId())
                        || DeniedQueue.isOf(tenant, session.clientId())
                        || SharedBacklog.tenantOfDeferred(session.clientId()).equals(tenant.tenant())
                : Namespace.tenantOf(group).equals(tenant.tenant());
    }
}
