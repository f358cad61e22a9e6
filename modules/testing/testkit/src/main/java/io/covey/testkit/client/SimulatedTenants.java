package io.covey.testkit.client;

import io.covey.broker.Node;
import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.broker.tenant.TenantReport;
import io.covey.broker.tenant.TenantResource;
import io.covey.broker.tenant.TenantStatus;
import io.covey.bucket.command.Command;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.scenario.WorkerScenario;
import io.covey.testkit.time.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tenants with the same client ids, topics and groups as each other and as the clients without a tenant. One exceeds its
 * quotas. The others, and a backend of all, must receive all of their messages, and the measured usage must match after the faults.
 */
public final class SimulatedTenants implements SimulatedFeature {
    /** The user who consumes the messages of all tenants. */
    public static final String BACKEND = "backend";

    private static final String GREEDY = "greedy";
    private static final String GROUP = "$share/sessions/a/+";
    private static final List<String> TOPICS = List.of("a/1", "a/2", "r/1", "$delayed/1/b/1");
    private static final TenantQuotas QUOTAS = new TenantQuotas(
            SimulatedDeferral.QUOTA,
            Map.of(
                    "acme",
                    TenantQuota.UNLIMITED,
                    "acme-2",
                    TenantQuota.UNLIMITED,
                    GREEDY,
                    new TenantQuota(
                            Map.of(
                                    TenantResource.MESSAGE_RATE,
                                    10L,
                                    TenantResource.QUEUED_BYTES,
                                    2_000L,
                                    TenantResource.RETAINED_BYTES,
                                    1L),
                            true)));

    private final SimulatedClient.Environment world;
    private final EventQueue events;
    private final Tampering tampering;
    private final List<Tenant> tenants = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final TenantClient backend;
    private final SimulatedDeferral deferral;
    private boolean calm;

    private record Tenant(
            String name, TenantClient publisher, TenantClient subscriber, TenantClient first, TenantClient second) {
        Stream<TenantClient> clients() {
            return Stream.of(publisher, subscriber, first, second);
        }
    }

    public SimulatedTenants(SimulatedClient.Environment world, Tampering tampering) {
        this.world = world;
        this.events = world.events();
        this.tampering = tampering;
        this.deferral = new SimulatedDeferral(world);
        this.backend = new TenantClient(
                world, BACKEND, "tenant-backend", List.of("$tenants/+/a/+", "$share/all/$tenants/+/b/+"));
    }

    /** Returns whether a run has tenants. Their check does not allow for full queues or a restore. */
    public static boolean arePartOf(long seed, Tampering tampering, Scenario scenario, WorkerScenario workers) {
        return !scenario.has(Scenario.Feature.SMALL_QUEUES)
                && !workers.has(WorkerScenario.Disruption.RESTORES)
                && (tampering == Tampering.NONE ? Math.floorMod(seed, 10) == 7 : tampering == Tampering.TENANT_LEAK);
    }

    @Override
    public void start() {
        events.after(events.between(0, 500_000), backend::connect);
        disturb(backend);
        deferral.start(this::disturb);
        for (String name : List.of("acme", "acme-2", GREEDY)) {
            Tenant tenant = new Tenant(
                    name,
                    new TenantClient(world, name, "pub0", List.of()),
                    new TenantClient(world, name, "sub0", List.of("#", "$events/client_connected")),
                    new TenantClient(world, name, "kept0", List.of(GROUP)),
                    new TenantClient(world, name, "kept1", List.of(GROUP)));
            tenants.add(tenant);
            tenant.clients().forEach(client -> events.after(events.between(0, 500_000), client::connect));
            awaitSubscriptions(tenant);
        }
    }

    private void awaitSubscriptions(Tenant tenant) {
        if (backend.isIdle() && tenant.clients().allMatch(TenantClient::isIdle)) {
            publish(tenant);
            tenant.clients().forEach(this::disturb);
        } else if (!calm) {
            events.after(100_000, () -> awaitSubscriptions(tenant));
        }
    }

    private void publish(Tenant tenant) {
        if (!calm) {
            String topic = TOPICS.get((int) events.between(0, TOPICS.size() - 1));
            tenant.publisher.publish(topic, topic.startsWith("r/"));
            events.after(events.between(0, tenant.name.equals(GREEDY) ? 20_000 : 400_000), () -> publish(tenant));
        }
    }

    private void disturb(SimulatedClient client) {
        events.after(events.between(3_000_000, 15_000_000), () -> {
            if (!calm && client.isConnected()) {
                client.disconnectFor(events.between(0, 5_000_000));
            }
            if (!calm) {
                disturb(client);
            }
        });
    }

    @Override
    public void stopActivity() {
        calm = true;
        deferral.stopActivity();
    }

    @Override
    public Incarnation attach(Node node) {
        node.limitTenants(QUOTAS);
        nodes.add(node);
        return new Incarnation() {};
    }

    @Override
    public Command tamper(Command command) {
        if (tampering == Tampering.TENANT_LEAK
                && command instanceof Command.StoreRetained store
                && Namespace.of("acme-2").owns(store.message().topic())) {
            Message leaked = Namespace.of("acme").message(Namespace.local(store.message()));
            return new Command.StoreRetained(leaked, store.origin(), false);
        }
        return SimulatedDeferral.rejectSome(command);
    }

    @Override
    public String unsettled() {
        for (Tenant tenant : tenants) {
            if (!tenant.clients().allMatch(TenantClient::isIdle)) {
                return "the clients of " + tenant.name + " are busy";
            }
            for (String payload : tenant.publisher.acknowledged) {
                if (!backend.received.contains(payload)) {
                    return "not delivered to the backend: " + payload;
                }
            }
            for (String payload : tenant.name.equals(GREEDY) ? List.<String>of() : tenant.publisher.acknowledged) {
                if (!tenant.subscriber.received.contains(payload)
                        || !(payload.contains(" b/")
                                || tenant.first.received.contains(payload)
                                || tenant.second.received.contains(payload))) {
                    return "not delivered: " + payload;
                }
            }
            TenantReport report = nodes.get(nodes.size() - 1).tenants();
            TenantStatus status = report == null ? TenantStatus.idle(tenant.name) : report.of(tenant.name);
            List<Long> used = Stream.of(
                            TenantResource.CONNECTIONS,
                            TenantResource.SESSIONS,
                            TenantResource.SUBSCRIPTIONS,
                            TenantResource.QUEUED_BYTES)
                    .map(status::used)
                    .toList();
            if (!used.equals(List.of(4L, 4L, 4L, 0L))) {
                return "wrong usage: " + status;
            }
        }
        return deferral.unsettled();
    }
}
