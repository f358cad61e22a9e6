package io.covey.bucket.migration;

import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand.ImportStep;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.Imported;
import io.covey.bucket.command.Result.Imported.Status;
import io.covey.bucket.delayed.DelayedStore;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.migration.ImportProgress.State;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.migration.ImportItem;
import io.covey.bucket.queue.MovedEntries;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.retained.RetainedStore;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionCommands;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link ImportStep}s. A bucket gets all its items of an import in order, and records which it has stored. A
 * repeated run therefore stores only the others, and restores nothing that clients have consumed or deleted since
 * [exactly once].
 */
public final class Imports {
    /** The most items of all imports that a bucket records as not stored. Replay depends on the value. */
    static final int EXCEPTIONS_MAX = 1_024;

    /** Further imports make a bucket forget the oldest. */
    private static final int IMPORTS_MAX = 64;

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final SessionCommands sessionCommands;
    private final RetainedStore retained;
    private final DelayedStore delayed;
    private final SequencedMap<UUID, ImportProgress> progress = new LinkedHashMap<>();

    public Imports(
            MemoryAccount memoryAccount,
            SessionTable sessions,
            SessionCommands sessionCommands,
            RetainedStore retained,
            DelayedStore delayed) {
        this.delayed = delayed;
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
        this.sessionCommands = sessionCommands;
        this.retained = retained;
    }

    public Result apply(ImportStep step, long nowMillis) {
        ImportProgress done = Objects.requireNonNullElseGet(progress.get(step.importId()), ImportProgress::new);
        Status status = judge(step, done, nowMillis);
        if (step.dryRun()) {
            return new Imported(status);
        }
        if (step.previous() != 0 && step.previous() != done.lastHandled) {
            return EmptyResults.FENCED;
        }
        QuotaReason exceeded = status == Status.IMPORTED ? store(step.item(), nowMillis) : null;
        if (exceeded != null) {
            done.lastHandled = 0;
            return new Result.QuotaExceeded(exceeded);
        }
        record(step, status, done);
        progress.putLast(step.importId(), done);
        evict();
        return new Imported(status);
    }

    private Status judge(ImportStep step, ImportProgress done, long nowMillis) {
        State state = done.stateOf(step.number());
        if (state == State.STORED) {
            return Status.EARLIER;
        }
        if (step.item() instanceof ImportItem.Retained value && retained.has(value.message(), nowMillis)) {
            return Status.EXISTS;
        }
        if (state == State.UNKNOWN) {
            return Status.UNKNOWN;
        }
        long incarnation = incarnationOf(step.item());
        return switch (step.item()) {
            case ImportItem.Session _ -> incarnation == 0 ? Status.IMPORTED : Status.EXISTS;
            // A dry run has created no session. The session's own item reports a conflict.
            case ImportItem.Queue _ when step.dryRun() && (state == State.NEW || incarnation == 0) -> Status.IMPORTED;
            case ImportItem.Queue _ when done.mayAppend(incarnation, step.number()) -> Status.IMPORTED;
            case ImportItem.Queue _ -> state == State.NEW ? Status.EXISTS : Status.SKIPPED;
            // The deletion of the newer value also applies to this one.
            case ImportItem.Retained _ -> state == State.SUPERSEDED ? Status.SKIPPED : Status.IMPORTED;
            case ImportItem.Publish _ -> Status.IMPORTED;
            case ImportItem.Skipped _ -> Status.SKIPPED;
        };
    }

    private void record(ImportStep step, Status status, ImportProgress done) {
        done.lastHandled = step.number();
        if (status == Status.IMPORTED) {
            long incarnation = incarnationOf(step.item());
            if (incarnation != 0) {
                done.appended(incarnation, step.number());
            }
            done.record(step.number(), State.STORED);
        } else if (status != Status.EARLIER && done.stateOf(step.number()) != State.UNKNOWN) {
            done.record(step.number(), step.item() instanceof ImportItem.Retained ? State.SUPERSEDED : State.SKIPPED);
        }
    }

    private void evict() {
        if (progress.size() > IMPORTS_MAX) {
            progress.pollFirstEntry();
        }
        if (progress.values().stream().mapToInt(ImportProgress::exceptionCount).sum() > EXCEPTIONS_MAX) {
            progress.values().stream()
                    .filter(oldest -> oldest.exceptionCount() > 0)
                    .findFirst()
                    .ifPresent(ImportProgress::evictException);
        }
    }

    /** Returns the incarnation of an item's session, or 0 if there is none. */
    private long incarnationOf(ImportItem item) {
        SessionState session = switch (item) {
            case ImportItem.Session head -> sessions.store().peek(head.clientId());
            case ImportItem.Queue queue -> sessions.store().peek(queue.clientId());
            default -> null;
        };
        return session == null ? 0 : session.incarnation();
    }

    /** Stores all of an item, or nothing and returns the quota that prevents it. */
    private @Nullable QuotaReason store(ImportItem item, long nowMillis) {
        return switch (item) {
            case ImportItem.Session session -> create(session, nowMillis);
            case ImportItem.Queue more -> {
                DurableState target = durable(more.clientId());
                QuotaReason exceeded =
                        checkQuota(target.queue().messages(), target.queue().bytes(), more.entries());
                if (exceeded == null) {
                    append(target, more.entries(), nowMillis);
                }
                yield exceeded;
            }
            case ImportItem.Retained value -> {
                Command.StoreRetained store = new Command.StoreRetained(
                        value.message(), null, false, Command.StoreRetained.OnRejection.KEEP_OLD);
                yield ((Result.RetainedStored) retained.retain(store, nowMillis)).refused();
            }
            case ImportItem.Publish publish -> schedule(publish.message(), nowMillis);
            case ImportItem.Skipped _ -> null;
        };
    }

    private @Nullable QuotaReason schedule(Message message, long nowMillis) {
        DelayedMessage due = new DelayedMessage(ImportItem.Publish.PUBLISHER, "", "", message);
        Result result = delayed.store(new DelayedCommand.Store(due, 0, Integer.MAX_VALUE, null), nowMillis);
        delayed.requestRelease();
        return result instanceof Result.QuotaExceeded rejected ? rejected.quotaReason() : null;
    }

    private @Nullable QuotaReason create(ImportItem.Session session, long nowMillis) {
        QuotaReason exceeded = checkQuota(0, 0, session.entries());
        if (exceeded != null) {
            return exceeded;
        }
        if (sessionCommands.prepare(ImportStep.preparation(session), nowMillis)
                instanceof Result.QuotaExceeded rejected) {
            return rejected.quotaReason();
        }
        DurableState target = durable(session.clientId());
        sessionCommands.importUnreleased(target, session.unreleased());
        if (session.toSequence() > 0) {
            MovedEntries.continueFlows(target.queue(), session.fromSequence(), session.toSequence());
        }
        append(target, session.entries(), nowMillis);
        return null;
    }

    private DurableState durable(String clientId) {
        return Objects.requireNonNull(
                Objects.requireNonNull(sessions.find(clientId)).durable());
    }

    private @Nullable QuotaReason checkQuota(int queuedMessages, long queuedBytes, List<SpilledEntry> entries) {
        if (entries.isEmpty()) {
            return null;
        }
        long bytes = entries.stream().mapToLong(SpilledEntry::queueBytes).sum();
        BucketLimits limits = memoryAccount.limits();
        boolean fits = (long) queuedMessages + entries.size() <= limits.queueMessagesMax()
                && queuedBytes + bytes <= limits.queueBytesMax();
        return fits ? memoryAccount.checkMessageQuota(bytes) : QuotaReason.QUEUE;
    }

    private void append(DurableState target, List<SpilledEntry> entries, long nowMillis) {
        for (SpilledEntry entry : entries) {
            if (!entry.message().isExpired(nowMillis)) { // [MQTT-3.3.2-5]
                target.queue().add(QueuedMessage.of(entry), 0); // a connection fetches it
            }
        }
        sessions.reschedule(target.session());
    }

    public boolean isEmpty() {
        return progress.isEmpty();
    }

    public void write(ByteWriter out) {
        out.varInt(progress.size());
        progress.forEach(
                (id, done) -> done.write(out.i64(id.getMostSignificantBits()).i64(id.getLeastSignificantBits())));
    }

    public void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            progress.put(new UUID(in.i64(), in.i64()), ImportProgress.read(in));
        }
    }
}
