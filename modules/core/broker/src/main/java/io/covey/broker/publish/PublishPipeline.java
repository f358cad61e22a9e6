package io.covey.broker.publish;

import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.runtime.TimerWheel;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.DropReason;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.PublishHandler;
import io.covey.connection.spi.WillRejection;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one connection's PUBLISHes, SUBSCRIBEs and UNSUBSCRIBEs. They are dispatched in the order in which the
 * client sent them, and lanes keep that order [message ordering, per-client ordering]. The connection limits the
 * queue's length. Confined to the shard's event loop.
 *
 * <p>A publish waits until the wills of the client's earlier connections are published and all nodes know its earlier
 * subscriptions. A SUBSCRIBE or UNSUBSCRIBE waits for earlier publishes, but not for other requests.
 *
 * <p>A publish is dispatched when its session's bucket has numbered it (QoS 2 of a persistent session), its topic's
 * bucket has stored it (RETAIN), and the lanes have capacity. It is acknowledged when every bucket has confirmed it and
 * the node still holds its lease [durable before ack].
 */
public final class PublishPipeline implements PublishHandler, Publication.Owner { // [MQTT-4.6.0-5..6]
    private static final int RAISE_FLOORS_MILLIS = 1_000;

    private final Publisher connection;
    private final ShardClock clock;
    private final TimerWheel wheel;
    private final ShardStatus status;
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

    /** Null until the first QoS 2 publish is released. */
    private TimerWheel.@Nullable Timer floors;

    private @Nullable DeduplicationWatermarks numbers;
    private int inFlight;
    /** The steps that publishes wait for, or null if there are none. */
    private @Nullable OrderingBarrier before;

    /** Whether SUBSCRIBEs and UNSUBSCRIBEs also wait for these steps. */
    private boolean alone;

    /** Whether wills of the client's earlier connections are still being published. */
    private boolean behindWills;

    /** Guards {@link #run} against reentrant calls from a publish that it starts. */
    private boolean starting;

    private boolean channelled;

    /** The temporary rejection after which this publisher reconnects and resends all unacknowledged messages, or null. */
    private @Nullable Violation awaitingResend;

    public PublishPipeline(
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
        this.connection = connection;
        this.clock = clock;
        this.wheel = wheel;
        this.status = status;
        this.wire = wire;
        this.admission = admission;
        this.limits = limits;
        this.lanes = lanes;
        this.fanOut = fanOut;
        this.certificates = certificates;
        this.wills = wills;
    }

    /** Starts a SUBSCRIBE or UNSUBSCRIBE once all earlier publishes have been dispatched. */
    public void request(Runnable begin) {
        if (waiting.isEmpty() && !alone) {
            begin.run();
        } else {
            inFlight++;
            add(new QueuedPacket.Request(begin));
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

    /** Like {@link #holdBack}, but also holds back SUBSCRIBEs and UNSUBSCRIBEs. */
    public Runnable holdBackAll() {
        Runnable step = holdBack(OrderingBarrier.BUCKETS_MILLIS_MAX);
        alone = true;
        inFlight++;
        return () -> {
            alone = false;
            inFlight--;
            step.run();
            connection.settle();
        };
    }

    /**
     * Holds back publishes until the wills of the client's earlier connections are published. After
     * {@link OrderingBarrier#WILLS_MILLIS_MAX} a publish waits only for a will of its own topic that is not dispatched
     * yet [message ordering].
     */
    public void holdBackForWills() {
        if (!wills.isComing(connection.clientId())) {
            return;
        }
        behindWills = true;
        Runnable step = holdBack(OrderingBarrier.WILLS_MILLIS_MAX);
        wills.precede(connection.clientId(), () -> {
            behindWills = false;
            step.run();
        });
    }

    private void allActive() {
        before = null;
        if (!waiting.isEmpty()) {
            clock.nowMillis();
            connection.settle();
        }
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
        connection.countInFlight(message, true);
        inFlight++;
        add(publication);
        if (packetId != 0 && publication.refused == null && publication.violation == null) {
            publication.numbering = true;
            connection
                    .lane()
                    .submit(
                            new Command.ReceiveQos2(connection.clientId(), connection.epoch(), packetId),
                            true,
                            publication);
        }
    }

    private Publication admit(long token, Message message, int packetId, int delaySeconds) {
        boolean resendable = message.qos() != QoS.AT_MOST_ONCE;
        if (awaitingResend != null && resendable) { // [MQTT-4.6.0-6] it would overtake the rejected message
            return Admission.reject(connection, this, message, token, packetId, awaitingResend);
        }
        Publication publication =
                admission.admit(wire.source(), connection, this, message, token, packetId, delaySeconds);
        Violation violation = publication.violation;
        if (violation != null && violation.isRetryable() && resendable && reconnectsToRetry()) {
            awaitingResend = violation;
        }
        return publication;
    }

    /**
     * Returns whether a temporary rejection ends the connection instead of reaching the message's sender. MQTT 3 has no
     * reason codes, and a bridge withholds them so that its remote broker keeps the message.
     */
    private boolean reconnectsToRetry() {
        return wire.source() == MessageSource.BRIDGE || connection.name().version() != ProtocolVersion.V5;
    }

    @Override
    public @Nullable WillRejection validateWill(String clientId, Message will) {
        // A bridge's will is its own state notification, and a refusal would stop the bridge.
        Violation violation = wire.isInternal() ? null : admission.validateWill(clientId, connection.name(), will);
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
        if (ahead != null && before == null && !behindWills) {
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

    private boolean begin(QueuedPacket.Request request) {
        if (alone) {
            return false;
        }
        remove(request);
        inFlight--;
        request.begin().run();
        return true;
    }

    /** Starts the publish at the head of the queue. Returns false if it has to wait. */
    private boolean start(Publication publication) {
        if (before != null) { // [per-client ordering]
            before.await();
            return false;
        }
        if (publication.numbering || publication.retaining) {
            return false;
        }
        if (behindWills && wills.blocks(connection, publication.message.topic())) {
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
        BackPressureSource blocked = noSubscribers ? null : fanOut.blocked(publication.message);
        if (blocked != null) {
            connection.pause(blocked);
            return false;
        }
        remove(publication);
        if (noSubscribers) {
            finished(publication);
            return true;
        }
        noteNumber(publication);
        certificates.store(publication);
        BackPressureSource congested = fanOut.start(publication, clock.lastMillis());
        channelled |= publication.channelled;
        if (congested != null) {
            connection.pause(congested);
        }
        return true;
    }

    /** Stores a delayed message in the client's own bucket, whose confirmation completes the publish. */
    private void storeDelayed(Publication publication) {
        DeduplicationId origin = publication.origin;
        if (origin != null) {
            watermarks().sent(origin.number(), lanes.partitionOfClient(connection.clientId()));
        }
        ClientName client = connection.name();
        Command store = new DelayedCommand.Store(
                new DelayedMessage(
                        connection.clientId(), client.userName(), client.remoteAddress(), publication.message),
                publication.delaySeconds,
                limits.sessionSettings().extensions().delayed().partitionMessagesMax(),
                origin);
        publication.outstanding++;
        publication.matched++; // the subscribers are not known yet, so 0x10 would be a guess
        connection
                .lane()
                .submit(
                        store,
                        true,
                        result -> publication.confirmed(
                                result instanceof Result.QuotaExceeded exceeded ? exceeded.quotaReason() : null));
        BackPressureSource congested = connection.lane().congestion();
        if (congested != null) {
            connection.pause(congested);
        }
    }

    private DeduplicationWatermarks watermarks() {
        if (numbers == null) {
            numbers = new DeduplicationWatermarks(lanes, connection.clientId(), connection.incarnation());
        }
        return numbers;
    }

    private void noteNumber(Publication publication) {
        DeduplicationId origin = publication.origin;
        if (origin == null) {
            return;
        }
        DeduplicationWatermarks known = watermarks();
        known.sent(origin.number(), fanOut.partitions(publication.message.topic()));
        if (publication.message.retain()) {
            known.sent(origin.number(), lanes.partitionOfTopic(publication.message.topic()));
        }
    }

    @Override
    public SinkInput validationInput(Publication publication) {
        ClientName client = connection.name();
        return new SinkInput(
                publication.message, publication.publisher, client.verifiedUser(), client.remoteAddress(), List.of());
    }

    @Override
    public SinkInput sinkInput(Publication publication) {
        ClientName client = connection.name();
        return new SinkInput(
                publication.message, publication.publisher, client.userName(), client.remoteAddress(), List.of());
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
                connection.clientId(), connection.incarnation(), number.number(), number.floor()); // [MQTT-4.3.3-10]
        publication.resent = number.repeated();
        clock.nowMillis();
        run();
    }

    @Override
    public void retained(Publication publication) {
        Tracer tracer = connection.tracer();
        if (tracer != null) {
            tracer.retained(connection.clientId(), publication.message, publication.refused);
        }
        clock.nowMillis();
        run();
    }

    @Override
    public void appended(Publication publication, Result.Appended appended) {
        Tracer tracer = connection.tracer();
        if (tracer != null) {
            tracer.stored(connection.clientId(), publication.message, appended.matched(), appended.refused());
        }
        fanOut.sendHints(publication, appended);
    }

    @Override
    public void finished(Publication publication) {
        boolean rejected = publication.refused != null || publication.violation != null;
        ReasonCode rejection =
                publication.violation == null ? ReasonCode.QUOTA_EXCEEDED : publication.violation.reason();
        if (rejected && publication.packetId != 0 && reachesSender(rejection)) {
            // [exactly once] After a rejection the client may reuse the Packet Identifier, so the bucket releases it
            // first. A client that is not notified resends this message, and the bucket must then assign the same
            // number, so that buckets that already have the message drop it. An invalid message has a number if an
            // earlier transmission passed the validations of that time.
            connection
                    .lane()
                    .submit(
                            new Command.ReleaseQos2(connection.clientId(), connection.epoch(), publication.packetId),
                            true,
                            released -> answer(publication, rejection));
            return;
        }
        if (rejected) {
            answer(publication, rejection);
        } else {
            // Buckets report no matches for a duplicate, so 0x10 could deny a delivery of the first transmission.
            boolean unmatched = publication.matched == 0 && !publication.resent; // [MQTT 5.0, 3.5.2.1]
            if (unmatched && !publication.returned) {
                connection.unrouted(publication.message);
            }
            answer(publication, unmatched ? ReasonCode.NO_MATCHING_SUBSCRIBERS : ReasonCode.SUCCESS);
        }
    }

    private boolean reachesSender(ReasonCode rejection) {
        return connection.reportsRejections() && !(rejection == ReasonCode.QUOTA_EXCEEDED && reconnectsToRetry());
    }

    private void answer(Publication publication, ReasonCode reason) {
        QuotaReason refused = publication.refused;
        if (publication.message.qos() == QoS.AT_MOST_ONCE) {
            if (refused != null) {
                connection.events().dropped(DropReason.of(refused), 1);
            } else if (publication.violation != null) {
                connection.events().dropped(DropReason.INVALID, 1);
            }
        } else {
            long nowMicros = clock.monotonicMicros();
            if (!status.mayAct()) {
                // [lease required to serve] The node that confirmed may not belong to the cluster any more.
                return;
            }
            if (reason.isError()) {
                connection.events().publishRefused(reason, refused);
            } else {
                connection.events().publishAcknowledged(nowMicros - publication.startedMicros);
            }
        }
        Tracer tracer = connection.tracer();
        if (tracer != null) {
            tracer.done(connection.name(), publication.message, reason);
        }
        connection.countInFlight(publication.message, false);
        inFlight--;
        if (publication.violation == null) {
            connection.published(publication.token, reason);
        } else {
            reject(publication, publication.violation);
        }
    }

    @Override
    public void completedAtQos0(ReasonCode reason, String detail) {
        wire.completedAtQos0(reason, detail);
    }

    private void reject(Publication publication, Violation violation) {
        if (connection.name().version() == ProtocolVersion.V5 || violation.disconnectsV3()) {
            connection.explainRejection(publication.token, violation.detail());
            connection.published(publication.token, violation.reason());
            return;
        }
        if (publication.message.qos() != QoS.AT_MOST_ONCE) {
            connection.events().dropped(DropReason.INVALID, 1);
        }
        connection.published(publication.token, ReasonCode.SUCCESS); // MQTT 3 has no negative acknowledgement
    }

    @Override
    public void fenced(Publication publication) {
        dropWaiting();
        connection.fenced();
    }

    @Override
    public void release(int packetId) {
        Command release = new Command.ReleaseQos2(connection.clientId(), connection.epoch(), packetId);
        connection.lane().submit(release, true, result -> {
            if (result instanceof Result.Qos2Released released) {
                if (numbers != null) {
                    numbers.raise(released.floor());
                    floors = floors == null ? new TimerWheel.Timer(this::raiseFloors) : floors;
                    wheel.atLatest(floors, clock.nowMillis() + RAISE_FLOORS_MILLIS);
                }
                connection.released(packetId, released.found());
            } else {
                connection.superseded();
            }
        });
    }

    private void raiseFloors() {
        if (numbers != null) {
            numbers.flush();
        }
    }

    /** Sends the final deduplication watermarks after the connection has closed. */
    public void close() {
        raiseFloors();
        if (floors != null) {
            wheel.clear(floors);
        }
    }

    /**
     * Drops all queued publishes without acknowledging them. They must not overtake the one that a bucket rejected
     * [message ordering].
     */
    private void dropWaiting() {
        for (QueuedPacket turn : waiting) {
            if (turn instanceof Publication publication) {
                connection.countInFlight(publication.message, false);
            }
        }
        inFlight -= waiting.size();
        waiting.clear();
        ahead = null;
    }

    /** Returns whether any publish of this connection was sent through a channel. */
    public boolean isChannelled() {
        return channelled;
    }

    /** Returns whether all publishes and requests are complete. */
    public boolean isIdle() {
        return inFlight == 0;
    }
}
