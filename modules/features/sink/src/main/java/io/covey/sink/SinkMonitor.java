package io.covey.sink;

import io.covey.protocol.Message;
import io.covey.protocol.pacing.LogThrottle;
import io.covey.protocol.topic.Namespace;
import io.covey.redaction.RedactedException;
import io.covey.rules.value.RuleException;
import io.covey.targets.Reasons;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the events of one sink on this node. It outlives reloads and incarnations. Each kind of warning is
 * logged at most once per interval. Thread-safe.
 */
final class SinkMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(SinkMonitor.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int PAYLOAD_BYTES_MAX = 1_024;

    final LongAdder matched = new LongAdder();
    final LongAdder rows = new LongAdder();
    final LongAdder overLimit = new LongAdder();
    final LongAdder delivered = new LongAdder();
    final LongAdder filtered = new LongAdder();
    final LongAdder rejected = new LongAdder();
    final DeadLetterLimit deadLetterLimit;
    final AtomicInteger workers = new AtomicInteger();

    private final String name;
    private final Map<String, Long> failed = new TreeMap<>();

    /** The current problem of each failing worker, by the index of its queue. */
    private final TreeMap<Integer, String> problems = new TreeMap<>();

    private final LogThrottle ruleLog = new LogThrottle(LOG_INTERVAL_NANOS);
    private final LogThrottle retryLog = new LogThrottle(LOG_INTERVAL_NANOS);
    private final LogThrottle deadLetterLog = new LogThrottle(LOG_INTERVAL_NANOS);
    private final LogThrottle tenantLog = new LogThrottle(LOG_INTERVAL_NANOS);
    private final LogThrottle dropLog = new LogThrottle(LOG_INTERVAL_NANOS);
    private final Map<Integer, LogThrottle> blockedLogs = new TreeMap<>();
    private final LogThrottle handoverLog = new LogThrottle(LOG_INTERVAL_NANOS);
    private final Map<Integer, Blocked> blocked = new TreeMap<>();
    private String checkProblem = "";
    private boolean connecting;
    private long dropped;
    private long retried;
    private long deadLettered;
    private boolean outageLogged;
    private SinkStatus.@Nullable RuleFailure lastRuleFailure;
    private volatile SinkStatus.Backlog backlog = SinkStatus.Backlog.EMPTY;
    private volatile boolean full;
    private volatile boolean knowsTenants;
    private volatile Set<String> limitedTenants = Set.of();
    private volatile boolean admitsDeadLetters = true;

    private record Blocked(SinkStatus.BlockedRow row, Runnable skip, boolean logged) {}

    SinkMonitor(String name) {
        this.name = name;
        this.deadLetterLimit = new DeadLetterLimit();
    }

    synchronized void ruleFailed(String clientId, Message message, String label, RuntimeException error) {
        byte[] payload = message.payload();
        long count = failed.merge(label, 1L, Long::sum);
        lastRuleFailure = new SinkStatus.RuleFailure(
                message.publishedAtMillis(),
                clientId,
                message.topic(),
                new String(payload, 0, Math.min(payload.length, PAYLOAD_BYTES_MAX), StandardCharsets.UTF_8),
                String.valueOf(error.getMessage()));
        if (ruleLog.tryAcquire(TimeUnit.MILLISECONDS.toNanos(message.publishedAtMillis()))) {
            LOG.warn(
                    "rule failed on a message, which becomes a dead letter; sink={} clientId={} topic={} reason={}"
                            + " total={}; see the error with: covey sinks {}",
                    name,
                    clientId,
                    message.topic(),
                    label,
                    count,
                    name,
                    RedactedException.withoutMessages(error instanceof RuleException ? error.getCause() : error));
        }
    }

    /** @param mayQuote whether the reason concerns the records, so that it may quote a payload */
    synchronized void writeFailed(int queue, String reason, boolean mayQuote, long nowMillis) {
        retried++;
        problems.put(queue, reason);
        logOutage(mayQuote ? Reasons.code(reason) + "; see the error with: covey sinks " + name : reason, nowMillis);
    }

    synchronized void connecting() {
        connecting = true;
        checkProblem = "";
    }

    /** Records the problem that a check of the target has found, or the empty string. */
    synchronized void checked(String problem, long nowMillis) {
        connecting = false;
        checkProblem = problem;
        if (!problem.isEmpty()) {
            logOutage(problem, nowMillis);
        }
    }

    synchronized void handedOver(long nowMillis) {
        if (handoverLog.tryAcquire(TimeUnit.MILLISECONDS.toNanos(nowMillis))) {
            LOG.info("cannot reach the target of a sink, offering its queues to other nodes; sink={}", name);
        }
    }

    /** Reports the row that blocks a queue, until {@link #clearProblem}. Logs it once, with a rate limit per queue. */
    synchronized void blocked(int queue, SinkStatus.BlockedRow row, long nowMillis, Runnable skip) {
        Blocked before = blocked.get(queue);
        boolean logged = before != null && before.logged;
        boolean logs = !logged
                && blockedLogs
                        .computeIfAbsent(queue, first -> new LogThrottle(LOG_INTERVAL_NANOS))
                        .tryAcquire(TimeUnit.MILLISECONDS.toNanos(nowMillis));
        blocked.put(queue, new Blocked(row, skip, logged || logs));
        if (logs) {
            LOG.warn(
                    "a row blocks a queue of a sink; sink={} row={} reason={}; fix the cause that `covey sinks {}` shows, or run:"
                            + " covey sinks {} --skip {}",
                    name,
                    row.id(),
                    Reasons.code(row.failure().reason()),
                    name,
                    name,
                    row.id());
        }
    }

    synchronized boolean skip(String row) {
        for (Blocked each : blocked.values()) {
            if (each.row.id().equals(row)) {
                each.skip.run();
                return true;
            }
        }
        return false;
    }

    synchronized void dropped(int count, String limit, long nowMillis) {
        dropped += count;
        if (dropLog.tryAcquire(TimeUnit.MILLISECONDS.toNanos(nowMillis))) {
            LOG.warn("sink dropped rows above its limit; sink={} limit={} total={}", name, limit, dropped);
        }
    }

    private void logOutage(String reason, long nowMillis) {
        if (retryLog.tryAcquire(TimeUnit.MILLISECONDS.toNanos(nowMillis))) {
            outageLogged = true;
            LOG.warn(
                    "sink cannot deliver, retrying; sink={} queued={} reason={}",
                    name,
                    backlog.queued(),
                    Reasons.withoutResponse(reason));
        }
    }

    /** Clears the problem of a worker that has delivered again, or has stopped. */
    synchronized void clearProblem(int queue, boolean recovered) {
        blocked.remove(queue);
        if (problems.remove(queue) != null && problems.isEmpty() && outageLogged && recovered) {
            outageLogged = false;
            LOG.info("sink delivers again; sink={} queued={}", name, backlog.queued());
        }
    }

    synchronized void deadLettered(Message entry, String reason, long nowMillis) {
        deadLettered++;
        deadLetterLimit.add(entry);
        if (deadLetterLog.tryAcquire(TimeUnit.MILLISECONDS.toNanos(nowMillis))) {
            LOG.warn(
                    "sink moved a row to its dead-letter queue; sink={} topic={} total={} reason={}; fix the cause and"
                            + " replay the dead letters, whose errors this lists: covey sinks {} --dead-letters",
                    name,
                    entry.topic(),
                    deadLettered,
                    Reasons.code(reason),
                    name);
        }
    }

    void admitDeadLetters(boolean now) {
        admitsDeadLetters = now;
    }

    boolean admitsDeadLetters() {
        return admitsDeadLetters;
    }

    boolean isFull() {
        return full;
    }

    /** Returns whether the tenant of a topic, and not the sink's total, decides whether the sink is full for it. */
    boolean isByTenant(String topic) {
        return knowsTenants && Namespace.isScoped(topic);
    }

    boolean isFullFor(String topic) {
        Set<String> limited = limitedTenants;
        return isByTenant(topic) ? !limited.isEmpty() && limited.contains(Namespace.tenantOf(topic)) : full;
    }

    synchronized void limitTenants(Set<String> aboveShare) {
        if (!limitedTenants.containsAll(aboveShare) && tenantLog.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "sink is nearly full, accepting no new rows of its largest tenants; sink={} tenants={}; repair the target,"
                            + " or raise sinks.{}.queue-bytes",
                    name,
                    new TreeSet<>(aboveShare),
                    name);
        }
        limitedTenants = aboveShare;
        knowsTenants = true;
    }

    void setBacklog(SinkStatus.Backlog now, boolean nowFull, long bytesMax) {
        if (nowFull && !full) {
            LOG.warn(
                    "sink is full, accepting no new rows; sink={} bytes={} limit={} queued={} deadLetters={}; repair"
                            + " the target, purge the dead letters or raise sinks.{}.queue-bytes and storage.max-size",
                    name,
                    now.bytes(),
                    bytesMax,
                    now.queued(),
                    now.deadLetters(),
                    name);
        } else if (full && !nowFull) {
            LOG.info("sink accepts publishes again; sink={} bytes={}", name, now.bytes());
        }
        backlog = now;
        full = nowFull;
    }

    synchronized SinkStatus status(SinkSettings settings) {
        return new SinkStatus(
                name,
                settings.type,
                settings.selection.filters(),
                settings.selection.sql(),
                settings.selection.enabled(),
                settings.delivery.paused(),
                full || !limitedTenants.isEmpty(),
                workers.get(),
                problems.isEmpty() ? checkProblem : problems.firstEntry().getValue(),
                new SinkStatus.Counters(
                        matched.sum(),
                        Map.copyOf(failed),
                        rows.sum(),
                        overLimit.sum(),
                        delivered.sum(),
                        retried,
                        deadLettered,
                        filtered.sum(),
                        rejected.sum(),
                        dropped),
                backlog,
                lastRuleFailure,
                new SinkStatus.Findings(
                        connecting,
                        deadLetterLimit.isExceeded(),
                        settings.warnings(),
                        blocked.values().stream().map(Blocked::row).toList()));
    }
}
