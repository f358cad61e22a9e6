package io.covey.bucket.spill;

import io.covey.bucket.broadcast.Audience;
import io.covey.bucket.broadcast.BroadcastLog;
import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.broadcast.EvictionRanks;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.SpilledRun;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/** Describes the broadcast logs to the node's budget, and plans their eviction from disk [eviction order]. */
final class LogEvictionPlanner {
    /** A piece ranks like its newest message, so this fraction of a log may be evicted too late. */
    private static final int PIECES_MAX = 32;

    private static final int PIECE_BYTES_MIN = 4 << 10;

    private final SessionTable sessions;

    LogEvictionPlanner(SessionTable sessions) {
        this.sessions = sessions;
    }

    /** Describes each log in pieces, oldest first. If all its receivers are connected, it ranks like their queues. */
    Stream<SpillPlanner.Summary> summaries() {
        List<BroadcastLog> logs = logsOnDisk().toList();
        Map<Audience, Integer> connected =
                logs.stream().anyMatch(log -> log.audience().size() == 0) ? connectedSpans() : Map.of();
        Map<QueueName, Audience> largest = new HashMap<>();
        for (BroadcastLog log : logs) {
            Audience audience = log.audience();
            largest.merge(audience.name(), audience, (one, other) -> sizeOf(other) > sizeOf(one) ? other : one);
        }
        return logs.stream().flatMap(log -> {
            Audience audience = log.audience();
            boolean allConnected = connected.getOrDefault(audience, 0) == audience.spans();
            return piecesOnDisk(log, allConnected, !audience.equals(largest.get(audience.name()))).stream();
        });
    }

    /** Describes the largest log of each filter in pieces, which rank by their publish time. */
    Stream<SpillPlanner.Summary> summariesInMemory() {
        Map<QueueName, BroadcastLog> largest = new HashMap<>();
        for (BroadcastLog log : sessions.audiences().logs()) {
            largest.merge(log.audience().name(), log, (one, other) -> other.bytes() > one.bytes() ? other : one);
        }
        return largest.values().stream().filter(log -> log.bytes() > 0).flatMap(log -> {
            SpillPlanner.Summary whole = new SpillPlanner.Summary(
                    log.audience().name(), 0, log.messages(), log.bytes(), log.bytes(), true, false, false);
            return pieces(whole, 0, log::publishedAtMillis).stream();
        });
    }

    private static long sizeOf(Audience audience) {
        return audience.logs().stream()
                .flatMap(log -> log.storage().runs().stream())
                .mapToLong(run -> run.size().queueBytes())
                .sum();
    }

    private Stream<BroadcastLog> logsOnDisk() {
        return sessions.audiences().logs().stream().filter(log -> log.storage().hasRuns());
    }

    private Map<Audience, Integer> connectedSpans() {
        Map<Audience, Integer> spans = new HashMap<>();
        for (DurableState session : sessions.store().connectedReaders()) {
            Objects.requireNonNull(BroadcastReader.of(session.queue()))
                    .sources()
                    .forEach(audience -> spans.merge(audience, 1, Integer::sum));
        }
        return spans;
    }

    private static List<SpillPlanner.Summary> piecesOnDisk(BroadcastLog log, boolean connected, boolean duplicate) {
        List<SpilledRun> runs = log.storage().runs();
        SpillPlanner.Summary whole = new SpillPlanner.Summary(
                log.audience().name(),
                SpillPlanner.Summary.CONNECTED,
                runs.stream().mapToLong(SpilledRun::messages).sum(),
                log.bytes(),
                runs.stream().mapToLong(run -> run.size().diskBytes()).sum(),
                true,
                false,
                duplicate);
        return connected
                ? List.of(whole)
                : pieces(whole, runs.get(0).front().queueBytes(), new EvictionRanks(log)::rankAt);
    }

    /** @param frontBytes the size of the oldest message */
    private static List<SpillPlanner.Summary> pieces(
            SpillPlanner.Summary log, long frontBytes, LongUnaryOperator rankAt) {
        long all = log.queueBytes();
        // Eviction takes whole messages, so a smaller piece would understate what it removes.
        long step = Math.max(PIECE_BYTES_MIN, (all - 1) / Math.min(PIECES_MAX, log.messages()) + 1);
        List<SpillPlanner.Summary> pieces = new ArrayList<>();
        long from = 0;
        while (from < all) {
            long to = Math.min(all, Math.max(from + step, frontBytes));
            pieces.add(new SpillPlanner.Summary(
                    log.queue(),
                    rankAt.applyAsLong(to - 1),
                    share(log.messages(), to, all) - share(log.messages(), from, all),
                    to - from,
                    share(log.diskBytes(), to, all) - share(log.diskBytes(), from, all),
                    true,
                    false,
                    log.duplicate()));
            from = to;
        }
        return pieces;
    }

    private static long share(long amount, long part, long whole) {
        return Math.round(amount * ((double) part / whole));
    }

    /** Returns the reads that evict this much from the logs of a filter, but no message above the rank. */
    List<QueueRead> plan(QueueName name, long queueBytes, long rankMax, long limit) {
        List<Map.Entry<BroadcastLog, EvictionRanks>> logs = logsOnDisk()
                .filter(log -> log.audience().name().equals(name))
                .map(log -> Map.entry(log, new EvictionRanks(log)))
                .sorted(Comparator.comparingLong(log -> log.getValue().rankAt(0)))
                .toList();
        List<QueueRead> reads = new ArrayList<>();
        long left = queueBytes;
        for (Map.Entry<BroadcastLog, EvictionRanks> log : logs) {
            long bytes = Math.min(left, log.getValue().bytesUpTo(rankMax));
            left -= bytes;
            List<SpilledRun> runs = log.getKey().storage().runs();
            for (int i = 0; i < runs.size() && bytes > 0; i++) {
                SpilledRun run = runs.get(i);
                QueueRead.Excess excess = new QueueRead.Excess(0, bytes, QueuePart.Reason.EVICTED, limit);
                reads.add(BroadcastPlanner.withoutLoad(name, run.range(), run.size(), excess, 0));
                bytes -= run.size().queueBytes();
            }
        }
        return reads;
    }
}
