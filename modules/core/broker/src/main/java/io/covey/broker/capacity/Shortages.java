package io.covey.broker.capacity;

import io.covey.broker.link.ShardMessage;
import io.covey.broker.runtime.RepeatingTimer;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.share.Shortage;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.control.NodeState;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The nearly full limits of all nodes, as one shard knows them. The first shard also announces those of its own node.
 * Confined to the shard's event loop.
 */
public final class Shortages {
    /** The shard to which announcements are addressed. Its node passes them to all its shards. */
    public static final int SHARD = 0;

    private static final int RESEND_MILLIS = 1_000;

    /** An announcement expires, because its node may fail, and the last one may be lost. */
    private static final int EXPIRY_MILLIS = 5_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final NodeState state;
    private final NodeLink link;
    private final RepeatingTimer timer;
    private final Map<Long, Announcement> byNode = new TreeMap<>();
    private List<Shortage> all = List.of();
    private List<Shortage> own = List.of();
    private long sentAtMillis;
    private boolean evicting;

    /** Whether any node has announced a shortage. Every publish reads it. */
    boolean any;

    /** At most one callback per publisher, whose pending publishes count in the memory account. */
    private List<Runnable> waiting = new ArrayList<>();

    private record Announcement(List<Shortage> shortages, long untilMillis) {}

    public Shortages(EventLoop loop, ShardStatus status, NodeState state, NodeLink link) {
        this.loop = loop;
        this.status = status;
        this.state = state;
        this.link = link;
        this.timer = new RepeatingTimer(loop, status, () -> !own.isEmpty() || !byNode.isEmpty(), this::tick);
    }

    /** Returns the shortages that have fair shares. */
    List<Shortage> all() {
        return all;
    }

    /** Returns whether a node has announced {@link Shortage#EVICTING}. */
    boolean isEvicting() {
        return evicting;
    }

    /** Runs the callback once, when no node {@link #isEvicting} any longer. */
    void afterEviction(Runnable resume) {
        waiting.add(resume);
    }

    /** Replaces the shortages of this node, and announces them until they end. */
    public void announce(List<Shortage> now) {
        if (!own.equals(now)) {
            own = now;
            send();
            timer.schedule();
        }
    }

    private void send() {
        sentAtMillis = loop.monotonicMillis();
        ShardMessage.NodeShortages message = new ShardMessage.NodeShortages(state.node(), own);
        state.members().nodes().forEach(node -> link.send(new ShardAddress(node, SHARD), message));
    }

    public void received(ShardMessage.NodeShortages message) {
        if (message.shortages().isEmpty()) {
            byNode.remove(message.from());
        } else {
            byNode.put(message.from(), new Announcement(message.shortages(), loop.monotonicMillis() + EXPIRY_MILLIS));
        }
        collect();
        timer.schedule();
    }

    private void tick() {
        long now = loop.monotonicMillis();
        if (!own.isEmpty() && now - sentAtMillis >= RESEND_MILLIS) {
            send();
        }
        if (byNode.values().removeIf(announcement -> announcement.untilMillis <= now)) {
            collect();
        }
    }

    private void collect() {
        List<Shortage> announced = byNode.values().stream()
                .flatMap(each -> each.shortages.stream())
                .toList();
        all = announced.stream().filter(each -> !each.equals(Shortage.EVICTING)).toList();
        evicting = all.size() < announced.size();
        any = !announced.isEmpty();
        if (!evicting && !waiting.isEmpty() && status.mayServe()) {
            List<Runnable> resumed = waiting;
            waiting = new ArrayList<>();
            resumed.forEach(Runnable::run);
        }
    }
}
