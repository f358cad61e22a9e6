package io.covey.broker.delayed;

import io.covey.broker.publish.Admission;
import io.covey.broker.publish.FanOut;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.publish.SparkplugCertificates;
import io.covey.broker.runtime.ActiveTracer;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QuotaReason;
import io.covey.control.EventLoop;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Publishes the delayed messages that buckets have moved to their outboxes, each client's in order [message ordering].
 * A message that a quota rejects is retried; receivers that already have it drop the duplicate [exactly once]. Bounded
 * by the outboxes. Confined to the shard's event loop.
 */
public final class DelayedPublisher {
    private static final int BLOCKED_RETRY_MICROS = 50_000;
    private static final int REJECTED_RETRY_MICROS = 500_000;

    private final EventLoop loop;
    private final ShardClock clock;
    private final ShardLimits limits;
    private final DropReporter drops;
    private final ActiveTracer tracing;
    private final Admission admission;
    private final FanOut fanOut;
    private final SparkplugCertificates certificates;
    private final Map<String, ClientQueue> queues = new HashMap<>();

    private static final class ClientQueue {
        /** The messages to dispatch, by outbox number. A rejected message returns to its position. */
        private final TreeMap<Long, DueMessage> waiting = new TreeMap<>();

        /** Whether dispatching pauses until a timer fires. */
        private boolean paused;

        /** Whether the first message waits for the client's earlier broadcasts. */
        private boolean throttled;
    }

    public DelayedPublisher(
            EventLoop loop,
            ShardClock clock,
            ShardLimits limits,
            DropReporter drops,
            ActiveTracer tracing,
            Admission admission,
            FanOut fanOut,
            SparkplugCertificates certificates) {
        this.loop = loop;
        this.clock = clock;
        this.limits = limits;
        this.drops = drops;
        this.tracing = tracing;
        this.admission = admission;
        this.fanOut = fanOut;
        this.certificates = certificates;
    }

    /** Publishes a message behind its client's earlier ones. {@code done} runs when no receiver needs a retry. */
    public void publish(DeduplicationId origin, OutboxEffect.PublishDelayed effect, Runnable done) {
        DueMessage due = new DueMessage(origin, effect, done);
        if (due.publication.violation() != null) {
            loop.atEndOfTurn(done);
            return;
        }
        enqueue(due);
        dispatch(effect.delayed().clientId());
    }

    private ClientQueue enqueue(DueMessage due) {
        ClientQueue queue = queues.computeIfAbsent(due.publication.publisher, id -> new ClientQueue());
        queue.waiting.put(due.publication.token, due);
        return queue;
    }

    private void dispatch(String clientId) {
        for (ClientQueue queue = queues.get(clientId); queue != null && !queue.paused; queue = queues.get(clientId)) {
            DueMessage first = queue.waiting.firstEntry().getValue();
            Publication next = first.publication;
            if (next.awaitsRetaining()) {
                fanOut.retain(next);
                return;
            }
            if (fanOut.blocked(next.message) != null) {
                pause(clientId, queue, BLOCKED_RETRY_MICROS);
                return;
            }
            if (queue.throttled || fanOut.throttles(next)) {
                throttle(queue, next);
                return;
            }
            queue.waiting.pollFirstEntry();
            if (queue.waiting.isEmpty()) {
                queues.remove(clientId);
            }
            first.fanOut();
        }
    }

    private void throttle(ClientQueue queue, Publication next) {
        if (!queue.throttled) {
            queue.throttled = true;
            fanOut.whenUnthrottled(next, () -> {
                queue.throttled = false;
                dispatch(next.publisher);
            });
        }
    }

    private void pause(String clientId, ClientQueue queue, int micros) {
        if (!queue.paused) {
            queue.paused = true;
            loop.schedule(micros, () -> {
                queue.paused = false;
                dispatch(clientId);
            });
        }
    }

    /** Drops all queued messages, because the incarnation is over. They stay in their outboxes. */
    public void close() {
        queues.clear();
    }

    /** One outbox entry, from its first attempt to its last. */
    private final class DueMessage implements Publication.Owner {
        private final OutboxEffect.PublishDelayed effect;
        private final Publication publication;
        private final Runnable done;
        private boolean attempted;

        /** Whether the retries have ended, so that one more write either stores the message or deletes the old value. */
        private boolean lastWrite;

        DueMessage(DeduplicationId origin, OutboxEffect.PublishDelayed effect, Runnable done) {
            this.effect = effect;
            this.done = done;
            DelayedMessage delayed = effect.delayed();
            this.publication = admission.admit(
                    MessageSource.DELAYED, this, delayed.message(), delayed.clientId(), origin.number(), origin);
        }

        void fanOut() {
            if (!attempted) {
                certificates.store(publication);
            }
            attempted = true;
            fanOut.startCounted(publication, clock.nowMillis());
        }

        @Override
        public OnRejection onRetainedRejection(Publication unused) {
            return lastWrite ? OnRejection.DELETE_OLD : OnRejection.KEEP_OLD;
        }

        @Override
        public void retained(Publication stored) {
            Tracer tracer = tracing.get();
            if (tracer != null) {
                tracer.retained(stored.publisher, stored.message, stored.rejection());
            }
            if (retryIfRejected(!lastWrite)) {
                stored.retainAgain();
            } else {
                dispatch(stored.publisher);
            }
        }

        @Override
        public void appended(Publication queued, Result.Appended appended) {
            Tracer tracer = tracing.get();
            if (tracer != null) {
                tracer.stored(queued.publisher, queued.message, appended.matched(), appended.refused());
            }
            fanOut.sendHints(queued, appended);
        }

        @Override
        public void finished(Publication confirmed) {
            if (!retryIfRejected(false)) {
                // The client's next messages may be published by another shard, which bypasses this one's channels.
                fanOut.whenReceived(() -> loop.atEndOfTurn(done));
            }
        }

        /** Schedules another attempt after a rejection, or reports the loss. Returns whether an attempt follows. */
        private boolean retryIfRejected(boolean keptOldValue) {
            QuotaReason rejection = publication.rejection();
            if (rejection == null) {
                return false;
            }
            publication.clearRejection();
            Message message = publication.message;
            int retrySeconds = limits.sessionSettings().extensions().delayed().retrySeconds();
            // A full node or partition accepts messages again as its queues drain, and is no fault of this message.
            boolean full = rejection == QuotaReason.NODE
                    || rejection == QuotaReason.BUCKET
                    || rejection == QuotaReason.STORAGE;
            long retryUntilMillis = full ? message.expiresAtMillis() : effect.dueMillis() + 1_000L * retrySeconds;
            if (message.qos() != QoS.AT_MOST_ONCE && clock.nowMillis() < retryUntilMillis) {
                pause(publication.publisher, enqueue(this), REJECTED_RETRY_MICROS);
                return true;
            }
            if (keptOldValue) {
                lastWrite = true;
                pause(publication.publisher, enqueue(this), 0);
                return true;
            }
            drops.report(Cause.DELAYED_REJECTED, MessageSource.DELAYED, publication.publisher, message);
            return false;
        }

        @Override
        public SinkInput sinkInput(Publication input) {
            DelayedMessage delayed = effect.delayed();
            return new SinkInput(
                    input.message,
                    delayed.clientId(),
                    Identity.decode(delayed.identity()),
                    delayed.peerAddress(),
                    List.of());
        }

        @Override
        public Iterator<Publication> waitingFrom(Publication first) {
            return Objects.requireNonNull(queues.get(first.publisher)).waiting.values().stream()
                    .map(due -> due.publication)
                    .iterator();
        }

        @Override
        public boolean isRejectable() {
            return false; // the message is acknowledged, so a full sink must not keep it from the subscribers
        }

        @Override
        public void numbered(Publication unused, Result.Qos2Received number) {
            throw new IllegalStateException("a delayed message must not request a QoS 2 number");
        }

        @Override
        public void fenced(Publication unused) {
            throw new IllegalStateException("a delayed message has no epoch and cannot be fenced");
        }
    }
}
