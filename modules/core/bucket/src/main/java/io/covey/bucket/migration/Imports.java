package io.covey.bucket.migration;

import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand.ImportStep;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.Imported;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.BucketLimits;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link ImportStep}s. A bucket gets the items of an import in order and skips none, so one number says which it
 * has. A repeated run therefore restores nothing that clients have consumed or deleted since [exactly once].
 */
public final class Imports {
    /** Further imports make a bucket forget the oldest. */
    private static final int IMPORTS_MAX = 64;

    /**
     * @param number that of the last item
     * @param incarnation that of the session that may get further messages, or 0
     */
    private record Progress(long number, long incarnation) {}

    private static final Progress NONE = new Progress(0, 0);

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final SessionCommands sessionCommands;
    private final RetainedStore retained;
    private final SequencedMap<UUID, Progress> progress = new LinkedHashMap<>();

    public Imports(
            MemoryAccount memoryAccount,
            SessionTable sessions,
            SessionCommands sessionCommands,
            RetainedStore retained) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
        this.sessionCommands = sessionCommands;
        this.retained = retained;
    }

    public Result apply(ImportStep step, long nowMillis) {
        Progress before = progress.getOrDefault(step.importId(), NONE);
        if (step.number() <= before.number) {
            return new Imported(Imported.Status.EARLIER);
        }
        if (!step.dryRun() && step.previous() > before.number) {
            return EmptyResults.FENCED;
        }
        boolean conflicts = conflicts(step, before, nowMillis);
        if (!step.dryRun()) {
            QuotaReason exceeded = conflicts ? null : store(step.item(), nowMillis);
            if (exceeded != null) {
                return new Result.QuotaExceeded(exceeded);
            }
            progress.putLast(step.importId(), new Progress(step.number(), conflicts ? 0 : incarnationOf(step.item())));
            if (progress.size() > IMPORTS_MAX) {
                progress.pollFirstEntry();
            }
        }
        return new Imported(conflicts ? Imported.Status.EXISTS : Imported.Status.IMPORTED);
    }

    private boolean conflicts(ImportStep step, Progress before, long nowMillis) {
        return switch (step.item()) {
            case ImportItem.Session session -> incarnationOf(session) != 0;
            // A dry run has created no session. The session's own item reports a conflict.
            case ImportItem.Queue queue ->
                !step.dryRun() && (before.incarnation == 0 || incarnationOf(queue) != before.incarnation);
            case ImportItem.Retained value -> retained.has(value.message(), nowMillis);
            case ImportItem.Marker _ -> false;
        };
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
            case ImportItem.Marker _ -> null;
        };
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
        progress.forEach((id, done) -> out.i64(id.getMostSignificantBits())
                .i64(id.getLeastSignificantBits())
                .varLong(done.number)
                .varLong(done.incarnation));
    }

    public void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            progress.put(new UUID(in.i64(), in.i64()), new Progress(in.varLong(), in.varLong()));
        }
    }
}
