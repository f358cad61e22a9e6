package io.covey.bridge.runtime;

import io.covey.control.EventLoop;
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

    public final RemoteOutput output;
    public final RemoteLimits limits;
    private final EventLoop loop;
    private final ArrayDeque<Runnable> pings = new ArrayDeque<>();
    private boolean ended;

    public RemoteLink(RemoteOutput output, RemoteLimits limits, EventLoop loop) {
        this.output = output;
        this.limits = limits;
        this.loop = loop;
    }

    /** Sends PINGREQ. The response proves that the connection works and that the remote broker has read all earlier packets. */
    public void ping(Runnable onResponse) {
        pings.add(onResponse);
        output.send(new PingReq());
    }

    public void pingResponse() {
        Runnable next = pings.poll();
        if (next != null) {
            next.run();
        }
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
