package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What clients leave with a cluster between two rounds, for the next one at another node: a queue, messages that were not acknowledged, the queue of a
 * Shared Subscription, retained messages, a will. {@link NumberedTraffic} has none of these.
 */
final class Belongings {
    private static final int EACH = 3;
    private static final String READER = "letters-reader";
    private static final int TAKEN_OVER = 0x8E;

    private final ClusterProcesses cluster;
    private int round;

    /** Subscribes, and leaves the first messages. */
    Belongings(ClusterProcesses cluster) throws IOException {
        this.cluster = cluster;
        try (Wire reader = connect(0, READER)) {
            reader.subscribe("letters/#", 2).disconnect();
        }
        for (int member = 0; member < 2; member++) {
            try (Wire wire = connect(member, member(member))) {
                wire.subscribe("$share/team/tasks/#", 1).disconnect();
            }
        }
        leave();
    }

    private static String member(int number) {
        return "team-member-" + number % 2;
    }

    /** Fetches what the round before has left, whole, and leaves new things. */
    void fetchAndLeave() throws IOException {
        readLetters();
        doTasks();
        readStates();
        mourn();
        look();
        round++;
        leave();
    }

    private void leave() throws IOException {
        try (Wire writer = connect(round, "writer")) {
            for (int i = 0; i < EACH; i++) {
                writer.publish("letters/" + i, text(i), 1 + i % 2);
                writer.publish("tasks/" + i, text(i), 1);
            }
            writer.retain("states/last", text(0), 1);
            writer.retain("states/" + round, text(1), 2);
            writer.retain("states/" + (round - 1), "", 1);
            writer.disconnect();
        }
    }

    private String text(int number) {
        return "round " + round + " number " + number;
    }

    private Wire connect(int node, String clientId) throws IOException {
        Wire wire = cluster.wire(node % cluster.size(), Mqtt.V5, clientId);
        wire.send(new ConnectBytes(Mqtt.V5, clientId).persistent().bytes());
        assertThat(wire.next(Packet.CONNACK).code()).as("CONNACK").isZero();
        return wire;
    }

    /** Another node takes the session over while its messages are in flight: they come again, with the same identifiers. */
    private void readLetters() throws IOException {
        try (Wire first = connect(round + 1, READER)) {
            List<Packet> sent = new ArrayList<>();
            for (int i = 0; i < EACH; i++) {
                sent.add(first.next(Packet.PUBLISH));
            }
            try (Wire second = connect(round + 2, READER)) {
                first.refused(TAKEN_OVER);
                List<Packet> again = new ArrayList<>();
                for (int i = 0; i < EACH; i++) {
                    Packet letter = second.next(Packet.PUBLISH);
                    assertThat(letter.text()).as("letter").isEqualTo(text(i));
                    assertThat(letter.dup()).as("DUP of " + letter).isTrue();
                    assertThat(letter.id())
                            .as("identifier of " + letter)
                            .isEqualTo(sent.get(i).id());
                    again.add(letter);
                }
                for (Packet letter : again) {
                    second.accept(letter);
                }
                second.quiet().disconnect();
            }
        }
    }

    /** The members come by turns, so all that waits for the group is this one's. */
    private void doTasks() throws IOException {
        List<String> wanted = new ArrayList<>();
        List<String> found = new ArrayList<>();
        try (Wire wire = connect(round + 2, member(round))) {
            for (int i = 0; i < EACH; i++) {
                wanted.add(text(i));
                Packet task = wire.next(Packet.PUBLISH);
                found.add(task.text());
                wire.accept(task);
            }
            wire.quiet().disconnect();
        }
        assertThat(found).as("tasks").containsExactlyInAnyOrderElementsOf(wanted);
    }

    /** Every node tells the same retained messages. */
    private void readStates() throws IOException {
        Map<String, String> wanted = Map.of("states/last", text(0), "states/" + round, text(1));
        for (int node = 0; node < cluster.size(); node++) {
            Map<String, String> found = new TreeMap<>();
            try (Wire wire = cluster.wire(node, Mqtt.V311, "states-reader-" + node)) {
                wire.send(new ConnectBytes(Mqtt.V311, wire.clientId).bytes()).next(Packet.CONNACK);
                wire.subscribe("states/#", 1);
                while (found.size() < wanted.size()) {
                    Packet state = wire.next(Packet.PUBLISH);
                    found.put(state.topic(), state.text());
                    wire.accept(state);
                }
                wire.quiet().disconnect();
            }
            assertThat(found).as("retained messages at node " + (node + 1)).isEqualTo(wanted);
        }
    }

    private void mourn() throws IOException {
        try (Wire watcher = connect(round, "watcher");
                Wire mourned = cluster.wire((round + 1) % cluster.size(), Mqtt.V311, "mourned")) {
            watcher.subscribe("wills/#", 1);
            mourned.send(new ConnectBytes(Mqtt.V311, "mourned")
                            .will("wills/mourned", text(0), 1, false)
                            .bytes())
                    .next(Packet.CONNACK);
            mourned.drop();
            watcher.receive("wills/mourned", text(0), 1);
            watcher.disconnect();
        }
    }

    /** Operators look at the sessions, as far as the nodes know how. What that leaves on the disks must be readable for the other build, too. */
    private void look() {
        for (int node = 0; node < cluster.size(); node++) {
            cluster.node(node).get("/api/v1/sessions?limit=5");
        }
    }
}
