package io.covey.observability;

import io.covey.bucket.eviction.OfflineDropCounts;
import io.covey.bucket.model.DropReport;
import io.covey.protocol.pacing.LogThrottle;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Logs acknowledged messages that were dropped. A session's first drop is logged immediately, and its later drops once
 * a minute. Each drop is in the {@code count} of exactly one line. Thread-safe.
 *
 * <p>Bounds: for each reason and limit, {@link #SESSIONS_MAX} sessions have lines of their own, and all others share
 * one summary line. Each bridge has limits of its own, so clients never displace a bridge's full queue from the log.
 */
final class DropLog {
    private static final int GROUPS_MAX = 10_000;

    static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    static final int SESSIONS_MAX = 20;

    /** Bounds the limits that name a bridge, since their number depends on client ids. */
    static final int BRIDGE_LIMITS_MAX = 1_000;

    private static final int FILTERS_MAX = 5;

    /** The bitmap that estimates distinct sessions (linear counting) takes 32 KiB, and is within 2 % up to a million. */
    private static final int BITMAP_SHIFT = 18;

    private static final int BITMAP_BITS = 1 << BITMAP_SHIFT;

    /** The memory for the latest Clean Starts that discarded messages, which is enough for about 12,000 clients. */
    static final int CLEAN_START_BYTES_MAX = 2 << 20;

    private static final int CLEAN_START_BYTES = 128;

    private record CleanStart(long messages, long atNanos) {}

    /** @param remedy distinguishes the causes of one reason that name no limit; otherwise the empty string */
    private record Kind(String reason, String limit, String remedy) {}

    /** Accumulates the drops that have not been logged yet. */
    private static final class PendingDrops {
        private DropReport example;
        private DropExplanation explanation;
        private long count;
        private final LogThrottle throttle = new LogThrottle(PERIOD_NANOS);

        /** The hashes of the sessions in a summary; null for a single session. */
        private final @Nullable BitSet sessions;

        private PendingDrops(DropReport example, DropExplanation explanation, @Nullable BitSet sessions) {
            this.example = example;
            this.explanation = explanation;
            this.sessions = sessions;
        }
    }

    private final Consumer<String> warn;
    private final Map<Kind, Map<String, PendingDrops>> sessions = new LinkedHashMap<>();
    private final Map<Kind, PendingDrops> summaries = new HashMap<>();
    private final Map<String, CleanStart> cleanStarts = new LinkedHashMap<>();
    private long cleanStartBytes;
    private final Map<String, Long> groupDrops = new LinkedHashMap<>();
    private OfflineDropCounts evicted = new OfflineDropCounts();
    private volatile ToLongFunction<String> limits = key -> Long.MAX_VALUE;

    DropLog(Consumer<String> warn) {
        this.warn = warn;
    }

    void lookUpLimitsIn(ToLongFunction<String> active) {
        limits = active;
    }

    synchronized void add(DropReport drop, long nowNanos) {
        if (drop.cause() == DropReport.Cause.CLEAN_START) {
            addCleanStart(drop, nowNanos);
        }
        // A later group with the same filter would inherit the backlog of an ended one as its drops.
        if (drop.receiver().startsWith("$share/") && drop.cause() != DropReport.Cause.GROUP_ENDED) {
            countForGroup(drop);
        }
        DropExplanation explanation = DropExplanation.of(drop, limits);
        String limit = explanation.limit();
        Kind kind = new Kind(explanation.reason(), limit, limit.isEmpty() ? explanation.remedy() : "");
        boolean overflows = kind.limit.startsWith("bridges.")
                && sessions.size() >= BRIDGE_LIMITS_MAX
                && !sessions.containsKey(kind);
        PendingDrops pending = overflows ? null : ofSession(kind, drop, explanation);
        if (pending == null) {
            // The first summary is due at the next tick.
            pending = summaries.computeIfAbsent(
                    overflows ? new Kind(kind.reason, "bridges", "") : kind,
                    first -> new PendingDrops(drop, explanation, new BitSet(BITMAP_BITS)));
        }
        pending.example = drop;
        pending.explanation = explanation;
        pending.count += drop.count();
        if (pending.sessions != null) {
            pending.sessions.set(bit(drop.receiver()));
        } else if (pending.throttle.tryAcquire(nowNanos)) {
            log(pending);
        }
    }

    private void countForGroup(DropReport drop) {
        Long before = groupDrops.remove(drop.receiver()); // the order of insertion is then that of the latest drops
        groupDrops.put(drop.receiver(), drop.count() + (before == null ? 0 : before));
        if (groupDrops.size() > GROUPS_MAX) {
            groupDrops.remove(groupDrops.keySet().iterator().next());
        }
    }

    synchronized Map<String, Long> groupDrops() {
        return Map.copyOf(groupDrops);
    }

    private void addCleanStart(DropReport drop, long nowNanos) {
        if (cleanStarts.remove(drop.receiver()) == null) {
            cleanStartBytes += CLEAN_START_BYTES + 2L * drop.receiver().length();
        }
        cleanStarts.put(drop.receiver(), new CleanStart(drop.count(), nowNanos));
        for (Iterator<String> oldest = cleanStarts.keySet().iterator(); cleanStartBytes > CLEAN_START_BYTES_MAX; ) {
            cleanStartBytes -= CLEAN_START_BYTES + 2L * oldest.next().length();
            oldest.remove();
        }
    }

    /** Returns the latest Clean Start of a client that discarded messages, or null if none is cached. */
    synchronized ClientHistory.@Nullable Discard cleanStartOf(String clientId, long nowNanos) {
        CleanStart latest = cleanStarts.get(clientId);
        return latest == null
                ? null
                : new ClientHistory.Discard(latest.messages, TimeUnit.NANOSECONDS.toMillis(nowNanos - latest.atNanos));
    }

    /** Returns the session's own entry, or null if too many other sessions have one. */
    private @Nullable PendingDrops ofSession(Kind kind, DropReport drop, DropExplanation explanation) {
        Map<String, PendingDrops> ofKind = sessions.computeIfAbsent(kind, first -> new LinkedHashMap<>());
        PendingDrops pending = ofKind.get(drop.receiver());
        if (pending == null && ofKind.size() < SESSIONS_MAX) {
            pending = new PendingDrops(drop, explanation, null);
            ofKind.put(drop.receiver(), pending);
        }
        return pending;
    }

    /** Mixes the hash, because the estimate needs a random distribution and client ids are often sequential. */
    private static int bit(String receiver) {
        long hash = receiver.hashCode() * 0x9E37_79B9_7F4A_7C15L;
        return (int) ((hash ^ (hash >>> 32)) * 0xBF58_476D_1CE4_E5B9L >>> (Long.SIZE - BITMAP_SHIFT));
    }

    /** Notes the subscriptions of evicted sessions. They identify a fleet whose client ids are random. */
    synchronized void noteEvicted(OfflineDropCounts losses) {
        evicted.add(losses);
    }

    /** Logs the lines that are due, and forgets sessions that have dropped nothing for a minute. */
    synchronized void tick(long nowNanos) {
        sessions.values().forEach(ofKind -> logDue(ofKind.values().iterator(), nowNanos));
        sessions.values().removeIf(Map::isEmpty);
        logDue(summaries.values().iterator(), nowNanos);
        if (evicted.messages() > 0 && summaries.keySet().stream().noneMatch(DropLog::isEviction)) {
            evicted = new OfflineDropCounts();
        }
    }

    private static boolean isEviction(Kind kind) {
        return kind.reason.equals(DropExplanation.EVICTED);
    }

    private void logDue(Iterator<PendingDrops> entries, long nowNanos) {
        while (entries.hasNext()) {
            PendingDrops pending = entries.next();
            if (!pending.throttle.tryAcquire(nowNanos)) {
                continue;
            }
            if (pending.count == 0) {
                entries.remove();
            }
            log(pending);
        }
    }

    /** Logs all drops that no line has reported yet. Call it when the node stops. */
    synchronized void flush() {
        sessions.values().forEach(ofKind -> ofKind.values().forEach(this::log));
        summaries.values().forEach(this::log);
    }

    private void log(PendingDrops pending) {
        if (pending.count == 0) {
            return;
        }
        DropReport example = pending.example;
        DropExplanation explanation = pending.explanation;
        String receiver = ClientLog.quoted(example.receiver());
        String counted = " count=" + pending.count + " " + explanation.fields()
                + (example.topic().isEmpty() ? "" : " topic=" + ClientLog.quoted(example.topic()));
        String text;
        if (pending.sessions == null) {
            String key = example.receiver().startsWith("$share/") ? "group=" : "clientId=";
            text = "dropped acknowledged messages; " + key + receiver + counted;
        } else {
            text = "dropped acknowledged messages for more sessions; sessions=~" + estimate(pending.sessions)
                    + " example=" + receiver + counted + takeFilters(explanation);
            pending.sessions.clear();
        }
        pending.count = 0;
        warn.accept(text + ". " + explanation.remedy());
    }

    private static long estimate(BitSet sessions) {
        double free = Math.max(1, BITMAP_BITS - sessions.cardinality());
        return Math.round(BITMAP_BITS * Math.log(BITMAP_BITS / free));
    }

    private String takeFilters(DropExplanation explanation) {
        if (!explanation.reason().equals(DropExplanation.EVICTED) || evicted.messages() == 0) {
            return "";
        }
        String filters = evicted.topFilters(FILTERS_MAX).stream()
                .map(filter -> ClientLog.quoted(filter.getKey()))
                .collect(Collectors.joining(",", " filters=", ""));
        evicted = new OfflineDropCounts();
        return filters;
    }
}
