package io.covey.server;

import io.covey.broker.Node;
import io.covey.control.EventLoop;
import io.covey.local.BucketLoad;
import io.covey.observability.BrokerMetrics;
import io.covey.wire.ConnectionAcceptor;
import java.util.List;
import java.util.function.ToIntFunction;

/** The program in which a node runs: a process of its own ({@link ServerProcess}), or any other program ({@link EmbeddedNode}). The server's thread calls it. */
interface Environment {
    /** Makes what has the node's buckets, which is not started yet. */
    Backend backend(ServerSettings settings, BucketLoad load, BrokerMetrics metrics);

    /** Whether operators and Prometheus can ask the node over HTTP. */
    boolean hasManagementPort();

    /** Serves the connections that the listeners of this incarnation accept. */
    ConnectionAcceptor acceptor(Node incarnation, List<EventLoop> loops);

    /** The node begins to wait for the other nodes of its cluster. */
    void waitsForOthers();

    /**
     * Clients can connect now. Called for each incarnation.
     *
     * @param ports the port of each listener, by its name
     * @param management the address of the management port
     * @param millis the time since the node began to start
     */
    void ready(ServerSettings settings, ToIntFunction<String> ports, String management, long millis);

    /** Takes a line about how the node ends. */
    void tell(String line);
}
