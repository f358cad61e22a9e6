package io.covey.pluginhost;

import io.covey.config.Configuration;
import io.covey.config.OptionSection;
import io.covey.config.TargetKeys;
import io.covey.plugin.Sink;
import io.covey.plugin.SinkFactory;
import io.covey.plugin.SinkResult;
import io.covey.plugin.SinkRow;
import io.covey.redaction.SecretMask;
import io.covey.targets.QueueIdentity;
import io.covey.targets.Reasons;
import io.covey.targets.SinkRecord;
import io.covey.targets.SinkTarget;
import io.covey.targets.SinkWriter;
import io.covey.targets.WriteResult;
import io.covey.targets.WriteResult.Cause;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/** One instance of a plugin's sink, with its own threads. Every fault is a retry, so no row is lost. */
final class PluginTarget implements SinkTarget {
    static final int CONCURRENCY_MAX = 256;
    /** More than a sink has queues, each of which has one write in flight. */
    private static final int WAITING_MAX = 1_024;

    private static final Duration DELAY_MAX = Duration.ofHours(1);

    private final String subject;
    private final SecretMask secrets;
    private final Sink sink;
    private final int concurrency;
    private final int timeoutMillis;
    private final int batchRecords;
    private final int batchBytes;
    private final CallPool calls;
    /** Each call holds one permit, and closing takes all. */
    private final Semaphore idle;
    /** The queues with a running write. After a timeout, the retry must not overtake it. */
    private final Set<Integer> writing = ConcurrentHashMap.newKeySet();

    private final ReentrantLock opening = new ReentrantLock();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private volatile boolean open;

    /** Creates the target without starting a thread. Runs plugin code. */
    PluginTarget(PluginRuntime runtime, Configuration configuration, String name, SinkFactory factory)
            throws Exception {
        OptionSection options = new OptionSection(configuration, TargetKeys.PLUGIN.named(name));
        this.sink = CallFailure.requireResult(factory.create(name, new PluginOptions(options, runtime.secrets)));
        options.rejectUnread();
        this.concurrency = sink.concurrency();
        if (concurrency < 1 || concurrency > CONCURRENCY_MAX) {
            throw CallFailure.invalid(
                    "returned a sink with the concurrency " + concurrency + "; expected 1 to " + CONCURRENCY_MAX);
        }
        this.secrets = runtime.secrets;
        this.subject = "the plugin " + runtime.name;
        this.timeoutMillis = configuration.millis(TargetKeys.TIMEOUT.named(name));
        this.batchRecords = configuration.get(TargetKeys.BATCH_SIZE.named(name));
        this.batchBytes = configuration.get(TargetKeys.BATCH_BYTES.named(name));
        this.calls = new CallPool(runtime, "sink", name, concurrency, WAITING_MAX);
        this.idle = new Semaphore(concurrency);
    }

    @Override
    public int maxBatchRecords() {
        return batchRecords;
    }

    @Override
    public int maxBatchBytes() {
        return batchBytes;
    }

    @Override
    public SinkWriter open(QueueIdentity queue) {
        return new Writer(queue);
    }

    @Override
    public CompletionStage<WriteResult> check() {
        return callOpened(() -> {
                    sink.check();
                    return WriteResult.DELIVERED;
                })
                .exceptionally(failure -> retry(failure, Cause.UNREACHABLE));
    }

    private CompletableFuture<WriteResult> callOpened(Callable<WriteResult> code) {
        return calls.call(timeoutMillis, () -> {
            idle.acquire();
            try {
                if (closing.get()) {
                    return new WriteResult.Retry(0, Reasons.CLOSED);
                }
                openOnce();
                return code.call();
            } finally {
                idle.release();
            }
        });
    }

    private void openOnce() throws Exception {
        opening.lockInterruptibly();
        try {
            if (!open) {
                sink.open();
                open = true;
            }
        } finally {
            opening.unlock();
        }
    }

    private WriteResult retry(Throwable failure, Cause cause) {
        return new WriteResult.Retry(0, subject + " " + failure.getMessage(), cause);
    }

    private Cause causeOf(CallFailure failure) {
        if (!open) {
            return Cause.UNREACHABLE;
        }
        return switch (failure.reason) {
            case ERROR -> Cause.BATCH;
            case TIMEOUT -> Cause.TIMEOUT;
            case BUSY -> Cause.UNREACHABLE;
        };
    }

    private WriteResult convert(SinkResult result, int rows) {
        if (result.isDelivered()) {
            return WriteResult.DELIVERED;
        }
        String reason =
                result.reason().isBlank() ? "the plugin gave no reason" : Reasons.line(secrets.maskIn(result.reason()));
        if (!result.isRejected()) {
            return new WriteResult.Retry(0, reason, Collections.min(List.of(result.delay(), DELAY_MAX)), Cause.TARGET);
        }
        int index = result.rejectedIndex();
        if (index >= rows) {
            throw CallFailure.invalid("rejected the index " + index + " in a batch of " + rows);
        }
        return new WriteResult.Rejected(Math.max(0, index), index >= 0 || rows == 1, reason);
    }

    @Override
    public void close() {
        if (closing.compareAndSet(false, true)) {
            var unused = calls.call(timeoutMillis, this::closeSink)
                    .whenComplete((done, failure) -> closed.complete(failure == null));
            calls.close();
        }
    }

    private boolean closeSink() throws Exception {
        idle.acquire(concurrency);
        try {
            if (open) {
                sink.close();
            }
            return true;
        } finally {
            idle.release(concurrency);
        }
    }

    /** Returns a future that completes after {@link #close}, with whether the sink has closed without a failure. */
    CompletableFuture<Boolean> closed() {
        return closed;
    }

    private final class Writer implements SinkWriter {
        private final QueueIdentity queue;
        private volatile boolean released;

        Writer(QueueIdentity queue) {
            this.queue = queue;
        }

        @Override
        public CompletionStage<WriteResult> write(List<SinkRecord> records) {
            List<SinkRow> rows = records.stream()
                    .<SinkRow>map(record -> new PluginRow(queue, record))
                    .toList();
            return callOpened(() -> deliver(rows))
                    .exceptionally(failure -> retry(failure, causeOf(CallFailure.thrown(failure, secrets))));
        }

        private WriteResult deliver(List<SinkRow> rows) throws Exception {
            if (released) { // another node may have the queue by now
                return new WriteResult.Retry(0, Reasons.CLOSED);
            }
            if (!writing.add(queue.index())) {
                throw CallFailure.busy("has not returned from an earlier write of this queue");
            }
            try {
                return convert(CallFailure.requireResult(sink.write(rows)), rows.size());
            } finally {
                writing.remove(queue.index());
            }
        }

        @Override
        public void close() {
            released = true;
        }
    }
}
