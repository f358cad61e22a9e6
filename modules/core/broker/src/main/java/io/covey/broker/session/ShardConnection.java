package io.covey.broker.session;

import io.covey.broker.delivery.DeliveryProgress;
import io.covey.broker.delivery.QueueConsumer;
import io.covey.broker.event.EventReports;
import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.link.LiveConnection;
import io.covey.broker.operator.ManagedClient;
import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.publish.Publisher;
import io.covey.broker.runtime.ActiveTracer;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.runtime.TimerWheel;
import io.covey.broker.shared.GroupMember;
import io.covey.broker.shared.SharedMemberships;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.NoOpEvents;
import io.covey.broker.spi.Tracer;
import io.covey.broker.subscribe.ConnectionSubscriptions;
import io.covey.broker.subscribe.SubscribingClient;
import io.covey.broker.takeover.SessionOwnership;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.ClientDetails;
import io.covey.connection.Connection;
import io.covey.connection.ConnectionSnapshot;
import io.covey.connection.delivery.LeasedDeliveries;
import io.covey.connection.spi.DisconnectInfo;
import io.covey.connection.spi.OpenRequest;
import io.covey.connection.spi.Permissions;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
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
public final class ShardConnection
        implements ClientInput,
                OpeningClient,
                Publisher,
                BackPressureSource.Paused,
                SubscribingClient,
                GroupMember,
                QueueConsumer,
                ClosingClient,
                EffectTarget,
                ManagedClient {
    private final ShardClock clock;
    private final TimerWheel wheel;
    private final ShardStatus status;
    private final ActiveTracer tracing;
    private final Lanes lanes;
    private final SessionOwnership<ShardConnection> ownership;
    private final EventReports eventReports;
    private final ConnectionParts parts;
    private final BrokerEvents events;
    private final WireOutput output;
    private final ClientEffects effects;
    private final Connection connection;
    private final PublishPipeline pipeline;
    private final TimerWheel.Timer tick = new TimerWheel.Timer(this::tick);
    private final ConnectionSubscriptions subscriptions;
    private final SharedMemberships memberships;
    private final SessionOpener<?> opening;
    private final DeliveryProgress progress;

    private Phase phase = Phase.NEW;
    private String clientId = "";
    private boolean persistent;
    private long publishesReceived;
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
    private @Nullable ConnectionTeardown<?> departure;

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

    public ShardConnection(
            ShardClock clock,
            TimerWheel wheel,
            ShardStatus status,
            ActiveTracer tracing,
            Lanes lanes,
            SessionOwnership<ShardConnection> ownership,
            EventReports eventReports,
            ConnectionParts parts,
            BrokerEvents shardEvents,
            ClientConnection wire) {
        this.clock = clock;
        this.wheel = wheel;
        this.status = status;
        this.tracing = tracing;
        this.lanes = lanes;
        this.ownership = ownership;
        this.eventReports = eventReports;
        this.parts = parts;
        this.events = wire.isOwn() ? new NoOpEvents() : shardEvents;
        this.progress = parts.progress();
        this.output = new WireOutput(this, wire, events, progress);
        this.pipeline = parts.pipeline(this, wire);
        this.memberships = parts.memberships(this);
        this.subscriptions = parts.subscriptions(this, pipeline, memberships);
        this.effects = parts.effects(this, output, subscriptions);
        this.connection = parts.protocol(wire, output, pipeline, effects);
        this.opening = parts.opener(this, output, connection);
        wakeAt(connection.nextDeadlineMillis());
    }

    // Identity and state.

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public boolean persistent() {
        return persistent;
    }

    @Override
    public int partition() {
        return partition;
    }

    @Override
    public Lane lane() {
        return lanes.lane(partition);
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public SessionOpener<?> opening() {
        return opening;
    }

    @Override
    public @Nullable Tracer tracer() {
        Tracer tracer = tracing.get();
        return tracer == null || !output.isTraced() ? null : tracer;
    }

    @Override
    public ClientName name() {
        return effects;
    }

    @Override
    public BrokerEvents events() {
        return events;
    }

    @Override
    public long incarnation() {
        return incarnation;
    }

    @Override
    public int receiveMaximum() {
        return receiveMaximum;
    }

    @Override
    public boolean isOpen() {
        return phase == Phase.OPEN;
    }

    @Override
    public boolean isDraining() {
        return phase == Phase.DRAINING;
    }

    @Override
    public boolean isEnding() {
        return phase == Phase.DRAINING || phase == Phase.REPORTING;
    }

    @Override
    public long nextSequence() {
        return persistent ? connection.nextSequence() : Long.MAX_VALUE;
    }

    @Override
    public boolean reportsRejections() {
        return isV5 && phase == Phase.OPEN;
    }

    @Override
    public boolean canSendNow() {
        return output.isWritable();
    }

    @Override
    public boolean canSendNow(QoS qos) {
        return qos == QoS.AT_MOST_ONCE ? output.isWritable() : connection.canSendNow();
    }

    @Override
    public void countInFlight(Message message, boolean inFlight) {
        byte[] payload = message.payload();
        if (Message.isLarge(payload)) {
            output.addPublishBytes(inFlight ? payload.length : -payload.length);
        }
    }

    // Network events.

    @Override
    public void packet(ControlPacket packet) {
        if (status.mayServe()) {
            Tracer tracer = tracer();
            if (tracer != null && phase == Phase.OPEN) {
                tracer.packetReceived(effects, packet);
            }
            if (packet instanceof Publish) {
                publishesReceived++;
            }
            connection.packet(packet, clock.nowMillis());
            subscriptions.canSendNow(); // the packet may have been an acknowledgement
            memberships.pump();
            settle();
        }
    }

    @Override
    public void violated(ProtocolViolation violation, @Nullable ProtocolVersion version) {
        if (status.mayServe()) {
            connection.violated(violation, version, clock.nowMillis());
            settle();
        }
    }

    @Override
    public void writable(boolean writable) {
        if (!writable) {
            connection.writable(false, clock.nowMillis()); // may be called while the connection is sending
        } else if (status.mayServe()) {
            connection.writable(true, clock.nowMillis());
            memberships.pump();
            subscriptions.canSendNow();
            settle();
        }
    }

    @Override
    public void lost() {
        output.lost();
        if (status.mayServe()) {
            connection.lost(clock.nowMillis());
            if (!connection.wantsSession() && ownership.withdraw(this)) {
                overtaken();
            }
            settle();
        }
        ownership.forget(this);
        wheel.clear(tick);
    }

    @Override
    public void settle() {
        pipeline.run();
        drain();
    }

    private void tick() {
        if (status.mayServe() && !output.isClosed()) {
            long now = clock.nowMillis();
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

    @Override
    public void wakeAt(long millis) {
        wheel.shortlyBefore(tick, millis);
    }

    // Opening.

    @Override
    public void open(OpenRequest request) {
        clientId = request.clientId();
        persistent = request.persistent();
        isV5 = request.connect().version().isV5();
        hasWill = request.will() != null;
        receiveMaximum = request.receiveMaximum();
        partition = lanes.partitionOfClient(clientId);
        opening.begin(request);
    }

    @Override
    public void beginOpening() {
        phase = Phase.OPENING;
    }

    @Override
    public void finish() {
        phase = Phase.OVER;
    }

    @Override
    public void overtaken() {
        finish();
        connection.takenOver(clock.nowMillis());
        output.close();
    }

    @Override
    public void beginWaiting(Result.SessionOpened opened) {
        phase = Phase.WAITING;
        persistent = persistent || opened.sessionPresent(); // a durable session stays durable until it ends
        epoch = opened.epoch();
        incarnation = opened.incarnation();
        queue = parts.queue(this, subscriptions, memberships, connection, progress);
        eventReports.opened(this, opened.sessionPresent());
    }

    @Override
    public void proceed(Result.SessionOpened opened) {
        opening.endWaiting();
        if (phase != Phase.WAITING) {
            return;
        }
        if (opening.isKicked(epoch)) {
            leave().close(new DisconnectInfo(-1, true, -1), ReasonCode.SESSION_TAKEN_OVER, hasWill);
            return;
        }
        phase = Phase.OPEN;
        eventReports.identify(this);
        progress.opened(clock.nowMillis());
        continuedMillis = opened.sessionPresent() ? clock.notBeforeArrivedMillis() : Long.MIN_VALUE;
        if (persistent && !output.isClosed()) {
            subscriptions.present(opened.subscriptions());
            memberships.present(opened.subscriptions(), opened.shares());
        }
        pipeline.holdBackForWills();
        connection.opened(opened, clock.nowMillis()); // even if the client has left, since it may have published
        if (hintMissed && phase == Phase.OPEN) {
            queue().fetch(connection.nextSequence());
        }
        settle();
    }

    @Override
    public void kicked(long upToEpoch) {
        opening.kicked(upToEpoch);
        if (!opening.isKicked(epoch)) {
            return;
        }
        if (phase == Phase.OPEN) {
            shutDown(ReasonCode.SESSION_TAKEN_OVER); // [MQTT-3.1.4-3]
        } else if (phase == Phase.WAITING) {
            connection.takenOver(clock.nowMillis());
            output.close();
        }
    }

    @Override
    public void hintMissed() {
        hintMissed = true;
    }

    @Override
    public long openingNumber() {
        return opening.number();
    }

    @Override
    public void askInTurn(long ticket) {
        opening.askInTurn(ticket);
    }

    @Override
    public void awaitPredecessor() {
        opening.beginWaiting();
    }

    @Override
    public void closeIfRevoked() {
        opening.closeIfRevoked();
    }

    @Override
    public @Nullable ClientDetails takeDetails() {
        return effects.takeDetails();
    }

    // Publishing.

    @Override
    public void unrouted(Message message) {
        eventReports.unrouted(this, message);
    }

    @Override
    public void explainRejection(long token, String detail) {
        connection.explainRejection(token, detail);
    }

    @Override
    public void published(long token, ReasonCode reason) {
        if (phase == Phase.OPEN) {
            connection.published(token, reason, clock.lastMillis());
        }
        settle();
    }

    @Override
    public void released(int packetId, boolean found) {
        if (phase == Phase.OPEN) {
            connection.released(packetId, found, clock.lastMillis());
            settle();
        }
    }

    @Override
    public void pause(BackPressureSource congestion) {
        if (output.pause()) {
            congestion.resumeLater(this);
        }
    }

    @Override
    public void resume() {
        output.resume();
        if (status.mayServe()) {
            clock.nowMillis();
            settle();
        }
    }

    // Subscribing.

    @Override
    public void subscribed(int packetId, List<ReasonCode> reasons) {
        connection.subscribed(packetId, reasons, clock.lastMillis());
        settle();
    }

    @Override
    public void unsubscribed(int packetId, List<ReasonCode> reasons) {
        connection.unsubscribed(packetId, reasons, clock.lastMillis());
        settle();
    }

    @Override
    public void change(SubscriptionChange change, Consumer<ReasonCode> done) {
        connection.change(change, done);
        settle();
    }

    // Delivering.

    @Override
    public boolean mayHaveHad(Message message) {
        return message.publishedAtMillis() < continuedMillis;
    }

    @Override
    public void deliver(Delivery delivery, long nowMillis) {
        if (phase == Phase.OPEN) {
            subscriptions.delivered(delivery.message());
            connection.deliver(delivery, nowMillis);
        }
    }

    @Override
    public void deliverRetained(Delivery delivery) {
        if (phase == Phase.OPEN) {
            subscriptions.sent(delivery.message());
            connection.deliver(delivery, clock.nowMillis());
        }
    }

    @Override
    public boolean deliverShared(SharedDeliveryCallback receipt, Delivery delivery, long nowMillis) {
        return phase == Phase.OPEN && connection.deliverShared(receipt, delivery, nowMillis);
    }

    @Override
    public boolean deliverOffered(SharedDeliveryCallback receipt, Delivery delivery, long nowMillis) {
        return phase == Phase.OPEN && connection.deliverOffered(receipt, delivery, nowMillis);
    }

    @Override
    public @Nullable LeasedDeliveries leased() {
        return phase == Phase.OPEN ? connection.leased() : null;
    }

    @Override
    public void groupBehind() {
        progress.behind(connection.canSendNow(), clock.nowMillis());
    }

    @Override
    public long clientPacketBytesMax() {
        return connection.clientPacketBytesMax();
    }

    @Override
    public boolean acceptsShared(Message message) {
        return phase == Phase.OPEN && connection.acceptsShared(message);
    }

    @Override
    public boolean isSlowMember(long nowMillis) {
        return connection.isSlowMember(nowMillis);
    }

    @Override
    public boolean hasWaitingShared() {
        return connection.hasWaitingShared();
    }

    @Override
    public List<SharedDeliveryCallback> takeDelayedShared(long nowMillis) {
        return connection.takeDelayedShared(nowMillis);
    }

    @Override
    public boolean canSendSharedNow() {
        return phase == Phase.OPEN && connection.canSendNow();
    }

    @Override
    public void hinted(long sequence, Delivery delivery) {
        if (phase == Phase.OPEN) {
            subscriptions.delivered(delivery.message());
            connection.hinted(sequence, delivery, clock.nowMillis());
            memberships.pump();
        } else if (phase == Phase.WAITING) {
            hintMissed = true;
        }
    }

    @Override
    public SessionQueue queue() {
        return Objects.requireNonNull(queue, "the session is not open");
    }

    @Override
    public void fetchLoaded() {
        queue().fetchLoaded();
    }

    @Override
    public void fetchMissing() {
        queue().behind();
    }

    @Override
    public void enqueued(Result result) {
        queue().handed(result);
    }

    // Closing.

    @Override
    public void ended(DisconnectInfo end) {
        if (phase == Phase.OPEN) {
            leave().close(end, connection.closeReason(), hasWill); // [MQTT311-3.1.2-12]
        }
    }

    @Override
    public void fenced() {
        superseded();
        drain();
    }

    @Override
    public void superseded() {
        if (phase == Phase.OPEN || phase == Phase.WAITING) {
            leave();
            connection.takenOver(clock.nowMillis());
            output.close();
            settle();
        }
    }

    private ConnectionTeardown<?> leave() {
        ConnectionTeardown<?> leaving = parts.teardown(this, subscriptions, memberships, queue(), pipeline);
        departure = leaving;
        phase = Phase.DRAINING;
        progress.moved();
        leaving.begin();
        return leaving;
    }

    @Override
    public List<SharedDeliveryCallback> takeUncompletedShared() {
        return connection.takeUncompletedShared();
    }

    @Override
    public void drain() {
        ConnectionTeardown<?> leaving = departure;
        if (leaving == null || phase != Phase.DRAINING || !leaving.isComplete()) {
            return;
        }
        phase = Phase.REPORTING;
        leaving.complete();
    }

    @Override
    public void shutDown(ReasonCode reason) {
        if (ownership.withdraw(this)) {
            phase = Phase.OVER;
        }
        connection.shutDown(reason, clock.nowMillis());
        output.close();
        settle();
    }

    @Override
    public void abandon() {
        phase = Phase.OVER;
        progress.moved();
        connection.abandon();
        output.close();
        wheel.clear(tick);
    }

    @Override
    public @Nullable Permissions permissions() {
        return phase == Phase.OPEN ? connection.permissions() : null;
    }

    @Override
    public boolean isMovable() {
        return phase == Phase.OPEN && !output.isInProcess();
    }

    @Override
    public @Nullable LiveConnection live() {
        ConnectionSnapshot view = connection.view();
        if (view == null || phase != Phase.OPEN) {
            return null;
        }
        List<Subscription> own = persistent ? List.of() : subscriptions.list();
        return new LiveConnection(
                view,
                output.listener(),
                output.remoteAddress(),
                own,
                effects.drops(),
                progress.sentAtMillis(),
                progress.stuck());
    }

    @Override
    public MessageCounts messageCounts() {
        return new MessageCounts(publishesReceived, output.publishesSent());
    }
}
