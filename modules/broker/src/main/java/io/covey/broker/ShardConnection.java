package io.covey.broker;

import io.covey.bucket.Result;
import io.covey.connection.Connection;
import io.covey.connection.ConnectionSnapshot;
import io.covey.connection.DisconnectInfo;
import io.covey.connection.OpenRequest;
import io.covey.connection.Permissions;
import io.covey.connection.SessionSettings;
import io.covey.connection.SharedDeliveryCallback;
import io.covey.connection.SubscriptionChange;
import io.covey.protocol.ControlPacket;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.routing.Subscriber;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection as its shard sees it: whether it owns its client id, and its interface to the rest of the
 * shard. {@link Connection} implements the protocol. Confined to the shard's event loop.
 *
 * <table><caption>Phases</caption>
 * <tr><td>NEW</td><td>the client is not authenticated yet</td></tr>
 * <tr><td>OPENING</td><td>the bucket is opening the session, possibly after another shard has closed an earlier
 * connection</td></tr>
 * <tr><td>WAITING</td><td>the session is open, but an earlier connection of the client id must close first</td></tr>
 * <tr><td>OPEN</td><td>CONNACK has been sent, and this connection owns its client id</td></tr>
 * <tr><td>DRAINING</td><td>the connection has closed, and its publishes are being completed</td></tr>
 * <tr><td>REPORTING</td><td>the close is being reported to the bucket</td></tr>
 * <tr><td>OVER</td><td>nothing is left to do</td></tr></table>
 */
final class ShardConnection implements ClientInput, Subscriber {
    private final Shard shard;
    private final BrokerEvents events;
    private final WireOutput output;
    private final ClientEffects effects;
    private final Connection connection;
    private final PublishPipeline pipeline;
    private final TimerWheel.Timer tick = new TimerWheel.Timer(this::tick);
    private final ConnectionSubscriptions subscriptions;
    private final SharedMemberships memberships;
    private final SessionOpener opening;
    private final DeliveryProgress progress;

    private Phase phase = Phase.NEW;
    private String clientId = "";
    private boolean persistent;
    private boolean hasWill;
    private boolean isV5;
    private int receiveMaximum;
    private int partition;
    private long epoch = -1;
    private long incarnation;
    private boolean hintMissed;
    /** When this connection resumed an existing session. */
    private long continuedMillis = Long.MIN_VALUE;

    private @Nullable SessionQueue queue;
    private @Nullable ConnectionTeardown departure;

    private enum Phase {
        NEW,
        OPENING,
        WAITING,
        OPEN,
        DRAINING,
        REPORTING,
        OVER;

        private boolean isBeforeOpen() {
            return this == NEW || this == OPENING || this == WAITING;
        }
    }

    ShardConnection(Shard shard, ClientConnection wire) {
        this.shard = shard;
        this.events = wire.isOwn() ? new NoOpEvents() : shard.events;
        this.progress = new DeliveryProgress(shard);
        this.output = new WireOutput(this, wire, events, progress);
        this.pipeline = new PublishPipeline(this, shard);
        this.subscriptions = new ConnectionSubscriptions(this, shard, pipeline);
        this.memberships = new SharedMemberships(this, shard);
        long now = shard.nowMillis();
        this.effects = new ClientEffects(this, shard, output, subscriptions);
        // CONNACK must announce the limit that this connection's decoder enforces, even if it has just changed.
        SessionSettings current = shard.sessionSettings();
        SessionSettings settings =
                current.withPacketBytesMax(wire.packetBytesMax(current.packets().bytesMax()));
        this.connection = new Connection(
                output,
                pipeline,
                effects,
                wire.isInternal() ? settings.forInternalClient() : settings,
                shard.loop::uniqueLong,
                now);
        this.opening = new SessionOpener(this, shard, output, connection);
        wakeAt(connection.nextDeadlineMillis());
    }

    // Accessors for the rest of the shard.

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public boolean persistent() {
        return persistent;
    }

    int partition() {
        return partition;
    }

    Lane lane() {
        return shard.lanes.lane(partition);
    }

    long epoch() {
        return epoch;
    }

    SessionOpener opening() {
        return opening;
    }

    /** Returns the tracer, or null if this client is not traced. */
    @Nullable
    Tracer tracer() {
        Tracer tracer = shard.tracer;
        return tracer == null || !output.isTraced() ? null : tracer;
    }

    /** Returns the client's identity. */
    ClientName name() {
        return effects;
    }

    ClientEffects effects() {
        return effects;
    }

    /** Returns the receiver of this connection's events. */
    BrokerEvents events() {
        return events;
    }

    long incarnation() {
        return incarnation;
    }

    int receiveMaximum() {
        return receiveMaximum;
    }

    SharedMemberships memberships() {
        return memberships;
    }

    boolean isOpen() {
        return phase == Phase.OPEN;
    }

    /** Returns whether the connection has closed but still has publishes in flight. */
    boolean isDraining() {
        return phase == Phase.DRAINING;
    }

    /** Returns whether the connection has closed but its teardown is not complete. */
    boolean isEnding() {
        return phase == Phase.DRAINING || phase == Phase.REPORTING;
    }

    /**
     * Returns the next sequence number that a persistent session expects, or {@link Long#MAX_VALUE} for a transient
     * one.
     */
    long nextSequence() {
        return persistent ? connection.nextSequence() : Long.MAX_VALUE;
    }

    /** Returns whether the client is notified of a rejected publish. If not, it keeps the message and resends it. */
    boolean reportsRejections() {
        return isV5 && phase == Phase.OPEN;
    }

    /** Returns whether the client's socket is writable. */
    boolean canSendNow() {
        return output.isWritable();
    }

    /**
     * Returns whether a message would be sent immediately: the socket is writable and, above QoS 0, the window has
     * capacity.
     */
    boolean canSendNow(QoS qos) {
        return qos == QoS.AT_MOST_ONCE ? output.isWritable() : connection.canSendNow();
    }

    /** Counts a large message of this client in the node's memory for publishes in flight, or stops counting it. */
    void countInFlight(Message message, boolean inFlight) {
        byte[] payload = message.payload();
        if (Message.isLarge(payload)) {
            output.addPublishBytes(inFlight ? payload.length : -payload.length);
        }
    }

    // Network events.

    @Override
    public void packet(ControlPacket packet) {
        if (shard.mayServe()) {
            Tracer tracer = tracer();
            if (tracer != null && phase == Phase.OPEN) {
                tracer.packetReceived(effects, packet);
            }
            connection.packet(packet, shard.nowMillis());
            subscriptions.canSendNow(); // the packet may have been an acknowledgement
            settle();
        }
    }

    @Override
    public void violated(ProtocolViolation violation, @Nullable ProtocolVersion version) {
        if (shard.mayServe()) {
            connection.violated(violation, version, shard.nowMillis());
            settle();
        }
    }

    @Override
    public void writable(boolean writable) {
        if (!writable) {
            connection.writable(false, shard.nowMillis()); // may be called while the connection is sending
        } else if (shard.mayServe()) {
            connection.writable(true, shard.nowMillis());
            subscriptions.canSendNow();
            settle();
        }
    }

    @Override
    public void lost() {
        output.lost();
        if (shard.mayServe()) {
            connection.lost(shard.nowMillis());
            if (!connection.wantsSession() && shard.pendingTakeovers.withdraw(this)) {
                overtaken();
            }
            settle();
        }
        shard.forget(this);
        shard.wheel.clear(tick);
    }

    /** Starts the publishes from the last input. Call after each input to the connection. */
    void settle() {
        pipeline.run();
        drain();
    }

    private void tick() {
        if (shard.mayServe() && !output.isClosed()) {
            long now = shard.nowMillis();
            boolean opens = phase.isBeforeOpen();
            if (opens && now >= opening.untilMillis()) {
                shutDown(ReasonCode.SERVER_UNAVAILABLE);
                return;
            }
            connection.receiving(output.partialPacketBytes(), now);
            connection.tick(now);
            long next = connection.nextDeadlineMillis();
            wakeAt(Math.max(now + 1, opens ? Math.min(next, opening.untilMillis()) : next));
            settle();
        }
    }

    /** Schedules a check of the connection's timeouts no later than this time. */
    void wakeAt(long millis) {
        shard.wheel.shortlyBefore(tick, millis);
    }

    // Opening.

    /** Requests the session for a CONNECT that has passed all checks. */
    void open(OpenRequest request) {
        clientId = request.clientId();
        persistent = request.persistent();
        isV5 = request.connect().version().isV5();
        hasWill = request.will() != null;
        receiveMaximum = request.receiveMaximum();
        partition = shard.lanes.partitionOfClient(clientId);
        opening.begin(request);
    }

    /** Enters the OPENING phase. */
    void beginOpening() {
        phase = Phase.OPENING;
    }

    /** Enters the OVER phase, because the session was refused or the close has been reported. */
    void finish() {
        phase = Phase.OVER;
    }

    /** Closes this connection, because a later one with the same client id opened the session first. */
    void overtaken() {
        finish();
        connection.takenOver(shard.nowMillis());
        output.close();
    }

    /** Enters the WAITING phase: the session is open, and CONNACK waits until earlier connections have closed. */
    void beginWaiting(Result.SessionOpened opened) {
        phase = Phase.WAITING;
        persistent = persistent || opened.sessionPresent(); // a durable session stays durable until it ends
        epoch = opened.epoch();
        incarnation = opened.incarnation();
        queue = new SessionQueue(this, shard, connection, progress);
        shard.eventReports.opened(this, opened.sessionPresent());
    }

    /** Sends CONNACK, now that no earlier connection of the client id is left. */
    void proceed(Result.SessionOpened opened) {
        opening.endWaiting();
        if (phase != Phase.WAITING) {
            return;
        }
        if (opening.isKicked(epoch)) {
            leave().close(new DisconnectInfo(-1, true, -1), ReasonCode.SESSION_TAKEN_OVER, hasWill);
            return;
        }
        phase = Phase.OPEN;
        shard.eventReports.identify(this);
        progress.opened(shard.nowMillis());
        continuedMillis =
                opened.sessionPresent() ? shard.fanOut.notBeforeArrivedMillis(shard.nowMillis()) : Long.MIN_VALUE;
        if (persistent && !output.isClosed()) {
            subscriptions.present(opened.subscriptions());
            memberships.present(opened.subscriptions(), opened.shares());
        }
        if (shard.wills.isComing(clientId)) {
            pipeline.holdBackForWills();
        }
        connection.opened(opened, shard.nowMillis()); // even if the client has left, since it may have published
        if (hintMissed && phase == Phase.OPEN) {
            queue().fetch(connection.nextSequence());
        }
        settle();
    }

    /**
     * Handles a takeover request: closes this connection if its epoch is at most the given one. The close is reported
     * to the bucket, since the later connection may be waiting for it. If this connection is itself still waiting for
     * earlier ones, it reports only after they have closed.
     */
    void kicked(long upToEpoch) {
        opening.kicked(upToEpoch);
        if (!opening.isKicked(epoch)) {
            return;
        }
        if (phase == Phase.OPEN) {
            shutDown(ReasonCode.SESSION_TAKEN_OVER); // [MQTT-3.1.4-3]
        } else if (phase == Phase.WAITING) {
            connection.takenOver(shard.nowMillis());
            output.close();
        }
    }

    /** Records a hint that arrived before the connection was open, so that the message is fetched later. */
    void hintMissed() {
        hintMissed = true;
    }

    // Publishing.

    /** Acknowledges a completed publish. */
    void published(long token, ReasonCode reason) {
        if (phase == Phase.OPEN) {
            connection.published(token, reason, shard.lastMillis());
        }
        settle();
    }

    /** Completes a PUBREL after the bucket has released the Packet Identifier, or did not find it. */
    void released(int packetId, boolean found) {
        if (phase == Phase.OPEN) {
            connection.released(packetId, found, shard.lastMillis());
            settle();
        }
    }

    /** Stops reading from the client, because a lane or channel is overloaded. */
    void pause(BackPressureSource congestion) {
        if (output.pause()) {
            congestion.resumeLater(this);
        }
    }

    /** Resumes reading, because the lane or channel has capacity again. */
    void resume() {
        output.resume();
        if (shard.mayServe()) {
            shard.nowMillis();
            settle();
        }
    }

    // Subscribing.

    ConnectionSubscriptions subscriptions() {
        return subscriptions;
    }

    void subscribed(int packetId, List<ReasonCode> reasons) {
        connection.subscribed(packetId, reasons, shard.lastMillis());
        settle();
    }

    void unsubscribed(int packetId, List<ReasonCode> reasons) {
        connection.unsubscribed(packetId, reasons, shard.lastMillis());
        settle();
    }

    /** Changes a subscription at an operator's request. The callback does not run if the connection closes first. */
    void change(SubscriptionChange change, Consumer<ReasonCode> done) {
        connection.change(change, done);
        settle();
    }

    // Delivering.

    /**
     * Returns whether an earlier connection of the session may already have sent this message. While a session moves to
     * this shard, a QoS 0 message may reach both shards, and the client must not receive it twice [MQTT-4.3.1-1].
     */
    boolean mayHaveHad(Message message) {
        return message.publishedAtMillis() < continuedMillis;
    }

    /** Sends a message that is not in the session's queue. */
    void deliver(Delivery delivery, long nowMillis) {
        if (phase == Phase.OPEN) {
            subscriptions.delivered(delivery.message());
            connection.deliver(delivery, nowMillis);
        }
    }

    /** Sends a retained message that was read for a new subscription and is not in the session's queue. */
    void deliverRetained(Delivery delivery) {
        if (phase == Phase.OPEN) {
            subscriptions.sent(delivery.message());
            connection.deliver(delivery, shard.nowMillis());
        }
    }

    /**
     * Sends a Shared Subscription message that is not in the session's queue. Returns false if there is no capacity.
     */
    boolean deliverShared(SharedDeliveryCallback receipt, Delivery delivery, long nowMillis) {
        return phase == Phase.OPEN && connection.deliverShared(receipt, delivery, nowMillis);
    }

    /** Sends a message that a group's bucket has lent. Returns false if the connection has closed. */
    boolean deliverOffered(SharedDeliveryCallback receipt, Delivery delivery, long nowMillis) {
        return phase == Phase.OPEN && connection.deliverOffered(receipt, delivery, nowMillis);
    }

    long clientPacketBytesMax() {
        return connection.clientPacketBytesMax();
    }

    boolean acceptsSize(Message message) {
        return phase == Phase.OPEN && connection.acceptsSize(message);
    }

    boolean isSlowMember(long nowMillis) {
        return connection.isSlowMember(nowMillis);
    }

    boolean hasWaitingShared() {
        return connection.hasWaitingShared();
    }

    List<SharedDeliveryCallback> takeDelayedShared(long nowMillis) {
        return connection.takeDelayedShared(nowMillis);
    }

    /** Returns whether a Shared Subscription message would be sent immediately. */
    boolean canSendSharedNow() {
        return phase == Phase.OPEN && connection.canSendNow();
    }

    /** Handles a hint: a message that the bucket handed out to this connection, forwarded by the publisher's shard. */
    void hinted(long sequence, Delivery delivery) {
        if (phase == Phase.OPEN) {
            subscriptions.delivered(delivery.message());
            connection.hinted(sequence, delivery, shard.nowMillis());
        } else if (phase == Phase.WAITING) {
            hintMissed = true;
        }
    }

    /** Returns the session's queue. The session must be open. */
    SessionQueue queue() {
        return Objects.requireNonNull(queue, "the session is not open");
    }

    // Closing.

    /** Starts the teardown after the connection has closed. */
    void ended(DisconnectInfo end) {
        if (phase == Phase.OPEN) {
            leave().close(end, connection.closeReason(), hasWill); // [MQTT311-3.1.2-12]
        }
    }

    /** Handles a command that the bucket rejected because another connection owns the session. */
    void fenced() {
        superseded();
        drain();
    }

    /** Closes this connection without reporting to the bucket, because another connection owns the session. */
    void superseded() {
        if (phase == Phase.OPEN || phase == Phase.WAITING) {
            leave();
            connection.takenOver(shard.nowMillis());
            output.close();
            settle();
        }
    }

    private ConnectionTeardown leave() {
        ConnectionTeardown leaving = new ConnectionTeardown(this, shard, pipeline);
        departure = leaving;
        phase = Phase.DRAINING;
        progress.moved();
        leaving.begin();
        return leaving;
    }

    /**
     * Removes and returns the Shared Subscription messages that the client has not completed, for redelivery to other
     * members.
     */
    List<SharedDeliveryCallback> takeUncompletedShared() {
        return connection.takeUncompletedShared();
    }

    /** Reports the close once all publishes are complete. */
    void drain() {
        ConnectionTeardown leaving = departure;
        if (leaving == null || phase != Phase.DRAINING || !leaving.isComplete()) {
            return;
        }
        phase = Phase.REPORTING;
        leaving.complete();
    }

    /** Closes the connection for this reason. */
    void shutDown(ReasonCode reason) {
        if (shard.pendingTakeovers.withdraw(this)) {
            phase = Phase.OVER;
        }
        connection.shutDown(reason, shard.nowMillis());
        output.close();
        settle();
    }

    /**
     * Closes the connection without reporting to the bucket, because the incarnation is over [lease required to serve].
     */
    void abandon() {
        phase = Phase.OVER;
        progress.moved();
        connection.abandon();
        output.close();
        shard.wheel.clear(tick);
    }

    /** Returns the client's permissions, or null while its session is not open. */
    @Nullable
    Permissions permissions() {
        return phase == Phase.OPEN ? connection.permissions() : null;
    }

    /** Returns a snapshot for the management API, or null while the session is not open. */
    @Nullable
    LiveConnection live() {
        ConnectionSnapshot view = connection.view();
        if (view == null || phase != Phase.OPEN) {
            return null;
        }
        List<Subscription> own = persistent ? List.of() : shard.subscriptions.subscriptions(this);
        return new LiveConnection(
                view,
                output.listener(),
                output.remoteAddress(),
                own,
                effects.drops(),
                progress.sentAtMillis(),
                progress.stuck());
    }
}
