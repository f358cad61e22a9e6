package io.covey.source.kafka;

import io.covey.protocol.pacing.Backoff;
import io.covey.source.log.RecordLog;
import io.covey.source.log.SourceStore;
import io.covey.targets.KafkaConnection;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of one source on this node. It runs one {@link SourceConsumer} after another: after any error, the next one
 * starts from the committed offsets, and the receivers drop what was already published.
 */
final class KafkaReader implements RecordLog.Reader {

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.source.KafkaReader");
    private static final Backoff RECONNECT_MILLIS = new Backoff(200, 10_000);

    /** A member that has lasted this long resets the back-off. */
    private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final KafkaLog log;
    private final RecordLog.Listener listener;
    private final boolean paused;
    private final SourceStore store;
    private final SecureRandom random = new SecureRandom();
    private final CompletableFuture<Void> closing = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private volatile @Nullable SourceConsumer member;

    /** The internal error that has ended the last connection, or the empty string. */
    private String lastError = "";

    KafkaReader(KafkaLog log, RecordLog.Listener listener, SourceStore store, boolean paused) {
        this.store = store;
        this.log = log;
        this.listener = listener;
        this.paused = paused;
    }

    void start() {
        Thread thread = new Thread(this::run, "covey-source-" + log.name);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public CompletableFuture<Void> close() {
        closing.complete(null);
        SourceConsumer current = member;
        if (current != null) {
            current.wakeUp();
        }
        return closed;
    }

    private void run() {
        try {
            int failures = 0;
            while (!closing.isDone()) {
                long began = System.nanoTime();
                connect();
                failures = System.nanoTime() - began > STABLE_NANOS ? 1 : failures + 1;
                sleep(RECONNECT_MILLIS.delayWithJitter(failures, random.nextLong()));
            }
        } finally {
            if (!closing.isDone()) {
                listener.stopped("the thread of the source has died; see the log, and restart the node");
            }
            closed.complete(null);
        }
    }

    private void sleep(long millis) {
        closing.copy().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).join();
    }

    /** Reads until the reader is closed, a request fails, or a topic is created or deleted. */
    private void connect() {
        String earlierError = lastError;
        lastError = "";
        log.connection.reloadCredentials();
        try (KafkaMetadata metadata = new KafkaMetadata(log, closing)) {
            TopicWatch topics = new TopicWatch(log, metadata, listener, earlierError);
            StartOffsets offsets = new StartOffsets(log, metadata, store);
            offsets.register(topics.described(), paused);
            if (paused || topics.existing().isEmpty()) {
                listener.stopped("");
                topics.reportHealthy();
                while (!closing.isDone() && topics.areUnchanged(TopicWatch.IDLE_MILLIS)) {
                    sleep(TopicWatch.IDLE_MILLIS);
                }
            } else {
                consume(metadata, topics, offsets);
            }
        } catch (KafkaException failed) {
            if (!closing.isDone()) {
                listener.stopped("");
                listener.checked(log.connection.reason(failed));
                lastError = KafkaConnection.internalError(failed).orElse("");
            }
        } catch (RuntimeException | Error bug) {
            LOG.error("internal error in a source, reconnecting; source={}", log.name, bug);
            lastError = KafkaConnection.internalError(bug)
                    .orElse("internal error: " + bug.getClass().getName());
            listener.checked(lastError);
        }
    }

    private void consume(KafkaMetadata metadata, TopicWatch topics, StartOffsets offsets) {
        GroupOwnership ownership = new GroupOwnership(log, metadata, store, topics.described());
        while (!ownership.mayJoin(listener)) {
            sleep(TopicWatch.IDLE_MILLIS / 2);
            if (closing.isDone() || !topics.areUnchanged(TopicWatch.IDLE_MILLIS)) {
                return;
            }
        }
        try (SourceConsumer joined = new SourceConsumer(log, metadata, topics, offsets, ownership, listener)) {
            member = joined;
            joined.readUntil(closing);
        } finally {
            member = null;
        }
    }
}
