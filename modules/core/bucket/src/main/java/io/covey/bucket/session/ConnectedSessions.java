package io.covey.bucket.session;

import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.TenantLedger;
import io.covey.bucket.model.SessionKind;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Indexes the connected sessions of a bucket by their shard, so that periodic queries do not scan all sessions. It is
 * derived from the sessions, and not part of a snapshot.
 */
public final class ConnectedSessions {
    private final Map<ShardAddress, OfShard> shards = new HashMap<>();
    private final TenantLedger tenants;
    private int clients;

    private static final class OfShard {
        /** Every session with pending work, and those that have finished theirs since the last query. */
        private final Set<SessionState> listed = new LinkedHashSet<>();

        private int sessions;
        /** The sessions without the queues of sinks. */
        private int clients;
    }

    ConnectedSessions(TenantLedger tenants) {
        this.tenants = tenants;
    }

    /** Adds a session if it has a connection. */
    void add(SessionState session) {
        ShardAddress owner = session.owner();
        if (owner != null) {
            count(shards.computeIfAbsent(owner, first -> new OfShard()), session, 1);
        }
    }

    /** Removes a connected session. Call it before the session is disconnected. */
    void remove(SessionState session) {
        OfShard shard = shardOf(session);
        count(shard, session, -1);
        if (session.isListedAsPending) {
            session.isListedAsPending = false;
            shard.listed.remove(session);
        }
        if (shard.sessions == 0) {
            shards.remove(session.owner());
        }
    }

    private OfShard shardOf(SessionState connected) {
        return Objects.requireNonNull(shards.get(connected.owner()));
    }

    private void count(OfShard shard, SessionState session, int by) {
        shard.sessions += by;
        tenants.addFor(session.clientId(), TenantLedger.Item.CONNECTIONS, by);
        if (session.kind() != SessionKind.SINK_QUEUE) {
            shard.clients += by;
            clients += by;
        }
    }

    /** Lists the session if it is connected and has pending work. Call it after every change that may add some. */
    public void changed(SessionState session) {
        if (!session.isListedAsPending && session.owner() != null && hasPendingWork(session)) {
            session.isListedAsPending = true;
            shardOf(session).listed.add(session);
        }
    }

    private static boolean hasPendingWork(SessionState session) {
        DurableState durable = session.durable();
        return durable != null
                && (durable.queue().inFlight() > 0 || durable.queue().waiting() > 0 || durable.hasProgressDue());
    }

    /** Applies {@link MaintenanceCommand.ListPendingSessions}. */
    public Result.PendingSessions pending(ShardAddress address) {
        OfShard shard = shards.get(address);
        if (shard == null) {
            return new Result.PendingSessions(List.of(), 0);
        }
        List<String> clientIds = new ArrayList<>();
        Iterator<SessionState> listed = shard.listed.iterator();
        while (listed.hasNext() && clientIds.size() < MaintenanceCommand.ListPendingSessions.MAX) {
            SessionState session = listed.next();
            if (hasPendingWork(session)) {
                clientIds.add(session.clientId());
            } else {
                session.isListedAsPending = false;
                listed.remove();
            }
        }
        return new Result.PendingSessions(clientIds, shard.clients);
    }

    /** Returns the client id of the session with the most bytes in flight, or the empty string if none has any. */
    String largestInFlight() {
        return shards.values().stream()
                .flatMap(shard -> shard.listed.stream())
                .filter(session -> inFlightBytes(session) > 0)
                .max(Comparator.comparingLong(ConnectedSessions::inFlightBytes).thenComparing(SessionState::clientId))
                .map(SessionState::clientId)
                .orElse("");
    }

    private static long inFlightBytes(SessionState listed) {
        return Objects.requireNonNull(listed.durable()).queue().inFlightBytes();
    }

    /** Returns the node of each shard that has a connected session, in no particular order. */
    public LongStream nodes() {
        return shards.keySet().stream().mapToLong(ShardAddress::node);
    }

    /** Returns how many sessions have a connection, without the queues of sinks. */
    public int clients() {
        return clients;
    }
}
