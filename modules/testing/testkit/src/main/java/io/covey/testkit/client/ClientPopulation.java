package io.covey.testkit.client;

import io.covey.protocol.QoS;
import io.covey.testkit.client.SimulatedClient.SessionOptions;
import io.covey.testkit.client.SimulatedPublisher.PublishPattern;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Scenario.Feature;
import io.covey.testkit.scenario.WorkerScenario;
import io.covey.testkit.time.EventQueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates the clients of a run and randomly disconnects them. */
public final class ClientPopulation {
    private static final String[] TOPICS = {"a/1", "a/2", "b/1"};
    private static final String[] FILTERS = {"a/+", "#", "b/1", "a/1"};
    private static final String[] JOB_TOPICS = {"j/1", "j/2", "j/3"};
    private static final int VISITOR_EXPIRY_SECONDS = 4;

    private final EventQueue events;
    private final Scenario scenario;
    private final SimulatedClient.Environment world;
    private final List<SimulatedClient> all = new ArrayList<>();
    private final List<SimulatedPublisher> publishers = new ArrayList<>();
    private final List<SimulatedSubscriber> subscribers = new ArrayList<>();
    private final List<SimulatedRetainedReader> readers = new ArrayList<>();
    private final List<SimulatedDevice> devices = new ArrayList<>();
    private final List<SimulatedWorker> workers = new ArrayList<>();
    private final Map<String, SimulatedGroup> groups = new LinkedHashMap<>();
    private final List<GroupProbe> probes = new ArrayList<>();
    private @Nullable SimulatedEventReader auditor;
    private boolean calm;
    private boolean overfills;

    public ClientPopulation(EventQueue events, Scenario scenario, SimulatedClient.Environment world) {
        this.events = events;
        this.scenario = scenario;
        this.world = world;
    }

    /** Adds the messages that exceed small queues, because nobody could send them again. Call it first. */
    public void overfillQueues() {
        overfills = true;
    }

    /** Adds subscribers to client events, unless the queues are so small that they would drop them. */
    public void readEvents() {
        if (!scenario.has(Feature.SMALL_QUEUES) || overfills) {
            auditor = new SimulatedEventReader(world, "auditor", "$events/#", SessionOptions.PERSISTENT);
            all.add(auditor);
            all.add(new SimulatedEventReader(
                    world, "presence", "$SYS/brokers/+/clients/+/+", SessionOptions.TRANSIENT));
        }
    }

    /**
     * Makes the ACL deny and allow topics to the persistent subscribers throughout the run. It has its own random numbers,
     * so that the other events of a seed keep theirs.
     */
    public void changeAcl(long seed) {
        SplittableRandom random = new SplittableRandom(seed * 31 + 126);
        for (String client : List.of("sub0", "sub1", "sub2", "sub3", "toggle0", "toggle1")) {
            world.history().acl().add(client);
            changeAclSometimes(client, random);
        }
    }

    private void changeAclSometimes(String client, SplittableRandom random) {
        events.after(random.nextLong(random.nextBoolean() ? 100_000 : 8_000_000), () -> {
            if (!calm) {
                world.history().acl().toggle(client, TOPICS[random.nextInt(TOPICS.length)], events.nowMicros());
                changeAclSometimes(client, random);
            }
        });
    }

    /** Adds groups of workers and their publishers. */
    public void addWorkers(WorkerScenario settings) {
        for (WorkerScenario.Group each : settings.groups()) {
            SimulatedGroup group = new SimulatedGroup(world, each.filter(), each.strategy());
            groups.put(each.filter(), group);
            for (WorkerScenario.Worker member : each.workers()) {
                SimulatedWorker worker = new SimulatedWorker(world, settings, each, member);
                group.add(worker, member.persistent() && member.qosMin() > 0);
                workers.add(worker);
            }
        }
        subscribers.addAll(workers);
        all.addAll(workers);
        double expiring = settings.has(WorkerScenario.Disruption.EXPIRY) ? 0.5 : 0;
        for (int i = 0; i < 4 && !workers.isEmpty(); i++) {
            QoS qos = i == 0 ? QoS.EXACTLY_ONCE : QoS.AT_LEAST_ONCE;
            publisher("producer" + i, new PublishPattern(qos, JOB_TOPICS, 6, false, expiring, 300_000));
        }
    }

    public Collection<SimulatedGroup> sharedGroups() {
        return groups.values();
    }

    /** Restores all read rights, and starts a {@link GroupProbe} for each group. */
    public void probeGroups() {
        workers.forEach(worker -> worker.setMayRead(true));
        groups.values().forEach(group -> probes.add(group.probe(GroupProbe.ID_PREFIX + probes.size())));
    }

    private List<String> lackingEvents() {
        return auditor == null ? List.of() : auditor.lacks(all);
    }

    /** Schedules all clients to connect within the next few seconds. */
    public void start() {
        subscribers();
        groups();
        publishers();
        if (scenario.has(Feature.WILLS) || overfills) {
            subscriber("heir", "w/#", QoS.EXACTLY_ONCE, SessionOptions.PERSISTENT);
            for (int i = 0; i < 3; i++) {
                all.add(new SimulatedWillClient(world, "mortal" + i));
            }
        }
        if (scenario.has(Feature.RETAINED)) {
            retained();
        }
        if (scenario.has(Feature.HASTE)) {
            subscriber("warden", "s/#", QoS.AT_LEAST_ONCE, SessionOptions.PERSISTENT);
            for (int i = 0; i < 3; i++) {
                devices.add(new SimulatedDevice(world, "device" + i));
            }
            all.addAll(devices);
        }
        for (SimulatedClient client : all) {
            events.after(events.between(0, 2_500_000), client::connect);
            boolean endsItself = client instanceof SimulatedWillClient || client instanceof SimulatedDevice;
            // Half of the workers keep their connection, because a reconnect can hide a stall.
            boolean stays = client.id.startsWith("stays") || (client instanceof SimulatedWorker && events.chance(0.5));
            if (!endsItself && !stays) {
                disturbSometimes(client);
            }
        }
        for (SimulatedSubscriber subscriber : subscribers) {
            if (subscriber.id.startsWith("toggle")) {
                subscriber.toggle();
            } else if (subscriber.id.startsWith("visitor")) {
                disconnectSometimes(subscriber);
            } else if (scenario.spill() != null
                    && (subscriber.id.startsWith("sub") || subscriber.id.startsWith("kept"))) {
                accumulateBacklogs(subscriber);
            }
        }
        publishers.forEach(SimulatedPublisher::run);
        workers.forEach(SimulatedWorker::run);
    }

    private void subscribers() {
        for (int i = 0; i < FILTERS.length; i++) {
            QoS qos = i % 2 == 0 || events.chance(0.5) ? QoS.EXACTLY_ONCE : QoS.AT_LEAST_ONCE;
            subscriber("sub" + i, FILTERS[i], qos, SessionOptions.PERSISTENT);
        }
        if (scenario.has(Feature.TRANSIENT_SUBSCRIBERS)) {
            QoS[] levels = {QoS.EXACTLY_ONCE, QoS.AT_LEAST_ONCE, QoS.AT_MOST_ONCE};
            for (int i = 0; i < levels.length; i++) {
                subscriber("transient" + i, FILTERS[i], levels[i], SessionOptions.TRANSIENT);
            }
        }
        if (scenario.has(Feature.UNSUBSCRIBES)) {
            subscriber("toggle0", "a/+", QoS.EXACTLY_ONCE, SessionOptions.PERSISTENT);
            subscriber("toggle1", "a/1", QoS.AT_LEAST_ONCE, SessionOptions.PERSISTENT);
            subscriber("toggle2", "a/+", QoS.EXACTLY_ONCE, SessionOptions.TRANSIENT);
        }
        if (scenario.has(Feature.EXPIRY)) {
            SessionOptions sessionOptions = new SessionOptions(false, VISITOR_EXPIRY_SECONDS, null);
            subscriber("visitor0", "a/+", QoS.EXACTLY_ONCE, sessionOptions);
            subscriber("visitor1", "b/1", QoS.AT_LEAST_ONCE, sessionOptions);
        }
    }

    /** Adds the Shared Subscription groups. The first member of each group stays until the end of the run. */
    private void groups() {
        if (scenario.has(Feature.SHARED_BY_SESSIONS)) {
            String filter = "$share/sessions/a/+";
            member("kept0", filter, QoS.EXACTLY_ONCE, SessionOptions.PERSISTENT);
            member("kept1", filter, QoS.AT_LEAST_ONCE, SessionOptions.PERSISTENT);
            member("toggle-kept", filter, QoS.EXACTLY_ONCE, SessionOptions.PERSISTENT);
        }
        SessionOptions visit = new SessionOptions(false, VISITOR_EXPIRY_SECONDS, null);
        if (scenario.has(Feature.SHARED_BY_ALL)) {
            String filter = "$share/all/b/1";
            member("mixed0", filter, QoS.EXACTLY_ONCE, SessionOptions.PERSISTENT);
            member("mixed1", filter, QoS.AT_LEAST_ONCE, SessionOptions.TRANSIENT);
            member("mixed2", filter, QoS.EXACTLY_ONCE, SessionOptions.TRANSIENT);
            member("visitor-mixed", filter, QoS.EXACTLY_ONCE, visit);
        }
        if (scenario.has(Feature.SHARED_BY_CONNECTIONS)) {
            String filter = "$share/connections/a/1";
            member("stays0", filter, QoS.AT_LEAST_ONCE, SessionOptions.TRANSIENT);
            member("comes1", filter, QoS.AT_LEAST_ONCE, SessionOptions.TRANSIENT);
            member("comes2", filter, QoS.EXACTLY_ONCE, SessionOptions.TRANSIENT);
            member("comes3", filter, QoS.AT_MOST_ONCE, SessionOptions.TRANSIENT);
        }
    }

    private void member(String id, String filter, QoS qos, SessionOptions sessionOptions) {
        boolean keepsItsSession = sessionOptions.expirySeconds() == SimulatedClient.NEVER_EXPIRES;
        groups.computeIfAbsent(filter, f -> new SimulatedGroup(world, f, scenario.strategy()))
                .add(subscriber(id, filter, qos, sessionOptions), keepsItsSession);
    }

    private SimulatedSubscriber subscriber(String id, String filter, QoS qos, SessionOptions sessionOptions) {
        SimulatedSubscriber subscriber = new SimulatedSubscriber(world, id, filter, qos, sessionOptions);
        subscribers.add(subscriber);
        all.add(subscriber);
        return subscriber;
    }

    private void publishers() {
        QoS[] levels = {QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE};
        for (int i = 0; i < 4; i++) {
            double expiring = scenario.has(Feature.EXPIRY) && i >= 2 ? 0.5 : 0;
            publisher("pub" + i, new PublishPattern(levels[i % 2], TOPICS, 6, false, expiring, 60_000));
        }
        if (scenario.has(Feature.TRANSIENT_SUBSCRIBERS)) {
            publisher("pub4", new PublishPattern(QoS.AT_MOST_ONCE, TOPICS, 6, false, 0, 60_000));
        }
    }

    private void retained() {
        for (int i = 0; i < 3; i++) {
            QoS qos = i % 2 == 0 ? QoS.AT_LEAST_ONCE : QoS.EXACTLY_ONCE;
            String[] topics = i == 2 ? new String[] {"r/own"} : new String[] {"r/1", "r/2"};
            publisher("writer" + i, new PublishPattern(qos, topics, i == 2 ? 1 : 2, true, 0, 400_000));
        }
        // Topics that appear throughout the run, so that the buckets' topic shapes keep changing.
        String[] fleet = IntStream.range(0, 400)
                .mapToObj(i -> "r/" + (i % 4 == 0 ? 1 : i) + "/" + i / 40)
                .toArray(String[]::new);
        publisher("writer3", new PublishPattern(QoS.AT_LEAST_ONCE, fleet, 2, true, 0, 400_000));
        String[] filters = {"r/+", "r/1", "#", "r/1/#"};
        for (int i = 0; i < filters.length; i++) {
            SimulatedRetainedReader reader =
                    new SimulatedRetainedReader(world, "reader" + i, filters[i], QoS.of(i % 3));
            readers.add(reader);
            all.add(reader);
        }
    }

    private void publisher(String id, PublishPattern style) {
        SimulatedPublisher publisher = new SimulatedPublisher(world, id, style);
        publishers.add(publisher);
        all.add(publisher);
    }

    private void disturbSometimes(SimulatedClient client) {
        events.after(events.between(500_000, 8_000_000), () -> {
            if (!calm) {
                disturb(client);
                disturbSometimes(client);
            }
        });
    }

    private void disturb(SimulatedClient client) {
        boolean takeovers = scenario.has(Feature.TAKEOVERS) && !client.id.startsWith("visitor");
        switch (takeovers ? (int) events.between(0, 3) : 0) {
            case 1 -> client.reconnectWithoutClosing();
            case 2 -> client.openDuplicateConnection();
            case 3 -> {
                client.openDuplicateConnection();
                client.openDuplicateConnection();
                events.after(events.between(0, 5_000), client::reconnectWithoutClosing);
            }
            default -> client.drop();
        }
    }

    private void disconnectSometimes(SimulatedSubscriber visitor) {
        events.after(events.between(1_000_000, 10_000_000), () -> {
            if (!calm) {
                if (visitor.isConnected()) {
                    visitor.disconnectFor(events.chance(0.2) ? 27_000_000 : events.between(100_000, 8_000_000));
                }
                disconnectSometimes(visitor);
            }
        });
    }

    /** Takes a persistent subscriber offline now and then, so that its queue on disk outlasts faults. */
    private void accumulateBacklogs(SimulatedSubscriber subscriber) {
        events.after(events.between(2_000_000, 20_000_000), () -> {
            if (!calm) {
                if (subscriber.isConnected()) {
                    subscriber.disconnectFor(events.between(500_000, 10_000_000));
                }
                accumulateBacklogs(subscriber);
            }
        });
    }

    /** Makes transient subscribers stop acknowledging now and then, sometimes until they are disconnected for it. */
    public void stallTransientSubscribers() {
        subscribers.stream().filter(each -> each.id.startsWith("transient")).forEach(this::stallSometimes);
    }

    private void stallSometimes(SimulatedSubscriber subscriber) {
        events.after(events.between(3_000_000, 10_000_000), () -> {
            if (!calm) {
                subscriber.pauseFor(events.between(500_000, 6_000_000));
                stallSometimes(subscriber);
            }
        });
    }

    /** Makes all clients finish their pending work and start nothing new. */
    public void stopActivity() {
        calm = true;
        all.forEach(SimulatedClient::stop);
    }

    /** Returns whether all clients have finished, and all subscribers are connected and subscribed. */
    public boolean isSettled() {
        boolean published = publishers.stream().allMatch(SimulatedClient::isIdle);
        if (published) {
            readers.forEach(SimulatedRetainedReader::expectLast);
        }
        return published
                && lackingEvents().isEmpty()
                && devices.stream().allMatch(SimulatedClient::isIdle)
                && readers.stream().allMatch(SimulatedClient::isIdle)
                && subscribers.stream().allMatch(SimulatedSubscriber::isSettled)
                && probes.stream().allMatch(GroupProbe::isFinished);
    }

    /** Returns the clients that have not finished, for a failure message. */
    public List<String> unsettled() {
        Stream<String> busy = all.stream()
                .filter(client -> !client.isIdle() || !client.isConnected())
                .map(client -> client.id + (client.isConnected() ? " connected" : " not connected"));
        Stream<String> subscribing = subscribers.stream()
                .filter(each -> each.isConnected() && !each.isSettled())
                .map(SimulatedSubscriber::describe);
        return Stream.of(busy, subscribing, lackingEvents().stream().map(id -> id + " lacks a client event"))
                .flatMap(lines -> lines)
                .toList();
    }
}
