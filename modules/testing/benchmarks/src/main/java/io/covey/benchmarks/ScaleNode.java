package io.covey.benchmarks;

import io.covey.benchmarks.report.DriverFailure;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.RouteDelta;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.QoS;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.MatchScratch;
import io.covey.routing.RouteSink;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import io.covey.routing.SharedRoute;
import io.covey.routing.Subscriber;
import io.covey.routing.Subscription;
import java.util.List;

/**
 * A node's client state in the broker's real data structures (buckets, one shard and the route table), without
 * connections, disk or network.
 */
public final class ScaleNode {
    static final int PARTITIONS = 31;
    private static final int HANDED_AHEAD = 128;
    private static final long NEVER_EXPIRES = 0xFFFF_FFFFL;
    private static final long TIME_MILLIS = 1_000_000;
    private static final ApplyContext CONTEXT =
            new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, TIME_MILLIS);
    static final BucketLimits LIMITS = BucketLimits.builder()
            .queueMessagesMax(Integer.MAX_VALUE)
            .queueBytesMax(Long.MAX_VALUE / 2)
            .bucketBytesMax(Long.MAX_VALUE / 2)
            .prefetchMin(HANDED_AHEAD)
            .build();

    private final ShardAddress shard = new ShardAddress(1, 0);
    private final Bucket[] buckets = new Bucket[PARTITIONS];
    private final long[] sequences = new long[PARTITIONS];
    private final LocalSubscriptions<Client> connected = new LocalSubscriptions<>();
    private final RouteTableWriter routes = new RouteTableWriter();

    private final MatchScratch scratch = new MatchScratch();
    private final RouteSink sink = new CountingSink();
    private int found;

    /** A connected client. */
    public record Client(String clientId, boolean persistent, long epoch) implements Subscriber {}

    public ScaleNode() {
        for (int i = 0; i < PARTITIONS; i++) {
            buckets[i] = new Bucket(LIMITS);
        }
    }

    /** Connects a client and opens its session in its bucket. */
    Client connect(String clientId, boolean persistent) {
        Command open = new Command.OpenSession(
                clientId, shard, false, persistent ? NEVER_EXPIRES : 0, 1_024, null, Command.OpenSession.NO_TICKET);
        Result.SessionOpened opened = (Result.SessionOpened) apply(Partitions.ofClient(clientId, PARTITIONS), open);
        return new Client(clientId, persistent, opened.epoch());
    }

    /** Closes the connection. A persistent session remains. */
    void disconnect(Client client) {
        connected.removeAll(client);
        announce();
        Command close = new Command.CloseSession(client.clientId(), client.epoch(), -1, false, -1);
        apply(Partitions.ofClient(client.clientId(), PARTITIONS), close);
    }

    /** Adds subscriptions as a single SUBSCRIBE would. */
    public void subscribe(Client client, List<Subscription> subscriptions) {
        if (client.persistent()) {
            Command subscribe = new Command.Subscribe(client.clientId(), client.epoch(), subscriptions);
            apply(Partitions.ofClient(client.clientId(), PARTITIONS), subscribe);
        }
        for (Subscription subscription : subscriptions) {
            connected.add(client, subscription);
        }
        announce();
    }

    private void announce() {
        List<ShardRoute> changes = connected.takeRouteChanges();
        if (!changes.isEmpty()) {
            routes.applyDelta(shard, connected.version(), changes);
            routes.current();
        }
    }

    /** Stores a retained message. */
    void retain(Command.StoreRetained retain) {
        apply(Partitions.ofTopic(retain.message().topic(), PARTITIONS), retain);
    }

    /** Queues a message for all matching sessions in the bucket of this client id. */
    void append(String clientId, Command.Append append) {
        apply(Partitions.ofClient(clientId, PARTITIONS), append);
    }

    private Result apply(int partition, Command command) {
        Batch batch = new Batch(shard, ++sequences[partition], TIME_MILLIS, List.of(command));
        BatchOutcome outcome = buckets[partition].apply(batch, CONTEXT);
        if (!(outcome instanceof BatchOutcome.Applied applied)) {
            throw new DriverFailure("unexpected bucket result: " + outcome);
        }
        RouteDelta delta = applied.result().routes();
        if (delta.changed()) {
            routes.applyDelta(partition, delta.version(), delta.added(), delta.removed());
            routes.current();
        }
        Result result = applied.result().results().get(0);
        if (result instanceof Result.QuotaExceeded || result instanceof Result.Fenced) {
            throw new DriverFailure("unexpected bucket result: " + result);
        }
        return result;
    }

    /**
     * Matches a topic as the publisher's shard does. Returns the number of matching partitions, shards and sessions.
     */
    public int match(String topic) {
        found = 0;
        routes.current().match(topic, true, scratch, sink);
        connected.match(topic, QoS.AT_LEAST_ONCE, "", (session, qos, retain, ids) -> found++);
        return found;
    }

    /** Counts the targets of a publish. */
    private final class CountingSink implements RouteSink {
        @Override
        public void partition(int partition) {
            found++;
        }

        @Override
        public void shard(ShardAddress wanting) {
            found++;
        }

        @Override
        public void shared(SharedRoute route) {
            found++;
        }
    }
}
