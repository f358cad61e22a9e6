package io.covey.broker.session;

import io.covey.broker.delivery.DeliveryProgress;
import io.covey.broker.delivery.QueueConsumer;
import io.covey.broker.delivery.Receiver;
import io.covey.broker.event.ConnectionRecorder;
import io.covey.broker.event.EventReports;
import io.covey.broker.event.EventSource;
import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.memory.ClientMemory;
import io.covey.broker.operator.ManagedClient;
import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.runtime.ActiveTracer;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.NoOpEvents;
import io.covey.broker.spi.Tracer;
import io.covey.broker.takeover.Contender;
import io.covey.broker.takeover.SessionOwnership;
import io.covey.broker.waiting.WaitingPublish;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionStart;
import io.covey.connection.Connection;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.DisconnectInfo;
import io.covey.connection.spi.OpenRequest;
import io.covey.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle of one client's connection: whether it owns its client id. {@link Connection} implements the protocol;
 * {@link NetworkInput}, {@link ClientPublisher} and {@link ClientReceiver} connect that to the socket and the shard.
 * Confined to the shard's event loop.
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
        implements Contender,
                EventSource,
                ConnectionRecorder.Subject,
                QueueConsumer.Session,
                ManagedClient.Session,
                ClientMemory.Client {
    private final ShardClock clock;
    private final ActiveTracer tracing;
    private final Lanes lanes;
    private final SessionOwnership<ShardConnection> ownership;
    private final EventReports eventReports;
    private final ConnectionParts parts;
    private final BrokerEvents events;
    private final DropReporter drops;
    private final ClientMemory memory;
    private final WireOutput output;
    private final ClientEffects effects;
    private final Connection connection;
    private final PublishPipeline pipeline;
    private final ClientReceiver receiver;
    private final NetworkInput input;
    private final SessionOpener opening;

    private Phase phase = Phase.NEW;
    private String clientId = "";
    private boolean persistent;
    private boolean hasWill;
    private boolean closedForDeletion;

    /** The metric label of the messages that the session loses because a limit has closed its connection, or null. */
    private @Nullable DropReason lossLabel;

    private int receiveMaximum;
    private int partition;
    private long epoch = -1;
    private long incarnation;

    private @Nullable ConnectionTeardown departure;

    private enum Phase {
        NEW,
        OPENING,
        WAITING,
        OPEN,
        DRAINING,
        REPORTING,
        OVER
    }

    public ShardConnection(
            ShardClock clock,
            ActiveTracer tracing,
            Lanes lanes,
            SessionOwnership<ShardConnection> ownership,
            EventReports eventReports,
            ConnectionParts parts,
            BrokerEvents shardEvents,
            DropReporter shardDrops,
            ClientConnection wire) {
        this.clock = clock;
        this.tracing = tracing;
        this.lanes = lanes;
        this.ownership = ownership;
        this.eventReports = eventReports;
        this.parts = parts;
        this.events = wire.isOwn() ? new NoOpEvents() : shardEvents;
        this.drops = wire.isOwn() ? DropReporter.NONE : shardDrops;
        DeliveryProgress progress = parts.progress();
        this.memory = parts.memory(this);
        this.output = new WireOutput(this, wire, events, progress, memory);
        this.pipeline = parts.pipeline(this, output, wire);
        this.receiver = new ClientReceiver(this, clock, output, progress, pipeline, parts);
        this.input = parts.input(this, output, receiver);
        this.effects = parts.effects(this, output, receiver);
        this.connection = parts.protocol(wire, output, pipeline, effects);
        this.opening = parts.opener(this, output, connection);
        input.wakeAt(connection.nextDeadlineMillis());
    }

    // The parts.

    public NetworkInput input() {
        return input;
    }

    @Override
    public Receiver receiver() {
        return receiver;
    }

    @Override
    public QueueConsumer consumer() {
        return receiver.queue;
    }

    @Override
    public ManagedClient managed() {
        return new ManagedConnection(this, input, output, effects, receiver);
    }

    ClientMemory memory() {
        return memory;
    }

    Connection protocol() {
        return connection;
    }

    /** Returns the client's oldest incomplete publish and why it waits, or null. */
    public @Nullable WaitingPublish waitingPublish() {
        return pipeline.waiting();
    }

    ClientEffects protocolEffects() {
        return effects;
    }

    PublishPipeline pipeline() {
        return pipeline;
    }

    SessionOpener opening() {
        return opening;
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
    public Credential firstCredential() {
        return opening().firstCredential();
    }

    @Override
    public Credential credential() {
        return opening.credential();
    }

    @Override
    public DropReporter drops() {
        return drops;
    }

    @Override
    public long incarnation() {
        return incarnation;
    }

    int receiveMaximum() {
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

    boolean isBeforeOpen() {
        return phase == Phase.NEW || phase == Phase.OPENING || phase == Phase.WAITING;
    }

    @Override
    public void settle() {
        pipeline.run();
        drain();
    }

    // Memory.

    @Override
    public boolean owesAcknowledgement() {
        OutboundDeliveries deliveries = receiver.deliveries();
        return deliveries != null && deliveries.inFlight() > 0 && !output.isInProcess();
    }

    @Override
    public boolean pinsMessages() {
        return persistent && !output.isInProcess();
    }

    @Override
    public void pauseForMemory(boolean paused) {
        output.pauseForMemory(paused);
    }

    @Override
    public void closeForMemory() {
        lossLabel = DropReason.SESSION_CLOSED;
        events.disconnectedForMemory();
        opening.explainRefusal("the node's memory is full, and this client held the most");
        shutDown(ReasonCode.QUOTA_EXCEEDED);
    }

    /** Disconnects a transient session whose queue is full, so that its client notices the loss [no silent gap]. */
    void closeForFullQueue() {
        lossLabel = DropReason.QUEUE_FULL;
        events.disconnectedForFullQueue();
        opening.explainRefusal("the client consumed too slowly, and the queue of its transient session is full");
        shutDown(ReasonCode.QUOTA_EXCEEDED);
    }

    @Override
    public void closeForDeletion() {
        closedForDeletion = true;
        shutDown(ReasonCode.ADMINISTRATIVE_ACTION);
    }

    /** Logs dropped messages, and counts those that a limit or {@link #closeForDeletion} has cost. */
    void reportLoss(DropReport drop) {
        boolean closed = drop.cause() == DropReport.Cause.SESSION_CLOSED;
        if (closed && closedForDeletion) {
            drops.report(new DropReport(drop.receiver(), DropReport.Cause.DELETED, 0, drop.topic(), drop.count()));
        } else {
            drops.report(drop, closed ? lossLabel : null);
        }
    }

    // Opening.

    /** Requests the session for a CONNECT that has passed all checks. */
    void open(OpenRequest request) {
        clientId = request.clientId();
        persistent = request.persistent();
        hasWill = request.will() != null;
        receiveMaximum = request.receiveMaximum();
        partition = lanes.partitionOfClient(clientId);
        opening.begin(request);
    }

    void beginOpening() {
        phase = Phase.OPENING;
    }

    /** Ends the lifecycle, because the session was refused or the close has been reported. */
    void finish() {
        phase = Phase.OVER;
    }

    @Override
    public void overtaken() {
        finish();
        connection.takenOver(clock.nowMillis());
        output.close();
    }

    /** Records the open session. CONNACK waits until earlier connections have closed. */
    void beginWaiting(Result.SessionOpened opened) {
        phase = Phase.WAITING;
        persistent = persistent || opened.sessionPresent(); // a durable session stays durable until it ends
        epoch = opened.epoch();
        incarnation = opened.incarnation();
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
        memory.opened(output.transportBytes());
        eventReports.identify(this);
        receiver.opened(opened);
        pipeline.holdBackForWills();
        connection.opened(opened, clock.nowMillis()); // even if the client has left, since it may have published
        receiver.queue.opened();
        opening.opened();
        settle();
    }

    @Override
    public boolean deferUntilInputEnds(Runnable takeover) {
        return input.deferUntilEnd(takeover);
    }

    @Override
    public boolean deferUntilConfirmed(Runnable successor) {
        return opening.deferUntilConfirmed(successor);
    }

    @Override
    public void kicked(long upToEpoch) {
        if (upToEpoch >= Math.max(epoch, 0) && deferUntilInputEnds(() -> kicked(upToEpoch))) {
            return;
        }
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
    public @Nullable ClientDetails takeDetails() {
        return effects.takeDetails();
    }

    @Override
    public long connectedAtMillis() {
        return effects.connectedAtMillis();
    }

    @Override
    public boolean hasLastingId() {
        return !output.isInProcess() && !effects.hasAssignedId();
    }

    /** Returns what the bucket records when it opens the session, or null. */
    @Nullable
    ConnectionStart startRecord() {
        return parts.recorder().start(this);
    }

    /** Returns what the bucket records about a connection that closes now, or null. */
    @Nullable
    ConnectionEnd endRecord(ReasonCode reason) {
        return parts.recorder().end(this, reason, connection.lastPacketMillis(), clock.nowMillis());
    }

    /** Updates what the bucket stores about the client's access, because its rules may have changed. */
    void permissionsChanged() {
        if (isOpen()) {
            opening.reserveClientId();
            receiver.subscriptions.permissionsChanged();
        }
    }

    // Closing.

    /** Handles the closed socket. */
    void lost(boolean mayServe) {
        if (mayServe) {
            connection.lost(clock.nowMillis());
            if (!connection.wantsSession() && ownership.withdraw(this)) {
                overtaken();
            }
            settle();
        }
        ownership.forget(this);
    }

    /** Starts the teardown after the connection has closed. */
    void ended(DisconnectInfo end) {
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

    private ConnectionTeardown leave() {
        ConnectionTeardown leaving = parts.teardown(this, receiver, pipeline);
        departure = leaving;
        phase = Phase.DRAINING;
        receiver.progress.moved();
        opening.closed();
        memory.closed();
        leaving.begin();
        return leaving;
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
        receiver.progress.moved();
        connection.abandon();
        output.close();
        input.stopTimer();
    }
}
