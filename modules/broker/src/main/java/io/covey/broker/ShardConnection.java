package io.covey.broker;

import io.covey.bucket.Result;
import io.covey.connection.Connection;
import io.covey.connection.ConnectionView;
import io.covey.connection.EndOfConnection;
import io.covey.connection.OpenRequest;
import io.covey.connection.Permissions;
import io.covey.connection.SessionSettings;
import io.covey.connection.SharedReceipt;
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
 * One client's connection as its shard sees it: whether it is the connection of its client id, and what the rest of the shard wants of it. The
 * dialogue with the client is {@link Connection}'s. Owned by the shard's loop.
 *
 * <table><caption>Phases</caption>
 * <tr><td>NEW</td><td>the client has not been accepted yet</td></tr>
 * <tr><td>OPENING</td><td>the bucket is asked to open the session; perhaps an earlier connection at another shard has to end first</td></tr>
 * <tr><td>WAITING</td><td>the session is open, and an earlier connection of the client id in this shard has to end first</td></tr>
 * <tr><td>OPEN</td><td>CONNACK is sent: this is the connection of its client id</td></tr>
 * <tr><td>DRAINING</td><td>the connection has ended, and the publishes that came before that are being completed</td></tr>
 * <tr><td>REPORTING</td><td>the bucket is being told of the end</td></tr>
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
    /** When this connection took over a session that an earlier one had begun. */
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
        SessionSettings settings = shard.sessionSettings();
        this.connection = new Connection(
                output,
                pipeline,
                effects,
                wire.isOfCluster() ? settings.ofCluster() : settings,
                shard.loop::uniqueLong,
                now);
        this.opening = new SessionOpener(this, shard, output, connection);
        wakeAt(connection.nextDeadlineMillis());
    }

    // Questions of the rest of the shard.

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

    /** Who follows what happens here for an operator, or null. */
    @Nullable
    Tracer tracer() {
        Tracer tracer = shard.tracer;
        return tracer == null || !output.isTraced() ? null : tracer;
    }

    /** Who the client is. */
    ClientName name() {
        return effects;
    }

    /** Counts what happens to this connection. */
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

    /** Whether the connection has ended and its publishes are not all complete. */
    boolean isDraining() {
        return phase == Phase.DRAINING;
    }

    /** Whether the connection has ended and something is left to do. */
    boolean isEnding() {
        return phase == Phase.DRAINING || phase == Phase.REPORTING;
    }

    /** The sequence of the next message that a persistent session expects from its queue; a transient one expects none. */
    long nextSequence() {
        return persistent ? connection.nextSequence() : Long.MAX_VALUE;
    }

    /** Whether the client learns that a publish is refused. A client that does not learn it keeps the message. */
    boolean tellsRefusals() {
        return isV5 && phase == Phase.OPEN;
    }

    /** Whether the client reads what is sent. */
    boolean takesMore() {
        return output.isWritable();
    }

    /** Whether a message would leave at once: the client reads, and above QoS 0 it has acknowledged enough. */
    boolean takesMore(QoS qos) {
        return qos == QoS.AT_MOST_ONCE ? output.isWritable() : connection.takesMore();
    }

    /** Counts a large message of this client in the node's memory for publishes in flight, or stops counting it. */
    void countInFlight(Message message, boolean inFlight) {
        byte[] payload = message.payload();
        if (Message.isLarge(payload)) {
            output.addPublishBytes(inFlight ? payload.length : -payload.length);
        }
    }

    // From the wire.

    @Override
    public void packet(ControlPacket packet) {
        if (shard.mayServe()) {
            Tracer tracer = tracer();
            if (tracer != null && phase == Phase.OPEN) {
                tracer.heard(effects, packet);
            }
            connection.packet(packet, shard.nowMillis());
            subscriptions.takesMore(); // the packet may have been an acknowledgement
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
            connection.writable(false, shard.nowMillis()); // may be called while the connection sends
        } else if (shard.mayServe()) {
            connection.writable(true, shard.nowMillis());
            subscriptions.takesMore();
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

    /** Starts the publishes that the last input has brought. To be called after each input of the connection. */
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
            connection.tick(now);
            long next = connection.nextDeadlineMillis();
            wakeAt(Math.max(now + 1, opens ? Math.min(next, opening.untilMillis()) : next));
            settle();
        }
    }

    /** Has the connection check its time limits at this time at the latest. */
    void wakeAt(long millis) {
        shard.wheel.shortlyBefore(tick, millis);
    }

    // Opening.

    /** The CONNECT has passed all checks: asks for the session. */
    void open(OpenRequest request) {
        clientId = request.clientId();
        persistent = request.persistent();
        isV5 = request.connect().version().isV5();
        hasWill = request.will() != null;
        receiveMaximum = request.receiveMaximum();
        partition = shard.lanes.partitionOfClient(clientId);
        opening.begin(request);
    }

    /** The bucket is being asked for the session. */
    void beginOpening() {
        phase = Phase.OPENING;
    }

    /** Nothing is left to do: the session was refused, or the end is reported. */
    void finish() {
        phase = Phase.OVER;
    }

    /** A later connection of the client id has got the session first. */
    void overtaken() {
        finish();
        connection.takenOver(shard.nowMillis());
        output.close();
    }

    /** The session is open; CONNACK waits until the earlier connection of the client id is gone. */
    void beginWaiting(Result.Opened opened) {
        phase = Phase.WAITING;
        persistent = persistent || opened.sessionPresent(); // a durable session stays so until it ends
        epoch = opened.epoch();
        incarnation = opened.incarnation();
        queue = new SessionQueue(this, shard, connection, progress);
    }

    /** No earlier connection of the client id is left: sends CONNACK. */
    void proceed(Result.Opened opened) {
        opening.endWaiting();
        if (phase != Phase.WAITING) {
            return;
        }
        if (opening.isKicked(epoch)) {
            leave().close(new EndOfConnection(-1, true, -1), hasWill);
            return;
        }
        phase = Phase.OPEN;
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
        connection.opened(opened, shard.nowMillis()); // also where the client has gone: it may have published before
        if (hintMissed && phase == Phase.OPEN) {
            queue().fetch(connection.nextSequence());
        }
        settle();
    }

    /**
     * A later connection wants the session: closes this one if its epoch is that low. The bucket hears of the end, because the later connection may
     * wait for it. While this connection still waits for earlier ones itself, it reports nothing before they are gone.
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

    /** A message of the queue came before the connection could take it: the connection asks the bucket for it later. */
    void hintMissed() {
        hintMissed = true;
    }

    // Publishing.

    /** A publish is complete. */
    void published(long token, ReasonCode reason) {
        if (phase == Phase.OPEN) {
            connection.published(token, reason, shard.lastMillis());
        }
        settle();
    }

    /** The bucket has forgotten a Packet Identifier of QoS 2, or did not know it. */
    void released(int packetId, boolean found) {
        if (phase == Phase.OPEN) {
            connection.released(packetId, found, shard.lastMillis());
            settle();
        }
    }

    /** Stops reading from the client, because a lane or channel has too much to do. */
    void pause(BackPressureSource congestion) {
        if (output.pause()) {
            congestion.resumeLater(this);
        }
    }

    /** The lane or channel has room again. */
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

    /** Changes a subscription for an operator, who hears the outcome unless the connection ends before. */
    void change(SubscriptionChange change, Consumer<ReasonCode> done) {
        connection.change(change, done);
        settle();
    }

    // Delivering.

    /**
     * Whether an earlier connection of the session may have sent this message already. While a session moves to this shard, a message of QoS 0 may
     * go to both shards, and the client must not get it twice [MQTT-4.3.1-1].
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

    /** Sends a message of a Shared Subscription that is not in the session's queue; false when there is no room for it. */
    boolean deliverShared(SharedReceipt receipt, Delivery delivery, long nowMillis) {
        return phase == Phase.OPEN && connection.deliverShared(receipt, delivery, nowMillis);
    }

    /** Sends a message that a group's bucket has lent; false when the connection is over. */
    boolean deliverLent(SharedReceipt receipt, Delivery delivery, long nowMillis) {
        return phase == Phase.OPEN && connection.deliverLent(receipt, delivery, nowMillis);
    }

    /** Whether a message of a Shared Subscription would leave at once. */
    boolean takesMoreShared() {
        return phase == Phase.OPEN && connection.takesMore();
    }

    /** The publisher's shard has sent a message that the bucket handed out to this connection. */
    void hinted(long sequence, Delivery delivery) {
        if (phase == Phase.OPEN) {
            subscriptions.delivered(delivery.message());
            connection.hinted(sequence, delivery, shard.nowMillis());
        } else if (phase == Phase.WAITING) {
            hintMissed = true;
        }
    }

    /** The session's queue; only once the session is open. */
    SessionQueue queue() {
        return Objects.requireNonNull(queue, "the session is open");
    }

    // Ending.

    /** The connection is over. */
    void ended(EndOfConnection end) {
        if (phase == Phase.OPEN) {
            leave().close(end, hasWill); // [MQTT311-3.1.2-12]
        }
    }

    /** The bucket has refused a command, because the session belongs to another connection. */
    void fenced() {
        superseded();
        drain();
    }

    /** The session belongs to another connection: closes this one without a report. */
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

    /** Takes the messages of Shared Subscriptions that the client has not completed, so that other members get them. */
    List<SharedReceipt> takeUncompletedShared() {
        return connection.takeUncompletedShared();
    }

    /** Reports the end once all publishes are complete. */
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

    /** Closes the connection without a report, because the incarnation is over [serves while it belongs]. */
    void abandon() {
        phase = Phase.OVER;
        progress.moved();
        connection.abandon();
        output.close();
        shard.wheel.clear(tick);
    }

    /** What the client may do, or null while its session is not open. */
    @Nullable
    Permissions permissions() {
        return phase == Phase.OPEN ? connection.permissions() : null;
    }

    /** What the management interface shows of the connection, or null while its session is not open. */
    @Nullable
    LiveConnection live() {
        ConnectionView view = connection.view();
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
