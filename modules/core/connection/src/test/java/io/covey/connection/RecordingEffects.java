package io.covey.connection;

import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.connection.spi.DisconnectInfo;
import io.covey.connection.spi.OpenRequest;
import io.covey.connection.spi.PacketOutput;
import io.covey.connection.spi.PublishHandler;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Auth;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Effects that only remember what was wanted, in order. */
public class RecordingEffects implements ConnectionEffects, PacketOutput, PublishHandler {
    public boolean queueFull;
    public boolean queueOverflowed;
    /** A PUBLISH as it was sent. */
    public record Sent(
            Message message,
            int packetId,
            QoS qos,
            boolean dup,
            boolean retain,
            List<Integer> subscriptionIds,
            int alias) {
        String topic() {
            return message.topic();
        }
    }

    public record Publishing(long token, Message message, int packetId) {}

    public record Request(int packetId, List<?> wanted) {}

    public record Report(ConnectionEvent event, ReasonCode reason) {}

    /** ControlPacket or Sent, in the order of the wire. */
    public final List<Object> wire = new ArrayList<>();

    public final List<Publishing> publishes = new ArrayList<>();
    public final List<Integer> releases = new ArrayList<>();
    public final List<Request> subscribes = new ArrayList<>();
    /** Messages that are not to be sent. */
    public final List<Message> surplus = new ArrayList<>();

    public final List<Request> unsubscribes = new ArrayList<>();
    public final List<Long> acknowledged = new ArrayList<>();
    public final List<Long> received = new ArrayList<>();
    public int confirmationRequests;
    public final List<Long> fetches = new ArrayList<>();
    public final List<Long> wakes = new ArrayList<>();
    public final List<DropReason> dropped = new ArrayList<>();
    public final List<DropReport> losses = new ArrayList<>();
    public final List<Report> reports = new ArrayList<>();
    public final List<DisconnectInfo> ends = new ArrayList<>();

    public @Nullable Connect authenticating;

    /** AUTH packets that went to the authenticator. */
    public final List<Auth> furtherAuths = new ArrayList<>();

    public @Nullable OpenRequest opening;

    /** Messages that wait for the client to read on, and how many may do so. */
    public final List<Message> held = new ArrayList<>();

    public int heldMax = Integer.MAX_VALUE;

    public boolean reading = true;
    public boolean closed;

    @Override
    public void send(ControlPacket packet) {
        checkOpen();
        wire.add(packet);
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
        checkOpen();
        List<Integer> ids = new ArrayList<>();
        for (int id : delivery.subscriptionIds()) {
            ids.add(id);
        }
        wire.add(new Sent(delivery.message(), packetId, delivery.qos(), dup, delivery.retain(), ids, topicAlias));
    }

    private void checkOpen() {
        if (closed) {
            throw new AssertionError("sent after close [MQTT-3.14.4-1]");
        }
    }

    @Override
    public void close() {
        if (closed) {
            throw new AssertionError("closed twice");
        }
        closed = true;
    }

    @Override
    public void reading(boolean on) {
        if (on == reading) {
            throw new AssertionError("reading is " + on + " already");
        }
        reading = on;
    }

    @Override
    public void authenticate(Connect connect, String clientId) {
        authenticating = connect;
    }

    @Override
    public void continueAuthentication(Auth packet) {
        furtherAuths.add(packet);
    }

    @Override
    public void open(OpenRequest request) {
        opening = request;
    }

    @Override
    public void publish(long token, Message message, int packetId) {
        publishes.add(new Publishing(token, message, packetId));
    }

    @Override
    public void publishDelayed(long token, Message message, int packetId, int delaySeconds) {
        throw new AssertionError("unexpected delayed publish to " + message.topic());
    }

    @Override
    public void release(int packetId) {
        releases.add(packetId);
    }

    @Override
    public void subscribe(int packetId, List<Subscription> subscriptions) {
        subscribes.add(new Request(packetId, subscriptions));
    }

    @Override
    public boolean isDuplicateRetained(Message message) {
        return surplus.contains(message);
    }

    @Override
    public void unsubscribe(int packetId, List<String> filters) {
        unsubscribes.add(new Request(packetId, filters));
    }

    @Override
    public void unacknowledged(long sequence, String reason) {
        acknowledged.add(sequence);
    }

    @Override
    public void reportOutcome(TrackedMessage message, String reason) {
        throw new AssertionError("these tests track no message");
    }

    @Override
    public void acknowledged(long sequence) {
        acknowledged.add(sequence);
    }

    @Override
    public void confirmAcknowledgements() {
        confirmationRequests++;
    }

    @Override
    public void recordFreeIds(long belowSequence) {
        throw new AssertionError("no session of these tests has stale Packet Identifiers");
    }

    @Override
    public void withhold(
            long checkedBelow, long[] denied, int heldMessages, long heldBytes, boolean recheck, long acl) {
        throw new AssertionError("withholding needs a bucket");
    }

    @Override
    public void received(long sequence) {
        received.add(sequence);
    }

    @Override
    public void fetch(long fromSequence) {
        fetches.add(fromSequence);
    }

    @Override
    public boolean hold(Message message) {
        return held.size() < heldMax && held.add(message);
    }

    @Override
    public boolean queueGrew(boolean atOwnLimit) {
        queueFull |= atOwnLimit;
        return atOwnLimit;
    }

    @Override
    public void queueDrained() {
        queueFull = false;
    }

    @Override
    public void queueOverflowed() {
        queueOverflowed = true;
    }

    @Override
    public void releaseMemory(Message message) {
        if (!held.remove(message)) {
            throw new AssertionError("not held: " + message);
        }
    }

    @Override
    public void wakeAt(long millis) {
        wakes.add(millis);
    }

    @Override
    public void ended(DisconnectInfo end) {
        if (!ends.isEmpty()) {
            throw new AssertionError("ended twice");
        }
        ends.add(end);
    }

    @Override
    public void reportDropped(DropReport.Cause cause, long limit, Message message) {
        dropped.add(cause.label());
        if (cause.isLogged(message)) {
            losses.add(DropReport.of("", cause, limit, message));
        }
    }

    @Override
    public void reportLoss(DropReport drop) {
        losses.add(drop);
    }

    @Override
    public void report(ConnectionEvent event, ReasonCode reason) {
        reports.add(new Report(event, reason));
    }
}
