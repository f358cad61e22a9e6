package io.covey.broker.delayed;

import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.Admission;
import io.covey.broker.publish.DueDenials;
import io.covey.broker.publish.InternalPublisher;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.RejectionPolicy;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.waiting.PendingAuthorizations;
import io.covey.broker.waiting.WaitingPublish;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.bucket.numbering.Derivation;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the delayed messages that buckets have moved to their outboxes, each client's in order. A message that a
 * quota rejects is retried. Bounded by the outboxes. Confined to the shard's event loop.
 */
public final class DelayedPublisher {
    private static final int OUTCOME_RETRY_MICROS = 500_000;

    private final InternalPublisher.Context context;
    private final Admission admission;
    private final Lanes lanes;
    private final PendingAuthorizations unauthorized;
    private final DueDenials denials;
    private final Map<String, ClientQueue> queues = new HashMap<>();

    private record DueMessage(OutboxEffect.PublishDelayed effect, Runnable done) {}

    public DelayedPublisher(InternalPublisher.Context context, Admission admission, Lanes lanes) {
        this.lanes = lanes;
        this.context = context;
        this.admission = admission;
        this.denials = new DueDenials(context.loop(), admission, lanes);
        this.unauthorized = new PendingAuthorizations(context.loop(), context.status());
    }

    /** Publishes a message behind its client's earlier ones. {@code done} runs when no receiver needs a retry. */
    public void publish(DeduplicationId origin, OutboxEffect.PublishDelayed effect, Runnable done) {
        DelayedMessage delayed = effect.delayed();
        String clientId = delayed.clientId();
        unauthorized.add(
                clientId,
                delayed.message().topic(),
                admission.prepareDue(clientId, delayed.subject()),
                () -> queues.computeIfAbsent(clientId, ClientQueue::new).publish(origin, new DueMessage(effect, done)));
    }

    /** Returns the topic of a client's due message that waits for its stored user, or the empty string. */
    public String awaitingUser(String clientId) {
        return unauthorized.waitingTopic(clientId);
    }

    /** Returns a client's oldest due message that waits, or null. */
    public @Nullable WaitingPublish waiting(String clientId) {
        ClientQueue queue = queues.get(clientId);
        return queue == null ? null : queue.waiting();
    }

    /** Drops all queued messages, because the incarnation is over. They stay in their outboxes. */
    public void close() {
        queues.clear();
        unauthorized.close();
    }

    /** Gives a denied message its delivery receipt [one outcome]. */
    private void reportDenial(Message message, DeduplicationId origin, Runnable done) {
        DeliveryOutcome outcome = new DeliveryOutcome(TrackedMessage.of(message), "", Cause.DELAYED_DENIED.reason());
        lanes.lane(lanes.partitionOfTopic(message.topic()))
                .submit(new EventCommand.ReportOutcome("", outcome, origin.derive(Derivation.LOSS)), true, result -> {
                    if (result instanceof Result.QuotaExceeded) {
                        context.loop().schedule(OUTCOME_RETRY_MICROS, () -> {
                            if (context.status().mayServe()) {
                                reportDenial(message, origin, done);
                            }
                        });
                    } else {
                        done.run();
                    }
                });
    }

    /** The due messages of one client. */
    private final class ClientQueue extends InternalPublisher {
        private final String clientId;

        /** The messages that are not complete, by outbox number. */
        private final Map<Long, DueMessage> messages = new HashMap<>();

        ClientQueue(String clientId) {
            super(DelayedPublisher.this.context, RejectionPolicy.RETRY_IN_ORDER);
            this.clientId = clientId;
        }

        void publish(DeduplicationId origin, DueMessage due) {
            messages.put(origin.number(), due);
            DelayedMessage delayed = due.effect.delayed();
            Publication publication = admission.admitDue(
                    MessageSource.DELAYED, this, delayed.message(), clientId, delayed.subject(), origin);
            if (publication.violation() == null) {
                add(publication);
            } else {
                boolean needsReceipt = publication.message.isTracked() && Admission.isDenied(publication);
                denials.settle(
                        publication,
                        delayed.message(),
                        delayed.subject(),
                        needsReceipt ? () -> reportDenial(publication.message, origin, due.done) : due.done);
                messages.remove(origin.number());
            }
            resume();
        }

        private DueMessage messageOf(Publication publication) {
            return Objects.requireNonNull(messages.get(publication.token));
        }

        @Override
        protected boolean retries(Publication publication, QuotaReason rejection) {
            if (rejection == QuotaReason.RETAINED_MESSAGES || rejection == QuotaReason.RETAINED_BYTES) {
                return false; // the store is far above its limits
            }
            Message message = publication.message;
            // A full node or partition accepts messages again as its queues drain. A full tenant defers them instead.
            return message.qos() != QoS.AT_MOST_ONCE && context.nowMillis() < message.expiresAtMillis();
        }

        @Override
        protected void reportDrop(Publication publication, QuotaReason rejection) {
            context.drops().report(Cause.DELAYED_REJECTED, publication.source, clientId, publication.message);
        }

        @Override
        protected Cause notRetainedCause(QuotaReason rejection) {
            return Cause.DELAYED_NOT_RETAINED;
        }

        @Override
        protected void completed(Publication publication) {
            Runnable done = messageOf(publication).done;
            messages.remove(publication.token);
            // The client's next messages may be published by another shard, which bypasses this one's channels.
            context.whenReceived(() -> context.loop().atEndOfTurn(done));
        }

        @Override
        protected void idle() {
            queues.remove(clientId, this);
        }

        @Override
        public SinkInput sinkInput(Publication publication) {
            DelayedMessage delayed = messageOf(publication).effect.delayed();
            return new SinkInput(
                    publication.message,
                    clientId,
                    Identity.decode(delayed.identity()),
                    delayed.peerAddress(),
                    List.of());
        }
    }
}
