package io.covey.broker.operator;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.link.LiveConnection;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.SessionDescription;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks up a session for the management API: first in its bucket, then on the shard that has its connection. The result
 * shows if either timed out. Confined to the shard's event loop.
 */
public final class SessionLookup {
    /** The timeout of a lookup. */
    static final int MILLIS_MAX = BucketQueries.MILLIS_MAX;

    /** The timeout for the shard that has the connection. */
    static final int OWNER_MILLIS_MAX = 700;

    /** The maximum number of concurrent lookups. Further ones are rejected. */
    static final int PENDING_MAX = 256;

    private final ShardAddress self;
    private final EventLoop loop;
    private final ShardStatus status;
    private final NodeLink link;
    private final Lanes lanes;
    private final ConnectionRegistry<? extends ManagedClient.Session> registry;
    private final Map<Long, PendingLookup> pending = new LinkedHashMap<>();
    private long lastNumber;

    /** A pending lookup. */
    private static final class PendingLookup {
        private final SessionCallback answer;
        private final EventLoop.Cancellable limit;
        private @Nullable SessionDescription described;

        private PendingLookup(SessionCallback answer, EventLoop.Cancellable limit) {
            this.answer = answer;
            this.limit = limit;
        }
    }

    public SessionLookup(
            ShardAddress self,
            EventLoop loop,
            ShardStatus status,
            NodeLink link,
            Lanes lanes,
            ConnectionRegistry<? extends ManagedClient.Session> registry) {
        this.self = self;
        this.loop = loop;
        this.status = status;
        this.link = link;
        this.lanes = lanes;
        this.registry = registry;
    }

    /** Looks up a client id's session. */
    public void ask(String clientId, SessionCallback answer) {
        if (!status.takesClients()) {
            answer.unavailable("this node is not serving clients");
            return;
        }
        int partition = lanes.partitionOfClient(clientId);
        Lane lane = lanes.lane(partition);
        if (pending.size() >= PENDING_MAX || lane.isFull()) {
            answer.unavailable("this node is overloaded; retry later");
            return;
        }
        long number = ++lastNumber;
        EventLoop.Cancellable limit = loop.schedule(1_000L * MILLIS_MAX, () -> {
            owned(number, null, false); // reports the session if only the shard with its connection is late
            PendingLookup late = pending.remove(number);
            if (late != null) {
                late.answer.unavailable("timed out waiting for partition " + partition + ", which has this session");
            }
        });
        pending.put(number, new PendingLookup(answer, limit));
        lane.submit(new Command.DescribeSession(clientId), true, result -> described(number, result));
    }

    private void described(long number, Result result) {
        PendingLookup asked = pending.get(number);
        if (asked == null) {
            return;
        }
        SessionDescription session = ((Result.SessionDescribed) result).session();
        if (session == null) {
            settle(number);
            asked.answer.unknown();
            return;
        }
        ShardAddress owner = session.owner();
        if (owner == null) {
            settle(number);
            asked.answer.found(new SessionReport(session, null, false));
            return;
        }
        asked.described = session;
        loop.schedule(1_000L * OWNER_MILLIS_MAX, () -> owned(number, null, false));
        link.send(owner, new ShardMessage.ConnectionQuery(self, number, session.clientId(), session.epoch()));
    }

    private void owned(long number, @Nullable LiveConnection live, boolean answered) {
        PendingLookup asked = pending.get(number);
        if (asked != null && asked.described != null) {
            settle(number);
            asked.answer.found(new SessionReport(asked.described, live, answered));
        }
    }

    private void settle(long number) {
        PendingLookup settled = pending.remove(number);
        if (settled != null) {
            settled.limit.cancel();
        }
    }

    /** Responds to another shard's query for a connection on this one. */
    public void answer(ShardMessage.ConnectionQuery query) {
        ManagedClient.Session connection = registry.current(query.clientId());
        boolean isMeant = connection != null && connection.epoch() == query.epoch();
        LiveConnection live =
                connection != null && isMeant ? connection.managed().live() : null;
        link.send(query.replyTo(), new ShardMessage.ConnectionReply(query.number(), live));
    }

    /** Handles the response of the shard that has the connection. */
    public void answered(ShardMessage.ConnectionReply answer) {
        owned(answer.number(), answer.live(), true);
    }

    /** Fails all pending lookups, because the incarnation is over. */
    public void close() {
        List<PendingLookup> left = new ArrayList<>(pending.values());
        pending.clear();
        for (PendingLookup asked : left) {
            asked.limit.cancel();
            asked.answer.unavailable("this node is not serving clients");
        }
    }
}
