package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.MaintenanceCommand;
import io.covey.bucket.Result;
import io.covey.bucket.RouteDelta;
import io.covey.bucket.SessionFilter;
import io.covey.bucket.SessionSelection;
import io.covey.connection.SessionSettings;
import io.covey.connection.SubscriptionChange;
import io.covey.control.Control;
import io.covey.control.ControlMessage;
import io.covey.control.EventLoop;
import io.covey.control.MembershipView;
import io.covey.control.NodeControl;
import io.covey.control.NodeLifecycle;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.control.NodeState;
import io.covey.control.RouteAnnouncer;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ReasonCode;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a broker node: a control and one shard per event loop, put together from the ports. It has no thread of its own; after
 * {@link NodeLifecycle#restart} or {@link #stop} it is not used again, and the process makes another with a new incarnation.
 */
public final class Node {
    private final long incarnation;
    private final List<EventLoop> loops;
    private final List<Shard> shards = new ArrayList<>();
    private final NodeState state;
    private final Control control;

    /** Passes calls on to the control, which is made after the shards that call it. */
    private final class Announcements implements RouteAnnouncer {
        @Override
        public void partitionRoutes(int shard, int partition, RouteDelta delta, @Nullable Runnable live) {
            control.partitionRoutes(shard, partition, delta, live);
        }

        @Override
        public void shardRoutes(ShardAddress shard, long version, List<ShardRoute> changed, @Nullable Runnable live) {
            control.shardRoutes(shard, version, changed, live);
        }
    }

    /**
     * @param incarnation a number drawn at random (63 bits), never reused
     * @param loops one per shard; the control runs on the first
     * @param gatewayOfShard the gateway that answers on the loop of the shard with this index
     */
    public Node(
            NodeSettings settings,
            long incarnation,
            List<EventLoop> loops,
            IntFunction<BucketGateway> gatewayOfShard,
            NodeLink link,
            Authenticator authenticator,
            NodeEvents events,
            NodeLifecycle lifecycle) {
        this(settings, incarnation, loops, gatewayOfShard, link, authenticator, events, lifecycle, NodeControl::new);
    }

    Node(
            NodeSettings settings,
            long incarnation,
            List<EventLoop> loops,
            IntFunction<BucketGateway> gatewayOfShard,
            NodeLink outside,
            Authenticator authenticator,
            NodeEvents events,
            NodeLifecycle lifecycle,
            Function<Control.Ports, Control> controls) {
        this.incarnation = incarnation;
        this.loops = List.copyOf(loops);
        this.state = new NodeState(incarnation, new MembershipView(0, List.of(incarnation), List.of()));
        NodeLink link = (target, message) -> {
            if (target.node() == incarnation) {
                deliver(target, message);
            } else {
                outside.send(target, message);
            }
        };
        RouteAnnouncer announcer = new Announcements();
        for (int index = 0; index < loops.size(); index++) {
            Shard.Ports ports = new Shard.Ports(
                    settings,
                    gatewayOfShard.apply(index),
                    link,
                    state,
                    announcer,
                    authenticator,
                    events.ofShard(index),
                    this::incarnationOver);
            shards.add(new Shard(new ShardAddress(incarnation, index), loops.get(index), ports));
        }
        this.control = controls.apply(new Control.Ports(
                settings.membership(),
                settings.upkeep().tickMillis(),
                settings.session().expiry().sessionSecondsMax(),
                state,
                this.loops,
                link,
                shards.get(0),
                this::abandonShards,
                events,
                lifecycle));
    }

    /** Begins to ask for the lease and the routes; {@link NodeLifecycle#serving} tells when clients may come. From any thread, once. */
    public void start(MembershipView view) {
        loops.get(0).submit(() -> control.start(view));
        eachShard(Shard::start);
    }

    /** The members changed. From any thread; views come in the order of their numbers. */
    public void members(MembershipView view) {
        loops.get(0).submit(() -> {
            control.members(view);
            eachShard(shard -> shard.members(view));
        });
    }

    /** Of how many nodes the cluster is made, as they have agreed: majorities are counted of so many. From any thread. */
    public void agreedSize(int nodes) {
        loops.get(0).submit(() -> control.agreedSize(nodes));
    }

    /** The process of another node has ended, so it serves nobody, whatever its lease. From any thread, after the {@link #members} without it. */
    public void processEnded(long incarnation) {
        loops.get(0).submit(() -> control.processEnded(incarnation));
    }

    /** The partitions whose buckets this node owns now: it ticks them. From any thread. */
    public void ownedPartitions(int[] partitions) {
        int[] owned = partitions.clone();
        loops.get(0).submit(() -> control.ownedPartitions(owned));
    }

    /** Limits connections that begin from now on. From any thread. */
    public void limitSessions(SessionSettings changed) {
        eachShard(shard -> shard.limitSessions(changed));
    }

    /** Whether a disk that new messages would go to has no room: such publishes are refused while it has none. From any thread. */
    public void storageFull(boolean now) {
        state.setStorageFull(now);
    }

    /**
     * Tells by their properties which messages have left the cluster by a bridge. When a client brings one back, it is acknowledged and dropped; a ring of
     * bridges would pass it round for ever. From any thread.
     */
    public void dropReturned(Predicate<Properties> returned) {
        state.setReturned(returned);
    }

    /** A message arrived for a shard or, with index {@link NodeLink#CONTROL}, for the control. From any thread; of another incarnation: dropped. */
    public void deliver(ShardAddress target, NodeMessage message) {
        if (target.node() != incarnation || target.shard() >= shards.size()) {
            return;
        }
        if (target.shard() == NodeLink.CONTROL) {
            loops.get(0).submit(() -> control.message((ControlMessage) message));
        } else {
            Shard shard = shards.get(target.shard());
            shard.loop.submit(() -> shard.message((ShardMessage) message));
        }
    }

    /** A client connected. On the loop of that shard, as are all calls of what is returned. */
    public ClientInput connect(int shard, ClientConnection wire) {
        return shards.get(shard).connect(wire);
    }

    /** The cluster's retained messages, for use on the loop of this shard. */
    public RetainedMessages retained(int shard) {
        return new StoredRetained(shards.get(shard));
    }

    /**
     * Closes every connection, with 0x8B or 0x9C, and refuses those that come; routes, lease and buckets are served on until {@link #stop}. From any
     * thread, once.
     *
     * @param spreadMillis over how long the connections are spread where they are many
     * @param done runs once, on a loop of this node, when all ends are reported or a bound is reached
     */
    public void disconnect(int spreadMillis, Runnable done) {
        int[] busy = {shards.size()};
        Runnable disconnected = () -> {
            if (--busy[0] == 0) {
                done.run();
            }
        };
        // Counted on the control's loop only, since each shard ends on its own.
        eachShard(shard -> shard.disconnect(spreadMillis, () -> loops.get(0).submit(disconnected)));
    }

    /**
     * Closes every connection with 0x8B, reports their ends to the buckets, and waits for what is pending, up to a bound. From any thread.
     *
     * @param done runs once, on a loop of this node
     */
    public void stop(Runnable done) {
        int[] busy = {shards.size()};
        EventLoop controlLoop = loops.get(0);
        Runnable stopped = () -> {
            if (--busy[0] == 0) {
                control.stop();
                done.run();
            }
        };
        controlLoop.submit(control::stopping);
        // Counted on the control's loop only, since each shard ends on its own.
        eachShard(shard -> shard.stop(() -> controlLoop.submit(stopped)));
    }

    /**
     * Asks of this node what clients ask. From any thread.
     *
     * @param number of tests before this one: each is for another event loop and other partitions
     */
    public SelfTest test(long number) {
        int partitions = shards.get(0).partitionCount();
        int index = (int) (number % shards.size());
        Shard shard = shards.get(index);
        int session = (int) (number % partitions);
        SelfTest test =
                new SelfTest(shard.loop, index, session, (session + partitions / 2) % partitions, partitions, number);
        shard.loop.submit(() -> test.begin(shard));
        return test;
    }

    /** Asks for the session of a client id, wherever in the cluster it is. From any thread. */
    public void describe(String clientId, SessionCallback answer) {
        Shard shard = shards.get(Math.floorMod(clientId.hashCode(), shards.size()));
        shard.loop.submit(() -> shard.describe(clientId, answer));
    }

    /** Lists sessions of the whole cluster, at most {@code max}: the first ones in this order. From any thread. */
    public void listSessions(
            SessionSelection selection, MaintenanceCommand.Order order, int max, SessionsCallback answer) {
        Shard shard = shards.get(0);
        shard.loop.submit(() -> shard.search.list(selection, order, max, answer));
    }

    /** Ends sessions of the whole cluster that have no connection. From any thread. */
    public void endSessions(SessionSelection selection, SessionsCallback answer) {
        Shard shard = shards.get(0);
        shard.loop.submit(() -> shard.search.end(selection, answer));
    }

    /** Closes the connection of a client id, if it is at this node, because an operator wants that. From any thread. */
    public void disconnectClient(String clientId) {
        eachShard(shard -> shard.disconnectClient(clientId));
    }

    /** Closes this node's connections whose credential or certificate has been revoked, with 0x87. From any thread. */
    public void disconnectRevoked() {
        eachShard(Shard::disconnectRevoked);
    }

    /** Lists sessions of the whole cluster whose client ids come after this one, at most {@code max}, sorted by client id. From any thread. */
    public void findClients(SessionFilter filter, String after, int max, ClientsCallback answer) {
        Shard shard = shards.get(0);
        shard.loop.submit(() -> shard.clients.list(filter, after, max, answer));
    }

    /**
     * Has the bucket of a client id apply a command for an operator. From any thread.
     *
     * @param answer runs once on a loop of this node, within seconds; gets null if the bucket is silent or cannot be asked
     */
    public void command(String clientId, Command command, Consumer<@Nullable Result> answer) {
        Shard shard = shards.get(0);
        shard.loop.submit(() -> shard.clients.command(clientId, command, answer));
    }

    /**
     * Changes a subscription of a client that is connected to this shard, for an operator. From any thread.
     *
     * @param done runs on a loop of this node; gets null if the client is not there. Never runs if the client leaves meanwhile
     */
    public void changeSubscription(
            int shard, String clientId, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        Shard owner = shards.get(shard);
        owner.loop.submit(() -> owner.changes.subscription(clientId, change, done));
    }

    /** Changes a subscription of a session without a connection, as {@link OperatorChanges#awaySubscription} tells. From any thread. */
    public void changeAwaySubscription(
            String clientId, long epoch, SubscriptionChange change, Consumer<@Nullable ReasonCode> done) {
        Shard shard = shards.get(0);
        shard.loop.submit(() -> shard.changes.awaySubscription(clientId, epoch, change, done));
    }

    /** Moves the messages that wait for one client to another one's session, as {@link QueueMove} tells. From any thread. */
    public void moveQueue(String from, String to, Consumer<QueueMove.Outcome> done) {
        Shard shard = shards.get(0);
        shard.loop.submit(() -> shard.changes.moveQueue(from, to, done));
    }

    /**
     * The newest of what the broker tells below {@code $SYS}, all topics of it: this node's clients hear of those that have changed, and new
     * subscriptions receive all that match. From any thread.
     *
     * @param all of QoS 0; not to be modified
     */
    public void tellSystemTopics(List<Message> all) {
        eachShard(shard -> shard.tellSystemTopics(all));
    }

    /**
     * Tells the other nodes what this one counts, and gets what each member has told last. From any thread; nothing happens while the node
     * does not serve.
     *
     * @param own not to be modified
     * @param all runs on a loop of this node; its own figures come first
     */
    public void exchangeFigures(long[] own, Consumer<List<long[]>> all) {
        Shard shard = shards.get(StatisticsExchange.SHARD);
        shard.loop.submit(() -> shard.exchangeFigures(own, all));
    }

    /** Finds the durable sessions of the whole cluster that get publishes of a topic, at most {@code max} of each partition. From any thread. */
    public void findReceivers(String topic, int max, ReceiversCallback answer) {
        Shard shard = shards.get(0);
        shard.loop.submit(() -> shard.topics.receivers(topic, max, answer));
    }

    /**
     * Finds the sessions connected to this node that get publishes of a topic and are in no bucket. From any thread.
     *
     * @param answer gets at most {@code max} subscriptions of each shard, once for each shard and on its loop
     */
    public void findTransientReceivers(String topic, int max, Consumer<List<Result.Receiver>> answer) {
        eachShard(shard -> shard.topics.transientReceivers(topic, max, answer));
    }

    /**
     * Counts the subscriptions of clients that are connected to this node, and whose sessions are in no bucket. From any thread.
     *
     * @param answer called once for each shard, on that shard's loop; has the clients of that shard
     */
    public void countTransientSubscriptions(List<String> clientIds, Consumer<Map<String, Integer>> answer) {
        eachShard(shard -> shard.topics.countSubscriptions(clientIds, answer));
    }

    /**
     * Asks all shards what they know of a client and a topic. From any thread.
     *
     * @param answer called once for each shard, on that shard's loop
     */
    public void findClues(String clientId, String topic, Consumer<TopicDiagnostics> answer) {
        eachShard(shard -> shard.topics.clue(clientId, topic, answer));
    }

    /** Lists retained messages of the whole cluster in the order of their topics, as {@link TopicSearch#retained} tells. From any thread. */
    public void listRetained(String filter, Predicate<Message> wanted, String after, int max, RetainedCallback answer) {
        Shard shard = shards.get(0);
        shard.loop.submit(() -> shard.topics.retained(filter, wanted, after, max, answer));
    }

    /** Has this node's answers to questions of operators given by {@code respondent}. From any thread. */
    public void answerBy(RpcHandler rpcHandler) {
        Shard shard = shards.get(ScatterGather.SHARD);
        shard.loop.submit(() -> shard.scatterGather.answerBy(rpcHandler));
    }

    /**
     * Asks nodes of the cluster a question for an operator. From any thread.
     *
     * @param node the incarnation of one node, or null for all, this one included
     * @param question not to be modified
     * @param done runs once on a loop of this node, when all have answered or {@code millisMax} is over
     */
    public void ask(@Nullable Long node, byte[] question, int millisMax, Consumer<ScatterGatherResult> done) {
        Shard shard = shards.get(ScatterGather.SHARD);
        shard.loop.submit(() -> shard.scatterGather.ask(node, question, millisMax, done));
    }

    /** Has all shards tell {@code tracer} each step of messages and connections; null: nobody. From any thread. */
    public void traceBy(@Nullable Tracer tracer) {
        eachShard(shard -> shard.traceBy(tracer));
    }

    /** What the control publishes: routes, lease, members. */
    public NodeState state() {
        return state;
    }

    /**
     * The incarnation must end, for whatever those around it have seen: it serves nobody any more, and {@link NodeLifecycle#restart} is asked for, once. From
     * any thread.
     */
    public void incarnationOver(String reason) {
        loops.get(0).submit(() -> control.incarnationOver(reason));
    }

    private void abandonShards() {
        eachShard(Shard::abandon);
    }

    private void eachShard(Consumer<Shard> action) {
        for (Shard shard : shards) {
            shard.loop.submit(() -> action.accept(shard));
        }
    }
}
