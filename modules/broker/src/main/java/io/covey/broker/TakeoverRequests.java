package io.covey.broker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Handles requests of other shards to close a connection here (Kicks). The answer leaves as soon as the connection is gone and its bucket knows that.
 * It does not wait until the request is repeated, because a client id may have many connections at once that each wait for the one before. Connections that
 * wait at other shards bound the number of requests: each asks about one epoch. Owned by the shard's loop.
 */
final class TakeoverRequests {
    private final Shard shard;
    private final Map<String, List<Waiting>> waiting = new HashMap<>();
    private long openings;

    /**
     * A Kick that has no answer yet.
     *
     * @param openings how many connections had begun to open when it came
     */
    private record Waiting(ShardMessage.Kick kick, long openings) {}

    TakeoverRequests(Shard shard) {
        this.shard = shard;
    }

    /** Counts a connection that begins to open, and returns its number. */
    long opening() {
        return ++openings;
    }

    /** Closes the connection that a Kick names. The answer leaves when its publishes are complete and its end is reported. */
    void take(ShardMessage.Kick kick) {
        ShardConnection current = shard.registry.current(kick.clientId());
        if (current != null) {
            current.kicked(kick.epoch());
        }
        List<Waiting> ofClient = waiting.computeIfAbsent(kick.clientId(), id -> new ArrayList<>(1));
        if (ofClient.stream().noneMatch(each -> each.kick().equals(kick))) {
            ofClient.add(new Waiting(kick, openings));
            for (ShardConnection connection : shard.registry.unsettled(kick.clientId())) {
                if (!connection.isEnding()) {
                    connection.kicked(kick.epoch());
                }
            }
        }
        reconsider(kick.clientId());
    }

    /** A connection of the client id has opened, or is gone: answers what can be answered now. */
    void reconsider(String clientId) {
        List<Waiting> ofClient = waiting.get(clientId);
        if (ofClient == null) {
            return;
        }
        ofClient.removeIf(this::answer);
        if (ofClient.isEmpty()) {
            waiting.remove(clientId);
        }
    }

    private boolean answer(Waiting asked) {
        ShardMessage.Kick kick = asked.kick();
        ShardConnection current = shard.registry.current(kick.clientId());
        if (current != null && current.epoch() <= kick.epoch()
                || shard.takeovers.isPending(kick.clientId(), kick.epoch())) {
            return false;
        }
        for (ShardConnection connection : shard.registry.unsettled(kick.clientId())) {
            // A connection that is still opening may have the epoch that is meant, since it does not know its epoch
            // yet. A
            // connection that began after the Kick came cannot: it gets a higher epoch than the sender's.
            boolean mayBeMeant = connection.isEnding()
                    ? connection.epoch() <= kick.epoch()
                    : connection.opening().number() <= asked.openings();
            if (mayBeMeant) {
                return false;
            }
        }
        long millis = shard.fanOut.notBeforeArrivedMillis(shard.nowMillis());
        shard.link.send(kick.replyTo(), new ShardMessage.Kicked(kick.clientId(), kick.epoch(), millis));
        return true;
    }
}
