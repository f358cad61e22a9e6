package io.covey.management.messages;

import io.covey.api.ErrorResponse;
import io.covey.api.MessagesApi.LostMessages;
import io.covey.api.MessagesApi.MessageView;
import io.covey.api.MessagesApi.SubscribeQuery;
import io.covey.broker.Node;
import io.covey.control.EventLoop;
import io.covey.management.access.AccessGuard;
import io.covey.management.http.ApiException;
import io.covey.management.http.EventStream;
import io.covey.protocol.Delivery;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.topic.TopicFilters;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Streams the messages that match a Topic Filter to an HTTP client as server-sent events. If the client reads too
 * slowly, messages are dropped and a {@code lost} event reports their number.
 */
public final class MessageStream implements OperatorClient.Listener {
    /** The maximum number of messages in transit from the shard's event loop to the management event loop. */
    private static final int PENDING_MAX = 1_000;

    /** A message counts as one more for each such part of its payload, which bounds their size to about 4 MiB. */
    private static final int PENDING_UNIT_BYTES = 4 << 10;

    private static final int WITH_RETAINED_MESSAGES = 0;
    private static final long HEARTBEAT_MILLIS = 15_000;

    private final PayloadViews payloads;
    private final EventLoop loop;
    private final Context own;
    private final EventStream events;
    private final String filter;
    private final int payloadBytes;
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicInteger lost = new AtomicInteger();

    /** Keeps the order while a message waits for its Sparkplug birth. These count as pending. */
    private final ArrayDeque<Future<MessageView>> decoding = new ArrayDeque<>();

    private MessageStream(
            RoutingContext context, EventLoop loop, String filter, int payloadBytes, PayloadViews payloads) {
        this.payloads = payloads;
        this.loop = loop;
        this.own = context.vertx().getOrCreateContext();
        this.events = EventStream.begin(context.response(), true);
        this.filter = filter;
        this.payloadBytes = payloadBytes;
    }

    /** Starts a stream. Call this on the management event loop. */
    public static void begin(
            SubscribeQuery query, RoutingContext context, Node node, EventLoop loop, PayloadViews payloads) {
        String filter = query.filter();
        if (!TopicFilters.isValid(filter)) {
            throw new ApiException(
                    "filter must be a Topic Filter such as sensors/+/state or sensors/#, not '" + filter + "'");
        }
        MessageStream stream = new MessageStream(context, loop, filter, query.payloadBytes(), payloads);
        AccessGuard.endWithCredentials(context, stream::end);
        OperatorClient client = OperatorClient.connect(node, loop, stream);
        long end = context.vertx().setTimer(TimeUnit.SECONDS.toMillis(query.seconds()), timer -> stream.events.end());
        long heartbeat = context.vertx().setPeriodic(HEARTBEAT_MILLIS, timer -> stream.events.sendHeartbeat());
        context.addEndHandler(ended -> {
            context.vertx().cancelTimer(end);
            context.vertx().cancelTimer(heartbeat);
            client.disconnect();
        });
    }

    @Override
    public void connected(OperatorClient client, int receiveMaximum) {
        client.watch(List.of(filter), WITH_RETAINED_MESSAGES);
    }

    @Override
    public void answered(OperatorClient client, ControlPacket packet) {
        if (packet instanceof SubAck ack) {
            ReasonCode reason = ack.reasons().get(0);
            own.runOnContext(back -> {
                if (reason.isError()) {
                    end("the broker rejected the subscription: " + reason);
                } else {
                    events.send("subscribed", null);
                }
            });
        }
    }

    @Override
    public void received(Delivery delivery) {
        int units = 1 + delivery.message().payload().length / PENDING_UNIT_BYTES;
        if (pending.get() >= PENDING_MAX) {
            lost.incrementAndGet();
            return;
        }
        pending.addAndGet(units);
        long now = loop.clusterMillis();
        own.runOnContext(back -> {
            if (events.isFull()) {
                pending.addAndGet(-units);
                lost.incrementAndGet();
                return;
            }
            decoding.add(
                    payloads.of(delivery.message(), delivery.message().qos(), delivery.retain(), payloadBytes, now));
            decoding.getLast().onComplete(done -> {
                pending.addAndGet(-units);
                sendDecoded();
            });
        });
    }

    private void sendDecoded() {
        while (!decoding.isEmpty() && decoding.element().isComplete()) {
            Future<MessageView> view = decoding.remove();
            if (view.failed() || events.isFull()) {
                lost.incrementAndGet();
                continue;
            }
            int left = lost.getAndSet(0);
            if (left > 0) {
                events.send("lost", new LostMessages(left));
            }
            events.send(view.result());
        }
    }

    @Override
    public void ended(String why) {
        own.runOnContext(back -> end(why));
    }

    private void end(String why) {
        events.send("end", ErrorResponse.of(why));
        events.end();
    }
}
