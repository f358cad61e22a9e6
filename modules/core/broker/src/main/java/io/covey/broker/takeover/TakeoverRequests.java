package io.covey.broker.takeover;

import io.covey.broker.link.ShardMessage;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.runtime.ShardClock;
import io.covey.control.NodeLink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Handles takeover requests ({@link ShardMessage.TakeoverRequest}) from other shards. The response is sent as soon as the
 * connection has closed and its bucket knows. It does not wait for the request to be resent, because one client id may
 * have a chain of connections that each wait for the previous one. Bounded by the connections waiting on other shards,
 * each of which requests one epoch. Confined to the shard's event loop.
 */
final class TakeoverRequests {
    private final ShardClock clock;
    private final NodeLink link;
    private final ConnectionRegistry<? extends Contender> registry;
    private final Takeovers takeovers;
    private final Map<String, List<PendingRequest>> waiting = new HashMap<>();
    private long openings;

    /**
     * A request without a response yet.
     *
     * @param openings how many connections had started opening when it arrived
     */
    private record PendingRequest(ShardMessage.TakeoverRequest kick, long openings) {}

    TakeoverRequests(
            ShardClock clock, NodeLink link, ConnectionRegistry<? extends Contender> registry, Takeovers takeovers) {
        this.clock = clock;
        this.link = link;
        this.registry = registry;
        this.takeovers = takeovers;
    }

    /** Counts a connection that starts opening, and returns its number. */
    long opening() {
        return ++openings;
    }

    /**
     * Closes the connection that a request names. The response is sent when its publishes are complete and its close is
     * reported.
     */
    void take(ShardMessage.TakeoverRequest kick) {
        Contender current = registry.current(kick.clientId());
        if (current != null) {
            current.kicked(kick.epoch());
        }
        List<PendingRequest> ofClient = waiting.computeIfAbsent(kick.clientId(), id -> new ArrayList<>(1));
        if (ofClient.stream().noneMatch(each -> each.kick().equals(kick))) {
            ofClient.add(new PendingRequest(kick, openings));
            for (Contender connection : registry.unsettled(kick.clientId())) {
                if (!connection.isEnding()) {
                    connection.kicked(kick.epoch());
                }
            }
        }
        reconsider(kick.clientId());
    }

    /**
     * Responds to the requests that are now satisfied. Call when a connection of the client id has opened or closed.
     */
    void reconsider(String clientId) {
        List<PendingRequest> ofClient = waiting.get(clientId);
        if (ofClient == null) {
            return;
        }
        ofClient.removeIf(this::answer);
        if (ofClient.isEmpty()) {
            waiting.remove(clientId);
        }
    }

    private boolean answer(PendingRequest asked) {
        ShardMessage.TakeoverRequest kick = asked.kick();
        Contender current = registry.current(kick.clientId());
        if (current != null && current.epoch() <= kick.epoch() || takeovers.isPending(kick.clientId(), kick.epoch())) {
            return false;
        }
        for (Contender connection : registry.unsettled(kick.clientId())) {
            // A connection that is still opening does not know its epoch, so it may be the target. One that started
            // after the request arrived cannot be, since it gets a higher epoch than the sender's.
            boolean mayBeMeant = connection.isEnding()
                    ? connection.epoch() <= kick.epoch()
                    : connection.openingNumber() <= asked.openings();
            if (mayBeMeant) {
                return false;
            }
        }
        long millis = clock.notBeforeArrivedMillis();
        link.send(kick.replyTo(), new ShardMessage.TakeoverResponse(kick.clientId(), kick.epoch(), millis));
        return true;
    }
}
