package io.covey.bridge;

import io.covey.bridge.relay.LocalSession;
import io.covey.bridge.relay.RelayState;
import io.covey.bridge.relay.RemoteSubscriptions;
import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeEnvironment;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.Credentials;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.protocol.Properties;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.Unsubscribe;
import io.covey.routing.Subscription;
import io.covey.wire.remote.RemoteAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one bridge on this node. It first opens the bridge's session in this cluster, which takes the bridge over from
 * any other node. It then connects to the remote broker and forwards messages until either connection closes, and
 * reconnects. Owned by one event loop unless a method says otherwise.
 */
public final class Bridge implements LocalSession.Listener, RemoteSession.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Bridge.class);
    private static final long TICK_MICROS = 500_000;

    /** A connection without traffic counts as progress once it has lasted this long. */
    private static final long STABLE_MILLIS = 10_000;

    /** Incoming messages use low Packet Identifiers first, so the bridge's own requests use the highest. */
    private static final int SUBSCRIBE_ID = 65_535;

    private static final int UNSUBSCRIBE_ID = 65_534;

    private final BridgeSettings settings;
    private final Credentials credentials;
    private final BridgeEnvironment environment;
    private final EventLoop loop;
    private final BridgeContext context;
    private final RelayState relayState;
    private final ReconnectPolicy reconnectPolicy;
    private final QueueMonitor queues;
    private @Nullable LocalSession local;
    private @Nullable RemoteSession remote;
    private @Nullable RemoteAddress lastAddress;
    private boolean stateLoaded;
    private boolean connectedBefore;

    /**
     * Whether a CONNECT got no response. It may have created a new remote session that the next CONNACK reports as
     * present.
     */
    private boolean sessionUncertain;

    private long connectedMillis;
    private long connectNotBeforeMicros = Long.MIN_VALUE;
    private String connection = BridgeState.STARTING.connection();
    private volatile BridgeState state = BridgeState.STARTING;
    private volatile boolean subscribed;
    private volatile boolean stopped;

    Bridge(BridgeSettings settings, Credentials credentials, BridgeEnvironment environment) {
        this.settings = settings;
        this.credentials = credentials;
        this.environment = environment;
        loop = environment.loop();
        context = new BridgeContext(settings, environment);
        relayState = RelayState.of(context, credentials);
        reconnectPolicy = new ReconnectPolicy(settings.remote(), loop::uniqueLong);
        queues = new QueueMonitor(context, relayState.deadLetters().clientId(), credentials.clientId());
    }

    BridgeSettings settings() {
        return settings;
    }

    /** Returns whether the bridge has stopped on this node. Thread-safe. */
    boolean isStopped() {
        return stopped;
    }

    /** Returns whether messages that this cluster acknowledges from now on are queued for the bridge. Thread-safe. */
    boolean isSubscribed() {
        return subscribed;
    }

    /** Returns the state for the operator. Thread-safe. */
    public BridgeState state() {
        return state;
    }

    /** Starts the bridge. Call once, from any thread. */
    void start() {
        loop.submit(() -> {
            openLocal();
            tick();
        });
    }

    /** Stops the bridge on this node and keeps its sessions. Thread-safe. */
    void stop() {
        loop.submit(() -> {
            if (!stopped) {
                end();
                LOG.info("bridge stopped on this node; name={}", settings.name());
            }
        });
    }

    private void end() {
        stopped = true;
        RemoteSession connected = remote;
        remote = null;
        if (connected != null) {
            connected.disconnect();
            notifyLocally(false);
        }
        closeLocal();
        context.log.flush(true);
        environment.events().deadLetters(0);
    }

    private void tick() {
        if (stopped) {
            return;
        }
        long now = loop.monotonicMillis();
        if (remote != null) {
            remote.tick(now);
        }
        if (local != null) {
            local.keepAlive(now);
        }
        relayState.syncState().flush();
        context.log.flush(false);
        queues.tick(now);
        publishState();
        var unused = loop.schedule(TICK_MICROS, this::tick);
    }

    private void notifyLocally(boolean connected) {
        if (local != null) {
            settings.notifications().publishLocally(local, connected);
        }
    }

    private void publishState() {
        state = queues.state(connection, remote == null ? "" : remote.problem());
        environment.events().deadLetters(state.deadLetters());
    }

    // The session in this cluster.

    private void openLocal() {
        if (!stopped) {
            LocalSession session = new LocalSession(loop, settings.queue(), this);
            local = session;
            session.open(environment.cluster(), credentials, settings.session().receiveMaximum());
        }
    }

    private void closeLocal() {
        LocalSession session = local;
        local = null;
        if (session != null) {
            session.disconnect();
        }
    }

    @Override
    public void opened(LocalSession session, ConnAck answer) {
        if (session != local) {
            return;
        }
        if (answer.sessionPresent()) {
            String clientId = credentials.clientId();
            environment.command(
                    clientId,
                    new Command.DescribeSession(clientId),
                    result -> removeStaleSubscriptions(session, result));
        }
        if (context.names.out().isEmpty()) {
            ready(session);
        } else {
            subscribe(session);
        }
    }

    /** Removes local subscriptions left over from an earlier configuration of this bridge. */
    private void removeStaleSubscriptions(LocalSession session, @Nullable Result result) {
        if (session == local && result instanceof Result.SessionDescribed described && described.session() != null) {
            List<String> wanted = context.names.localFilters();
            List<String> old = described.session().subscriptions().stream()
                    .map(Subscription::filter)
                    .filter(filter -> !wanted.contains(filter))
                    .toList();
            if (!old.isEmpty()) {
                session.packet(new Unsubscribe(UNSUBSCRIBE_ID, Properties.EMPTY, old));
            }
        }
    }

    /**
     * Subscribes in this cluster with Retain As Published and No Local, so that the bridge does not receive its own
     * messages [MQTT 5.0, 3.8.3.1].
     */
    private void subscribe(LocalSession session) {
        List<SubscriptionRequest> requests = context.names.out().stream()
                .map(rule -> new SubscriptionRequest(
                        rule.localFilter(), rule.qos(), true, true, RemoteSubscriptions.RETAINED_IF_NEW))
                .toList();
        session.packet(new Subscribe(SUBSCRIBE_ID, Properties.EMPTY, requests));
    }

    @Override
    public void subscribed(LocalSession session, SubAck answer) {
        if (session != local) {
            return;
        }
        for (int i = 0; i < answer.reasons().size(); i++) {
            ReasonCode reason = answer.reasons().get(i);
            String filter = context.names.out().get(i).localFilter();
            if (reason.isError()) {
                context.log.warn(
                        "bridge cannot subscribe in this cluster",
                        1,
                        () -> "filter=" + filter + " reason=" + BridgeLog.code(reason)
                                + "; if the subscription is new, its messages are not forwarded");
            }
        }
        if (answer.reasons().contains(ReasonCode.QUOTA_EXCEEDED)) {
            var unused = loop.schedule(reconnectPolicy.backoffMicros(Integer.MAX_VALUE), () -> subscribe(session));
        }
        if (session.markReady()) {
            ready(session);
        }
    }

    private void ready(LocalSession session) {
        subscribed = true;
        notifyLocally(false); // also after a lost connection, and after the failure of the node that ran the bridge
        if (stateLoaded || !settings.retained().compared()) {
            connectLater(session);
        } else {
            relayState.syncState().load(() -> {
                stateLoaded = true;
                connectLater(session);
            });
        }
    }

    @Override
    public void ended(LocalSession session, String reason) {
        if (session == local) {
            local = null;
            end();
            LOG.info(
                    "bridge lost its local session and stopped on this node; name={} reason={}",
                    settings.name(),
                    reason);
        }
    }

    // The connection to the remote broker.

    private void connectLater(LocalSession session) {
        long now = loop.monotonicMicros();
        var unused = loop.schedule(Math.max(connectNotBeforeMicros, now) - now, () -> {
            if (session == local) {
                RemoteSession opening = new RemoteSession(
                        context, relayState, reconnectPolicy.variant(), session, reconnectPolicy.address(), this);
                remote = opening;
                environment.network().connect(reconnectPolicy.address(), opening.variant(), opening);
            }
        });
    }

    @Override
    public void onConnAck(RemoteSession session, ConnAck answer) {
        sessionUncertain |= reconnectPolicy.wasClosed();
        reconnectPolicy.accepted();
        connectedMillis = loop.monotonicMillis();
        connection = "connected to " + reconnectPolicy.address();
        LOG.info(
                "bridge connected; name={} remote={} protocol={} sessionPresent={}",
                settings.name(),
                reconnectPolicy.address(),
                session.variant(),
                answer.sessionPresent());
        if (settings.retained().compared()) {
            relayState.syncState().afterConnect(answer.sessionPresent() && !sessionUncertain);
        }
        if (!answer.sessionPresent() || !reconnectPolicy.address().equals(lastAddress)) {
            relayState.sessionLost(); // two addresses may be independent brokers
        }
        lastAddress = reconnectPolicy.address();
        if (sessionUncertain) {
            relayState.connAckMissed(Objects.requireNonNull(local));
        }
        boolean expected = connectedBefore || Objects.requireNonNull(local).wasPresent();
        if (expected
                && !answer.sessionPresent()
                && settings.session().isResumable(session.variant().version())) {
            context.log.warn(
                    "bridge found no session at the remote broker",
                    BridgeLog.MESSAGE_LINES,
                    () -> "clientId=" + settings.session().clientId() + "; unless this is its first connection, the"
                            + " remote broker has lost the messages that it had queued for the bridge, and perhaps"
                            + " others that it had acknowledged; check its persistence and session expiry");
        }
        connectedBefore = true;
        sessionUncertain = false;
        publishState();
        notifyLocally(true);
        environment.events().connected(true);
    }

    @Override
    public void lost(RemoteSession session, RemoteSession.Outcome outcome) {
        LocalSession open = local;
        if (session != remote || open == null) {
            return;
        }
        remote = null;
        RemoteSession.CloseStage end = outcome.end();
        sessionUncertain |= reconnectPolicy.mayHaveBegunSession(end);
        if (reconnectPolicy.retryVariant(end) || reconnectPolicy.fallBack(end)) {
            connectLater(open);
            return;
        }
        boolean connected = end == RemoteSession.CloseStage.AFTER_CONNACK;
        report(connected, outcome.reason());
        long lastedMillis = connected ? loop.monotonicMillis() - connectedMillis : 0;
        if (outcome.rejectedLocally()) {
            reconnectPolicy.limitBackoff();
        }
        boolean useful = outcome.progressed() || lastedMillis >= STABLE_MILLIS;
        long pauseMicros = reconnectPolicy.pauseMicros(connected, useful, lastedMillis);
        connectNotBeforeMicros =
                loop.monotonicMicros() + (outcome.poisonFound() ? reconnectPolicy.backoffMicros(1) : pauseMicros);
        if (connected) {
            environment.events().connected(false);
            // Reopening the session resends unacknowledged messages. Do it before the backoff, or another node would
            // take over the bridge.
            closeLocal();
            openLocal();
        } else {
            restoreSessionNumber();
            connectLater(open);
        }
    }

    /** Stores the session number again after a failed attempt, so that a restart during an outage does not lose it. */
    private void restoreSessionNumber() {
        if (settings.retained().compared() && !sessionUncertain) {
            relayState.syncState().afterConnect(true);
        }
    }

    /** Logs a connection failure, unless the address and reason are unchanged. */
    private void report(boolean wasConnected, String reason) {
        String now = "not connected to " + reconnectPolicy.address() + ": " + reason;
        if (!now.equals(connection)) {
            connection = now;
            publishState();
            LOG.warn(
                    "bridge {}; name={} remote={} reason={}; retrying with a backoff of up to {} s",
                    wasConnected ? "lost its connection" : "cannot connect",
                    settings.name(),
                    reconnectPolicy.address(),
                    reason,
                    settings.remote().retrySecondsMax());
        }
    }
}
