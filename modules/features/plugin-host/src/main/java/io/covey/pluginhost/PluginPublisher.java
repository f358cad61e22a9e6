package io.covey.pluginhost;

import io.covey.broker.Node;
import io.covey.control.EventLoop;
import io.covey.plugin.Message;
import io.covey.plugin.PublishException;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.UserProperty;
import io.covey.protocol.packet.Publish;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * The bounded queue of one plugin's publishes. It outlives the node's incarnations, and connects a {@link
 * PublishingClient} when there is something to publish. Thread-safe.
 */
final class PluginPublisher {
    static final int MESSAGES_MAX = 10_000;
    static final long BYTES_MAX = 16 << 20;
    private static final long RECONNECT_MICROS = 1_000_000;

    private final PluginRuntime runtime;
    private final FailureLog failures;
    private final ThreadPoolExecutor callbacks;
    private final Queue<Pending> waiting = new ArrayDeque<>();
    private final Set<Pending> inFlight = new LinkedHashSet<>();
    private @Nullable PublishingClient client;
    private boolean accepting;
    private int messages;
    private long bytes;

    /** A message that counts against the limits, until its callbacks start. */
    static final class Pending {
        final Publish packet;
        private final long bytes;
        private final CompletableFuture<Void> result = new CompletableFuture<>();

        private Pending(Publish packet) {
            this.packet = packet;
            this.bytes = (long) packet.payload().length
                    + packet.topic().length()
                    + packet.properties().sizeBytes();
        }
    }

    PluginPublisher(PluginRuntime runtime) {
        this.runtime = runtime;
        this.failures = new FailureLog(runtime, "publish", "");
        this.callbacks = runtime.pool("callbacks", 1, MESSAGES_MAX);
    }

    synchronized void open() {
        accepting = true;
    }

    CompletableFuture<Void> publish(Message message) {
        try {
            return enqueue(new Pending(packetOf(message)));
        } catch (IllegalArgumentException oversized) {
            return CompletableFuture.failedFuture(
                    reported(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, String.valueOf(oversized.getMessage())));
        }
    }

    private static Publish packetOf(Message message) {
        List<Properties.Entry> entries = new ArrayList<>();
        Duration expiry = message.expiry();
        add(entries, Property.PAYLOAD_FORMAT_INDICATOR, message.utf8() ? 1L : null);
        add(entries, Property.MESSAGE_EXPIRY_INTERVAL, expiry == null ? null : expiry.toSeconds());
        add(entries, Property.CONTENT_TYPE, message.contentType());
        add(entries, Property.RESPONSE_TOPIC, message.responseTopic());
        add(entries, Property.CORRELATION_DATA, message.correlationData());
        message.userProperties()
                .forEach(each -> add(entries, Property.USER_PROPERTY, new UserProperty(each.name(), each.value())));
        return new Publish(
                false,
                QoS.of(message.qos()),
                message.retain(),
                message.topic(),
                0,
                Properties.of(entries),
                message.payload());
    }

    private static void add(List<Properties.Entry> entries, Property property, @Nullable Object value) {
        if (value != null) {
            entries.add(new Properties.Entry(property, value));
        }
    }

    private synchronized CompletableFuture<Void> enqueue(Pending pending) {
        if (!accepting) {
            return CompletableFuture.failedFuture(
                    reported(ReasonCode.SERVER_UNAVAILABLE, "the plugin has not started, or the node has stopped"));
        }
        if (messages == MESSAGES_MAX || messages > 0 && bytes + pending.bytes > BYTES_MAX) {
            return CompletableFuture.failedFuture(reported(
                    ReasonCode.QUOTA_EXCEEDED,
                    "at most " + MESSAGES_MAX + " messages or " + BYTES_MAX + " bytes may be pending"));
        }
        messages++;
        bytes += pending.bytes;
        waiting.add(pending);
        if (waiting.size() == 1) {
            wake();
        }
        return pending.result;
    }

    private synchronized void wake() {
        if (client != null && !waiting.isEmpty()) {
            client.wake();
        }
    }

    /** Starts publishing through an incarnation that is ready. */
    synchronized void serve(Node node, EventLoop loop) {
        suspend();
        client = new PublishingClient(this, runtime.name, node, loop);
        wake();
    }

    /** Returns the next message for a client to send, or null. */
    synchronized @Nullable Pending next(PublishingClient sender) {
        Pending next = sender == client ? waiting.poll() : null;
        if (next != null) {
            inFlight.add(next);
        }
        return next;
    }

    /** Reports the outcome of a message, unless it has already failed. */
    synchronized void finish(Pending pending, ReasonCode reason, String detail) {
        if (!inFlight.remove(pending)) {
            return;
        }
        callbacks.execute(() -> {
            release(pending);
            Thread.currentThread().setContextClassLoader(runtime.loader);
            if (reason.isError()) {
                pending.result.completeExceptionally(reported(reason, detail));
            } else {
                pending.result.complete(null);
            }
        });
    }

    private synchronized void release(Pending pending) {
        messages--;
        bytes -= pending.bytes;
    }

    private PublishException reported(ReasonCode reason, String detail) {
        String text = detail.isEmpty() ? reason.toString() : reason + ": " + detail;
        failures.report(reason == ReasonCode.QUOTA_EXCEEDED ? CallFailure.busy(text) : CallFailure.invalid(text));
        return PublishException.of(reason.value(), text);
    }

    /** Replaces a client whose connection the broker has closed. Call it on its event loop. */
    synchronized void reconnect(PublishingClient closed, Node node, EventLoop loop) {
        if (closed == client) {
            failInFlight("the node closed the connection before the acknowledgement");
            loop.schedule(RECONNECT_MICROS, () -> replace(closed, node, loop));
        }
    }

    private synchronized void replace(PublishingClient closed, Node node, EventLoop loop) {
        if (closed == client) {
            serve(node, loop);
        }
    }

    /** Fails the messages in flight, whose outcome is unknown. The others wait for the next incarnation. */
    synchronized void suspend() {
        if (client != null) {
            client.disconnect();
            client = null;
        }
        failInFlight("the node stopped serving before the acknowledgement");
    }

    private void failInFlight(String why) {
        List.copyOf(inFlight).forEach(pending -> finish(pending, ReasonCode.SERVER_UNAVAILABLE, why));
    }

    /** Fails all pending and later messages. */
    synchronized void close() {
        accepting = false;
        suspend();
        inFlight.addAll(waiting);
        waiting.clear();
        failInFlight("the node stopped before the message was published");
        callbacks.shutdown();
    }
}
