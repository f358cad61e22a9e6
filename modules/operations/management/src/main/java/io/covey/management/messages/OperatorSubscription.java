package io.covey.management.messages;

import io.covey.broker.Node;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.SubAck;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Subscribes to live messages at QoS 0 for a REST request. The callbacks run on the management event loop. */
final class OperatorSubscription implements OperatorClient.Listener {
    private static final int NO_RETAINED_MESSAGES = 2;

    private final Context own;
    private final List<String> filters;
    private final Predicate<Message> wanted;
    private final Consumer<Message> receiver;
    private final Promise<Boolean> subscribed = Promise.promise();
    private final Consumer<String> failure;
    private @Nullable OperatorClient client;

    /** Creates a subscription. {@code wanted} runs on the shard's event loop, and bounds what is passed on. */
    OperatorSubscription(
            Context own,
            List<String> filters,
            Predicate<Message> wanted,
            Consumer<Message> receiver,
            Consumer<String> failure) {
        this.own = own;
        this.filters = filters;
        this.wanted = wanted;
        this.receiver = receiver;
        this.failure = failure;
    }

    /** Connects at the first call, and runs the callback once all nodes have the subscription. */
    void whenSubscribed(Node node, EventLoop loop, Runnable active) {
        client = client == null ? OperatorClient.connect(node, loop, this) : client;
        var unused = subscribed.future().onSuccess(done -> active.run());
    }

    void close() {
        if (client != null) {
            client.disconnect();
        }
    }

    @Override
    public void connected(OperatorClient connection, int receiveMaximum) {
        connection.watch(filters, NO_RETAINED_MESSAGES);
    }

    @Override
    public void answered(OperatorClient connection, ControlPacket packet) {
        if (packet instanceof SubAck ack && ack.reasons().stream().anyMatch(ReasonCode::isError)) {
            ended("the broker rejected the subscription to " + filters + ": " + ack.reasons());
        } else if (packet instanceof SubAck) {
            own.runOnContext(back -> subscribed.complete(true));
        }
    }

    @Override
    public void received(Delivery delivery) {
        if (wanted.test(delivery.message())) {
            own.runOnContext(back -> receiver.accept(delivery.message()));
        }
    }

    @Override
    public void ended(String why) {
        own.runOnContext(back -> failure.accept(why));
    }
}
