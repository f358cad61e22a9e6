package io.covey.broker.link;

import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.DropReporter;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.control.NodeState;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A shard's channels to and from the other shards, which carry publishes for transient sessions. Confined to the
 * shard's event loop.
 *
 * <p>A departed node never returns under the same incarnation, so a closed channel is never reopened and sequence
 * numbers are not reused.
 */
public final class Channels {
    private static final int TURN_MICROS = 50_000;

    private final ShardAddress self;
    private final EventLoop loop;
    private final NodeLink link;
    private final NodeState state;
    private final DropReporter drops;

    private final Map<ShardAddress, Channel> outgoing = new LinkedHashMap<>();
    private final Map<ShardAddress, ChannelInbox> incoming = new LinkedHashMap<>();
    private final Set<Channel> unflushed = new LinkedHashSet<>();
    private final Set<ShardAddress> unanswered = new LinkedHashSet<>();
    private boolean flushing;
    private boolean turning;
    private boolean closed;

    public Channels(ShardAddress self, EventLoop loop, NodeLink link, NodeState state, DropReporter drops) {
        this.self = self;
        this.loop = loop;
        this.link = link;
        this.state = state;
        this.drops = drops;
    }

    /**
     * Sends a publish. Only QoS 0 is dropped when the channel is too full.
     *
     * @return the channel if a QoS 0 publisher has to pause, otherwise null
     */
    public @Nullable BackPressureSource offer(ShardAddress target, ShardMessage.Publishes.PublishItem item) {
        return offer(target, item, false);
    }

    /** Sends an item that reaches no client, so that its drop is not reported as a lost message. */
    public void offerMarker(ShardAddress target, ShardMessage.Publishes.PublishItem marker) {
        var unused = offer(target, marker, true);
    }

    private @Nullable BackPressureSource offer(
            ShardAddress target, ShardMessage.Publishes.PublishItem item, boolean isMarker) {
        Channel channel = outgoing.get(target);
        if (channel == null) {
            // Use the latest view, not the last one delivered to this shard: a route may be visible before the
            // membership change.
            if (closed || !isMember(target)) {
                return null;
            }
            channel = new Channel(self, target, link);
            outgoing.put(target, channel);
        }
        if (!channel.offer(item, loop.monotonicMillis())) {
            if (!isMarker) {
                drops.reportUndelivered(Cause.CHANNEL_FULL, "", item.publisher(), item.message());
            }
            return null;
        }
        unflushed.add(channel);
        flushAtEndOfTurn();
        return item.message().qos() == QoS.AT_MOST_ONCE && channel.isBusy() ? channel : null;
    }

    private boolean isMember(ShardAddress shard) {
        return state.members().nodes().contains(shard.node());
    }

    public boolean isOnOtherNode(ShardAddress shard) {
        return shard.node() != self.node();
    }

    private void flushAtEndOfTurn() {
        if (!flushing) {
            flushing = true;
            loop.atEndOfTurn(this::flush);
        }
    }

    private void flush() {
        flushing = false;
        if (closed) {
            return;
        }
        long now = loop.monotonicMillis();
        unflushed.forEach(channel -> channel.flush(now));
        unflushed.clear();
        for (ShardAddress from : unanswered) {
            ChannelInbox inbox = incoming.get(from);
            if (inbox != null) {
                link.send(from, new ShardMessage.PublishesReceived(self, inbox.received()));
            }
        }
        unanswered.clear();
        turnWhileBusy();
    }

    private void turnWhileBusy() {
        if (!turning && !closed && !isIdle()) {
            turning = true;
            loop.schedule(TURN_MICROS, this::turn);
        }
    }

    private void turn() {
        turning = false;
        if (!closed) {
            long now = loop.monotonicMillis();
            outgoing.values().forEach(channel -> channel.resend(now));
            turnWhileBusy();
        }
    }

    /** Returns the channel to a shard if it is full, otherwise null. */
    public @Nullable BackPressureSource full(ShardAddress target) {
        Channel channel = outgoing.get(target);
        return channel != null && channel.isFull() ? channel : null;
    }

    /**
     * Runs the callback, possibly immediately, once all shards have received everything offered so far or have left.
     */
    public void whenReceived(Runnable arrived) {
        awaitAll(arrived, (channel, one) -> channel.whenReceived(loop.monotonicMillis(), one));
    }

    /** Like {@link #whenReceived(Runnable)}, but does not wait for unresponsive shards. */
    public void whenReceivedOrSilent(Runnable arrived) {
        awaitAll(arrived, (channel, one) -> channel.whenReceivedOrSilent(loop.monotonicMillis(), one));
    }

    private void awaitAll(Runnable arrived, BiConsumer<Channel, Runnable> await) {
        int[] awaited = {1};
        Runnable one = () -> {
            awaited[0]--;
            if (awaited[0] == 0) {
                arrived.run();
            }
        };
        for (Channel channel : List.copyOf(outgoing.values())) {
            if (!channel.isIdle()) {
                awaited[0]++;
                await.accept(channel, one);
            }
        }
        one.run();
    }

    /** Runs the callback, possibly immediately, once a shard has received everything offered so far or has left. */
    public void whenReceived(ShardAddress target, Runnable arrived) {
        Channel channel = outgoing.get(target);
        if (channel == null) {
            arrived.run();
        } else {
            channel.whenReceived(arrived);
        }
    }

    /**
     * Passes the publishes from another shard to {@code deliver}, once each and in order.
     *
     * @param deliver returns the receivers that count towards a slice
     * @return whether publishes wait for {@link #nextSlice}
     */
    public boolean arrived(
            ShardMessage.Publishes publishes, ToIntFunction<ShardMessage.Publishes.PublishItem> deliver) {
        ShardAddress from = publishes.from();
        ChannelInbox inbox = incoming.get(from);
        if (inbox == null) {
            if (closed || !isMember(from)) {
                return false;
            }
            inbox = new ChannelInbox();
            incoming.put(from, inbox);
        }
        inbox.accept(publishes, deliver);
        unanswered.add(from);
        flushAtEndOfTurn();
        return inbox.hasBacklog();
    }

    /** Delivers a slice of each shard's waiting publishes. Returns whether more are waiting. */
    public boolean nextSlice(ToIntFunction<ShardMessage.Publishes.PublishItem> deliver) {
        boolean more = false;
        for (ShardAddress from : List.copyOf(incoming.keySet())) {
            ChannelInbox inbox = incoming.get(from);
            if (inbox != null && inbox.hasBacklog()) {
                inbox.nextSlice(deliver);
                unanswered.add(from);
                more |= inbox.hasBacklog();
            }
        }
        flushAtEndOfTurn();
        return more;
    }

    /** Returns the other shards that have sent publishes to this one. */
    public List<ShardAddress> senders() {
        return List.copyOf(incoming.keySet());
    }

    /** Handles another shard's acknowledgement. */
    public void received(ShardMessage.PublishesReceived received) {
        Channel channel = outgoing.get(received.from());
        if (channel != null) {
            channel.acknowledged(received.sequence(), loop.monotonicMillis());
        }
    }

    /** Closes the channels to and from nodes that have left. */
    public void members() {
        List<Long> nodes = state.members().nodes();
        incoming.keySet().removeIf(shard -> !nodes.contains(shard.node()));
        for (Channel channel : List.copyOf(outgoing.values())) {
            if (!nodes.contains(channel.target().node())) {
                outgoing.remove(channel.target());
                channel.close();
            }
        }
    }

    /** Returns whether everything sent has been acknowledged. */
    public boolean isIdle() {
        for (Channel channel : outgoing.values()) {
            if (!channel.isIdle()) {
                return false;
            }
        }
        return true;
    }

    /** Drops everything, because the incarnation is over. */
    public void close() {
        closed = true;
        outgoing.clear();
        incoming.clear();
        unflushed.clear();
        unanswered.clear();
    }
}
