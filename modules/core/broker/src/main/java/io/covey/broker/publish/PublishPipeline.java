package io.covey.broker.publish;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.retained.RetainedWrites;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.runtime.TimerWheel;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.Tracer;
import io.covey.broker.waiting.ConnectionBarriers;
import io.covey.broker.waiting.OrderingBarrier;
import io.covey.broker.waiting.PendingWills;
import io.covey.broker.waiting.PublishWait;
import io.covey.broker.waiting.WaitingPublish;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Derivation;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.PublishHandler;
import io.covey.connection.spi.PublishOutcome;
import io.covey.connection.spi.WillRejection;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.SparkplugMetrics;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one connection's PUBLISHes, SUBSCRIBEs and UNSUBSCRIBEs. They are dispatched in the order in which the
 * client sent them, and lanes keep that order [message ordering, per-client ordering]. The connection limits the
 * queue's length. {@link PublishPath} advances each publish, and {@link PublishResponses} acknowledges it. Confined to
 * the shard's event loop.
 */
public final class PublishPipeline implements PublishHandler, PublicationOwner { // [MQTT-4.6.0-5..6]
    private static final Violation TENANT_QUOTA = Violation.retryable("the tenant has reached its quota");
    private static final Violation DEAD_LETTERS_FULL =
            Violation.retryable("the dead letters of invalid messages are full");
    private static final Violation NO_MEMORY_FOR_LETTER =
            Violation.retryable("the memory of a node or a partition is full");
    private static final Violation WAS_INVALID = new Violation(
            ReasonCode.PAYLOAD_FORMAT_INVALID, "a validation rejected its first transmission", false, true);
    private static final Violation FOLLOWS_REJECTED = Violation.retryable("a quota has rejected an earlier message");

    /** Longer Topic Names are not cached, to keep idle connections small. The decoder has the same limit. */
    private static final int KEPT_TOPIC_CHARACTERS_MAX = 512;

    /** What all pipelines of a shard share. */
    public record Context(
            ShardClock clock,
            TimerWheel wheel,
            ShardStatus status,
            ShardLimits limits,
            Lanes lanes,
            Admission admission,
            PublishPath path,
            PendingWills wills) {}

    private final Context shard;
    private final SessionHandle session;
    private final Publisher connection;
    private final ClientConnection wire;
    private final PublishResponses responses;
    private final PacketQueue queue = new PacketQueue();

    /** Null while the client's packets wait for no earlier step. */
    private @Nullable ConnectionBarriers barriers;

    /** Null until a dispatched publish could be overtaken. */
    private @Nullable MixedQosOrder qosOrder;

    /** Null until the first numbered publish is dispatched. */
    private @Nullable DeduplicationWatermarks watermarks;

    /** The temporary rejection after which this publisher reconnects and resends all unacknowledged messages, or null. */
    private @Nullable Violation awaitingResend;

    /** The SUBSCRIBEs, UNSUBSCRIBEs and steps of {@link #holdBackAll} that are queued or running. */
    private int requests;

    /** Guards {@link #run} against reentrant calls from a publish that it starts. */
    private boolean running;

    // The topic of the previous retained message and its partition, since a device mostly updates the same topic.
    private @Nullable String retainedTopic;
    private int retainedPartition;

    private boolean usedChannels;

    /** Null unless the client is resending messages. */
    private @Nullable ResentUpdates resends;

    /** Null until the first message of a REST request. */
    private @Nullable String requestPublisher;

    /** Whether the connection has closed while its tenant's rate delayed a publish. */
    private boolean closedOverRate;

    public PublishPipeline(Context shard, SessionHandle session, Publisher connection, ClientConnection wire) {
        this.shard = shard;
        this.session = session;
        this.connection = connection;
        this.wire = wire;
        this.responses = new PublishResponses(session, connection, shard.clock, shard.status, wire);
    }

    // The client's packets.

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

    @Override
    public void resending(long token, Message message) {
        resends = resends == null ? new ResentUpdates() : resends;
        connection.countResentTopics(resends.add(token, message));
    }

    /** Queues a publish; the next {@link #run} may start it. */
    @Override
    public void publish(long token, Message message, int packetId) {
        publishDelayed(token, message, packetId, -1);
    }

    @Override
    public void publishDelayed(long token, Message message, int packetId, int delaySeconds) {
        add(token, message, packetId, delaySeconds, false);
    }

    @Override
    public boolean keepsDenied() {
        return shard.status.hasFormat(FormatVersion.DENIED_LETTERS)
                && !session.credential().subject().isEmpty();
    }

    @Override
    public void publishDenied(long token, Message message, int packetId, int delaySeconds) {
        add(token, message, packetId, delaySeconds, true);
    }

    @Override
    public boolean keepsDeniedWill(String topic, QoS qos, boolean retain) {
        // The will has the credentials of the CONNECT, which may allow more than those of a re-authentication.
        String subject = session.firstCredential().subject();
        String scoped = Namespace.containing(session.clientId()).topic(topic);
        Message will = new Message(scoped, new byte[0], qos, retain, Properties.EMPTY, 0, Message.NEVER);
        return shard.status.hasFormat(FormatVersion.DENIED_LETTERS)
                && !subject.isEmpty()
                && !shard.admission.authorizer().mayPublish(session.clientId(), subject, will);
    }

    private void add(long token, Message message, int packetId, int delaySeconds, boolean denied) {
        boolean resendable = message.qos() != QoS.AT_MOST_ONCE;
        Publication publication;
        if (resendable && awaitingResend != null) { // [MQTT-4.6.0-6] it would overtake the resend
            publication = Admission.reject(wire.source(), session, this, message, token, packetId, awaitingResend);
        } else if (denied) {
            publication =
                    shard.admission.admitDenied(wire.source(), session, this, message, token, packetId, delaySeconds);
        } else {
            publication = shard.admission.admit(wire.source(), session, this, message, token, packetId, delaySeconds);
        }
        boolean dup = resends != null && !resends.endsAt(token);
        if (resendable) {
            publication.startedMicros = shard.clock.monotonicMicros();
            if (resends != null && !dup) {
                connection.countResentTopics(-resends.bytes());
                resends = null;
            }
            if (publication.violation != null || publication.refused == QuotaReason.TENANT) {
                notAdmitted(publication);
            }
        }
        responses.expect(publication);
        queue.add(publication);
        if (packetId != 0
                && publication.refused == null
                && (publication.violation == null || responses.keeps(publication))) {
            number(
                    publication,
                    shard.status.hasFormat(FormatVersion.UNCERTAIN_QOS_2)
                            ? Command.ReceiveQos2.Content.of(message, dup)
                            : null);
        }
    }

    private void notAdmitted(Publication publication) {
        if (responses.keeps(publication)) {
            shard.admission.admitDeadLetter(publication);
        }
        Violation rejection =
                publication.violation == null || publication.refused != null ? TENANT_QUOTA : publication.violation;
        if (awaitingResend == null && rejection.isRetryable() && responses.reconnectsToRetry()) {
            awaitingResend = rejection;
        }
    }

    /** Has the session's bucket assign the deduplication number of a QoS 2 publish. */
    private void number(Publication publication, Command.ReceiveQos2.@Nullable Content content) {
        Runnable resume = publication.suspend();
        publication.wait = PublishWait.QOS_2_NUMBER;
        boolean replaced = resends != null && resends.contains(publication.message.topic());
        boolean denied = Violation.DENIED.equals(publication.violation);
        Command receive = new Command.ReceiveQos2(
                session.clientId(),
                session.epoch(),
                publication.packetId,
                publication.violation != null && !denied,
                denied,
                content);
        session.lane().submit(receive, true, result -> {
            if (result instanceof Result.Qos2Received known && known.number() == Result.PendingPubrel.IMPORTED) {
                publication.dropAsDuplicate(); // [MQTT-4.3.3-10]
                resume.run();
            } else if (result instanceof Result.Qos2Received number) {
                publication.origin = DeduplicationId.ofClient(
                        session.clientId(), session.incarnation(), number.number(), number.floor()); // [MQTT-4.3.3-10]
                publication.resent = number.repeated();
                publication.retainsAgain = replaced && number.repeated();
                if (number.denied() && (publication.violation == null || responses.keeps(publication))) {
                    publication.violation = Violation.DENIED; // [exactly once] only that queue knows the first attempt
                } else if (number.invalid() && publication.violation == null) {
                    // [exactly once] It may be a dead letter already. A valid first attempt clears no violation,
                    // because
                    // the client can reuse the Packet Identifier for another message.
                    publication.violation = WAS_INVALID;
                }
                resume.run();
            } else {
                dropQueued();
                session.fenced();
            }
        });
    }

    /** Drops all queued publishes without acknowledging them, so that none overtakes one that a bucket has fenced. */
    private void dropQueued() {
        for (QueuedPacket packet : queue.clear()) {
            if (packet instanceof Publication publication) {
                responses.discard(publication, PublishOutcome.DROPPED_CONNECTION_CLOSED);
            } else {
                requests--;
            }
        }
    }

    @Override
    public void release(int packetId) {
        Command release = new Command.ReleaseQos2(session.clientId(), session.epoch(), packetId);
        session.lane().submit(release, true, result -> {
            if (result instanceof Result.Qos2Released released) {
                if (watermarks != null) {
                    watermarks.raise(released.floor(), shard.clock.nowMillis());
                }
                connection.released(packetId, released.found());
            } else {
                session.superseded();
            }
        });
    }

    @Override
    public @Nullable WillRejection validateWill(String clientId, Message will) {
        // A bridge's will is its own state notification, and a refusal would stop the bridge.
        Violation violation = wire.isInternal() ? null : shard.admission.validateWill(clientId, session.name(), will);
        return violation == null
                ? null
                : new WillRejection(violation.detail(), violation.disconnectsV3(), violation.isRetryable());
    }

    /**
     * Starts a SUBSCRIBE or UNSUBSCRIBE once all earlier publishes have been dispatched.
     *
     * @param followsRetained whether an incomplete SUBSCRIBE has one of its filters
     */
    public void request(Runnable begin, BooleanSupplier followsRetained) {
        QueuedPacket.Request request = new QueuedPacket.Request(begin, followsRetained);
        if (queue.first() == null && waitOf(request) == null) {
            begin.run();
        } else {
            requests++;
            queue.add(request);
        }
    }

    // The steps that later packets wait for. A returned callback must not run from within a call of the connection.

    /** Holds back later publishes until the returned callback runs [per-client ordering]. */
    public Runnable holdBack(PublishWait reason) {
        return holdBack(reason, OrderingBarrier.NO_TIMEOUT);
    }

    /** Like {@link #holdBack(PublishWait)}, but for at most this long. */
    public Runnable holdBack(PublishWait reason, int millisMax) {
        return barriers().holdPublishes(reason, millisMax);
    }

    /** Like {@link #holdBack(PublishWait)}, but only for publishes on subscribed topics, and for requests with the same filter. */
    public Runnable holdBackForRetained(Predicate<String> subscribed) {
        return barriers().holdForRetained(subscribed);
    }

    /** Like {@link #holdBack(PublishWait)}, but also holds back SUBSCRIBEs and UNSUBSCRIBEs. */
    public Runnable holdBackAll() {
        Runnable step = barriers().holdAll();
        requests++;
        return () -> {
            requests--;
            step.run();
            session.settle();
        };
    }

    /** Holds back publishes until the wills of the client's earlier connections are published. */
    public void holdBackForWills() {
        if (shard.wills.isComing(session.clientId())) {
            barriers().holdForWills();
        }
    }

    /**
     * Drops the unacknowledged packets of a closed connection that wait for a retried will, because the client's next
     * connection waits for them. Returns whether that has made the pipeline idle.
     */
    public boolean dropBehindRetriedWill() {
        if (barriers == null || running || !barriers.awaitsRetriedWill()) {
            return false;
        }
        dropQueued();
        return isIdle();
    }

    private ConnectionBarriers barriers() {
        if (barriers == null) {
            barriers = new ConnectionBarriers(session, shard.clock, shard.wheel, shard.wills, this::barrierLifted);
        }
        return barriers;
    }

    private void barrierLifted() {
        forgetEmptyBarriers();
        if (queue.first() != null) {
            resume();
        }
    }

    private void forgetEmptyBarriers() {
        barriers = barriers == null || barriers.isEmpty() ? null : barriers;
    }

    // The queue.

    /**
     * Starts the publishes and requests that need not wait any longer. Must not be called from within a call of the
     * connection, since a message may be delivered immediately to its own publisher.
     */
    public void run() {
        QueuedPacket next = running ? null : queue.first();
        if (next == null) {
            return;
        }
        running = true;
        while (next != null
                && (next instanceof Publication publication
                        ? shard.path.advance(publication)
                        : begin((QueuedPacket.Request) next))) {
            next = queue.first();
        }
        running = false;
        if (next != null) {
            forgetEmptyBarriers();
            if (barriers == null) {
                queue.retainAhead(shard.path);
            }
        }
    }

    private @Nullable PublishWait waitOf(QueuedPacket.Request request) {
        PublishWait wait = barriers == null ? null : barriers.waitOfRequest(request, request.followsRetained());
        // [MQTT-3.8.4-4] A live copy that arrived during the SUBSCRIBE would replace the retained one.
        return wait == null && qosOrder != null && qosOrder.hasUnconfirmedRetained() ? PublishWait.CONFIRMATION : wait;
    }

    private boolean begin(QueuedPacket.Request request) {
        if (waitOf(request) != null) {
            return false;
        }
        queue.removeFirst();
        requests--;
        request.begin().run();
        return true;
    }

    /** Returns the oldest publish that is not complete and why it waits, or null. */
    public @Nullable WaitingPublish waiting() {
        Publication first = qosOrder == null ? null : qosOrder.oldestUnconfirmed();
        PublishWait wait = PublishWait.CONFIRMATION;
        if (first == null) {
            first = responses.oldestAwaitingShards();
            wait = PublishWait.SUBSCRIBER_NODE;
        }
        if (first == null) {
            first = queue.publications().findFirst().orElse(null);
            wait = queue.first() instanceof QueuedPacket.Request request
                    ? waitOf(request)
                    : first == null ? null : first.wait;
        }
        return first == null || wait == null
                ? null
                : WaitingPublish.of(first.message, wait, null, shard.clock.nowMillis());
    }

    // The owner's part in the stages of PublishPath.

    @Override
    public @Nullable PublishWait order(Publication publication) {
        PublishWait wait = barriers == null ? null : barriers.waitOfPublish(publication, publication.message.topic());
        TenantAdmission.Terms tenancy = publication.tenancy;
        return wait == null && tenancy != null && tenancy.uncharged ? charge(publication, tenancy) : wait;
    }

    private @Nullable PublishWait charge(Publication publication, TenantAdmission.Terms tenancy) {
        BackPressureSource throttle = closedOverRate ? null : tenancy.tenant.tryPublish(publication.message);
        if (throttle != null && session.isOpen()) {
            connection.pause(throttle);
            return PublishWait.TENANT_RATE;
        }
        // A closed connection must not keep its successor waiting, and its later publishes must not overtake this one.
        closedOverRate |= throttle != null;
        if (closedOverRate) {
            publication.refused = QuotaReason.TENANT;
        }
        tenancy.uncharged = false;
        return null;
    }

    @Override
    public OnRejection onRetainedRejection(Publication publication) {
        if (publication.message.qos() == QoS.AT_MOST_ONCE && !publication.source.isApi()) {
            return OnRejection.DELETE_OLD;
        }
        return !publication.isDeferrable() && connection.continuesWithoutRetaining()
                ? OnRejection.DELETE_OLD_AT_RETAINED_LIMIT
                : OnRejection.KEEP_OLD;
    }

    @Override
    public int retainedPartition(String topic, RetainedWrites writes) {
        if (!topic.equals(retainedTopic)) {
            retainedPartition = writes.partitionOf(topic);
            retainedTopic = topic.length() <= KEPT_TOPIC_CHARACTERS_MAX ? topic : null;
        }
        return retainedPartition;
    }

    @Override
    public void retained(Publication publication, @Nullable QuotaReason rejection) {
        Tracer tracer = session.tracer();
        if (tracer != null) {
            tracer.retained(session.clientId(), publication.message, rejection);
        }
        if (rejection != null) {
            boolean full = rejection == QuotaReason.RETAINED_BYTES || rejection == QuotaReason.RETAINED_MESSAGES;
            if (full && connection.continuesWithoutRetaining()) {
                session.drops().report(Cause.RETAINED_FULL, wire.source(), session.clientId(), publication.message);
            } else {
                publication.refused = rejection;
            }
        }
        resume();
    }

    @Override
    public @Nullable PublishWait beforeDispatch(Publication publication) {
        return qosOrder != null && qosOrder.blocks(publication.message) ? PublishWait.QOS_ORDER : null;
    }

    @Override
    public void pause(BackPressureSource full) {
        connection.pause(full);
    }

    @Override
    public void resume() {
        shard.clock.nowMillis();
        session.settle();
    }

    @Override
    public void dequeue(Publication publication) {
        queue.removeFirst();
        if (publication.violation != null) {
            storeDeadLetter(publication, publication.violation);
        } else if (publication.isDelayed()) {
            storeDelayed(publication);
        } else if (publication.origin != null && publication.isAccepted()) {
            watermarks().dispatched(publication);
        }
    }

    @Override
    public String requestPublisher(String proposal) {
        requestPublisher = requestPublisher == null ? proposal : requestPublisher;
        return requestPublisher;
    }

    /** Stores a delayed message in the bucket of its publisher, whose confirmation completes the publish. */
    private void storeDelayed(Publication publication) {
        if (!publication.isAccepted()) {
            return;
        }
        DeduplicationId origin = publication.origin;
        int partition = shard.lanes.partitionOfClient(publication.publisher);
        if (origin != null) {
            watermarks().sent(origin.number(), partition);
        }
        ClientName client = session.name();
        SessionSettings settings = shard.limits.sessionSettings();
        Command store = new DelayedCommand.Store(
                new DelayedMessage(
                        publication.publisher,
                        shard.status.encodeSender(client.identity(), settings),
                        client.remoteAddress(),
                        publication.message,
                        session.credential().subject()),
                publication.delaySeconds,
                settings.extensions().delayed().partitionMessagesMax(),
                origin);
        publication.addDestination(); // the subscribers are not known yet, so 0x10 would be a guess
        Lane lane = shard.lanes.lane(partition);
        lane.submit(
                store,
                true,
                result -> publication.confirmed(
                        result instanceof Result.QuotaExceeded exceeded ? exceeded.quotaReason() : null));
        BackPressureSource congested = lane.congestion();
        if (congested != null) {
            connection.pause(congested);
        }
    }

    /** Keeps an invalid or denied message that will be acknowledged. */
    private void storeDeadLetter(Publication publication, Violation violation) {
        DeduplicationId origin = publication.origin;
        if (publication.refused != null && responses.keeps(publication)) {
            publication.violation = null; // its publisher learns of the quota, and resends it
            return;
        }
        if (!responses.keeps(publication) || (origin == null && publication.packetId != 0)) {
            return; // the format version may have risen since its admission
        }
        boolean denied = violation.equals(Violation.DENIED);
        DeclarationCommand.AppendDeadLetter append =
                denied ? deniedLetter(publication) : invalidLetter(publication, violation);
        int partition = shard.lanes.partitionOfClient(append.queue());
        if (origin != null) {
            watermarks().invalid(origin.number(), shard.lanes.partitionOfClient(session.clientId()), partition);
        }
        publication.addStep();
        // After a rejection, later messages would be delivered without an acknowledgement, and again with each resend.
        Runnable decided = holdBack(PublishWait.CONFIRMATION);
        Lane lane = shard.lanes.lane(partition);
        lane.submit(append, true, result -> {
            Violation outcome = result instanceof Result.Done ? Violation.STORED : DEAD_LETTERS_FULL;
            outcome = denied ? settleDenial(publication, result) : outcome;
            publication.violation = outcome;
            if (!outcome.isSettled()) {
                rejectSuccessors(publication, null);
            }
            publication.confirmed(null); // [durable before ack]
            decided.run();
        });
        BackPressureSource congested = lane.congestion();
        if (congested != null) {
            connection.pause(congested);
        }
    }

    private DeclarationCommand.AppendDeadLetter invalidLetter(Publication invalid, Violation violation) {
        SinkInput input = sinkInput(invalid);
        MessageLetter letter = new MessageLetter(
                violation.detail(),
                input.message(),
                input.clientId(),
                input.identity(),
                input.peerAddress(),
                input.sparkplugMetrics());
        DeduplicationId origin = invalid.origin;
        return new DeclarationCommand.AppendDeadLetter(
                MessageLetter.INVALID_QUEUE,
                letter.encode(QoS.AT_LEAST_ONCE, Message.NEVER),
                origin == null ? null : origin.derive(Derivation.STORED_AS_INVALID),
                shard.admission.deadLetterLimit(invalid));
    }

    private DeclarationCommand.AppendDeadLetter deniedLetter(Publication denied) {
        SinkInput input = sinkInput(denied);
        Message message = input.message();
        if (denied.isDelayed()) { // a replay does not publish it before its time
            message = new DelayedMessage("", "", "", message)
                    .publishedAt(message.publishedAtMillis() + 1_000L * denied.delaySeconds)
                    .message();
        }
        String reason =
                Violation.DENIED.detail() + (denied.resent ? "; an earlier transmission may have been delivered" : "");
        return shard.admission.deniedLetter(
                denied,
                new MessageLetter(
                        reason,
                        message,
                        input.clientId(),
                        input.identity(),
                        input.peerAddress(),
                        SparkplugMetrics.NONE,
                        session.credential().subject()));
    }

    /**
     * Drops a denied message beyond its user's share. Its client would resend it first after each reconnect, and so never
     * publish anything else [MQTT311-3.3.5-2].
     */
    private Violation settleDenial(Publication denied, Result stored) {
        if (stored instanceof Result.QuotaExceeded exceeded) {
            if (exceeded.quotaReason() != QuotaReason.QUEUE) {
                return NO_MEMORY_FOR_LETTER;
            }
            session.drops().report(Cause.DENIED_LETTERS_FULL, wire.source(), session.clientId(), denied.message);
        }
        return Violation.DENIAL_SETTLED;
    }

    private DeduplicationWatermarks watermarks() {
        if (watermarks == null) {
            watermarks = new DeduplicationWatermarks(
                    shard.lanes, shard.path.fanOut, shard.wheel, session.clientId(), session.incarnation());
        }
        return watermarks;
    }

    @Override
    public void dispatched(Publication publication, @Nullable BackPressureSource congested) {
        if (MixedQosOrder.canBeOvertaken(publication)) {
            qosOrder = qosOrder == null ? new MixedQosOrder(shard.path.fanOut, session) : qosOrder;
            qosOrder.dispatched(publication);
        }
        if (congested != null) {
            connection.pause(congested);
        }
    }

    @Override
    public void sentTo(Publication publication, int partition) {
        DeduplicationId origin = publication.origin;
        if (origin != null && watermarks != null) {
            watermarks.sent(origin.number(), partition);
        }
    }

    @Override
    public void appended(Publication publication, Result.Appended appended) {
        Tracer tracer = session.tracer();
        if (tracer != null) {
            tracer.stored(session.clientId(), publication.message, appended.matched(), appended.refused());
        }
        shard.path.fanOut.sendHints(publication, appended);
    }

    @Override
    public void finished(Publication publication) {
        usedChannels |= publication.channelled;
        if (qosOrder != null) {
            qosOrder.finished(publication);
        }
        if (publication.refused != null) {
            rejectSuccessors(publication, publication.refused);
            if (publication.refused == QuotaReason.QUEUE) {
                shard.admission.rejectedByQueue(publication);
            }
        }
        responses.finished(publication);
    }

    @Override
    public boolean acknowledges() {
        return true;
    }

    @Override
    public void shardsConfirmed(Publication publication) {
        shard.clock.nowMillis();
        responses.shardsConfirmed(publication);
    }

    /**
     * Rejects the queued messages that the publisher will resend after this rejected one. Buckets would drop those resends
     * as duplicates, so this message would follow them, and replace their retained values [MQTT-4.6.0-6].
     *
     * @param reason null if the dead letters are full
     */
    private void rejectSuccessors(Publication rejected, @Nullable QuotaReason reason) {
        if (rejected.message.qos() == QoS.AT_MOST_ONCE
                || !responses.reconnectsToRetry()
                || FOLLOWS_REJECTED.equals(awaitingResend)) {
            return;
        }
        awaitingResend = FOLLOWS_REJECTED;
        queue.publications()
                .filter(later -> later.message.qos() != QoS.AT_MOST_ONCE)
                .forEach(later -> {
                    if (later.isAccepted() && reason != null) {
                        later.refused = reason;
                    } else if (later.isAccepted() || responses.keeps(later)) {
                        later.violation = FOLLOWS_REJECTED;
                    }
                });
    }

    @Override
    public Stream<Publication> queued() {
        return queue.publications();
    }

    @Override
    public SinkInput sinkInput(Publication publication) {
        ClientName client = session.name();
        SinkInput.Declarations birth = publication.hook(SinkInput.Declarations.class);
        return new SinkInput(
                publication.message,
                publication.publisher,
                client.identity(),
                client.remoteAddress(),
                List.of(),
                birth == null ? SparkplugMetrics.NONE : birth.sparkplugMetrics());
    }

    @Override
    public long selectedRetainedMillis(String topic) {
        return wire.selectedRetainedMillis(topic);
    }

    @Override
    public boolean awaitsOutcomes() {
        return wire.awaitsOutcomes();
    }

    @Override
    public void completedAtQos0(ReasonCode reason, String detail) {
        wire.completedAtQos0(reason, detail);
    }

    /** Sends the final deduplication watermarks after the connection has closed. */
    public void close() {
        if (watermarks != null) {
            watermarks.close();
        }
    }

    /** Returns whether any finished publish of this connection was sent through a channel. */
    public boolean isChannelled() {
        return usedChannels;
    }

    /** Returns whether all publishes and requests are complete, apart from the confirmations of channels. */
    public boolean isIdle() {
        return requests == 0 && responses.isIdle();
    }
}
