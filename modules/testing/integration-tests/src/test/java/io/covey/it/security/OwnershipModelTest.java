package io.covey.it.security;

import static io.covey.it.security.OwnershipModel.AUDIT;
import static io.covey.it.security.OwnershipModel.JOBS;
import static io.covey.it.security.OwnershipModel.PLANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ClientBytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.security.OwnershipModel.Account;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two users and a tenant's user act at random on three nodes, while an operator changes their rules, deletes them, replays,
 * rewinds and restores, and a node fails. {@link OwnershipModel} checks each CONNACK, SUBACK and delivery. Select another
 * sequence with {@code -Dcovey.seed}.
 */
@Tag("faults")
@Timeout(900)
class OwnershipModelTest {
    private static final long SEED = Long.getLong("covey.seed", 1);
    private static final int STEPS_PER_PHASE = 400;
    private static final String TENANT = "acme";
    private static final List<String> IDS = List.of("a", "b", "c", "d");
    private static final List<String> GRANTS = List.of("plant/open", "plant/secret", "jobs", "audit", AUDIT);

    private final Random random = new Random(SEED);
    private final OwnershipModel model = new OwnershipModel();
    private final List<Account> accounts = new ArrayList<>();
    private final Map<String, Client> clients = new LinkedHashMap<>();
    private final Map<String, Wire> publishers = new HashMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<String> history = new ArrayList<>();
    private ClusterProcesses nodes;
    private int runningNodes = 3;

    /** @param hangs whether it acknowledges nothing, so that its groups build a backlog */
    private record Client(Account account, String id, int node, boolean persistent, boolean hangs, Wire wire) {}

    @Test
    void noClientGetsWhatItsUserCouldNotReadOrWhatWasQueuedForAnother(@TempDir Path directory) throws Exception {
        try (ClusterProcesses started = ClusterProcesses.start(
                3,
                List.of(
                        "auth.allow-anonymous=false",
                        "tenancy.attribute=org",
                        "tenancy.required=false",
                        "access.rules=allow subscribe commands/%c"))) {
            nodes = started;
            nodes.awaitCopied();
            populate();
            play();
            failOver();
            play();
            restore(directory.resolve("covey.backup"));
            play();
            deliverTheRest();
        } catch (AssertionError failure) {
            throw new AssertionError("seed " + SEED + ", steps:\n" + String.join("\n", history), failure);
        }
        System.out.println("seed " + SEED + ": " + counts);
        assertThat(counts)
                .containsKeys("refused", "denied join", "deleted", "replayed", "rewound")
                .containsKeys("got commands", "got plant", "got jobs", "got audit", "got retained");
    }

    private void populate() {
        for (String tenant : List.of("", TENANT)) {
            save(model.new Account(tenant, "shop"), List.of("allow publish #"));
            List<String> declare = new ArrayList<>(List.of("groups", "declare", "audit" + tenant));
            declare.addAll(List.of("--share", "audit", "--filter", "audit", "--history", "1h"));
            declare.addAll(tenant.isEmpty() ? List.of() : List.of("--tenant", tenant));
            CoveyCommand.run(0, "", withNode(declare));
        }
        accounts.addAll(
                List.of(model.new Account("", "ann"), model.new Account("", "bob"), model.new Account(TENANT, "ann")));
        accounts.forEach(this::changeRules);
    }

    private void play() throws Exception {
        for (int i = 0; i < STEPS_PER_PHASE; i++) {
            model.step++;
            int kind = random.nextInt(100);
            Account account = pick(accounts);
            Client client = clients.isEmpty() ? null : pick(List.copyOf(clients.values()));
            if (kind < 35) {
                publish(account.tenant);
            } else if (kind < 52 || client == null) {
                connect(account, pick(IDS), random.nextInt(3) > 0, random.nextInt(3) == 0);
            } else if (kind < 74) {
                subscribe(client, pick(List.of("commands/" + client.id, PLANT, JOBS, JOBS, AUDIT)));
            } else if (kind < 77) {
                String filter = pick(List.of(PLANT, JOBS));
                note(client.id + " of " + client.account + " unsubscribes from " + filter);
                client.wire.unsubscribe(filter);
                model.unsubscribed(client.account, client.id, filter);
            } else if (kind < 85) {
                leave(client);
            } else if (kind < 92) {
                changeRules(account);
            } else if (kind < 94) {
                recreate(account);
            } else {
                operate(account.tenant);
            }
            readAll();
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void note(String action) {
        history.add(model.step + ": " + action);
    }

    private void count(String outcome) {
        counts.merge(outcome, 1, Integer::sum);
    }

    private Wire open(int node, Account account, ConnectBytes connect) throws IOException {
        return nodes.wire(node, Mqtt.V5, "")
                .send(connect.keepAlive(0)
                        .userName(Bytes.utf8(account.user()))
                        .password(Bytes.utf8("secret"))
                        .bytes());
    }

    private void publish(String tenant) throws IOException {
        String topic = pick(List.of("commands/" + pick(IDS), "plant/open", "plant/secret", "jobs", "jobs", "audit"));
        if (!publishers.containsKey(tenant)) {
            Wire wire = open(0, model.new Account(tenant, "shop"), new ConnectBytes(Mqtt.V5, "shop"));
            assertThat(wire.next(Packet.CONNACK).code()).isZero();
            publishers.put(tenant, wire);
        }
        String payload = model.publish(tenant, topic);
        note("message " + payload + " to " + tenant + " " + topic);
        if (topic.contains("/") && random.nextInt(3) == 0) {
            publishers.get(tenant).retain(topic, payload, 1);
        } else {
            publishers.get(tenant).publish(topic, payload, 1);
        }
    }

    private void connect(Account account, String id, boolean persistent, boolean hangs) throws IOException {
        note(account + " connects as " + id + ", persistent=" + persistent + ", hangs=" + hangs);
        int node = random.nextInt(runningNodes);
        ConnectBytes connect = new ConnectBytes(Mqtt.V5, id);
        Wire wire = open(node, account, persistent ? connect.persistent() : connect);
        Packet connAck = wire.next(Packet.CONNACK);
        assertThat(connAck.code()).isIn(0, 0x87);
        model.connected(account, id, connAck.code() == 0);
        if (connAck.code() != 0) {
            count("refused");
            wire.close();
            return;
        }
        Client previous = clients.get(account.scoped(id));
        if (previous != null) {
            forget(previous);
        }
        if (!persistent) {
            model.sessionEnded(account, id);
        }
        clients.put(account.scoped(id), new Client(account, id, node, persistent, hangs, wire));
    }

    private void subscribe(Client client, String filter) throws IOException {
        int code = client.wire.subscribeFor(filter, 1);
        note(client.id + " of " + client.account + " subscribes to " + filter + ": " + code);
        assertThat(code).isIn(1, 0x87);
        model.subscribed(client.account, client.id, filter, client.persistent, code == 1);
        if (code != 1 && filter.equals(JOBS) && client.account.mayRead(client.id, "jobs")) {
            count("denied join");
        }
    }

    private void leave(Client client) throws IOException, InterruptedException {
        note(client.id + " of " + client.account + " leaves");
        forget(client);
        Waiting.until("the client is offline", () -> nodes.node(0).isAway(encoded(client.account.scoped(client.id))));
    }

    private void forget(Client client) throws IOException {
        clients.remove(client.account.scoped(client.id));
        client.wire.close();
        if (!client.persistent) {
            model.sessionEnded(client.account, client.id);
        }
    }

    private void changeRules(Account account) {
        grant(account, GRANTS.stream().filter(each -> random.nextInt(4) > 0).collect(Collectors.toSet()));
    }

    private void grant(Account account, Set<String> grants) {
        account.grant(grants);
        note(account + " may read " + grants);
        List<String> rules = new ArrayList<>();
        GRANTS.forEach(each -> {
            if (grants.contains(each) != each.startsWith("plant/")) {
                rules.add((grants.contains(each) ? "allow" : "deny") + " subscribe " + each);
            }
        });
        rules.add("allow subscribe " + PLANT);
        save(account, rules);
    }

    private void save(Account account, List<String> rules) {
        String path = "/api/v1/users/" + encoded(account.user());
        boolean exists = nodes.node(0).get(path).contains("\"version\"");
        JsonObject fields = JsonObject.of("rules", rules);
        assertThat(nodes.node(0).put(path, (exists ? fields : fields.put("password", "secret")).encode()))
                .doesNotContain("error");
    }

    private void recreate(Account account) throws IOException {
        note(account + " is deleted");
        count("deleted");
        CoveyCommand.run(0, "", withNode(List.of("users", "delete", account.user())));
        for (Client client : List.copyOf(clients.values())) {
            if (client.account == account) {
                assertThat(read(client))
                        .as("the deleted user's client is connected")
                        .isFalse();
                forget(client);
            }
        }
        model.deleted(account, IDS);
        Account namesake = model.new Account(account.tenant, account.name);
        accounts.set(accounts.indexOf(account), namesake);
        changeRules(namesake);
    }

    /** Runs a command that may have nothing to do, and may then fail. */
    private void operate(String tenant) {
        String letters = "backlogs." + (tenant.isEmpty() ? JOBS : "$share/$tenant:jobs/$tenants/" + tenant + "/jobs");
        int kind = random.nextInt(4);
        List<String> command = switch (kind) {
            case 0 -> List.of("groups", "audit" + tenant, "--rewind", "1h");
            case 1 -> List.of("dead-letters", letters, "--purge");
            default -> List.of("dead-letters", letters, "--replay");
        };
        CoveyCommand.Result result = CoveyCommand.attempt("", withNode(command));
        note(command + ": " + result.output().strip());
        if (result.status() == 0) {
            count(kind == 0 ? "rewound" : kind == 1 ? "purged" : "replayed");
        }
    }

    private void failOver() throws Exception {
        note("the third node is killed");
        nodes.node(--runningNodes).kill();
        for (Client client : List.copyOf(clients.values())) {
            if (client.node == runningNodes) {
                leave(client);
            }
        }
        Waiting.until(
                "two nodes serve",
                () -> nodes.node(0).isReady() && nodes.node(1).isReady());
    }

    private void restore(Path file) throws Exception {
        note("the cluster is restored from a backup");
        Waiting.untilDone(
                "the backup is complete",
                () -> CoveyCommand.run(
                        0,
                        "",
                        withNode(List.of(
                                "backup",
                                "--management",
                                "http://127.0.0.1:" + nodes.node(0).managementPort(),
                                "--to",
                                file.toString()))));
        nodes.killAll();
        for (Client client : List.copyOf(clients.values())) {
            forget(client);
        }
        for (Wire publisher : publishers.values()) {
            publisher.close();
        }
        publishers.clear();
        for (int i = 0; i < nodes.size(); i++) {
            nodes.replaceDisk(i);
        }
        CoveyCommand.run(
                0,
                "",
                List.of(
                        "restore",
                        "--from=" + file,
                        "--data=" + nodes.data(0),
                        "--node=node1",
                        "--cluster=" + nodes.name()));
        nodes.restartAll(new int[] {0, 1, 2}, 5_000);
        runningNodes = nodes.size();
    }

    /** Allows everything, and checks that no persistent session has lost a message. */
    private void deliverTheRest() throws Exception {
        model.step++;
        accounts.forEach(account -> grant(account, Set.copyOf(GRANTS)));
        for (String scopedId : model.missing().keySet()) {
            connect(model.ownerOf(scopedId), scopedId.substring(scopedId.length() - 1), true, false);
        }
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Waiting.PATIENCE_SECONDS);
                !model.missing().isEmpty() && System.nanoTime() - end < 0; ) {
            readAll();
        }
        assertThat(model.missing()).isEmpty();
    }

    private void readAll() throws IOException {
        for (Client client : clients.values()) {
            assertThat(read(client)).as("%s is connected", client).isTrue();
        }
    }

    /** Checks the messages that have arrived, and returns whether the connection is open. */
    private boolean read(Client client) throws IOException {
        Packet packet = client.wire.sendToTheDeaf(ClientBytes.PINGREQ).nextOrEnd();
        for (; packet != null && packet.type() == Packet.PUBLISH; packet = client.wire.nextOrEnd()) {
            boolean retained = (packet.flags() & 1) != 0;
            model.received(client.account, client.id, packet.text(), retained);
            count("got " + (retained ? "retained" : packet.topic().split("/", -1)[0]));
            if (!client.hangs) {
                client.wire.sendToTheDeaf(client.wire.make.acknowledge(Packet.PUBACK, packet.id()));
            }
        }
        return packet != null && packet.type() == Packet.PINGRESP;
    }

    private List<String> withNode(List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of("--set", "management.port=" + nodes.node(0).managementPort()));
        all.addAll(List.of("--set", "storage.directory=" + nodes.data(0)));
        return all;
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }
}
