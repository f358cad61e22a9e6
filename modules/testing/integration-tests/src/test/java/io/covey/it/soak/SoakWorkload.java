package io.covey.it.soak;

import io.covey.it.Mqtt;
import io.covey.it.ledger.LedgerReceiver;
import io.covey.it.ledger.MessageLedger;
import io.covey.it.ledger.MessageStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Draws the streams and clients of a soak run from its seed. Each feature has one method, which {@link #draw} calls. */
@NullMarked
final class SoakWorkload {
    /** The topic and client id of the consumer that an ACL change denies. */
    static final String RESTRICTED = "restricted";

    static final String BRIDGE = "bridge";
    static final String BRIDGE_IN = "bridge-in";
    static final String REMOTE_PUBLISHER = "in-publisher";

    private static final List<Integer> RECEIVE_MAXIMUMS = List.of(1, 2, 20, 1_000);
    private static final int BULK_PUBLISHERS = 4;
    private static final int STREAMS_PER_BULK_PUBLISHER = 24;

    private final SoakSite site;
    private final MessageLedger ledger;
    private final SoakClients clients;
    private final Random random;

    SoakWorkload(SoakSite site, Random random) {
        this.site = site;
        this.ledger = site.ledger;
        this.clients = site.clients;
        this.random = random;
    }

    static List<String> bridgeSettings(int remotePort) {
        // The ledger's 30 s include restarts of the remote broker, which the default backoff can double.
        return List.of(
                "bridges.hub.address=127.0.0.1:" + remotePort,
                "bridges.hub.retry-max=4",
                "bridges.hub.topics=out/# out 2\nin/# in 2");
    }

    void draw() {
        backlog();
        fanOut();
        sharedGroups();
        expiry();
        delayed();
        wills();
        bridge();
        sinks();
        acl();
        strategies();
        offlineFleet();
        if (site.options.distribution == null) { // an earlier release has none
            declaredGroups();
        }
        if (clients.source != null) {
            source();
        }
    }

    /** Adds consumers with a topic each, whose queues make up most of a backlog. */
    private void backlog() {
        for (int p = 0; p < BULK_PUBLISHERS; p++) {
            List<MessageStream> streams = new ArrayList<>();
            for (int s = 0; s < STREAMS_PER_BULK_PUBLISHER; s++) {
                String name = "meter-" + p + "-" + s;
                int qos = 1 + random.nextInt(2);
                MessageStream.Shape shape = switch (s) {
                    case 0 ->
                        MessageStream.Shape.of(qos, MessageStream.PAYLOAD_BYTES_MAX, MessageStream.PAYLOAD_BYTES_MAX);
                    case 1, 2 ->
                        MessageStream.Shape.of(qos, MessageStream.HEADER_BYTES, MessageStream.PAYLOAD_BYTES_MAX);
                    default -> MessageStream.Shape.of(qos, 5_000, 20_000 + random.nextInt(60_000));
                };
                streams.add(ledger.newStream(name, shape));
                clients.intermittent.add(session("backlog", name, name, List.of(streams.get(s))));
            }
            clients.bulk.add(publisher("bulk-" + p, streams, 1));
        }
    }

    private void fanOut() {
        List<MessageStream> streams = bothQos("news");
        publisher("news", streams, 10);
        onlineAndIntermittent("fan-out", "news/#", streams);
    }

    private void offlineFleet() {
        MessageStream notices = ledger.newStream("fleet/notice", small(1));
        MessageStream offers = ledger.newStream("fleet/offer", small(1).expiring(20));
        MessageStream plans = ledger.newStream(SoakOfflineFleet.PLANS, small(2));
        List<MessageStream> commands = new ArrayList<>();
        for (String clientId : SoakOfflineFleet.clientIds()) {
            MessageStream own = ledger.newStream("fleet/command/" + clientId, small(1 + commands.size() % 2));
            commands.add(own);
            SoakConsumer device = session("fleet", clientId, own.topic(), List.of(notices, offers, plans, own));
            device.addFilter("fleet/+");
            clients.fleet.add(device, plans);
        }
        publisher("fleet-broadcasts", List.of(notices, offers, plans), 2);
        publisher("fleet-commands", commands, 4);
    }

    private void sharedGroups() {
        List<MessageStream> streams = new ArrayList<>(bothQos("jobs"));
        streams.add(ledger.newStream("jobs/urgent", small(1).expiring(10)));
        publisher("jobs", streams, 6);
        group("online", streams, List.of(1, 20, 0));
        clients.intermittent.addAll(group("batch", streams, List.of(1, 2, receiveMaximum(), 0)));
        // In a larger group, the other members would hide one that starves.
        group("single", streams, List.of(1 + random.nextInt(2)));
    }

    private void strategies() {
        List<MessageStream> orders = keyed("orders", "state", 2);
        // QoS 1 only, because the specification lets a QoS 2 message end with the session of a transient member.
        List<MessageStream> clicks = keyed("clicks", "state", 1);
        for (String strategy : SoakGroup.STRATEGIES) {
            strategyGroup(strategy, "orders", orders, 3, 0);
            strategyGroup(strategy, "clicks", clicks, 1, 2);
        }
        // Each of these publishers rotates through several topics, so order by topic is not enough.
        List<MessageStream> trips = keyed("trips", "+", 2);
        clients.intermittent.addAll(strategyGroup("hash-client-id", "trips", trips, 2, 0));
        clients.intermittent.addAll(strategyGroup("sticky", "trips", trips, 2, 0));
        strategyGroup(SoakGroup.ROUND_ROBIN, "trips", trips, 1, 0);
    }

    /** Adds groups whose members all have clean sessions, and go offline together. */
    private void declaredGroups() {
        clients.intermittent.addAll(strategyGroup("hash-client-id", "tasks", keyed("tasks", "state", 1), 0, 3));
        List<MessageStream> reports = List.of(ledger.newStream("reports/daily", small(1)));
        publisher("reports", reports, 5);
        SoakJobs jobs = new SoakJobs();
        List<SoakConsumer> workers = new ArrayList<>();
        for (Mqtt mqtt : List.of(Mqtt.V5, Mqtt.V311)) {
            SoakConsumer worker = consumer(
                    "report-worker-" + workers.size(),
                    new SoakConsumer.Profile(SoakJobs.RETRIED, SoakJobs.RETRIED, mqtt, 0, false));
            worker.skip(jobs::fails);
            workers.add(worker);
        }
        clients.intermittent.addAll(workers);
        BooleanSupplier ready = () -> workers.stream().allMatch(SoakConsumer::isReady);
        ledger.expect(
                new LedgerReceiver("declared", SoakJobs.RETRIED, LedgerReceiver.Guarantee.UNORDERED, ready), reports);
        site.tasks.repeat("replay the failed jobs", 2_000, () -> SoakJobs.replay(site));
    }

    /** Adds streams with a publisher each, so that each is one key of a hashed group. */
    private List<MessageStream> keyed(String firstLevel, String lastLevel, int qosMax) {
        List<MessageStream> streams = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            streams.add(ledger.newStream(firstLevel + "/" + i + "/" + lastLevel, small(1 + i % qosMax)));
            publisher(firstLevel + "-" + i, List.of(streams.get(i)), 2);
        }
        return streams;
    }

    private List<SoakConsumer> strategyGroup(
            String strategy, String topics, List<MessageStream> streams, int persistent, int transients) {
        SoakGroup group = new SoakGroup(strategy, topics, ledger);
        for (int i = 0; i < persistent + transients; i++) {
            group.addMember(i < 2 ? 1 + random.nextInt(2) : receiveMaximum(), i < persistent, ports());
        }
        group.expect(streams);
        if (site.options.hasDefaultStallTimeout()) {
            group.allowOvertakingAtQos2();
        }
        clients.groups.add(group);
        clients.consumers.addAll(group.members);
        clients.local.addAll(group.members);
        return group.members;
    }

    private void expiry() {
        List<MessageStream> streams = List.of(
                ledger.newStream("offers/short", small(1).expiring(3 + random.nextInt(10))),
                ledger.newStream("offers/long", small(2).expiring(86_400)));
        publisher("offers", streams, 6);
        onlineAndIntermittent("expiry", "offers/#", streams);
    }

    private void delayed() {
        List<MessageStream> streams = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            streams.add(ledger.newStream("timers/" + i, small(2).delayed(2 + random.nextInt(4))));
            publisher("timers-" + i, List.of(streams.get(i)), 3);
        }
        onlineAndIntermittent("delayed", "timers/#", streams);
    }

    private void wills() {
        List<MessageStream> streams = bothQos("wills");
        for (MessageStream stream : streams) {
            SoakWillClient client = new SoakWillClient("will-" + stream.id(), stream, ports(), ledger);
            clients.willClients.add(client);
            clients.local.add(client);
        }
        onlineAndIntermittent("wills", "wills/#", streams);
    }

    private void bridge() {
        List<Integer> remote = List.of(site.remotePort());
        List<MessageStream> outgoing = bothQos("out");
        clients.bridged.add(publisher("out", outgoing, 5));
        SoakConsumer far = new SoakConsumer(
                "bridge-out", new SoakConsumer.Profile("bridge-out", "out/#", Mqtt.V5, 0), remote, ledger);
        clients.consumers.add(far);
        ledger.expect(
                new LedgerReceiver(BRIDGE, far.clientId, LedgerReceiver.Guarantee.ORDERED, far::isReady), outgoing);

        List<MessageStream> incoming = bothQos("in");
        SoakPublisher publisher = new SoakPublisher(REMOTE_PUBLISHER, incoming, remote, ledger);
        clients.add(publisher, 5);
        clients.bridged.add(publisher);
        SoakConsumer near = consumer(BRIDGE_IN, new SoakConsumer.Profile(BRIDGE_IN, "in/#", Mqtt.V5, 0));
        // A full cluster rejects the bridge like any publisher, and the messages wait at the remote broker.
        BooleanSupplier ready = () -> near.isReady() && !site.diskFull;
        ledger.expect(new LedgerReceiver(BRIDGE, near.clientId, LedgerReceiver.Guarantee.ORDERED, ready), incoming);
    }

    private void sinks() {
        List<MessageStream> streams = bothQos("sinks");
        streams.forEach(stream -> publisher("sinks-" + stream.id(), List.of(stream), 5));
        String sql = SoakSinkTargets.SQL;
        String http = SoakSinkTargets.HTTP;
        ledger.expect(new LedgerReceiver(sql, sql, LedgerReceiver.Guarantee.ORDERED, site.targets::isUp), streams);
        ledger.expect(
                new LedgerReceiver(http, http, LedgerReceiver.Guarantee.AT_LEAST_ONCE, site.targets::isUp), streams);
        if (site.options.distribution == null) { // another distribution may not support plugins
            String plugin = SoakSinkTargets.PLUGIN;
            ledger.expect(
                    new LedgerReceiver(plugin, plugin, LedgerReceiver.Guarantee.AT_LEAST_ONCE, site.targets::isUp),
                    streams);
        }
    }

    private void source() {
        String name = SoakSource.NAME;
        for (int i = 0; i < 6; i++) {
            clients.commands.add(ledger.newStream(name + "/" + i, small(2)));
        }
        for (String clientId : List.of(name + "-online", name + "-intermittent")) {
            SoakConsumer device = consumer(clientId, new SoakConsumer.Profile(clientId, name + "/#", Mqtt.V5, 0));
            // While the cluster is full, the records wait in Kafka.
            BooleanSupplier ready = () -> device.isReady() && !site.diskFull;
            ledger.expect(
                    new LedgerReceiver(name, clientId, LedgerReceiver.Guarantee.ORDERED, ready), clients.commands);
            if (clientId.endsWith("intermittent")) {
                clients.intermittent.add(device);
            }
        }
    }

    private void acl() {
        List<MessageStream> streams = List.of(ledger.newStream(RESTRICTED, small(1)));
        publisher(RESTRICTED, streams, 4);
        session("acl", RESTRICTED, RESTRICTED, streams);
    }

    private static MessageStream.Shape small(int qos) {
        return MessageStream.Shape.of(qos, MessageStream.HEADER_BYTES, 2_000);
    }

    private List<MessageStream> bothQos(String prefix) {
        return List.of(ledger.newStream(prefix + "/qos1", small(1)), ledger.newStream(prefix + "/qos2", small(2)));
    }

    private SoakPublisher publisher(String name, List<MessageStream> streams, int perSecond) {
        SoakPublisher publisher = new SoakPublisher(name + "-publisher", streams, ports(), ledger);
        clients.add(publisher, perSecond);
        clients.local.add(publisher);
        return publisher;
    }

    private void onlineAndIntermittent(String feature, String filter, List<MessageStream> streams) {
        session(feature, feature + "-online", filter, streams);
        clients.intermittent.add(session(feature, feature + "-intermittent", filter, streams));
    }

    private SoakConsumer session(String feature, String clientId, String filter, List<MessageStream> streams) {
        Mqtt mqtt = random.nextInt(10) == 0 ? Mqtt.V311 : Mqtt.V5;
        SoakConsumer consumer = consumer(clientId, new SoakConsumer.Profile(clientId, filter, mqtt, receiveMaximum()));
        ledger.expect(
                new LedgerReceiver(feature, clientId, LedgerReceiver.Guarantee.ORDERED, consumer::isReady), streams);
        return consumer;
    }

    private List<SoakConsumer> group(String name, List<MessageStream> streams, List<Integer> receiveMaximums) {
        String filter = "$share/" + name + "/jobs/#";
        List<SoakConsumer> members = new ArrayList<>();
        for (int receiveMaximum : receiveMaximums) {
            members.add(consumer(
                    name + "-worker-" + members.size(),
                    new SoakConsumer.Profile(filter, filter, Mqtt.V5, receiveMaximum)));
        }
        BooleanSupplier ready = () -> members.stream().anyMatch(SoakConsumer::isReady);
        ledger.expect(new LedgerReceiver("shared", filter, LedgerReceiver.Guarantee.UNORDERED, ready), streams);
        return members;
    }

    private SoakConsumer consumer(String clientId, SoakConsumer.Profile profile) {
        SoakConsumer consumer = new SoakConsumer(clientId, profile, ports(), ledger);
        clients.consumers.add(consumer);
        clients.local.add(consumer);
        return consumer;
    }

    /** Draws a Receive Maximum. Most clients leave it unset, which lets a node send them the most. */
    private int receiveMaximum() {
        return random.nextInt(4) == 0 ? pick(RECEIVE_MAXIMUMS) : 0;
    }

    private List<Integer> ports() {
        return site.cluster.processes().portsFrom(pick(site.cluster.initialNodes()));
    }

    private int pick(List<Integer> values) {
        return values.get(random.nextInt(values.size()));
    }
}
