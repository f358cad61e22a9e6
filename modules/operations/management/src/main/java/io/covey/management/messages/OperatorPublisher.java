package io.covey.management.messages;

import io.covey.broker.Node;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Publishes messages on behalf of the REST API and reports the result of each. Confined to the event loop. */
public final class OperatorPublisher implements OperatorClient.Listener {
    private static final int IN_FLIGHT_MAX = 100;

    private final Iterator<Publish> messages;
    private final Consumer<Outcome> done;
    private final List<ReasonCode> reasons = new ArrayList<>();
    private int inFlight;
    private int window;
    private int lastPacketId;
    private boolean completed;
    private String rejection = "";

    /**
     * The result of publishing.
     *
     * @param reasons the reason code of each completed message
     * @param failure why the remaining messages did not complete, or the empty string
     * @param rejection the Reason String of the last rejected message, or the empty string
     */
    public record Outcome(List<ReasonCode> reasons, String failure, String rejection) {}

    private OperatorPublisher(List<Publish> messages, Consumer<Outcome> done) {
        this.messages = messages.iterator();
        this.done = done;
    }

    /**
     * Publishes the messages in order. Thread-safe.
     *
     * @param messages the messages; their Packet Identifiers are ignored. One at QoS 0 must have passed
     *     {@link Node#previewPublish}, because a connection drops a denied one without a response
     * @param done runs once, on the event loop
     */
    public static void begin(Node node, EventLoop loop, List<Publish> messages, Consumer<Outcome> done) {
        OperatorClient.connect(node, loop, new OperatorPublisher(messages, done));
    }

    @Override
    public void connected(OperatorClient client, int receiveMaximum) {
        window = Math.min(IN_FLIGHT_MAX, receiveMaximum);
        proceed(client);
    }

    private void proceed(OperatorClient client) {
        while (messages.hasNext() && inFlight < window) {
            Publish next = messages.next();
            inFlight++;
            if (next.qos() == QoS.AT_MOST_ONCE) {
                client.packet(next);
            } else {
                lastPacketId = lastPacketId % 65_535 + 1;
                client.packet(new Publish(
                        false,
                        next.qos(),
                        next.retain(),
                        next.topic(),
                        lastPacketId,
                        next.properties(),
                        next.payload()));
            }
        }
        if (!messages.hasNext() && inFlight == 0) {
            client.disconnect();
            complete("");
        }
    }

    @Override
    public void answered(OperatorClient client, ControlPacket packet) {
        if (packet instanceof PubAck ack) {
            finished(client, ack.reason(), ack.properties());
        } else if (packet instanceof PubRec received) {
            if (received.reason().isError()) {
                finished(client, received.reason(), received.properties());
            } else {
                reasons.add(received.reason());
                client.packet(new PubRel(received.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
        } else if (packet instanceof PubComp) {
            inFlight--;
            proceed(client);
        }
    }

    private void finished(OperatorClient client, ReasonCode reason, Properties properties) {
        rejection = Objects.requireNonNullElse(properties.string(Property.REASON_STRING), rejection);
        reasons.add(reason);
        inFlight--;
        proceed(client);
    }

    @Override
    public void received(Delivery delivery) {
        throw new IllegalStateException("the publisher has no subscriptions");
    }

    @Override
    public void ended(String why) {
        complete(why);
    }

    private void complete(String failure) {
        if (!completed) {
            completed = true;
            done.accept(new Outcome(reasons, failure, rejection));
        }
    }
}
