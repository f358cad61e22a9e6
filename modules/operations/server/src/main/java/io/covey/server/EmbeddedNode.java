package io.covey.server;

import io.covey.broker.Node;
import io.covey.bucket.Bucket;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.control.EventLoop;
import io.covey.local.BucketMemoryTracker;
import io.covey.observability.BrokerMetrics;
import io.covey.plugin.Plugin;
import io.covey.routing.MatchScratch;
import io.covey.routing.RouteSink;
import io.covey.routing.ShardAddress;
import io.covey.server.backend.Backend;
import io.covey.server.backend.LocalBackend;
import io.covey.server.settings.ServerSettings;
import io.covey.wire.MqttListeners;
import io.covey.wire.channel.ConnectionAcceptor;
import io.covey.wire.settings.ListenerSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A standalone, in-memory node without a management port that runs inside another program. It changes no JVM-wide
 * state. The module {@code embedded} exposes it to test authors. Thread-safe.
 */
public final class EmbeddedNode {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);

    /** The configuration sections that an embedded node rejects, each with the reason. */
    private static final Map<String, String> UNSUPPORTED_SECTIONS = Map.of(
            "cluster", "it runs standalone",
            "storage", "it keeps everything in memory",
            "management", "it has no management port",
            "log", "the host application configures logging");

    private final ServerSettings settings;
    private final List<Bucket> buckets;
    private final CoveyServer server;
    private final ConnectedClients clients = new ConnectedClients();
    private final CompletableFuture<Map<String, Integer>> ports = new CompletableFuture<>();
    private volatile @Nullable Node node;

    private EmbeddedNode(ServerSettings settings, List<Bucket> buckets) {
        this.settings = settings;
        this.buckets = buckets;
        this.server = new CoveyServer(settings, new EmbeddedEnvironment());
    }

    /**
     * Starts a node, and returns when clients can connect.
     *
     * @param values configuration keys and their values
     * @param passwords the password of each user; if empty, anonymous clients may connect
     * @param plugins instances of plugins by name; each needs a section in the values
     * @param before a stopped node whose sessions and retained messages the new node inherits, or null
     * @throws ConfigurationException if a key or value is invalid
     */
    public static EmbeddedNode start(
            Map<String, String> values,
            Map<String, String> passwords,
            Map<String, Plugin> plugins,
            @Nullable EmbeddedNode before) {
        ServerSettings settings = ServerSettings.of(configuration(values), passwords, plugins);
        EmbeddedNode started =
                new EmbeddedNode(settings, before == null ? LocalBackend.emptyBuckets(settings) : before.buckets);
        Thread thread = new Thread(started::run, "covey-node");
        thread.setDaemon(true);
        thread.start();
        try {
            started.ports.get();
        } catch (InterruptedException e) {
            started.server.stop();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the broker started", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException reason ? reason : new CompletionException(e.getCause());
        }
        return started;
    }

    private static Configuration configuration(Map<String, String> values) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("storage.durability", "memory");
        all.put("management.port", "0"); // never opened; 0 avoids a conflict with a listener
        all.put("node.event-loops", "1");
        all.put("listeners.tcp.port", "0");
        values.forEach((key, value) -> {
            String why = UNSUPPORTED_SECTIONS.get(key.replaceFirst("\\..*", ""));
            if (why != null) {
                throw new ConfigurationException(key + ": not allowed in an embedded broker, since " + why);
            }
            if (key.matches("listeners\\.[^.]+\\.[^.]+")) {
                all.putIfAbsent(key.substring(0, key.lastIndexOf('.')) + ".port", "0");
            }
            all.put(key, value);
        });
        return ConfigurationLoader.load(all, "the options of the embedded broker");
    }

    private void run() {
        try {
            server.run();
            ports.completeExceptionally(new IllegalStateException("the broker was stopped before it was ready"));
        } catch (RuntimeException | Error failure) {
            if (!ports.completeExceptionally(failure)) {
                LOG.error("the embedded broker has failed", failure);
            }
        }
    }

    /** Returns the port of each listener by listener name. */
    public Map<String, Integer> ports() {
        return ports.join();
    }

    /** Stops the node and waits until it has stopped. Clients are disconnected with Server shutting down. */
    public void stop() {
        server.stop();
    }

    /** Returns the ids of the connected clients, except ids that the broker assigned. */
    public Set<String> clients() {
        return clients.ids();
    }

    /** Closes a client's network connection without a DISCONNECT. Returns false if the client is not connected. */
    public boolean disconnect(String clientId) {
        return clients.disconnect(clientId);
    }

    /** Returns whether any session has a subscription that matches this topic. */
    public boolean hasSubscriber(String topic) {
        Node current = node;
        RouteSink anyone = new RouteSink() {
            @Override
            public void partition(int partition) {}

            @Override
            public void shard(ShardAddress shard) {}
        };
        return current != null
                && (current.state().routes().match(topic, true, new MatchScratch(), anyone)
                        || current.state().routes().match(topic, false, new MatchScratch(), anyone));
    }

    private final class EmbeddedEnvironment implements Environment {
        @Override
        public Backend backend(ServerSettings same, BucketMemoryTracker load, BrokerMetrics metrics) {
            return new LocalBackend(same, load, metrics, buckets, true, (reason, cause) -> {
                LOG.error("fatal error, stopping the embedded broker; reason={}", reason, cause);
                server.requestStop();
            });
        }

        @Override
        public boolean hasManagementPort() {
            return false;
        }

        @Override
        public ConnectionAcceptor acceptor(Node incarnation, List<EventLoop> loops) {
            node = incarnation;
            return (shard, wire) -> clients.accept(incarnation, shard, loops, wire);
        }

        @Override
        public void waitingForCluster() {} // an embedded node has no cluster

        @Override
        public void ready(ServerSettings same, MqttListeners open, String management, long millis) {
            Map<String, Integer> opened = new LinkedHashMap<>();
            for (ListenerSettings listener : settings.listeners()) {
                opened.put(listener.name(), open.port(listener.name()));
            }
            LOG.debug("ready; ports={} afterMillis={}", opened, millis);
            ports.complete(Map.copyOf(opened));
        }

        @Override
        public void logProgress(String line) {
            LOG.debug(line);
        }
    }
}
