package io.covey.broker.session;

import io.covey.broker.event.EventReports;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.Redaction;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.SelfTestClient;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.connection.spi.DisconnectInfo;
import io.covey.connection.spi.OpenRequest;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Auth;
import io.covey.protocol.packet.Connect;
import io.covey.routing.Subscription;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches the effects of a connection's state machine to its subscriptions, queue and session opener. Also counts
 * the messages that the connection drops. Confined to the shard's event loop.
 */
public final class ClientEffects implements ConnectionEffects, ClientName {
    private final ShardConnection client;
    private final ShardClock clock;

    private final EventReports eventReports;
    private final WireOutput output;
    private final ClientReceiver receiver;
    private String clientId = "";
    private @Nullable ProtocolVersion version;
    private @Nullable Map<DropReason, Long> drops;

    // Kept for client events, which something may select only after the client has connected.
    private boolean bridge;
    private boolean cleanStart;
    private int keepAliveSeconds;
    private long expirySeconds;
    private long connectedAtMillis;
    private boolean identified;

    public ClientEffects(
            ShardConnection client,
            ShardClock clock,
            EventReports eventReports,
            WireOutput output,
            ClientReceiver receiver) {
        this.client = client;
        this.clock = clock;

        this.eventReports = eventReports;
        this.output = output;
        this.receiver = receiver;
    }

    // Opening and closing.

    @Override
    public void authenticate(Connect connect, String effectiveId) {
        clientId = connect.clientId();
        version = connect.version();
        client.opening().authenticate(connect.withClientId(effectiveId));
    }

    @Override
    public void continueAuthentication(Auth packet) {
        client.opening().continueAuthentication(packet);
    }

    @Override
    public void open(OpenRequest request) {
        bridge = request.connect().bridge();

        cleanStart = request.cleanStart();
        keepAliveSeconds = request.connect().keepAliveSeconds();
        expirySeconds = request.expirySeconds();
        connectedAtMillis = clock.lastMillis();
        client.open(request);
    }

    /** Returns the details for client events if they are needed and the bucket has not been sent them, else null. */
    @Nullable
    ClientDetails takeDetails() {
        String node = eventReports.recordingNode();
        if (identified || node == null || SelfTestClient.matches(client.clientId())) {
            return null;
        }
        identified = true;
        int level = Objects.requireNonNull(version).level();
        return new ClientDetails(
                node,
                output.listener(),
                client.opening().storedIdentity(),
                output.remoteAddress(),
                output.localAddress(),
                connectedAtMillis,
                new ClientDetails.Options(
                        level, bridge, cleanStart, keepAliveSeconds, client.receiveMaximum(), expirySeconds));
    }

    /** Returns whether the broker has assigned the client id. */
    boolean hasAssignedId() {
        return clientId.isEmpty();
    }

    long connectedAtMillis() {
        return connectedAtMillis;
    }

    @Override
    public void ended(DisconnectInfo end) {
        client.ended(end);
    }

    @Override
    public void wakeAt(long millis) {
        client.input().wakeAt(millis);
    }

    // Commands for the session's bucket.

    @Override
    public void subscribe(int packetId, List<Subscription> wanted) {
        receiver.subscriptions.subscribe(packetId, wanted);
    }

    @Override
    public boolean isDuplicateRetained(Message message) {
        return receiver.subscriptions.isDuplicateRetained(message);
    }

    @Override
    public void unsubscribe(int packetId, List<String> filters) {
        receiver.subscriptions.unsubscribe(packetId, filters);
    }

    @Override
    public void acknowledged(long sequence) {
        receiver.queue.acknowledgements().released(sequence, receiver.queue.nextSequence() - 1 - sequence);
    }

    @Override
    public void unacknowledged(long sequence, String reason) {
        client.lane()
                .submit(
                        new EventCommand.ReleaseUnacknowledged(client.clientId(), client.epoch(), sequence, reason),
                        true,
                        receiver.queue::handed);
    }

    @Override
    public void confirmAcknowledgements() {
        receiver.queue.confirmAcknowledgements();
    }

    @Override
    public void recordFreeIds(long belowSequence) {
        receiver.queue.recordFreeIds(belowSequence);
    }

    @Override
    public void withhold(
            long checkedBelow, long[] denied, int heldMessages, long heldBytes, boolean recheck, long acl) {
        receiver.queue.withhold(new Command.Withhold(
                client.clientId(), client.epoch(), checkedBelow, denied, heldMessages, heldBytes, recheck, acl));
    }

    @Override
    public void reportOutcome(TrackedMessage message, String reason) {
        eventReports.outcome(client, new DeliveryOutcome(message, "", reason));
    }

    @Override
    public void received(long sequence) {
        receiver.queue.acknowledgements().received(sequence);
    }

    @Override
    public void fetch(long fromSequence) {
        receiver.queue.fetch(fromSequence);
    }

    @Override
    public boolean hold(Message message) {
        return client.memory().tryHold(message);
    }

    @Override
    public void releaseMemory(Message message) {
        client.memory().release(message);
    }

    @Override
    public boolean queueGrew(boolean atOwnLimit) {
        boolean atLimit = atOwnLimit || client.memory().fillsTenantShare();
        boolean full = atLimit || client.memory().fillsFreeMemory();
        if (full) {
            receiver.budget().queueFull(atLimit, client.memory().isStalled());
        }
        return full;
    }

    @Override
    public void queueDrained() {
        receiver.budget().queueDrained();
    }

    @Override
    public void queueOverflowed() {
        receiver.budget().disconnect();
    }

    @Override
    public void aliased(int addedBytes) {
        client.memory().addTopics(addedBytes);
    }

    // Metrics and logging.

    @Override
    public void report(ConnectionEvent event, ReasonCode reason) {
        client.events().connection(output.listener(), clientId(), event, reason);
        String cause = event == ConnectionEvent.CONNECT_REFUSED
                ? client.opening().connectRefusal(reason)
                : client.opening().refusal();
        if (event == ConnectionEvent.CONNECTED) {
            client.events().connected(this);
        } else if (event == ConnectionEvent.CONNECT_REFUSED || event == ConnectionEvent.DISCONNECTED) {
            client.events().rejected(this, event, reason, cause);
        }
        Tracer tracer = client.tracer();
        if (tracer != null) {
            tracer.connection(this, event, reason, cause);
        }
    }

    @Override
    public void reportDropped(DropReport.Cause cause, long limit, Message message) {
        if (cause == DropReport.Cause.NOT_AUTHORIZED && receiver.subscriptions.wasNeverAllowed(message.topic())) {
            client.drops().traceUnsent(cause, this, message); // the ACL filters the subscription on purpose
            return;
        }
        Map<DropReason, Long> counted = drops == null ? new EnumMap<>(DropReason.class) : drops;
        counted.merge(Objects.requireNonNull(cause.label()), 1L, Long::sum);
        drops = counted;
        client.drops().reportUnsent(cause, limit, this, message);
        if (message.qos() != QoS.AT_MOST_ONCE) {
            eventReports.dropped(client, DropReport.of(clientId(), cause, limit, message));
        }
    }

    @Override
    public void reportLoss(DropReport drop) {
        client.reportLoss(drop);
        eventReports.dropped(client, drop);
    }

    @Override
    public void reportRefused(ConnectionEvent event, ReasonCode reason, String topic, QoS qos) {
        report(event, reason);
        Tracer tracer = client.tracer();
        if (tracer != null) {
            tracer.refused(this, topic, qos, event, reason);
        }
    }

    @Override
    public void reportNotSubscribed(ReasonCode reason, String filter) {
        report(ConnectionEvent.SUBSCRIPTION_REFUSED, reason);
        client.events().rejected(this, ConnectionEvent.SUBSCRIPTION_REFUSED, reason, filter);
    }

    @Override
    public void explainRefusal(String cause) {
        client.opening().explainRefusal(cause);
    }

    @Override
    public void reportViolation(ProtocolViolation violation) {
        report(ConnectionEvent.VIOLATION, violation.reason());
        client.events()
                .rejected(
                        this,
                        ConnectionEvent.VIOLATION,
                        violation.reason(),
                        Objects.requireNonNullElse(violation.getMessage(), ""));
    }

    @Override
    public String clientId() {
        if (!client.clientId().isEmpty()) {
            return client.clientId();
        }
        return version == null ? output.revealedName().clientId() : clientId;
    }

    @Override
    public Identity identity() {
        return version == null
                ? Identity.unverified(Redaction.userName(output.revealedName().user(), false))
                : client.opening().identity();
    }

    @Override
    public String userName() {
        return identity().claimedUser();
    }

    @Override
    public @Nullable ProtocolVersion version() {
        return version;
    }

    @Override
    public String remoteAddress() {
        return output.remoteAddress();
    }

    @Override
    public String listener() {
        return output.listener();
    }

    /** Returns the number of messages that this connection has dropped, by reason. */
    Map<DropReason, Long> drops() {
        return drops == null ? Map.of() : drops;
    }
}
