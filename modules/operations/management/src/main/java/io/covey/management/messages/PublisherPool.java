package io.covey.management.messages;

import io.covey.broker.Node;
import io.covey.control.EventLoop;
import io.covey.protocol.packet.Publish;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the clients of completed REST publishes for a moment, because opening and closing a session costs far more than
 * a publish. A client serves one request at a time, so a blocked request delays no other. Confined to the operator's
 * event loop of one incarnation.
 */
final class PublisherPool {
    /** Short, because a drain waits for all connections, and groups and sinks assign messages by the publisher. */
    private static final long LIFETIME_MICROS = 200_000;

    final Node node;
    final EventLoop loop;

    private final ArrayDeque<OperatorPublisher> idle = new ArrayDeque<>();

    PublisherPool(Node node, EventLoop loop) {
        this.node = node;
        this.loop = loop;
    }

    /** Like {@link OperatorPublisher#begin}, on the event loop, and with an idle client if there is one. */
    void publish(List<Publish> messages, Consumer<OperatorPublisher.Outcome> done) {
        OperatorPublisher publisher = idle.pollLast();
        if (publisher != null) {
            publisher.publish(messages, done);
        } else {
            loop.schedule(LIFETIME_MICROS, OperatorPublisher.beginReusable(this, messages, done)::retire);
        }
    }

    void add(OperatorPublisher publisher) {
        idle.add(publisher);
    }

    void remove(OperatorPublisher publisher) {
        idle.remove(publisher);
    }
}
