package io.covey.bucket;

import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.Will;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.routing.ReadScope;
import io.covey.routing.RouteRequest;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.LongStream;

/**
 * Draws random commands. There are few client ids, topics and filters, so that commands often concern the same ones. Most epochs and sequences are those
 * of the model at that moment; some are old or unknown.
 */
public final class RandomCommands {
    public static final String[] CLIENTS = {"c0", "c1", "c2", "c3", "c4", "c5"};
    private static final String[] TOPICS = {"a", "a/b", "a/b/c", "b", "$x/a", "a//c", "d/e"};
    private static final String[] FILTERS = {"a", "a/+", "a/#", "#", "+", "a/b", "+/b/#", "b", "$x/+", "a/+/c", "d/e"};

    public final RandomGenerator random;
    private final long[] nodes = {100, 101, 102};
    private long lastNode = 102;
    private int messages;
    private int readerQueries;
    private int tenantCommands;

    public RandomCommands(long seed) {
        random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    }

    public ShardAddress shard() {
        return new ShardAddress(nodes[random.nextInt(nodes.length)], random.nextInt(2));
    }

    /** One of the nodes goes, and a new one takes its place. */
    public Command nodeGone() {
        int index = random.nextInt(nodes.length);
        long gone = nodes[index];
        nodes[index] = ++lastNode;
        return new Command.NodeDeparted(gone);
    }

    /** One command that fits the state of the model more often than not. */
    public Command next(ModelBucket model, ShardAddress sender, long nowMillis) {
        String clientId = CLIENTS[random.nextInt(CLIENTS.length)];
        ModelBucket.Session session = model.sessions.get(clientId);
        long epoch = session == null ? 1 : session.epoch - (random.nextInt(20) == 0 ? 1 : 0);
        long next = session == null ? 1 : session.nextSequence;
        int kind = random.nextInt(100);
        if (kind < 30) {
            return new Command.Append(message(nowMillis, 1 + random.nextInt(2)), clientId, origin());
        } else if (kind < 50) {
            return new Command.Acknowledge(clientId, epoch, sequences(next), sequences(next));
        } else if (kind < 62) {
            return open(clientId, sender, model.lastEpoch, nowMillis);
        } else if (kind < 68) {
            long lastSent = random.nextInt(3) == 0 ? -1 : Math.max(0, next - random.nextInt(6));
            long expiry = random.nextInt(4) == 0 ? random.nextInt(20) : -1;
            return new Command.CloseSession(clientId, epoch, expiry, random.nextBoolean(), lastSent);
        } else if (kind < 78) {
            return new Command.Subscribe(clientId, epoch, subscriptions());
        }
        return rare(model, clientId, epoch, next, nowMillis, kind);
    }

    private Command rare(ModelBucket model, String clientId, long epoch, long next, long nowMillis, int kind) {
        if (kind < 80) {
            return new Command.Unsubscribe(clientId, epoch, List.of(filter(), filter()));
        } else if (kind < 82) {
            return new Command.Fetch(clientId, epoch, Math.max(0, next - random.nextInt(8)));
        } else if (kind < 84) {
            return new Command.EnqueueRetained(clientId, epoch, items(nowMillis));
        } else if (kind < 86) {
            return new Command.ReceiveQos2(clientId, epoch, 1 + random.nextInt(5));
        } else if (kind < 88) {
            return new Command.ReleaseQos2(clientId, epoch, 1 + random.nextInt(5));
        } else if (kind < 90) {
            return new Command.AdvanceWatermark("c:" + clientId, 1 + random.nextInt(3), random.nextInt(40));
        } else if (kind < 93) {
            return new Command.StoreRetained(message(nowMillis, random.nextInt(3)), origin());
        } else if (kind < 94) {
            return new Command.ReadRetained(filter(), "");
        } else if (kind < 97) {
            return new Command.Tick();
        } else if (kind < 98) {
            return new Command.FinishOutbox(LongStream.generate(() -> 1 + random.nextInt(50))
                    .limit(5)
                    .flatMap(number -> LongStream.of(number, model.skippedTo + number)) // for every format
                    .toArray());
        }
        return switch (random.nextInt(6)) {
            case 0, 1 -> new Command.CompleteTakeover(clientId, epoch);
            case 2 -> new Command.ReadNodes();
            default -> new Command.DescribeSession(clientId);
        };
    }

    /** Draws the deletion of a retained message, which has been replaced since it was selected about half of the time. */
    public Command deleteRetained(ModelBucket model) {
        String topic = TOPICS[random.nextInt(TOPICS.length)];
        Message present = model.retained.get(topic);
        return new Command.DeleteRetained(topic, present == null ? 0 : present.publishedAtMillis() - random.nextInt(2));
    }

    /** Draws a command for a reserved client id, a group's owner or a scope, which the model does not know. */
    public Command accessChange(ModelBucket model, long nowMillis) {
        String clientId = CLIENTS[random.nextInt(CLIENTS.length)];
        ModelBucket.Session session = model.sessions.get(clientId);
        long epoch = session == null ? 1 : session.epoch;
        String user = random.nextBoolean() ? "ann" : "$attribute/7";
        List<Subscription> scoped = subscriptions().stream()
                .map(each -> each.withScope(ReadScope.of(List.of(new ReadScope.Grant(filter(), List.of(filter()))))
                        .withSubject(user)))
                .toList();
        return switch (random.nextInt(6)) {
            case 0 -> new AccessCommand.ReserveClientId(clientId, user, random.nextInt(400));
            case 1 -> new AccessCommand.BindGroup("$share/owned/a", user, random.nextBoolean());
            case 2 -> new AccessCommand.SettleEndedGroups(nowMillis, List.of("$share/owned/a"), List.of());
            case 3 -> new AccessCommand.ListRestricted(0, random.nextBoolean());
            case 4 -> new AccessCommand.WidenScopes(clientId, epoch, scoped);
            default -> new Command.Subscribe(clientId, epoch, scoped);
        };
    }

    /** Draws a command that changes the owner of a session or a group, which the model does not know. */
    public Command ownerChange(ShardAddress sender) {
        String clientId = CLIENTS[random.nextInt(CLIENTS.length)];
        String user = random.nextBoolean() ? "ann" : "bob";
        return switch (random.nextInt(3)) {
            case 0 -> new Command.BindSession(clientId, random.nextInt(4) == 0 ? Command.OpenSession.ANONYMOUS : user);
            case 1 ->
                new Command.OpenSession(
                        clientId,
                        sender,
                        false,
                        20,
                        2,
                        null,
                        Command.OpenSession.IMMEDIATE,
                        QueueLimits.BUCKET_DEFAULTS,
                        "$attribute/7",
                        null,
                        List.of(user));
            default ->
                new SharedCommand.Join(
                        "$share/owned/a",
                        clientId,
                        1,
                        1,
                        sender,
                        random.nextBoolean(),
                        QoS.AT_LEAST_ONCE,
                        4,
                        -1,
                        SharedPolicy.ROUND_ROBIN,
                        SharedCommand.Join.ANY_SIZE,
                        new GroupClaim(List.of(user), random.nextInt(4) == 0));
        };
    }

    /** Draws a session to create in advance, which the model does not know. */
    public Command prepare() {
        return new Command.PrepareSession(
                CLIENTS[random.nextInt(CLIENTS.length)],
                1 + random.nextInt(20),
                random.nextBoolean() ? "ann" : Command.OpenSession.ANONYMOUS,
                subscriptions());
    }

    /** A command about Shared Subscriptions, which the model does not know. */
    public Command shared(long nowMillis) {
        String filter = "$share/g/" + filter();
        String clientId = CLIENTS[random.nextInt(CLIENTS.length)];
        long number = 1 + random.nextInt(60);
        DeduplicationId origin =
                new DeduplicationId("o:" + random.nextInt(3), 0, number, Math.max(1, number - random.nextInt(9)));
        return switch (random.nextInt(10)) {
            case 0 -> new SharedCommand.Leave(filter, clientId, random.nextInt(3), random.nextInt(5));
            case 1 -> new SharedCommand.MemberOffline(filter, clientId, random.nextInt(5));
            case 2 -> new SharedCommand.ReportProgress(filter, clientId, random.nextInt(3), random.nextInt(30));
            case 3 -> new SharedCommand.SettleOffers(filter, clientId, random.nextInt(5), sequences(30), sequences(30));
            case 4 ->
                new SharedCommand.TransferToSession(filter, clientId, random.nextInt(3), message(nowMillis, 1), origin);
            case 5 -> new SharedCommand.DeclineTransfer(number, random.nextBoolean(), random.nextInt(5) - 1);
            case 6 ->
                new SharedCommand.ReturnToGroup(
                        filter,
                        clientId,
                        random.nextInt(3),
                        List.of(message(nowMillis, 1), message(nowMillis, 2)),
                        random.nextBoolean(),
                        origin);
            case 7 ->
                new Command.Append(
                        message(nowMillis, 1 + random.nextInt(2)), clientId, null, List.of(filter, "$share/g/a"));
            default ->
                new SharedCommand.Join(
                        filter,
                        clientId,
                        random.nextInt(3),
                        random.nextInt(5),
                        shard(),
                        random.nextBoolean(),
                        QoS.of(random.nextInt(3)),
                        1 + random.nextInt(4),
                        random.nextInt(30) - 1);
        };
    }

    /** An {@link MaintenanceCommand}, which the model does not know. */
    public Command maintenance() {
        String clientIds = random.nextBoolean() ? "c*" : CLIENTS[random.nextInt(CLIENTS.length)];
        long absent = random.nextBoolean() ? SessionSelection.ALSO_CONNECTED : random.nextInt(10);
        SessionSelection selection = new SessionSelection(clientIds, true, absent);
        return switch (random.nextInt(21)) {
            case 18 -> new MaintenanceCommand.ReadTenants(random.nextLong());
            case 19 -> new MaintenanceCommand.TrimTenant("acme", random.nextInt(900), 1_000);
            case 20 ->
                tenantCommands++ % 2 == 0
                        ? new MaintenanceCommand.DeleteTenant("acme")
                        : new MaintenanceCommand.PurgeTenantLetters("b", "acme", 9, false);
            case 16 -> new MaintenanceCommand.ListPendingSessions(shard());
            case 15 -> new MaintenanceCommand.IndexRetained();
            case 14 -> new MaintenanceCommand.ReadWills(random.nextInt(3), random.nextLong());
            case 17 ->
                new MaintenanceCommand.RankSlice(
                        new MaintenanceCommand.Rank(
                                new RankedQuery.Selected(selection, MaintenanceCommand.SortOrder.QUEUE), 2),
                        false,
                        random.nextBoolean() ? "" : "b",
                        random.nextBoolean() ? null : new Result.SessionSummary("c", false, 1, 2, 3, 4, 5, 6));
            case 13 -> new MaintenanceCommand.Rank(rankedQuery(clientIds), 1 + random.nextInt(9));
            case 12 ->
                random.nextBoolean()
                        ? new MaintenanceCommand.ReadAdminChanges(random.nextInt(5))
                        : new MaintenanceCommand.ReadRoutePage(
                                new RouteRequest(random.nextLong(), random.nextInt(5), random.nextBoolean(), 0, 0, 3));
            case 11 ->
                readerQueries++ % 2 == 0
                        ? new MaintenanceCommand.ListSinkQueues()
                        : new MaintenanceCommand.FindFullReader(List.of("a"));
            case 9 -> new MaintenanceCommand.PinQueue("a");
            case 10 -> new MaintenanceCommand.LoadSpilled(List.of());
            case 0 -> new MaintenanceCommand.EvictMessages(1 + random.nextInt(2_000));
            case 1 -> new MaintenanceCommand.EnforceLimits(random.nextInt(20));
            case 2 ->
                new MaintenanceCommand.ListSessions(
                        selection, MaintenanceCommand.SortOrder.of(random.nextInt(2)), 1 + random.nextInt(9));
            case 3 ->
                new MaintenanceCommand.FindSubscriptions(random.nextBoolean() ? "a" : "a/b", 1 + random.nextInt(3));
            case 4 ->
                new MaintenanceCommand.FindSessions(
                        filter(clientIds), random.nextBoolean() ? "" : "b", 1 + random.nextInt(9));
            case 5 -> new MaintenanceCommand.ReadQueue("a", random.nextBoolean(), 1 + random.nextInt(9));
            case 7 ->
                new MaintenanceCommand.FindRetained(
                        List.of(new Command.ReadRetained(filter(), ""), new Command.ReadRetained(filter(), "a")));
            case 6 -> new MaintenanceCommand.PurgeQueue("b", random.nextBoolean() ? List.of() : List.of(1L, -2L));
            default -> new MaintenanceCommand.DeleteSessions(selection);
        };
    }

    /**
     * A command of a move, which the model does not know.
     *
     * @param lastNumber the bucket's last outbox number, near which a step is finished
     */
    public Command move(long nowMillis, long lastNumber) {
        String clientId = CLIENTS[random.nextInt(CLIENTS.length)];
        return switch (random.nextInt(3)) {
            case 0 -> new MaintenanceCommand.StartMove(clientId, "c0", 1 + random.nextInt(9), random.nextBoolean());
            case 1 ->
                new MaintenanceCommand.AppendMoved(
                        clientId,
                        List.of(new SpilledEntry(message(nowMillis, 1), 1, new int[0], 0)),
                        DeduplicationId.ofOutbox(0, 1 + random.nextInt(50), 1));
            default ->
                new MaintenanceCommand.FinishMove(Math.max(1, lastNumber - random.nextInt(20)), random.nextBoolean());
        };
    }

    private RankedQuery<?> rankedQuery(String clientIds) {
        RankedQuery.SessionKey[] keys = RankedQuery.SessionKey.values();
        return switch (random.nextInt(5)) {
            case 0 ->
                new RankedQuery.Sessions(filter(clientIds), keys[random.nextInt(keys.length)], random.nextBoolean());
            case 1 -> new RankedQuery.Subscriptions("a", "");
            case 2 -> new RankedQuery.Groups("a");
            case 3 -> new RankedQuery.OldestRetained(filter(), "a", Long.MAX_VALUE);
            default -> new RankedQuery.RetainedLevel(random.nextBoolean() ? "" : "a/", "a");
        };
    }

    private SessionFilter filter(String clientIds) {
        SessionFilter.ConnectionState[] all = SessionFilter.ConnectionState.values();
        return new SessionFilter(
                clientIds,
                random.nextBoolean() ? List.of() : List.of("a", "c"),
                all[random.nextInt(all.length)],
                random.nextBoolean(),
                random.nextBoolean(),
                random.nextInt(10));
    }

    private Command open(String clientId, ShardAddress sender, long lastEpoch, long nowMillis) {
        String[] users = {null, null, null, null, "ann", "ann", "bob", Command.OpenSession.ANONYMOUS};
        long[] expiries = {0, 5, 20, 0xFFFF_FFFFL};
        Will will = random.nextInt(3) > 0
                ? null
                : new Will(message(nowMillis, random.nextInt(3)), random.nextInt(3) * 4L, random.nextInt(3) - 1);
        return new Command.OpenSession(
                clientId,
                sender,
                random.nextInt(5) == 0,
                expiries[random.nextInt(expiries.length)],
                1 + random.nextInt(4),
                will,
                ticket(lastEpoch),
                QueueLimits.BUCKET_DEFAULTS,
                users[random.nextInt(users.length)]);
    }

    /** No ticket, {@link Command.OpenSession#IMMEDIATE}, or a ticket that the bucket may have given lately. */
    private long ticket(long lastEpoch) {
        return switch (random.nextInt(3)) {
            case 0 -> Command.OpenSession.IMMEDIATE;
            case 1 -> Command.OpenSession.NO_TICKET;
            default -> Math.max(1, lastEpoch - random.nextInt(12));
        };
    }

    public Message message(long nowMillis, int qos) {
        Properties.Builder properties = Properties.builder();
        if (random.nextInt(4) == 0) {
            properties.add(Property.CONTENT_TYPE, "text").addUserProperty("k", "v" + messages);
        }
        messages++;
        String text = random.nextInt(10) == 0 ? "" : "m" + messages;
        return new Message(
                TOPICS[random.nextInt(TOPICS.length)],
                text.getBytes(StandardCharsets.UTF_8),
                QoS.of(qos),
                random.nextBoolean(),
                properties.build(),
                nowMillis,
                random.nextInt(3) == 0 ? nowMillis + random.nextInt(10_000) : Message.NEVER);
    }

    private DeduplicationId origin() {
        if (random.nextInt(3) > 0) {
            return null;
        }
        long number = 1 + random.nextInt(40);
        long floor = Math.max(1, number - random.nextInt(10));
        return DeduplicationId.ofClient(CLIENTS[random.nextInt(2)], 1 + random.nextInt(3), number, floor);
    }

    private long[] sequences(long next) {
        return LongStream.generate(() -> Math.max(0, next - random.nextInt(8)))
                .limit(random.nextInt(4))
                .toArray();
    }

    private String filter() {
        return FILTERS[random.nextInt(FILTERS.length)];
    }

    private List<Subscription> subscriptions() {
        List<Subscription> subscriptions = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            subscriptions.add(new Subscription(
                    filter(),
                    QoS.of(random.nextInt(3)),
                    random.nextInt(4) == 0,
                    random.nextInt(3) == 0,
                    random.nextInt(3),
                    random.nextInt(4) * 1_000));
        }
        return subscriptions;
    }

    private List<Command.EnqueueRetained.Item> items(long nowMillis) {
        List<Command.EnqueueRetained.Item> items = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            int[] ids = random.nextBoolean() ? new int[0] : new int[] {1 + random.nextInt(9)};
            QoS qos = QoS.of(1 + random.nextInt(2));
            Message earlier = message(nowMillis - random.nextInt(5_000), 2);
            items.add(new Command.EnqueueRetained.Item(earlier, qos, random.nextBoolean(), ids, random.nextBoolean()));
        }
        return items;
    }
}
