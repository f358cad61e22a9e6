package io.covey.bridge.runtime;

import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.packet.PingReq;
import io.covey.wire.remote.RemoteOutput;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** An accepted MQTT connection to the remote broker. Owned by the event loop. */
public final class RemoteLink {
    /** AWS IoT Core accepts no more Topic Filters in one SUBSCRIBE. */
    public static final int FILTERS_PER_PACKET = 8;

    /** After this many bytes of QoS 0 messages, a PINGREQ makes the remote broker show that the link works. */
    private static final long UNANSWERED_BYTES_MAX = 128 << 10;

    public final RemoteOutput output;
    public final RemoteLimits limits;
    private final EventLoop loop;
    private final ArrayDeque<Ping> pings = new ArrayDeque<>();
    private boolean ended;

    /** The bytes sent since the last packet that gets a response. */
    private long unansweredBytes;

    /** The most bytes between two packets that get a response, since the last PINGREQ. */
    private long transferBytes;

    private long confirmedBytes;
    private long heldMillis;

    private record Ping(Runnable onResponse, long transferBytes) {}

    public RemoteLink(RemoteOutput output, RemoteLimits limits, EventLoop loop) {
        this.output = output;
        this.limits = limits;
        this.loop = loop;
    }

    /** Sends PINGREQ. The response proves that the connection works and that the remote broker has read all earlier packets. */
    public void ping(Runnable onResponse) {
        pings.add(new Ping(onResponse, transferBytes));
        unansweredBytes = 0;
        transferBytes = 0;
        output.send(new PingReq());
    }

    public void pingResponse() {
        Ping next = pings.poll();
        if (next != null) {
            confirmedBytes = Math.max(confirmedBytes, next.transferBytes);
            next.onResponse.run();
        }
    }

    /** Sends a PUBLISH; the Packet Identifier is 0 at QoS 0. */
    public void publish(Delivery delivery, int packetId, boolean dup) {
        unansweredBytes += delivery.message().sizeBytes();
        transferBytes = Math.max(transferBytes, unansweredBytes);
        output.sendPublish(delivery, packetId, dup);
        if (packetId != 0) {
            unansweredBytes = 0;
        } else if (unansweredBytes >= UNANSWERED_BYTES_MAX) {
            ping(() -> {});
        }
    }

    /** Returns the most bytes that may have to cross the link before the remote broker has a reason to respond. */
    long unconfirmedBytes() {
        long bytes = transferBytes;
        for (Ping ping : pings) {
            bytes = Math.max(bytes, ping.transferBytes);
        }
        return bytes;
    }

    /** Returns the largest such transfer that has succeeded. */
    long confirmedBytes() {
        return confirmedBytes;
    }

    /** Returns how long the remote broker may be silent because of what is in transit to it. */
    public long transferMillis(LinkSpeed speed) {
        return speed.transferMillis(unconfirmedBytes()) + heldMillis;
    }

    /** Notes that the bridge is about to hold back its output for this long. */
    public void expectSilence(long millis) {
        heldMillis = millis;
        after(millis * 1_000, () -> ping(() -> heldMillis = 0));
    }

    /** Runs a task after a delay, or immediately if that is 0, unless the connection has ended by then. */
    public void after(long micros, Runnable task) {
        if (micros > 0) {
            var unused = loop.schedule(micros, () -> after(0, task));
        } else if (!ended) {
            task.run();
        }
    }

    /** Cancels all scheduled tasks. */
    public void end() {
        ended = true;
        transferBytes = unconfirmedBytes();
        pings.clear();
    }

    public boolean hasEnded() {
        return ended;
    }

    /** Returns the properties to forward, without those that apply only to the remote connection. */
    public static Properties forwarded(Properties properties) {
        if (!properties.contains(Property.SUBSCRIPTION_IDENTIFIER) && !properties.contains(Property.TOPIC_ALIAS)) {
            return properties;
        }
        List<Properties.Entry> entries = new ArrayList<>(properties.entries());
        entries.removeIf(entry ->
                entry.property() == Property.SUBSCRIPTION_IDENTIFIER || entry.property() == Property.TOPIC_ALIAS);
        return Properties.of(entries);
    }
}
