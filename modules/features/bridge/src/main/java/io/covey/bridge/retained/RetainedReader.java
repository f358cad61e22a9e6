package io.covey.bridge.retained;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.runtime.RemoteLink;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.Unsubscribe;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads retained messages at the remote broker over the {@link RetainedReadConnection}. It never publishes. Owned by the event loop. */
final class RetainedReader {
    /**
     * MQTT does not mark the last retained message, so a read counts as complete after this much silence and a
     * PINGRESP.
     */
    private static final long SILENCE_MICROS = 500_000;

    private static final int PACKET_IDS = 65_535;

    private final BridgeContext context;
    private final RemoteLink link;
    private @Nullable Read current;
    private int packetId;

    private static final class Read {
        final List<String> filters;
        final Consumer<Publish> each;
        final Consumer<Boolean> done;

        /** A topic that repeats does not prolong the read: some brokers keep RETAIN on live messages. */
        final Set<String> topics = new HashSet<>();

        int requested;
        boolean awaitsSubAck;
        boolean complete = true;

        Read(List<String> filters, Consumer<Publish> each, Consumer<Boolean> done) {
            this.filters = filters;
            this.each = each;
            this.done = done;
        }
    }

    RetainedReader(BridgeContext context, RemoteLink link) {
        this.context = context;
        this.link = link;
    }

    /**
     * Reads the retained messages that match these filters. Only one read may run at a time.
     *
     * @param done gets false if a filter was rejected or the connection ended, so that a missing message proves nothing
     */
    void read(List<String> filters, Consumer<Publish> each, Consumer<Boolean> done) {
        if (link.hasEnded()) {
            done.accept(false);
            return;
        }
        Read read = new Read(filters, each, done);
        current = read;
        subscribe(read);
    }

    boolean isReading() {
        return current != null;
    }

    private void subscribe(Read read) {
        List<String> filters = packetOf(read.filters, read.requested);
        if (filters.isEmpty()) {
            awaitSilence(read);
            return;
        }
        read.requested += filters.size();
        read.awaitsSubAck = true;
        link.output.send(new Subscribe(
                nextPacketId(),
                Properties.EMPTY,
                filters.stream()
                        .map(filter -> new SubscriptionRequest(filter, QoS.AT_MOST_ONCE, false, false, 0))
                        .toList()));
    }

    void acknowledged(SubAck response) {
        Read read = current;
        if (read == null || !read.awaitsSubAck || response.packetId() != packetId) {
            return;
        }
        read.awaitsSubAck = false;
        response.reasons().stream().filter(ReasonCode::isError).findFirst().ifPresent(reason -> {
            read.complete = false;
            context.log.warn(
                    "bridge cannot read the remote broker's retained messages",
                    1,
                    () -> "reason=" + BridgeLog.code(reason) + "; allow the client id "
                            + RetainedReadConnection.clientId(context.settings) + " to subscribe, or set "
                            + context.key("retained-conflict") + "=not-compared");
        });
        link.after(context.requestPauseMicros(), () -> subscribe(read));
    }

    void publish(Publish message) {
        Read read = current;
        if (read != null && message.retain() && message.payload().length > 0) {
            read.topics.add(message.topic());
            read.each.accept(message);
        }
    }

    private void awaitSilence(Read read) {
        int before = read.topics.size();
        link.after(
                SILENCE_MICROS,
                () -> link.ping(() -> {
                    if (read.topics.size() > before) {
                        awaitSilence(read);
                    } else {
                        unsubscribe(read, 0);
                    }
                }));
    }

    /** Unsubscribes after each read, since brokers limit the subscriptions of a client. */
    private void unsubscribe(Read read, int from) {
        List<String> filters = packetOf(read.filters, from);
        if (filters.isEmpty()) {
            link.ping(() -> finish(read.complete));
            return;
        }
        link.output.send(new Unsubscribe(nextPacketId(), Properties.EMPTY, filters));
        link.after(context.requestPauseMicros(), () -> unsubscribe(read, from + filters.size()));
    }

    /** Ends the current read, if there is one. */
    void finish(boolean complete) {
        Read read = current;
        current = null;
        if (read != null) {
            read.done.accept(complete);
        }
    }

    private static List<String> packetOf(List<String> filters, int from) {
        return filters.subList(from, Math.min(filters.size(), from + RemoteLink.FILTERS_PER_PACKET));
    }

    private int nextPacketId() {
        packetId = packetId % PACKET_IDS + 1;
        return packetId;
    }
}
