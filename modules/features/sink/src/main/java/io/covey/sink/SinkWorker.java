package io.covey.sink;

import io.covey.broker.sink.SinkPort;
import io.covey.broker.sink.SinkQueueReader;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.control.EventLoop;
import io.covey.deadletter.DeadLetter;
import io.covey.protocol.Message;
import io.covey.protocol.pacing.Backoff;
import io.covey.targets.QueueIdentity;
import io.covey.targets.WriteResult;
import io.covey.targets.WriteResult.Cause;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers one queue of a sink in order, with one write in flight. An entry is acknowledged only after the target has
 * accepted it or the dead-letter queue has confirmed it. Confined to the event loop of its port, unless a method notes
 * otherwise.
 */
final class SinkWorker implements SinkQueueReader.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(SinkWorker.class);

    /** How long a stopping worker waits for its write, which the next worker would otherwise send again. */
    static final int STOP_MICROS_MAX = 2_000_000;

    private static final int RECEIVE_MAXIMUM_MIN = 256;
    private static final int RECEIVE_MAXIMUM_MAX = 65_535;

    /**
     * After a write of this many rows, the next one lingers longer. Under sustained load, the overhead of many small
     * requests or transactions would otherwise take the CPU time that the rows need.
     */
    private static final int BUSY_ROWS = 16;

    private static final int BUSY_LINGER_FACTOR = 5;

    /** A row is reported as blocking its queue after this many failed attempts. */
    private static final int BLOCKED_ATTEMPTS = 3;

    private static final long NONE = -1;
    private static final String SKIPPED = "skipped by an operator: ";

    private final QueueId id;
    private final SinkSettings.Delivery settings;
    private final SinkMonitor monitor;
    private final Destination destination;
    private final SinkPort port;
    private final EventLoop loop;
    private final BatchSize batchSize;
    private final QueueEntries entries = new QueueEntries();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable SinkQueueReader reader;
    private Destination.@Nullable Writer writer;
    private EventLoop.@Nullable Cancellable timer;
    private String lineage = "";
    private String identity = "";
    private long startedMillis;
    private State state = State.IDLE;
    private boolean stopping;
    private boolean busy;

    /** The number of failed attempts for the first entry, without those that have only narrowed a batch down. */
    private int attempts;

    /** The time of the first failure since the target last accepted a row or the queue was empty. */
    private volatile long failingSinceMillis = NONE;

    /** The rows that all workers of the sink on this node had delivered at this one's latest failure. */
    private long deliveredAtFailure;

    private long skippedPosition = NONE;

    private enum State {
        IDLE,
        LINGERING,
        /** A write to the target or to the dead-letter queue is in flight. */
        WRITING,
        BACKING_OFF,
        ENDED
    }

    SinkWorker(QueueId id, Sink sink, Destination destination, SinkPort port) {
        this.id = id;
        this.settings = sink.settings().delivery;
        this.monitor = sink.monitor();
        this.destination = destination;
        this.port = port;
        this.loop = port.loop();
        this.batchSize = new BatchSize(destination.maxBatchRecords());
    }

    /**
     * Takes the queue over. Thread-safe.
     *
     * @param dataId the id of the cluster's data, which changes when a backup is restored
     */
    void start(Result.SinkQueueList.Queue queue, String dataId) {
        loop.submit(() -> {
            monitor.workers.incrementAndGet();
            lineage = dataId + "/" + queue.id() + "/" + queue.token();
            startedMillis = loop.clusterMillis();
            int window = Math.min(RECEIVE_MAXIMUM_MAX, Math.max(RECEIVE_MAXIMUM_MIN, destination.maxBatchRecords()));
            reader = port.open(queue, window, this);
        });
    }

    /** Compares the worker with a listing of its queue. Thread-safe. */
    void reconcile(Result.SinkQueueList.Queue listed) {
        loop.submit(() -> reader().reconcile(listed));
    }

    /** Stops after the write in flight, and releases the queue. Thread-safe. */
    void stop() {
        loop.submit(() -> {
            stopping = true;
            if (state == State.WRITING && port.mayServe()) {
                timer = loop.schedule(STOP_MICROS_MAX, this::end);
            } else {
                end();
            }
        });
    }

    /** Returns a future that completes when the worker has stopped or was fenced. Thread-safe. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Returns whether all writes have failed since this time or earlier. Thread-safe. */
    boolean isFailingSince(long millis) {
        long since = failingSinceMillis;
        return since != NONE && since <= millis;
    }

    private SinkQueueReader reader() {
        return Objects.requireNonNull(reader, "the worker has not started");
    }

    /**
     * Like a position, the fencing token includes the time, so that it also grows after a rollback. The epoch only breaks
     * ties: a forced recovery skips so many that all of it would put the token days ahead.
     */
    static long fencingToken(long startedMillis, long epoch) {
        return QueuedRow.position(startedMillis, epoch & 0xFFFF);
    }

    @Override
    public void opened(long incarnation, long epoch) {
        identity = UUID.nameUUIDFromBytes((lineage + "/" + incarnation).getBytes(StandardCharsets.UTF_8))
                .toString();
        QueueIdentity queue = new QueueIdentity(id.sink(), id.index(), identity, fencingToken(startedMillis, epoch));
        try {
            writer = destination.open(queue, port);
        } catch (RuntimeException bug) {
            LOG.error("cannot open a writer of a sink, retrying; queue={}", id, bug);
            end();
        }
    }

    @Override
    public void received(long sequence, Message message) {
        entries.add(sequence, message);
        if (state == State.IDLE) {
            linger();
        } else if (state == State.LINGERING && entries.size() == batchSize.next()) {
            loop.atEndOfTurn(this::writeIfLingering);
        }
    }

    @Override
    public void fenced() {
        LOG.debug("another worker has taken over a queue of a sink; queue={}", id);
        end();
    }

    private void linger() {
        state = State.LINGERING;
        if (destination.lingerMicros() == 0 || batchSize.isBisecting() || entries.size() >= batchSize.next()) {
            loop.atEndOfTurn(this::writeIfLingering);
        } else {
            timer = loop.schedule(
                    destination.lingerMicros() * (busy ? BUSY_LINGER_FACTOR : 1L), this::writeIfLingering);
        }
    }

    private void writeIfLingering() {
        if (state == State.LINGERING) {
            cancelTimer();
            write();
        }
    }

    private void write() {
        if (!port.mayServe()) { // [lease required to serve]
            end();
            return;
        }
        state = State.WRITING;
        List<QueuedRow> batch = new ArrayList<>();
        try {
            fill(batch);
        } catch (IllegalArgumentException unreadable) {
            if (batch.isEmpty()) {
                deadLetter(String.valueOf(unreadable.getMessage()));
                return;
            }
        }
        busy = batch.size() >= BUSY_ROWS;
        long beganMillis = loop.clusterMillis();
        CompletionStage<WriteResult> result;
        try {
            result = Objects.requireNonNull(writer).write(batch);
        } catch (RuntimeException bug) {
            result = CompletableFuture.failedFuture(bug);
        }
        var unused = result.whenComplete((outcome, bug) -> {
            loop.submit(() -> written(
                    batch.size(), loop.clusterMillis() - beganMillis, bug == null ? outcome : internalError(bug)));
            loop.wakeUp();
        });
    }

    private WriteResult internalError(Throwable bug) {
        if (attempts == 0) {
            LOG.error("internal error in the target of a sink; queue={}", id, bug);
        }
        return new WriteResult.Retry(0, "internal error: " + bug.getClass().getName());
    }

    private void fill(List<QueuedRow> batch) {
        int max = batchSize.next();
        long bytes = 0;
        for (QueueEntries.Entry entry : entries) {
            bytes += entry.message().payload().length;
            if (batch.size() == max || bytes > destination.maxBatchBytes() && !batch.isEmpty()) {
                return;
            }
            batch.add(QueuedRow.decode(entry.position(), entry.message()));
        }
    }

    private void written(int size, long millis, WriteResult result) {
        if (state == State.ENDED) {
            return;
        }
        if (result instanceof WriteResult.Retry retry) {
            delivered(retry.delivered());
            failed(size - retry.delivered(), millis, retry);
        } else if (result instanceof WriteResult.Rejected rejected) {
            delivered(rejected.delivered());
            rejected(size - rejected.delivered(), rejected);
        } else if (result instanceof WriteResult.Fenced fenced) {
            LOG.info("the target of a sink has fenced a worker; queue={} reason={}", id, fenced.reason());
            end();
        } else {
            batchSize.succeeded(size, millis);
            delivered(size);
            proceed();
        }
    }

    private void delivered(int count) {
        if (count > 0) {
            monitor.delivered.add(count);
            batchSize.delivered(count);
            responded();
            remove(count);
        }
    }

    private void responded() {
        if (failingSinceMillis != NONE) {
            failingSinceMillis = NONE;
            monitor.clearProblem(id.index(), true);
        }
    }

    private void remove(int count) {
        entries.acknowledge(count, reader());
        attempts = 0;
    }

    private void rejected(int remaining, WriteResult.Rejected rejected) {
        if (rejected.isolated() || remaining == 1) {
            deadLetter(rejected.reason());
        } else {
            batchSize.bisect(remaining);
            proceed();
        }
    }

    private void failed(int remaining, long millis, WriteResult.Retry retry) {
        Cause cause = causeOf(retry);
        boolean isFirst = failingSinceMillis == NONE && !batchSize.isBisecting();
        reportFailure(retry.reason(), retry.cause() == Cause.RECORD || retry.cause() == Cause.BATCH);
        if (remaining == 0) {
            proceed();
        } else if (entries.first().position() == skippedPosition) {
            deadLetter(SKIPPED + retry.reason());
        } else if (remaining > 1 && cause == Cause.TIMEOUT) {
            batchSize.timedOut(remaining, millis);
            backOff(retry.delay(), this::write);
        } else if (remaining > 1 && cause == Cause.BATCH) {
            if (!isFirst) { // most errors pass, and a receiver can deduplicate only an unchanged batch
                batchSize.bisect(remaining);
            }
            backOff(retry.delay(), this::write);
        } else {
            firstRowFailed(retry, cause != Cause.UNREACHABLE && cause != Cause.TARGET);
        }
    }

    /** An error that looks like an outage is in the rows if other queues have delivered since the last attempt. */
    private Cause causeOf(WriteResult.Retry retry) {
        long before = deliveredAtFailure;
        deliveredAtFailure = monitor.delivered.sum();
        boolean othersSucceed = attempts >= BLOCKED_ATTEMPTS && deliveredAtFailure > before;
        return retry.cause() == Cause.TARGET && retry.delay().isZero() && othersSucceed ? Cause.BATCH : retry.cause();
    }

    private void firstRowFailed(WriteResult.Retry retry, boolean isolated) {
        countAttempt();
        if (settings.maxAttempts() > 0 && attempts >= settings.maxAttempts()) {
            deadLetter("failed " + attempts + " times: " + retry.reason());
            return;
        }
        if (isolated && attempts >= BLOCKED_ATTEMPTS) {
            long position = entries.first().position();
            DeadLetter row = SinkLetters.ofEntry(
                    failingSinceMillis, retry.reason(), entries.first().message());
            monitor.blocked(
                    id.index(),
                    new SinkStatus.BlockedRow(id.index() + "-" + position, attempts, row),
                    loop.clusterMillis(),
                    () -> loop.submit(() -> skip(position, retry.reason())));
        }
        backOff(retry.delay(), this::write);
    }

    /** Makes a row a dead letter now, or when the write in flight has failed. */
    private void skip(long position, String reason) {
        skippedPosition = position;
        if (state == State.BACKING_OFF && entries.first().position() == position) {
            cancelTimer();
            deadLetter(SKIPPED + reason);
        }
    }

    private void countAttempt() {
        attempts = Math.min(attempts + 1, Integer.MAX_VALUE - 1);
    }

    private void reportFailure(String reason) {
        reportFailure(reason, false);
    }

    private void reportFailure(String reason, boolean mayQuote) {
        if (failingSinceMillis == NONE) {
            failingSinceMillis = loop.clusterMillis();
        }
        monitor.writeFailed(id.index(), reason, mayQuote, loop.clusterMillis());
    }

    /** Waits for between half and all of the doubled delay, so that the workers of a sink do not retry together. */
    private void backOff(Duration requested, Runnable retry) {
        if (stopping) {
            end();
            return;
        }
        long micros = new Backoff(
                        settings.retryMin().toMillis() * 1_000,
                        settings.retryMax().toMillis() * 1_000)
                .delayWithJitter(Math.max(1, attempts), loop.uniqueLong());
        state = State.BACKING_OFF;
        timer = loop.schedule(Math.max(requested.toMillis() * 1_000, micros), retry);
    }

    /** Moves the first entry to the dead-letter queue. No later entry is written before that is confirmed. */
    private void deadLetter(String reason) {
        if (monitor.deadLetterLimit.drops()) {
            monitor.dropped(1, "dead-letter-bytes", loop.clusterMillis());
            removeRejected();
        } else if (!monitor.admitsDeadLetters()) {
            countAttempt();
            reportFailure(
                    "the dead letters have used up the disk budget; replay or purge them, or raise storage.max-size");
            backOff(Duration.ZERO, this::write); // the target may have been repaired by then
        } else {
            state = State.WRITING;
            String queue = QueueId.deadLettersOf(id.sink());
            entries.copy(
                    1,
                    port,
                    identity,
                    entry -> new QueueEntries.Append(queue, List.of(SinkLetters.wrap(entry, reason))),
                    (copied, rejection) -> deadLettered(reason, rejection));
        }
    }

    private void deadLettered(String reason, @Nullable QuotaReason rejection) {
        if (state == State.ENDED) {
            return;
        }
        if (rejection == null) {
            monitor.deadLettered(entries.first().message(), reason, loop.clusterMillis());
            removeRejected();
        } else {
            countAttempt();
            reportFailure("the dead-letter queue has exceeded a quota: "
                    + rejection.name().toLowerCase(Locale.ROOT));
            backOff(Duration.ZERO, () -> deadLetter(reason));
        }
    }

    private void removeRejected() {
        monitor.clearProblem(id.index(), false);
        batchSize.rejected();
        remove(1);
        proceed();
    }

    private void proceed() {
        if (stopping) {
            end();
        } else if (entries.size() == 0) {
            state = State.IDLE;
            responded();
        } else {
            linger();
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void end() {
        if (state == State.ENDED) {
            return;
        }
        state = State.ENDED;
        cancelTimer();
        reader().close();
        if (writer != null) {
            writer.close();
        }
        monitor.workers.decrementAndGet();
        monitor.clearProblem(id.index(), false);
        ended.complete(null);
    }
}
