package io.covey.broker.publish;

import io.covey.broker.runtime.ActiveTracer;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.Tracer;
import io.covey.broker.waiting.PublishWait;
import io.covey.broker.waiting.WaitingPublish;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QuotaReason;
import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes a sequence of messages that the broker itself publishes through the {@link PublishPath}, in order
 * [message ordering]. A subclass supplies the messages and a {@link RejectionPolicy}. Receivers recognize a retry by its
 * deduplication id [exactly once]. Confined to the shard's event loop.
 */
public abstract class InternalPublisher implements PublicationOwner {
    private static final int RETRY_MICROS = 500_000;

    /** What all internal publishers of a shard share. */
    public record Context(
            EventLoop loop, ShardStatus status, ActiveTracer tracing, DropReporter drops, PublishPath path) {
        /** Reads the cluster time. */
        public long nowMillis() {
            return path.clock.nowMillis();
        }

        /** Runs the callback, possibly immediately, once the other shards have all publications so far, or have left. */
        public void whenReceived(Runnable received) {
            path.fanOut.whenReceived(() -> status.whenAgreed(received));
        }
    }

    protected final Context context;
    private final RejectionPolicy policy;
    private final PacketQueue queue = new PacketQueue();

    /** The rejected publications that wait for the retry timer. */
    private final List<Publication> rejected = new ArrayList<>(0);

    /** The publications whose retry is due, by token. They precede the queue. */
    private final TreeMap<Long, Publication> due = new TreeMap<>();

    /** The publications that continue although they were not retained, with the reason. */
    private final Map<Publication, QuotaReason> notRetained = new HashMap<>(0);

    /** The publication whose retries have ended, so that its next write stores it or deletes the old value. */
    private @Nullable Publication lastWrite;

    /** The quota for which the retry timer was last started. */
    private @Nullable QuotaReason retriedFor;

    /** Whether a queued message could not be retained on arrival, so that later ones must not be either. */
    private boolean retainsInTurn;

    private int inFlight;
    private boolean running;
    private boolean awaitsRetry;
    private boolean awaitsChannel;
    private boolean stopped;

    protected InternalPublisher(Context context, RejectionPolicy policy) {
        this.context = context;
        this.policy = policy;
    }

    /** Returns whether to retry a rejected message once more, under a policy that retries. */
    protected boolean retries(Publication publication, QuotaReason rejection) {
        return true;
    }

    /** Returns whether the retries that are due may start. If not, this publisher never becomes idle. */
    protected boolean mayRetry() {
        return true;
    }

    /** Reports a message that some receivers will never get. */
    protected void reportDrop(Publication publication, QuotaReason rejection) {
        context.drops.report(Cause.of(rejection), publication.source, publication.publisher, publication.message);
    }

    /** Returns the cause for a message that has reached its receivers, but that a quota has kept from being retained. */
    protected Cause notRetainedCause(QuotaReason rejection) {
        return switch (rejection) {
            case TENANT -> Cause.TENANT_NOT_RETAINED;
            case RETAINED_MESSAGES, RETAINED_BYTES -> Cause.RETAINED_FULL;
            default -> Cause.of(rejection);
        };
    }

    /** Handles a message that needs no further attempt. */
    protected void completed(Publication publication) {}

    /** Handles the state in which nothing is in flight, and nothing more will be dispatched. May be called again. */
    protected void idle() {}

    /** Queues an admitted message. Call {@link #resume} afterwards. */
    protected final void add(Publication publication) {
        retainsInTurn = (retainsInTurn && hasQueued()) || !publication.mayRetain();
        if (policy == RejectionPolicy.STOP && !retainsInTurn) {
            // The updates of one topic need not wait for each other, because the bucket rejects a batch in order.
            context.path.retain(publication);
        }
        queue.add(publication);
    }

    /** Returns whether messages are queued for their first attempt. */
    protected final boolean hasQueued() {
        return queue.first() != null;
    }

    /** Removes and returns the messages that are queued for their first attempt. */
    protected final List<Publication> removeQueued() {
        return queue.clear().stream().map(Publication.class::cast).toList();
    }

    /** Dispatches the messages that need not wait any longer. */
    @Override
    public final void resume() {
        if (running || !context.status.mayServe()) {
            return;
        }
        running = true;
        context.nowMillis();
        Publication next = next();
        while (next != null && context.path.advance(next)) {
            next = next();
        }
        running = false;
        if (context.status.isOver()) {
            return;
        }
        if (!stopped && !awaitsRetry && due.isEmpty()) {
            queue.retainAhead(context.path);
        }
        if (inFlight == 0 && (stopped || (next == null && !awaitsRetry && rejected.isEmpty()))) {
            idle();
        }
    }

    private @Nullable Publication next() {
        if (stopped || (awaitsRetry && policy == RejectionPolicy.RETRY_IN_ORDER) || context.status.isOver()) {
            return null;
        }
        return due.isEmpty() ? (Publication) queue.first() : due.firstEntry().getValue();
    }

    /** Returns the oldest message that is not dispatched and why it waits, or null. */
    public final @Nullable WaitingPublish waiting() {
        Publication first = rejected.isEmpty() ? queued().findFirst().orElse(null) : rejected.get(0);
        if (first != null && awaitsRetry) {
            QuotaReason quota = first.refused == null ? retriedFor : first.refused;
            return WaitingPublish.of(first.message, PublishWait.RETRY, quota, context.nowMillis());
        }
        PublishWait wait = first == null ? null : first.wait;
        return first == null || wait == null ? null : WaitingPublish.of(first.message, wait, null, context.nowMillis());
    }

    @Override
    public final Stream<Publication> queued() {
        return Stream.concat(due.values().stream(), queue.publications());
    }

    @Override
    public final @Nullable PublishWait order(Publication publication) {
        return null;
    }

    @Override
    public final OnRejection onRetainedRejection(Publication publication) {
        return isLastWrite(publication) ? OnRejection.DELETE_OLD : OnRejection.KEEP_OLD;
    }

    private boolean isLastWrite(Publication publication) {
        return policy == RejectionPolicy.DROP || publication == lastWrite;
    }

    @Override
    public final void retained(Publication publication, @Nullable QuotaReason rejection) {
        Tracer tracer = context.tracing.get();
        if (tracer != null) {
            tracer.retained(sinkInput(publication).clientId(), publication.message, rejection);
        }
        if (rejection != null) {
            notRetained(publication, rejection);
        }
        resume();
    }

    /** Applies the policy. A message that is retried stays queued, so that no later value is stored before it. */
    private void notRetained(Publication publication, QuotaReason rejection) {
        if (policy == RejectionPolicy.STOP) {
            publication.refused = rejection;
        } else if (isLastWrite(publication)) {
            notRetained.put(publication, rejection);
        } else {
            publication.stage = Publication.Stage.UNRETAINED;
            if (publication != queue.first()) {
                return; // it is stored again when it is first
            }
            if (retries(publication, rejection)) {
                scheduleRetry(rejection);
            } else {
                lastWrite = publication;
            }
        }
    }

    @Override
    public @Nullable PublishWait beforeDispatch(Publication publication) {
        return null;
    }

    @Override
    public final void pause(BackPressureSource full) {
        if (!awaitsChannel) {
            awaitsChannel = true;
            full.resumeLater(() -> {
                awaitsChannel = false;
                resume();
            });
        }
    }

    @Override
    public final void dequeue(Publication publication) {
        inFlight++;
        if (due.isEmpty()) {
            queue.removeFirst();
        } else {
            due.remove(publication.token);
        }
    }

    /** Ignores congestion, because the outbox or the batch limits what this publisher has in flight. */
    @Override
    public void dispatched(Publication publication, @Nullable BackPressureSource congested) {}

    @Override
    public final void appended(Publication publication, Result.Appended appended) {
        Tracer tracer = context.tracing.get();
        if (tracer != null) {
            String clientId = sinkInput(publication).clientId();
            tracer.stored(clientId, publication.message, appended.matched(), appended.refused());
        }
        context.path.fanOut.sendHints(publication, appended);
    }

    @Override
    public final void finished(Publication publication) {
        inFlight--;
        QuotaReason rejection = publication.refused;
        if (rejection != null && policy == RejectionPolicy.STOP) {
            stopped = true;
        } else if (rejection != null && !dropsRejected(publication, rejection)) {
            rejected.add(publication);
            scheduleRetry(rejection);
        } else {
            QuotaReason ofStore = notRetained.isEmpty() ? null : notRetained.remove(publication);
            if (rejection != null) {
                reportDrop(publication, rejection);
            } else if (ofStore != null) {
                Cause cause = notRetainedCause(ofStore);
                context.drops.report(cause, publication.source, publication.publisher, publication.message);
            }
            completed(publication);
        }
        resume();
    }

    @Override
    public final boolean dropsRejected(Publication publication, QuotaReason rejection) {
        return policy == RejectionPolicy.DROP || (policy != RejectionPolicy.STOP && !retries(publication, rejection));
    }

    private void scheduleRetry(QuotaReason rejection) {
        if (!awaitsRetry) {
            retriedFor = rejection;
            awaitsRetry = true;
            context.loop.schedule(RETRY_MICROS, this::retry);
        }
    }

    private void retry() {
        if (!context.status.mayServe() || !mayRetry()) {
            return;
        }
        awaitsRetry = false;
        for (Publication publication : rejected) {
            publication.refused = null;
            publication.stage = Publication.Stage.READY;
            due.put(publication.token, publication);
        }
        rejected.clear();
        resume();
    }

    /** Returns false unless the caller retries, because a full sink must not keep a message from the subscribers. */
    @Override
    public final boolean isRejectable() {
        return policy == RejectionPolicy.STOP;
    }
}
