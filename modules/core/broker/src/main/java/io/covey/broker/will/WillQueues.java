package io.covey.broker.will;

import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.Admission;
import io.covey.broker.publish.DueDenials;
import io.covey.broker.publish.InternalPublisher;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.RejectionPolicy;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.waiting.PendingAuthorizations;
import io.covey.broker.waiting.PendingWills;
import io.covey.broker.waiting.PublishWait;
import io.covey.broker.waiting.WaitingPublish;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.Will;
import io.covey.protocol.Identity;
import io.covey.routing.ShardAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One FIFO queue per client of the wills that this shard has started to publish but not yet dispatched to lanes and
 * channels. Lanes and channels keep the order from there on [message ordering]. Bounded by the outboxes. Confined to
 * the shard's event loop.
 *
 * <p>A delayed will waits for a lookup of its client: if the client has reconnected at another shard, that shard
 * publishes the will instead.
 */
public final class WillQueues implements PendingWills {
    /** From this age of a will on, its client may have reconnected and published. */
    private static final int DELAYED_MILLIS = 100;

    /**
     * From this age on, a will is not left to another shard. That shard has published it by then, or the bucket's
     * response to the CONNECT was too large to list the will.
     */
    private static final int LEFT_MILLIS_MAX = SessionHandle.OPEN_MILLIS_MAX;

    private final ShardAddress self;
    private final InternalPublisher.Context context;
    private final Admission admission;
    private final Lanes lanes;
    private final ConnectionRegistry<?> registry;
    private final WillPublisher wills;
    private final PendingAuthorizations unauthorized;
    private final DueDenials denials;
    private final Map<String, ClientQueue> queues = new HashMap<>();

    /**
     * The will of an outbox entry.
     *
     * @param delivered runs when all receivers have the will
     * @param left runs instead if the will is left to the shard that now has the client
     */
    record DueWill(OutboxEffect.PublishWill effect, DeduplicationId origin, Runnable delivered, Runnable left) {}

    public WillQueues(
            ShardAddress self,
            InternalPublisher.Context context,
            Admission admission,
            Lanes lanes,
            ConnectionRegistry<?> registry,
            WillPublisher wills) {
        this.self = self;
        this.context = context;
        this.admission = admission;
        this.lanes = lanes;
        this.registry = registry;
        this.wills = wills;
        this.denials = new DueDenials(context.loop(), admission, lanes);
        this.unauthorized = new PendingAuthorizations(context.loop(), context.status());
    }

    private static String subjectOf(OutboxEffect.PublishWill will) {
        Will.Sender sender = will.sender();
        return sender == null ? "" : sender.subject();
    }

    /** Publishes a will behind the earlier ones of its client, once the ACL can decide about it. */
    void add(DueWill will) {
        String clientId = will.effect.clientId();
        unauthorized.add(
                clientId,
                will.effect.message().topic(),
                admission.prepareDue(clientId, subjectOf(will.effect)),
                () -> queues.computeIfAbsent(clientId, ClientQueue::new).publish(will));
    }

    @Override
    public boolean isComing(String clientId) {
        return wills.isComing(clientId);
    }

    @Override
    public boolean isRetrying(String clientId) {
        ClientQueue queue = queues.get(clientId);
        return queue != null && queue.retrying;
    }

    @Override
    public void precede(String clientId, Runnable next) {
        wills.precede(clientId, next);
        ClientQueue queue = queues.get(clientId);
        if (queue != null) {
            queue.resume();
        }
    }

    /** Drops all queued wills, because the incarnation is over. They stay in their outboxes. */
    void close() {
        queues.clear();
        unauthorized.close();
    }

    /** Returns the topic of a client's will that waits for its stored user, or the empty string. */
    public String awaitingUser(String clientId) {
        return unauthorized.waitingTopic(clientId);
    }

    /** Returns a client's oldest will that is admitted and waits, or null. */
    public @Nullable WaitingPublish waiting(String clientId) {
        ClientQueue queue = queues.get(clientId);
        return queue == null ? null : queue.waiting();
    }

    /** The wills of one client. The next will gets a new queue once all are dispatched, unless one is retried. */
    private final class ClientQueue extends InternalPublisher {
        private final String clientId;

        /** The wills that are not complete, by outbox number. */
        private final Map<Long, DueWill> due = new HashMap<>(2);

        private boolean lookupPending;

        /** True only while the result of a lookup is handled, which has shown that no other shard has the client. */
        private boolean lookedUp;

        /** Whether a full node or partition has rejected a will. Its later attempts stay on this shard. */
        private boolean retrying;

        ClientQueue(String clientId) {
            super(WillQueues.this.context, RejectionPolicy.RETRY_IN_ORDER);
            this.clientId = clientId;
        }

        void publish(DueWill will) {
            due.put(will.origin.number(), will);
            Publication publication = admission.admitDue(
                    MessageSource.WILL,
                    this,
                    will.effect.message(),
                    will.effect.clientId(),
                    subjectOf(will.effect),
                    will.origin);
            if (publication.violation() == null) {
                add(publication);
                resume();
            } else {
                denials.settle(publication, will.effect.message(), subjectOf(will.effect), will.delivered);
                due.remove(will.origin.number());
                closeIfEmpty();
            }
        }

        private void closeIfEmpty() {
            if (!hasQueued() && !retrying) {
                queues.remove(clientId, this);
            }
        }

        @Override
        protected boolean retries(Publication will, QuotaReason rejection) {
            boolean full = rejection == QuotaReason.NODE || rejection == QuotaReason.BUCKET;
            if (!full || will.message.isExpired(context.nowMillis())) {
                return false;
            }
            retrying = true;
            queues.putIfAbsent(clientId, this); // [message ordering]
            return true;
        }

        @Override
        protected boolean mayRetry() {
            if (context.status().isStopping()) {
                queues.remove(clientId, this);
                List.copyOf(due.values()).forEach(will -> will.left.run()); // they stay in their outbox
                return false;
            }
            // A connection that closed before the first rejection still waits for the will.
            List.copyOf(registry.unsettled(clientId)).stream()
                    .filter(SessionHandle::isEnding)
                    .forEach(SessionHandle::settle);
            return true;
        }

        @Override
        protected void idle() {
            queues.remove(clientId, this);
        }

        @Override
        public @Nullable PublishWait beforeDispatch(Publication will) {
            long ageMillis = context.nowMillis() - will.message.publishedAtMillis();
            boolean isDelayed = ageMillis > DELAYED_MILLIS && ageMillis < LEFT_MILLIS_MAX;
            // A connection here that waits for the will makes the lookup moot, and the client's bucket may be
            // unavailable.
            if (lookedUp || retrying || wills.isAwaited(clientId) || !(lookupPending || isDelayed)) {
                return null;
            }
            lookUp();
            return PublishWait.SESSION_LOOKUP;
        }

        private void lookUp() {
            if (!lookupPending) {
                lookupPending = true;
                lanes.lane(lanes.partitionOfClient(clientId))
                        .submit(new Command.DescribeSession(clientId), true, this::found);
            }
        }

        private void found(Result result) {
            lookupPending = false;
            if (!hasQueued()) {
                return; // dispatched meanwhile
            }
            Result.SessionDescription session = ((Result.SessionDescribed) result).session();
            ShardAddress owner = session == null ? null : session.owner();
            if (retrying || owner == null || owner.equals(self) || wills.isAwaited(clientId)) {
                lookedUp = true;
                resume();
                lookedUp = false;
            } else if (registry.unsettled(clientId).stream().anyMatch(connection -> !connection.isEnding())) {
                lookUp(); // a CONNECT later in the same batch may have moved the client here
            } else {
                leave();
            }
        }

        /** Leaves all queued wills to the shard that has the client: the bucket listed them in its response there. */
        private void leave() {
            queues.remove(clientId, this);
            removeQueued().forEach(will -> willOf(will).left.run());
        }

        private DueWill willOf(Publication publication) {
            return Objects.requireNonNull(due.get(publication.token));
        }

        @Override
        public void dispatched(Publication will, @Nullable BackPressureSource congested) {
            closeIfEmpty();
        }

        @Override
        protected void completed(Publication will) {
            Runnable delivered = willOf(will).delivered;
            due.remove(will.token);
            // The client may reconnect to another node, whose messages bypass this shard's channels.
            context.whenReceived(() -> context.loop().atEndOfTurn(delivered));
        }

        @Override
        public SinkInput sinkInput(Publication will) {
            Will.Sender sender = willOf(will).effect.sender();
            return sender == null
                    ? new SinkInput(will.message, clientId, Identity.NONE, "", List.of())
                    : new SinkInput(
                            will.message,
                            clientId,
                            Identity.decode(sender.identity()),
                            sender.peerAddress(),
                            List.of());
        }
    }
}
