package io.covey.broker.takeover;

import io.covey.broker.link.ShardMessage;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.will.WillPublisher;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.control.NodeState;
import io.covey.routing.ShardAddress;

/**
 * Decides which connection owns a client id [single session owner]. Connections report the steps of their opening and
 * teardown here, and other shards their takeover requests and responses. Confined to the shard's event loop.
 */
public final class SessionOwnership<C extends Contender> {

    private final ShardClock clock;
    private final ConnectionRegistry<C> registry;
    private final WillPublisher wills;
    private final PendingTakeovers pending;
    private final Takeovers takeovers;
    private final TakeoverRequests requests;

    public SessionOwnership(
            ShardAddress self,
            EventLoop loop,
            ShardStatus status,
            NodeLink link,
            NodeState state,
            ShardClock clock,
            ConnectionRegistry<C> registry,
            WillPublisher wills) {
        this.clock = clock;
        this.registry = registry;
        this.wills = wills;
        this.pending = new PendingTakeovers(self, loop, status, link, state);
        this.takeovers = new Takeovers(self, loop, status, link, state, registry, wills, this::reconsider);
        this.requests = new TakeoverRequests(clock, link, registry, takeovers);
    }

    /** Defers a CONNECT if one of this shard's connections of its client id must come first. Otherwise returns false. */
    public boolean deferConnect(String clientId, Runnable takeover) {
        for (C connection : registry.unsettled(clientId)) {
            if (!connection.isEnding()
                    && (connection.deferUntilConfirmed(takeover) || connection.deferUntilInputEnds(takeover))) {
                return true;
            }
        }
        C current = registry.current(clientId);
        return current != null && current.deferUntilInputEnds(takeover);
    }

    /** Keeps a connection unsettled until it confirms its CONNECT, so that {@link #deferConnect} finds it. */
    public void confirming(C connection) {
        registry.unsettled(connection);
    }

    /** Records that a connection requests its session. Returns its position among all such requests, from 1. */
    public long requesting(C connection) {
        registry.unsettled(connection);
        return requests.opening();
    }

    /** Records that a connection's request, or its teardown, is complete. Call {@link #reconsider} afterwards. */
    public void settled(C connection) {
        registry.settled(connection);
    }

    /** Responds to the takeover requests for a client id that are now satisfied. */
    public void reconsider(String clientId) {
        requests.reconsider(clientId);
    }

    /** Makes a CONNECT wait until another shard has closed its connection of the client id. */
    public void await(C connection, Result.ConnectedElsewhere occupied) {
        pending.await(connection, occupied);
    }

    /** Cancels {@link #await}. Returns false if the connection was not waiting. */
    public boolean withdraw(C connection) {
        return pending.withdraw(connection);
    }

    /** Closes a waiting CONNECT of the client id if it is earlier than the one with this ticket. */
    public void overtake(String clientId, long ticket) {
        pending.opened(clientId, ticket);
    }

    /** Makes a connection whose session is open the current one. It proceeds when all earlier ones have closed. */
    public void opened(C connection, Result.SessionOpened opened) {
        String clientId = connection.clientId();
        wills.sessionOpened(clientId);
        C current = registry.current(clientId);
        if (current != null) {
            current.superseded();
        }
        registry.register(connection);
        takeovers.begin(connection, opened);
    }

    /** Records that a connection's teardown has begun. */
    public void closing(C connection) {
        registry.unregister(connection);
        registry.unsettled(connection);
    }

    /** Lets later connections of a client id proceed, because a closed one has completed its publishes. */
    public void drained(String clientId) {
        takeovers.recheck(clientId);
    }

    /** Removes a connection whose socket has closed. */
    public void forget(C connection) {
        registry.forget(connection);
    }

    /** Returns whether an earlier connection of this client id may still have publishes in flight. */
    public boolean hasEarlierConnection(String clientId) {
        return takeovers.hasEarlierConnection(clientId);
    }

    /** Handles another shard's takeover request. */
    public void requested(ShardMessage.TakeoverRequest request) {
        requests.take(request);
    }

    /** Handles another shard's confirmation that its connection has closed. */
    public void responded(ShardMessage.TakeoverResponse response) {
        clock.heardOf(response.clusterMillis());
        pending.vacated(response.clientId(), response.epoch());
        takeovers.kicked(response);
    }

    /** Resends the takeover requests, which a departed node may have lost. */
    public void resend() {
        pending.resend();
        takeovers.resend();
    }
}
