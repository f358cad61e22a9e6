package io.covey.broker.publish;

import io.covey.broker.lane.Lanes;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.runtime.TimerWheel;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.Tracer;
import io.covey.broker.tenant.LocalTenant;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.PublishHandler;
import io.covey.connection.spi.PublishOutcome;
import io.covey.connection.spi.WillRejection;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.SparkplugMetrics;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one connection's PUBLISHes, SUBSCRIBEs and UNSUBSCRIBEs. They are dispatched in the order in which the
 * client sent them, and lanes keep that order [message ordering, per-client ordering]. The connection limits the
 * queue's length. Confined to the shard's event loop.
 *
 * <p>A publish waits until the wills of the client's earlier connections are published and all nodes know its earlier
 * subscriptions. A SUBSCRIBE or UNSUBSCRIBE waits for earlier publishes, and for the retained
 * messages of an earlier SUBSCRIBE with the same filter.
 *
 * <p>A publish is dispatched when its session's bucket has numbered it (QoS 2 of a persistent session), its topic's
 * bucket has stored it (RETAIN), and the lanes and the {@link BroadcastThrottle} have capacity.
 * {@link PublishResponses} acknowledges it when every bucket has confirmed it.
 */
public final class PublishPipeline implements PublishHandler, Publication.Owner { // [MQTT-4.6.0-5..6]

    private static final Violation TENANT_QUOTA = Violation.retryable("the tenant has reached its quota");

    private final SessionHandle session;
    private final Publisher connection;
    private final PublishResponses responses;
    private final ShardStatus status;
    private final ShardClock clock;
    private final TimerWheel wheel;
    private final ClientConnection wire;
    private final Admission admission;
    private final ShardLimits limits;
    private final Lanes lanes;
    private final FanOut fanOut;
    private final SparkplugCertificates certificates;
    private final PendingWills wills;
    private final ArrayDeque<QueuedPacket> waiting = new ArrayDeque<>(0);
    /** Created when a retained message is queued behind other packets, and cleared when the queue is empty. */
    private @Nullable PipelinedRetainedWrites ahead;

    private @Nullable DeduplicationWatermarks numbers;

    /** The SUBSCRIBEs, UNSUBSCRIBEs and steps of {@link #holdBackAll} that are queued or running. */
    private int requests;
    /** The steps that publishes wait for, or null if there are none. */
    private @Nullable OrderingBarrier before;

    /** Null unless retained messages are being sent for a SUBSCRIBE. */
    private @Nullable RetainedOrder retainedOrder;

    /** Null until the first publish is dispatched. */
    private @Nullable MixedQosOrder qosOrder;

    /** Whether SUBSCRIBEs and UNSUBSCRIBEs also wait for these steps. */
    private boolean alone;

    /** Whether wills of the client's earlier connections are still being published. */
    private boolean behindWills;

    /** Guards {@link #run} against reentrant calls from a publish that it starts. */
    private boolean starting;

    private boolean channelled;

    /** Whether the first queued publish waits for the client's earlier broadcasts, or for its Sparkplug birth. */
    private boolean throttled;

    /** Whether the connection has closed while its tenant's rate delayed a publish. */
    private boolean overRate;

    /** The temporary rejection after which this publisher reconnects and resends all unacknowledged messages, or null. */
    private @Nullable Violation awaitingResend;

    public PublishPipeline(
            SessionHandle session,
            Publisher connection,
            ShardClock clock,
            TimerWheel wheel,
            ShardStatus status,
            ClientConnection wire,
            Admission admission,
            ShardLimits limits,
            Lanes lanes,
            FanOut fanOut,
            SparkplugCertificates certificates,
            PendingWills wills) {
        this.session = session;
        this.connection = connection;
        this.status = status;
        this.responses = new PublishResponses(session, connection, clock, status, wire);
        this.clock = clock;
        this.wheel = wheel;
        this.wire = wire;
        this.admission = admission;
        this.limits = limits;
        this.lanes = lanes;
        this.fanOut = fanOut;
        this.certificates = certificates;
        this.wills = wills;
    }

    /**
     * Starts a SUBSCRIBE or UNSUBSCRIBE once all earlier publishes have been dispatched.
     *
     * @param followsRetained whether an incomplete SUBSCRIBE has one of its filters
     */
    public void request(Runnable begin, BooleanSupplier followsRetained) {
        QueuedPacket.Request request = new QueuedPacket.Request(begin, followsRetained);
        if (waiting.isEmpty() && !blocks(request)) {
            begin.run();
        } else {
            requests++;
            add(request);
        }
    }

    /**
     * Holds back later publishes until a step that the client started before them is complete [per-client ordering].
     *
     * @param millisMax the longest that they wait
     * @return the callback that completes the step. It must not run from within a call of the connection
     */
    public Runnable holdBack(int millisMax) {
        OrderingBarrier present = before == null ? new OrderingBarrier(clock, wheel, this::allActive) : before;
        before = present;
        return present.begin(millisMax);
    }

    /** Like {@link #holdBack}, but only for publishes on subscribed topics, and for requests with the same filter. */
    public Runnable holdBackForRetained(int millisMax, Predicate<String> subscribed) {
        if (retainedOrder == null) {
            retainedOrder = new RetainedOrder(new OrderingBarrier(clock, wheel, this::retainedSent), subscribed);
        }
        return retainedOrder.barrier.begin(millisMax);
    }

    private void retainedSent() {
        retainedOrder = null;
        resume();
    }

    /** Like {@link #holdBack}, but also holds back SUBSCRIBEs and UNSUBSCRIBEs. */
    public Runnable holdBackAll() {
        Runnable step = holdBack(OrderingBarrier.BUCKETS_MILLIS_MAX);
        alone = true;
        requests++;
        return () -> {
            alone = false;
            requests--;
            step.run();
            session.settle();
        };
    }

    /**
     * Holds back publishes until the wills of the client's earlier connections are published. After
     * {@link OrderingBarrier#WILLS_MILLIS_MAX} a publish waits only for a will of its own topic that is not dispatched
     * yet [message ordering].
     */
    public void holdBackForWills() {
        if (!wills.isComing(session.clientId())) {
            return;
        }
        behindWills = true;
        Runnable step = holdBack(OrderingBarrier.WILLS_MILLIS_MAX);
        wills.precede(session.clientId(), () -> {
            behindWills = false;
            step.run();
        });
    }

    private void allActive() {
        before = null;
        resume();
    }

    private void resume() {
        if (!waiting.isEmpty()) {
            clock.nowMillis();
            session.settle();
        }
    }

    /** Counts a PUBLISH packet that is about to be passed to the connection. */
    public void arrived() {
        responses.arrived(1);
    }

    /** Counts PUBLISH packets that were not decoded. */
    public void discarded(int count) {
        responses.arrived(count);
        responses.ended(PublishOutcome.DROPPED_CONNECTION_CLOSED, count);
    }

    @Override
    public void notPublished(PublishOutcome outcome) {
        responses.ended(outcome, 1);
    }

    /** Queues a publish; the next {@link #run} may start it. */
    @Override
    public void publish(long token, Message message, int packetId) {
        publishDelayed(token, message, packetId, -1);
    }

    @Override
    public void publishDelayed(long token, Message message, int packetId, int delaySeconds) {
        Publication publication = admit(token, message, packetId, delaySeconds);
        publication.startedMicros = message.qos() == QoS.AT_MOST_ONCE ? 0 : clock.monotonicMicros();
        responses.expect(publication);
        add(publication);
        if (packetId != 0 && publication.refused == null && publication.violation == null) {
            publication.numbering = true;
            session.lane()
                    .submit(new Command.ReceiveQos2(session.clientId(), session.epoch(), packetId), true, publication);
        }
    }

    private Publication admit(long token, Message message, int packetId, int delaySeconds) {
        boolean resendable = message.qos() != QoS.AT_MOST_ONCE;
        if (awaitingResend != null && resendable) { // [MQTT-4.6.0-6] it would overtake the rejected message
            return Admission.reject(session, this, message, token, packetId, awaitingResend);
        }
        Publication publication = admission.admit(wire.source(), session, this, message, token, packetId, delaySeconds);
        Violation violation = publication.violation;
        if (violation != null && violation.isRetryable() && resendable && responses.reconnectsToRetry()) {
            awaitingResend = violation;
        } else if (publication.refused == QuotaReason.TENANT && resendable && responses.reconnectsToRetry()) {
            awaitingResend = TENANT_QUOTA;
        }
        return publication;
    }

    @Override
    public @Nullable WillRejection validateWill(String clientId, Message will) {
        // A bridge's will is its own state notification, and a refusal would stop the bridge.
        Violation violation = wire.isInternal() ? null : admission.validateWill(clientId, session.name(), will);
        return violation == null
                ? null
                : new WillRejection(violation.detail(), violation.disconnectsV3(), violation.isRetryable());
    }

    /**
     * Starts the publishes and requests that are no longer blocked. Must not be called from within a call of the
     * connection, since a message may be delivered immediately to its own publisher.
     */
    public void run() {
        if (starting) {
            return;
        }
        starting = true;
        QueuedPacket next = waiting.peek();
        while (next != null
                && (next instanceof Publication publication
                        ? start(publication)
                        : begin((QueuedPacket.Request) next))) {
            next = waiting.peek();
        }
        starting = false;
        if (ahead != null && before == null && retainedOrder == null && !behindWills) {
            ahead.go();
        }
    }

    private void add(QueuedPacket turn) {
        if (ahead == null
                && !waiting.isEmpty()
                && turn instanceof Publication publication
                && publication.message.retain()) {
            ahead = new PipelinedRetainedWrites(fanOut::retain, waiting);
        }
        waiting.add(turn);
        if (ahead != null) {
            ahead.added(turn);
        }
    }

    private void remove(QueuedPacket first) {
        waiting.remove();
        if (waiting.isEmpty()) {
            ahead = null;
        } else if (ahead != null) {
            ahead.removed(first);
        }
    }

    private boolean blocks(QueuedPacket.Request request) {
        if (before != null && request.followsRetained().getAsBoolean()) {
            before.await();
            return true;
        }
        // [MQTT-3.8.4-4] A live copy that arrived during the SUBSCRIBE would replace the retained one.
        return alone
                || (qosOrder != null && qosOrder.hasUnconfirmedRetained())
                || (retainedOrder != null && retainedOrder.blocks(request));
    }

    private boolean begin(QueuedPacket.Request request) {
        if (blocks(request)) {
            return false;
        }
        remove(request);
        requests--;
        request.begin().run();
        return true;
    }

    /** Starts the publish at the head of the queue. Returns false if it has to wait. */
    private boolean start(Publication publication) {
        if (before != null) { // [per-client ordering]
            before.await();
            return false;
        }
        if (publication.numbering || publication.retaining || throttled) {
            return false;
        }
        if (retainedOrder != null && retainedOrder.blocks(publication)) {
            return false;
        }
        if (behindWills && wills.blocks(session, publication.message.topic())) {
            return false;
        }
        if (publication.sparkplugMetrics == null && publication.violation == null && !findBirth(publication)) {
            return false;
        }
        if (publication.uncharged != null && !charge(publication, publication.uncharged)) {
            return false;
        }
        if (publication.refused == null && publication.awaitsRetaining()) {
            fanOut.retain(publication);
            return false;
        }
        boolean noSubscribers = publication.refused != null || publication.returned || publication.violation != null;
        if (publication.isDelayed() && !noSubscribers) {
            remove(publication);
            storeDelayed(publication);
            return true;
        }
        if (noSubscribers) {
            remove(publication);
            finished(publication);
            return true;
        }
        return dispatch(publication);
    }

    /** Sends the publish at the head of the queue to its receivers. Returns false if it has to wait. */
    private boolean dispatch(Publication publication) {
        if (qosOrder == null) {
            qosOrder = new MixedQosOrder(fanOut, session);
        }
        MixedQosOrder order = qosOrder;
        if (order.blocks(publication.message)) {
            return false;
        }
        BackPressureSource blocked = fanOut.blocked(publication.message);
        if (blocked != null) {
            connection.pause(blocked);
            return false;
        }
        if (fanOut.throttles(publication)) {
            // Reading continues up to the limit of pending publishes, so that pings and acknowledgements arrive.
            throttled = true;
            fanOut.whenUnthrottled(publication, this::unthrottled);
            return false;
        }
        remove(publication);
        noteNumber(publication);
        certificates.store(publication);
        admission.births.record(session, publication.message);
        BackPressureSource congested = fanOut.startCounted(publication, clock.lastMillis());
        channelled |= publication.channelled;
        order.dispatched(publication);
        if (congested != null) {
            connection.pause(congested);
        }
        return true;
    }

    /** Resolves the aliases of the Sparkplug message at the head of the queue. Returns false if it has to wait. */
    private boolean findBirth(Publication publication) {
        SparkplugMetrics cached = admission.births.cached(session, publication.message);
        if (cached != null) {
            admission.declare(publication, cached);
            return true;
        }
        throttled = true;
        admission.births.read(session, publication.message, stored -> {
            admission.declare(publication, stored);
            unthrottled();
        });
        return false;
    }

    private void unthrottled() {
        throttled = false;
        clock.nowMillis();
        session.settle();
    }

    /** Applies the tenant's rates. Returns false if the publish has to wait. */
    private boolean charge(Publication publication, LocalTenant tenant) {
        BackPressureSource throttle = overRate ? null : tenant.tryPublish(publication.message);
        if (throttle != null && session.isOpen()) {
            connection.pause(throttle);
            return false;
        }
        // A closed connection must not keep its successor waiting, and its later publishes must not overtake this one.
        overRate |= throttle != null;
        if (overRate) {
            publication.refused = QuotaReason.TENANT;
        }
        publication.uncharged = null;
        return true;
    }

    /** Stores a delayed message in the client's own bucket, whose confirmation completes the publish. */
    private void storeDelayed(Publication publication) {
        DeduplicationId origin = publication.origin;
        if (origin != null) {
            watermarks().sent(origin.number(), lanes.partitionOfClient(session.clientId()));
        }
        ClientName client = session.name();
        Command store = new DelayedCommand.Store(
                new DelayedMessage(
                        session.clientId(),
                        status.encodeSender(client.identity(), limits.sessionSettings()),
                        client.remoteAddress(),
                        publication.message),
                publication.delaySeconds,
                limits.sessionSettings().extensions().delayed().partitionMessagesMax(),
                origin);
        publication.outstanding++;
        publication.matched++; // the subscribers are not known yet, so 0x10 would be a guess
        session.lane()
                .submit(
                        store,
                        true,
                        result -> publication.confirmed(
                                result instanceof Result.QuotaExceeded exceeded ? exceeded.quotaReason() : null));
        BackPressureSource congested = session.lane().congestion();
        if (congested != null) {
            connection.pause(congested);
        }
    }

    private DeduplicationWatermarks watermarks() {
        if (numbers == null) {
            numbers = new DeduplicationWatermarks(lanes, wheel, session.clientId(), session.incarnation());
        }
        return numbers;
    }

    private void noteNumber(Publication publication) {
        DeduplicationId origin = publication.origin;
        if (origin == null) {
            return;
        }
        DeduplicationWatermarks known = watermarks();
        if (publication.deferrable) {
            known.includeDeferrals();
        }
        known.sent(origin.number(), fanOut.partitions(publication.message.topic()));
        if (publication.message.retain()) {
            known.sent(origin.number(), lanes.partitionOfTopic(publication.message.topic()));
        }
    }

    @Override
    public SinkInput sinkInput(Publication publication) {
        ClientName client = session.name();
        return new SinkInput(
                publication.message,
                publication.publisher,
                client.identity(),
                client.remoteAddress(),
                List.of(),
                Objects.requireNonNullElse(publication.sparkplugMetrics, SparkplugMetrics.NONE));
    }

    @Override
    public Iterator<QueuedPacket> waitingFrom(Publication first) {
        return waiting.iterator();
    }

    @Override
    public boolean awaitsOutcomes() {
        return wire.awaitsOutcomes();
    }

    @Override
    public void sentTo(Publication publication, int partition) {
        DeduplicationId origin = publication.origin;
        if (origin != null && numbers != null) {
            numbers.sent(origin.number(), partition);
        }
    }

    @Override
    public void numbered(Publication publication, Result.Qos2Received number) {
        publication.origin = DeduplicationId.ofClient(
                session.clientId(), session.incarnation(), number.number(), number.floor()); // [MQTT-4.3.3-10]
        publication.resent = number.repeated();
        clock.nowMillis();
        session.settle();
    }

    @Override
    public OnRejection onRetainedRejection(Publication publication) {
        if (publication.message.qos() == QoS.AT_MOST_ONCE && !wire.source().isApi()) {
            return OnRejection.DELETE_OLD;
        }
        return !publication.deferrable && connection.continuesWithoutRetaining()
                ? OnRejection.DELETE_OLD_AT_RETAINED_LIMIT
                : OnRejection.KEEP_OLD;
    }

    @Override
    public void retained(Publication publication) {
        Tracer tracer = session.tracer();
        if (tracer != null) {
            tracer.retained(session.clientId(), publication.message, publication.refused);
        }
        boolean full = publication.refused == QuotaReason.RETAINED_BYTES
                || publication.refused == QuotaReason.RETAINED_MESSAGES;
        if (full && connection.continuesWithoutRetaining()) {
            publication.clearRejection();
            session.drops().report(Cause.RETAINED_FULL, wire.source(), session.clientId(), publication.message);
        }
        clock.nowMillis();
        session.settle();
    }

    @Override
    public void appended(Publication publication, Result.Appended appended) {
        Tracer tracer = session.tracer();
        if (tracer != null) {
            tracer.stored(session.clientId(), publication.message, appended.matched(), appended.refused());
        }
        fanOut.sendHints(publication, appended);
    }

    @Override
    public void finished(Publication publication) {
        if (qosOrder != null) {
            qosOrder.finished(publication);
        }
        responses.finished(publication);
    }

    @Override
    public void completedAtQos0(ReasonCode reason, String detail) {
        wire.completedAtQos0(reason, detail);
    }

    @Override
    public void fenced(Publication publication) {
        dropWaiting();
        session.fenced();
    }

    @Override
    public void release(int packetId) {
        Command release = new Command.ReleaseQos2(session.clientId(), session.epoch(), packetId);
        session.lane().submit(release, true, result -> {
            if (result instanceof Result.Qos2Released released) {
                if (numbers != null) {
                    numbers.raise(released.floor(), clock.nowMillis());
                }
                connection.released(packetId, released.found());
            } else {
                session.superseded();
            }
        });
    }

    /** Sends the final deduplication watermarks after the connection has closed. */
    public void close() {
        if (numbers != null) {
            numbers.close();
        }
    }

    /**
     * Drops all queued publishes without acknowledging them. They must not overtake the one that a bucket rejected
     * [message ordering].
     */
    private void dropWaiting() {
        for (QueuedPacket turn : waiting) {
            if (turn instanceof Publication publication) {
                responses.discard(publication, PublishOutcome.DROPPED_CONNECTION_CLOSED);
            } else {
                requests--;
            }
        }
        waiting.clear();
        ahead = null;
    }

    /** Returns whether any publish of this connection was sent through a channel. */
    public boolean isChannelled() {
        return channelled;
    }

    /** Returns whether all publishes and requests are complete. */
    public boolean isIdle() {
        return requests == 0 && responses.isIdle();
    }
}
