package io.covey.bucket.spill;

import io.covey.bucket.broadcast.BroadcastLog;
import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.broadcast.ReadRequests;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.chunk.RunSize;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.session.SessionTable;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Decides what to read from the broadcast logs on disk, as a part of the {@link SpillPlanner}. */
final class BroadcastPlanner {
    private static final long LOAD_BYTES_MAX = 256 << 10;

    /** The most runs of a log that one plan scans for expired messages. */
    private static final int EXPIRED_RUNS_MAX = 8;

    /** The range of a read that only has the bucket serve a session from memory. */
    private static final ChunkRange NOTHING = new ChunkRange(new RunId(0, 0), 0, 0);

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final ReadRequests requests;
    private final LongSupplier timeMillis;

    /** The logs whose oldest messages on disk may have expired. */
    private final ArrayDeque<BroadcastLog> expiring = new ArrayDeque<>();

    BroadcastPlanner(MemoryAccount memoryAccount, SessionTable sessions, LongSupplier timeMillis) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
        this.requests = sessions.audiences().requests();
        this.timeMillis = timeMillis;
    }

    boolean mayNeedReads() {
        return !requests.isEmpty() || !expiring.isEmpty();
    }

    void review(SpillPlanner.Budget budget) {
        requests.review();
        expiring.clear();
        sessions.audiences().logs().stream()
                .filter(log -> !expiryReads(log, budget).isEmpty())
                .forEach(expiring::add);
    }

    /** Adds reads to an empty plan, and returns how much they load. Sessions at the same position share one load. */
    long plan(SpillPlanner.Budget budget, int readsMax, List<QueueRead> reads) {
        if (!expiring.isEmpty()) {
            reads.addAll(expiryReads(expiring.remove(), budget));
        }
        // The sessions of a load follow it directly, because the next load of a large message releases its messages.
        Map<ChunkRange, List<QueueRead>> loads = new LinkedHashMap<>();
        long bytes = 0;
        int planned = reads.size();
        while (!requests.isEmpty() && planned < readsMax && bytes < budget.bytesMax()) {
            BroadcastReader reader = requests.next();
            QueueRead read = readFor(reader, budget);
            if (read != null) {
                List<QueueRead> sharing = loads.computeIfAbsent(read.range(), first -> new ArrayList<>());
                read = sharing.isEmpty() ? read : resume(reader);
                sharing.add(read);
                planned++;
                bytes += read.keepBytes() == 0
                        ? 0
                        : Math.max(read.keepBytes(), reader.front().queueBytes());
            }
        }
        reads.addAll(Objects.requireNonNullElse(loads.remove(NOTHING), List.of()));
        loads.values().forEach(reads::addAll);
        return bytes;
    }

    private @Nullable QueueRead readFor(BroadcastReader reader, SpillPlanner.Budget budget) {
        DeliveryQueue queue = reader.queue();
        Backlog backlog = queue.backlog();
        BucketLimits limits = memoryAccount.limits();
        int window = Objects.requireNonNull(sessions.find(queue.clientId())).window();
        boolean forOperator = backlog.isPinned(timeMillis.getAsLong())
                && PinnedHead.isShort(backlog)
                && backlog.isBroadcastBefore(PinnedHead.mergedSize(backlog));
        boolean forDrops = requests.takeForced(reader) || !queue.excess(limits).isEmpty();
        if (window > 0 || forOperator || forDrops) {
            requests.checkLater(reader);
        }
        if ((forOperator || backlog.isBroadcastBefore(0)) && reader.first() == null) {
            return forOperator || forDrops || consumes(reader, window, budget)
                    ? reader.nextRead(Math.min(LOAD_BYTES_MAX, budget.bytesMax()))
                    : null;
        }
        // Another session's load may have brought what this one waits for.
        boolean canDrop = limits.queueOverflow() == QueueOverflow.DROP_OLDEST
                && queue.drops().exceedsLimits(limits);
        return forOperator || canDrop || queue.canDispatch(window) ? resume(reader) : null;
    }

    private static boolean consumes(BroadcastReader reader, int window, SpillPlanner.Budget budget) {
        long nextBytes = reader.front().queueBytes();
        return reader.queue().refillBytes(window, nextBytes, 1) > 0
                && (budget.startsLarge()
                        || nextBytes < Message.LARGE_PAYLOAD_BYTES
                        || reader.queue().hasAcknowledged());
    }

    private static QueueRead resume(BroadcastReader reader) {
        return withoutLoad(
                QueueName.ofBroadcastReader(reader.queue().clientId()),
                NOTHING,
                RunSize.ZERO,
                QueueRead.Excess.NONE,
                0);
    }

    static QueueRead withoutLoad(
            QueueName name, ChunkRange range, RunSize size, QueueRead.Excess excess, long expiredUpToMillis) {
        return new QueueRead(name, range, size, excess, 0, false, QueueLimits.BUCKET_DEFAULTS, expiredUpToMillis);
    }

    private List<QueueRead> expiryReads(BroadcastLog log, SpillPlanner.Budget budget) {
        long nowMillis = timeMillis.getAsLong();
        return !log.expires()
                ? List.of()
                : log.storage().runs().stream()
                        .takeWhile(run -> run.front().expiresAtMillis() <= nowMillis - budget.expiryDelayMillis())
                        .limit(EXPIRED_RUNS_MAX)
                        .map(run -> withoutLoad(
                                log.audience().name(), run.range(), run.size(), QueueRead.Excess.NONE, nowMillis))
                        .toList();
    }
}
