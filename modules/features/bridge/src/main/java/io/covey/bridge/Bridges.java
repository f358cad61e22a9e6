package io.covey.bridge;

import io.covey.bridge.runtime.BridgeEnvironment;
import io.covey.bridge.runtime.BridgeEvents;
import io.covey.bridge.runtime.LoopDetector;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.Credentials;
import io.covey.bridge.settings.TopicMapper;
import io.covey.broker.Node;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.spi.Authenticator;
import io.covey.broker.spi.EnhancedAuthentication;
import io.covey.broker.spi.Peer;
import io.covey.bucket.model.SessionKind;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.Permissions;
import io.covey.control.EventLoop;
import io.covey.control.Placement;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.routing.Subscription;
import io.covey.wire.remote.RemoteBrokers;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the bridges that the {@link Placement} assigns to this node. If two nodes start a bridge concurrently, session
 * takeover stops the earlier one. Thread-safe.
 */
public final class Bridges {
    /** The interval at which {@link #poll} must be called. */
    public static final int POLL_MILLIS = 500;

    /** How many polls, per rank, the bridge's session must be offline before a standby node starts the bridge. */
    private static final int FAILOVER_POLLS = 4;

    private static final int SECRET_BYTES = 32;

    private final RemoteBrokers network;
    private final List<EventLoop> loops;
    private final Function<String, BridgeEvents> events;
    private final DeadLetterMonitor deadLetterMonitor;
    private final byte[] secret = new byte[SECRET_BYTES];
    private final Map<String, Bridge> running = new HashMap<>();
    private final Placement placement = new Placement(FAILOVER_POLLS);
    private volatile List<BridgeSettings> all;
    private int packetBytesMax;
    private @Nullable Node node;

    /**
     * @param loops the event loops, one per shard
     * @param events returns the event listener for a bridge name
     * @param deadLetterMonitor applies the limits of dead letters
     */
    public Bridges(
            List<BridgeSettings> all,
            RemoteBrokers network,
            List<EventLoop> loops,
            int packetBytesMax,
            Function<String, BridgeEvents> events,
            DeadLetterMonitor deadLetterMonitor) {
        this.deadLetterMonitor = deadLetterMonitor;
        this.all = List.copyOf(all);
        configure(deadLetterMonitor, all);
        this.network = network;
        this.loops = List.copyOf(loops);
        this.packetBytesMax = packetBytesMax;
        this.events = events;
        new SecureRandom().nextBytes(secret);
    }

    /** Returns a bridge's client id in this cluster. */
    private static String clientId(BridgeSettings bridge) {
        return SessionKind.BRIDGE.clientId(bridge.name());
    }

    /**
     * Returns an authenticator that reserves the bridges' client ids for the bridges of this process, and delegates all
     * other clients.
     */
    public Authenticator before(Authenticator others) {
        return new Authenticator() {
            @Override
            public void authenticate(Connect connect, Peer peer, Consumer<AuthenticationStep> answer) {
                if (isUnreserved(connect.clientId())) {
                    others.authenticate(connect, peer, answer);
                } else if (MessageDigest.isEqual(connect.password(), secret)) {
                    answer.accept(AuthenticationStep.success(Permissions.ALL));
                } else {
                    answer.accept(AuthenticationStep.refused(
                            ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                            "this client id belongs to a bridge of the cluster"));
                }
            }

            @Override
            public @Nullable EnhancedAuthentication enhanced(Connect connect, String method, Peer peer) {
                return isUnreserved(connect.clientId()) ? others.enhanced(connect, method, peer) : null;
            }

            @Override
            public void renew(Credential credential, Peer peer, Consumer<AuthenticationStep> answer) {
                others.renew(credential, peer, answer);
            }
        };
    }

    /** The id of a dead-letter queue is reserved even without its bridge, because such a session is never evicted. */
    private boolean isUnreserved(String clientId) {
        SessionKind kind = SessionKind.of(clientId);
        return !kind.belongsToBridge()
                || kind == SessionKind.BRIDGE
                        && all.stream().noneMatch(bridge -> clientId(bridge).equals(clientId));
    }

    /**
     * Applies new settings. Bridges with unchanged settings keep running, unless the packet size has changed: a remote
     * broker discards what exceeds the size that the bridge announced in CONNECT.
     */
    public synchronized void applySettings(List<BridgeSettings> now, int newPacketBytesMax) {
        boolean samePacketSize = packetBytesMax == newPacketBytesMax;
        packetBytesMax = newPacketBytesMax;
        all = List.copyOf(now);
        configure(deadLetterMonitor, now);
        if (node != null) {
            node.dropBridgeLoops(LoopDetector.hasLeftThrough(all));
        }
        running.values().removeIf(bridge -> {
            boolean stays = samePacketSize && now.contains(bridge.settings());
            if (!stays) {
                bridge.stop();
            }
            return !stays;
        });
        poll();
    }

    /** Reloads passwords and certificates for future connections. Blocks on disk I/O. */
    public void refresh() {
        all.forEach(BridgeSettings::refresh);
    }

    /** Starts running bridges, because this incarnation of the node now serves clients. */
    public synchronized void serve(Node incarnation) {
        node = incarnation;
        incarnation.dropBridgeLoops(LoopDetector.hasLeftThrough(all));
        poll();
    }

    /** Stops all bridges, because the node no longer serves clients. */
    public synchronized void stopAll() {
        node = null;
        running.values().forEach(Bridge::stop);
        running.clear();
        placement.clear();
    }

    /** Returns a summary of each bridge's state for the operator, or the empty string if there are no bridges. */
    public synchronized String states() {
        return all.stream()
                .map(bridge -> {
                    Bridge here = running.get(bridge.name());
                    return bridge.name() + " "
                            + (here == null
                                    ? "does not run on this node"
                                    : here.state().summary());
                })
                .collect(Collectors.joining("; "));
    }

    /** Returns the state of each bridge by its settings; the state is null if another node runs the bridge. */
    public synchronized Map<BridgeSettings, @Nullable BridgeState> statesByBridge() {
        Map<BridgeSettings, @Nullable BridgeState> states = new LinkedHashMap<>();
        all.forEach(bridge -> {
            Bridge here = running.get(bridge.name());
            states.put(bridge, here == null ? null : here.state());
        });
        return states;
    }

    /**
     * Returns the names of the bridges whose outgoing rules are not subscribed yet, here or on another node. Messages that
     * this cluster acknowledges meanwhile are not queued for them. Blocks for a request to the cluster.
     */
    public List<String> unsubscribed() throws InterruptedException {
        List<String> names = new ArrayList<>();
        for (BridgeSettings bridge : all) {
            List<String> wanted = new TopicMapper(bridge.topics()).localFilters();
            if (!wanted.isEmpty() && !isSubscribed(bridge, wanted)) {
                names.add(bridge.name());
            }
        }
        return names;
    }

    private boolean isSubscribed(BridgeSettings bridge, List<String> wanted) throws InterruptedException {
        Node serving;
        synchronized (this) {
            Bridge here = running.get(bridge.name());
            serving = node;
            if (here != null || serving == null) {
                return here != null && here.isSubscribed();
            }
        }
        BlockingQueue<List<String>> response = new ArrayBlockingQueue<>(1);
        serving.describe(clientId(bridge), new FilterCollector(response::add));
        List<String> present = response.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        return present != null && present.containsAll(wanted);
    }

    /** Starts the bridges that this node should run. */
    public synchronized void poll() {
        Node serving = node;
        if (serving == null) {
            return;
        }
        running.values().removeIf(Bridge::isStopped);
        for (BridgeSettings bridge : all) {
            if (!running.containsKey(bridge.name())) {
                int rank = Placement.rank(bridge.name(), serving.state());
                if (Placement.takesOver(rank, serving.state())) {
                    recordPoll(bridge, rank, serving, true);
                } else {
                    startIfOffline(bridge, rank, serving);
                }
            }
        }
    }

    private void startIfOffline(BridgeSettings bridge, int rank, Node serving) {
        serving.describe(clientId(bridge), new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                recordPoll(bridge, rank, serving, report.session().owner() == null);
            }

            @Override
            public void unknown() {
                recordPoll(bridge, rank, serving, true);
            }

            @Override
            public void unavailable(String reason) {
                recordPoll(bridge, rank, serving, false);
            }
        });
    }

    private synchronized void recordPoll(BridgeSettings bridge, int rank, Node serving, boolean now) {
        if (node == serving
                && !running.containsKey(bridge.name())
                && placement.shouldStart(bridge.name(), rank, now, serving.state())) {
            startBridge(bridge, serving);
        }
    }

    /** Tests the connection of a bridge, which need not be configured. */
    public synchronized CompletableFuture<ConnectionProbe.Outcome> test(BridgeSettings bridge) {
        int shard = loops.size() - 1;
        return ConnectionProbe.run(bridge, loops.get(shard), network(shard, packetBytesMax), packetBytesMax);
    }

    private BridgeEnvironment.Network network(int shard, int bytesMax) {
        return (address, variant, input) -> network.connect(
                shard, address, variant.version(), RemoteSession.packetBytesMax(variant, bytesMax), input);
    }

    private void startBridge(BridgeSettings bridge, Node serving) {
        int shard = Math.floorMod(bridge.name().hashCode(), loops.size());
        int bytesMax = packetBytesMax;
        BridgeEnvironment environment = new BridgeEnvironment(
                loops.get(shard),
                wire -> serving.connect(shard, wire),
                network(shard, bytesMax),
                serving.retained(shard),
                serving::command,
                bytesMax,
                new LoopDetector(bridge, all),
                events.apply(bridge.name()),
                (owner, bytes) -> deadLetterMonitor.measure(Owner.BRIDGES, owner, bytes));
        Bridge started = new Bridge(bridge, new Credentials(clientId(bridge), clientId(bridge), secret), environment);
        running.put(bridge.name(), started);
        started.start();
    }

    /** Extracts the Topic Filters from a session report. */
    private record FilterCollector(Consumer<List<String>> consumer) implements SessionCallback {
        @Override
        public void found(SessionReport report) {
            consumer.accept(
                    report.subscriptions().stream().map(Subscription::filter).toList());
        }

        @Override
        public void unknown() {
            consumer.accept(List.of());
        }

        @Override
        public void unavailable(String reason) {
            consumer.accept(List.of());
        }
    }

    private static void configure(DeadLetterMonitor monitor, List<BridgeSettings> bridges) {
        monitor.configure(Owner.BRIDGES, bridges.stream().collect(Collectors.toMap(BridgeSettings::name, each -> 0L)));
    }
}
