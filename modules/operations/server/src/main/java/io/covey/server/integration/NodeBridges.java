package io.covey.server.integration;

import io.covey.bridge.BridgeState;
import io.covey.bridge.Bridges;
import io.covey.bridge.ConnectionProbe;
import io.covey.bridge.runtime.BridgeEvents;
import io.covey.bridge.settings.BridgeChanges;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.broker.Node;
import io.covey.broker.spi.Authenticator;
import io.covey.config.Configuration;
import io.covey.config.MqttKeys;
import io.covey.control.EventLoop;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.management.integration.BridgeStatus;
import io.covey.observability.BridgeMetrics;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Health;
import io.covey.server.settings.CertificateExpiryLog;
import io.covey.server.settings.ServerSettings;
import io.covey.tls.ClientCertificate;
import io.covey.wire.loop.VertxEventLoops;
import io.covey.wire.remote.RemoteBrokers;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the bridges to the node's event loops and metrics, and applies configuration changes to them. Thread-safe.
 */
public final class NodeBridges {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.NodeBridges");

    /**
     * Prefixes the bridge name in the metric's listener label. Listener names contain no dot, so they cannot collide.
     */
    private static final String CERTIFICATE_LABEL = "bridges.";

    /** Long enough for another node to take over a bridge whose first node is not serving. */
    private static final int SUBSCRIBE_SECONDS_MAX = 10;

    private static final int SUBSCRIBE_POLL_MILLIS = 20;

    private final Supplier<String> clusterId;
    private final Bridges bridges;
    private final BrokerMetrics metrics;

    private volatile @Nullable Node serving;
    private Configuration configuration;
    private volatile List<BridgeSettings> current;

    private NodeBridges(ServerSettings settings, Supplier<String> clusterId, Bridges bridges, BrokerMetrics metrics) {
        this.metrics = metrics;
        this.clusterId = clusterId;
        this.bridges = bridges;
        configuration = settings.configuration();
        current = settings.bridges();
        registerCertificateMetrics(List.of(), current);
    }

    /** @param timers runs the periodic check of which bridges this node is responsible for */
    public static NodeBridges open(
            ServerSettings settings,
            Supplier<String> clusterId,
            VertxEventLoops deployed,
            BrokerMetrics metrics,
            Vertx timers,
            DeadLetterMonitor deadLetterMonitor) {
        List<EventLoop> loops = deployed.loops();
        Bridges bridges = new Bridges(
                settings.bridges(),
                new RemoteBrokers(deployed),
                loops,
                settings.configuration().get(MqttKeys.MAX_PACKET_SIZE),
                name -> events(metrics.bridge(name)),
                deadLetterMonitor);
        timers.setPeriodic(Bridges.POLL_MILLIS, timer -> bridges.poll());
        return new NodeBridges(settings, clusterId, bridges, metrics);
    }

    /**
     * Reloads passwords and certificates for future connections, and warns about expiring certificates. Blocks on disk
     * I/O.
     */
    public void refresh(CertificateExpiryLog log) {
        bridges.refresh();
        for (BridgeSettings bridge : current) {
            ClientCertificate certificate = bridge.certificate();
            if (certificate != null) {
                log.check(
                        "bridge " + bridge.name(),
                        certificate.files(),
                        certificate.expires(),
                        "the remote broker rejects it");
            }
        }
    }

    public Authenticator before(Authenticator others) {
        return bridges.before(others);
    }

    /**
     * Starts the bridges, and blocks until their outgoing rules are subscribed. Call it before clients are accepted: a
     * message that is acknowledged earlier would not be forwarded.
     */
    public void serve(Node incarnation) throws InterruptedException {
        synchronized (this) {
            use(configuration); // default client ids need the cluster's random id, which is known only now
            bridges.serve(incarnation);
            serving = incarnation;
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SUBSCRIBE_SECONDS_MAX);
        List<String> waiting = bridges.unsubscribed();
        while (!waiting.isEmpty() && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(SUBSCRIBE_POLL_MILLIS);
            waiting = bridges.unsubscribed();
        }
        if (!waiting.isEmpty()) {
            LOG.warn(
                    "accepting clients although bridge rules are not subscribed yet; bridges={}; messages"
                            + " for new rules"
                            + " are not forwarded until the node that runs the bridge has this configuration",
                    waiting);
        }
    }

    boolean isServing() {
        return serving != null;
    }

    /** Suspends the bridges, because the node has stopped serving clients. */
    public void suspend() {
        serving = null;
        bridges.stopAll();
    }

    /**
     * Applies the bridge settings of a reloaded configuration. Unchanged bridges keep running. May block.
     *
     * @throws io.covey.config.ConfigurationException if a setting is invalid; no bridge is changed then
     */
    public synchronized void reconfigure(Configuration now) {
        BridgeChanges changes = use(now);
        configuration = now;
        if (!changes.isEmpty()) {
            LOG.info("bridge configuration changed; {}", changes);
        }
    }

    /**
     * Returns an informational health condition. It is always met, because a disconnected bridge does not affect
     * clients.
     */
    public Health.Condition condition() {
        String states = bridges.states();
        return new Health.Condition("bridges", true, states.isEmpty() ? "none" : states);
    }

    /** Tests the connection of a bridge in a configuration that need not be applied. May block. */
    public CompletableFuture<ConnectionProbe.Outcome> test(Configuration candidate, String name) {
        return bridges.test(BridgeSettings.of(candidate, name, clusterId.get()));
    }

    /** Returns the status of all bridges for the REST API. */
    public List<BridgeStatus> list() {
        List<BridgeStatus> list = new ArrayList<>();
        bridges.statesByBridge().forEach((bridge, state) -> list.add(status(bridge, state)));
        return list;
    }

    private static BridgeStatus status(BridgeSettings bridge, @Nullable BridgeState state) {
        String remote =
                bridge.remote().addresses().stream().map(Object::toString).collect(Collectors.joining(", "));
        return state == null
                ? new BridgeStatus(bridge.name(), remote, false, "", "", 0, 0, 0, false)
                : new BridgeStatus(
                        bridge.name(),
                        remote,
                        true,
                        state.connection(),
                        state.problem(),
                        state.queued(),
                        state.queueDropped(),
                        state.deadLetters(),
                        state.droppedRecently());
    }

    private BridgeChanges use(Configuration now) {
        String formation = now.names("bridges").isEmpty() ? "" : clusterId.get();
        BridgeChanges changes = BridgeChanges.between(current, BridgeSettings.all(now, formation));
        registerCertificateMetrics(current, changes.all());
        current = changes.all();

        bridges.applySettings(changes.all(), now.get(MqttKeys.MAX_PACKET_SIZE));
        metrics.nameBridges(changes.all().stream().map(BridgeSettings::name).toList());
        metrics.useBridgeStateTopics(changes.all().stream()
                .filter(bridge -> bridge.notifications().isSystemTopic())
                .collect(Collectors.toMap(
                        BridgeSettings::name, bridge -> bridge.notifications().topic())));
        return changes;
    }

    /** Replaces the certificate expiry metrics of the previous bridges with those of the current ones. */
    private void registerCertificateMetrics(List<BridgeSettings> before, List<BridgeSettings> now) {
        before.forEach(bridge -> metrics.removeCertificate(CERTIFICATE_LABEL + bridge.name()));
        for (BridgeSettings bridge : now) {
            ClientCertificate certificate = bridge.certificate();
            if (certificate != null) {
                metrics.addCertificate(CERTIFICATE_LABEL + bridge.name(), certificate::expires);
            }
        }
    }

    private static BridgeEvents events(BridgeMetrics metrics) {
        return new BridgeEvents() {
            @Override
            public void connected(boolean now) {
                metrics.connected(now);
            }

            @Override
            public void copied(boolean out) {
                metrics.copied(out);
            }

            @Override
            public void dropped(boolean out, Drop reason) {
                metrics.dropped(out, reason);
            }

            @Override
            public void deadLettered(Drop reason) {
                metrics.deadLettered(reason);
            }

            @Override
            public void retried() {
                metrics.retried();
            }

            @Override
            public void reordered(boolean out, boolean certain) {
                metrics.reordered(out, certain);
            }

            @Override
            public void deadLetters(int messages) {
                metrics.deadLetters(messages);
            }
        };
    }
}
