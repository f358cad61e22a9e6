package io.covey.embedded;

import io.covey.config.ConfigurationException;
import io.covey.plugin.Plugin;
import io.covey.server.EmbeddedNode;
import io.covey.wire.ListenerFailure;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT broker in this Java virtual machine, for tests.
 *
 * <pre>{@code
 * try (Covey broker = Covey.start()) {
 *     MqttClient client = new MqttClient(broker.uri(), "reader", null);
 *     ...
 * }
 * }</pre>
 *
 * <p>It listens on a free port of localhost, keeps everything in memory, and speaks MQTT 3.1, 3.1.1 and 5.0. Any number of brokers can run at the same time; they
 * know nothing of each other. A broker that is never closed does not keep the virtual machine alive.
 *
 * <p>All methods may be called from any thread. They block until their effect is complete.
 */
public final class Covey implements AutoCloseable {
    private static final String TCP = "tcp";

    /** The URI scheme for each listener type. */
    private static final Map<String, String> SCHEMES =
            Map.of(TCP, "tcp", "tls", "ssl", "websocket", "ws", "secure-websocket", "wss");

    private static final long POLL_MILLIS = 2;

    private final Map<String, String> values;
    private final Map<String, String> passwords;
    private final Map<String, Plugin> plugins;
    private final Map<String, Integer> ports;
    private @Nullable EmbeddedNode running;
    private @Nullable EmbeddedNode stopped;
    private boolean closed;

    private Covey(Map<String, String> values, Map<String, String> passwords, Map<String, Plugin> plugins) {
        this.plugins = plugins;
        this.values = values;
        this.passwords = passwords;
        EmbeddedNode first = startNode(null);
        running = first;
        ports = first.ports();
        ports.forEach((listener, port) -> values.put("listeners." + listener + ".port", port.toString()));
    }

    /** Starts a broker without authentication. Clients can connect when this method returns. */
    public static Covey start() {
        return start(new CoveyOptions());
    }

    /**
     * Starts a broker with the given options. Clients can connect when this method returns.
     *
     * @throws IllegalArgumentException if an option is invalid or a plugin fails; the message gives the reason
     * @throws IllegalStateException if the broker cannot start, for example because a configured port is in use
     */
    public static Covey start(CoveyOptions options) {
        return new Covey(options.values(), options.passwords(), options.plugins());
    }

    private EmbeddedNode startNode(@Nullable EmbeddedNode before) {
        try {
            return EmbeddedNode.start(values, passwords, plugins, before);
        } catch (ConfigurationException mistake) {
            throw new IllegalArgumentException(mistake.getMessage(), mistake);
        } catch (ListenerFailure failure) {
            throw new IllegalStateException(failure.getMessage(), failure);
        }
    }

    /** Returns the port of the default listener. It does not change until the broker is closed. */
    public int port() {
        return port(TCP);
    }

    /**
     * Returns the port of a named listener, such as {@code web} after {@code set("listeners.web.type", "websocket")}.
     *
     * @throws IllegalArgumentException if there is no such listener
     */
    public int port(String listener) {
        Integer port = ports.get(listener);
        if (port == null) {
            throw new IllegalArgumentException(
                    "no listener is named '" + listener + "'; available listeners: " + ports.keySet());
        }
        return port;
    }

    /**
     * Returns the URI of the default listener in the form that Paho and Spring expect, such as
     * {@code tcp://localhost:40123}. Depending on {@code listeners.tcp.type}, the scheme is {@code tcp}, {@code ssl},
     * {@code ws} or {@code wss}.
     */
    public String uri() {
        return SCHEMES.get(values.getOrDefault("listeners.tcp.type", TCP)) + "://localhost:" + port();
    }

    /**
     * Closes a client's connection without a DISCONNECT, to simulate a network failure. As MQTT requires, the will is
     * published and a persistent session is kept. The client may reconnect immediately.
     *
     * @throws IllegalStateException if no client with this id is connected
     */
    public void disconnect(String clientId) {
        EmbeddedNode node = node();
        if (!node.disconnect(clientId)) {
            throw new IllegalStateException(
                    "no client '" + clientId + "' is connected; connected clients: " + node.clients());
        }
    }

    /**
     * Waits until a subscription matches the topic, so that a publish will reach it. Offline sessions count too.
     *
     * @param topic a topic name; wildcard subscriptions that match it count
     * @throws IllegalStateException on timeout
     */
    public void awaitSubscriber(String topic, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!node().hasSubscriber(topic)) {
            if (System.nanoTime() - deadline >= 0) {
                throw new IllegalStateException("no client subscribed to '" + topic + "' within " + timeout.toMillis()
                        + " ms; connected clients: " + node().clients());
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for a subscriber to '" + topic + "'", e);
            }
        }
    }

    private synchronized EmbeddedNode node() {
        if (running == null) {
            throw new IllegalStateException("the broker is stopped");
        }
        return running;
    }

    /**
     * Stops the broker until {@link #restart}. Clients are disconnected and cannot connect. Does nothing if the broker
     * is already stopped.
     */
    public synchronized void stop() {
        if (running != null) {
            running.stop();
            stopped = running;
            running = null;
        }
    }

    /**
     * Restarts a running or stopped broker on the same port. Sessions, queued messages and retained messages are
     * preserved, as on a broker with persistent storage.
     *
     * @throws IllegalStateException if the broker is closed, or if another program has taken its port in the meantime
     */
    public synchronized void restart() {
        if (closed) {
            throw new IllegalStateException("the broker is closed; call Covey.start() for a new one");
        }
        stop();
        running = startNode(stopped);
        stopped = null;
    }

    /** Restarts the broker on the same port, and discards all sessions and retained messages. */
    public synchronized void reset() {
        stop();
        stopped = null;
        restart();
    }

    /** Stops the broker permanently. */
    @Override
    public synchronized void close() {
        closed = true;
        stop();
        stopped = null;
    }
}
