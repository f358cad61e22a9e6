package io.covey.server;

import io.covey.broker.Node;
import io.covey.config.Configuration;
import io.covey.control.EventLoop;
import io.covey.local.BucketMemoryTracker;
import io.covey.observability.BrokerMetrics;
import io.covey.reload.PreparedChange;
import io.covey.server.backend.Backend;
import io.covey.server.settings.ServerSettings;
import io.covey.wire.MqttListeners;
import io.covey.wire.channel.ConnectionAcceptor;
import java.util.List;

/**
 * The program that hosts a node: a dedicated process ({@link ServerProcess}) or another application
 * ({@link EmbeddedNode}). Called on the server thread.
 */
interface Environment {
    /** Creates the backend that hosts the node's buckets, without starting it. */
    Backend backend(ServerSettings settings, BucketMemoryTracker load, BrokerMetrics metrics);

    /** Returns whether the node opens the management port. */
    boolean hasManagementPort();

    /** Returns the handler for connections that the listeners of this incarnation accept. */
    ConnectionAcceptor acceptor(Node incarnation, List<EventLoop> loops);

    /** Signals that the node has started waiting for the other cluster nodes. */
    void waitingForCluster();

    /** Signals that clients can connect. Called once per incarnation. */
    default void listening(ServerSettings settings, MqttListeners listeners) {}

    /**
     * Signals that clients can connect and the replicas are complete. Called at most once per incarnation.
     *
     * @param management the address of the management port
     * @param millis the time since startup began
     */
    void ready(ServerSettings settings, MqttListeners listeners, String management, long millis);

    /** Opens the log output of a reloaded configuration, or throws a configuration error. Called on any thread. */
    default PreparedChange prepareLog(Configuration now) {
        return PreparedChange.NONE;
    }

    /** Logs a progress message about the shutdown or drain. */
    void logProgress(String line);
}
