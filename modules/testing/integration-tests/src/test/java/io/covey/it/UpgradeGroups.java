package io.covey.it;

import io.covey.it.ledger.MessageLedger;
import io.covey.it.ledger.MessageStream;
import io.covey.it.soak.SoakClients;
import io.covey.it.soak.SoakGroup;
import io.covey.it.soak.SoakPublisher;
import io.covey.it.soak.SoakTasks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Carries round-robin, hashed and one-member groups through an upgrade, and checks loss, order and progress. */
@NullMarked
final class UpgradeGroups implements AutoCloseable {
    private static final int PUBLISHERS = 4;
    private static final int BACKLOG = 50;
    private static final Duration UNTIL_RELEASED = Duration.ofDays(1);

    private final MessageLedger ledger = new MessageLedger(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    private final SoakTasks tasks = new SoakTasks(ledger);
    private final SoakClients clients = new SoakClients();
    private final ClusterProcesses cluster;

    /** These groups enter each round with a backlog and unacknowledged messages, and catch up after it. */
    private final List<SoakGroup> held;

    /** These groups keep their backlog from before the first round until after the last. */
    private final List<SoakGroup> parked;

    UpgradeGroups(ClusterProcesses cluster) {
        this.cluster = cluster;

        // No live group has one member: while a node restarts, 0.1.0 can reorder the messages that it is delivering to
        // one.
        addGroups("live");
        held = addGroups("held");
        held.add(addSingle("held-single"));
        parked = addGroups("parked");
        parked.add(addSingle("parked-single"));
    }

    private List<SoakGroup> addGroups(String topics) {
        List<MessageStream> streams = addStreams(topics);
        return new ArrayList<>(List.of(
                addGroup(SoakGroup.ROUND_ROBIN, topics, streams, 1, 2, 20),
                addGroup("hash-client-id", topics, streams, 1, 2, 20),
                addGroup("hash-topic", topics, streams, 20, 2, 1)));
    }

    private SoakGroup addSingle(String topics) {
        return addGroup(SoakGroup.ROUND_ROBIN, topics, addStreams(topics), 10);
    }

    private List<MessageStream> addStreams(String topics) {
        List<MessageStream> streams = new ArrayList<>();
        for (int i = 0; i < PUBLISHERS; i++) {
            streams.add(ledger.newStream(
                    topics + "/" + i, MessageStream.Shape.of(1 + i % 2, MessageStream.HEADER_BYTES, 2_000)));
            clients.add(new SoakPublisher(topics + "-publisher-" + i, List.of(streams.get(i)), nextPorts(), ledger), 4);
        }
        return streams;
    }

    private SoakGroup addGroup(String strategy, String topics, List<MessageStream> streams, int... receiveMaximums) {
        SoakGroup group = new SoakGroup(strategy, topics, ledger);
        for (int receiveMaximum : receiveMaximums) {
            clients.consumers.add(group.addMember(receiveMaximum, true, nextPorts()));
        }
        group.expect(streams);
        clients.groups.add(group);
        return group;
    }

    private List<Integer> nextPorts() {
        return cluster.portsFrom(clients.all().size() % cluster.size());
    }

    void start() throws InterruptedException {
        clients.start(tasks, ledger);
        stall(parked, UNTIL_RELEASED);
        buildBacklog();
    }

    /** Waits until the live and the held groups have caught up, and builds the backlog for the next round. */
    void afterRound() throws InterruptedException {
        catchUp(held);
        buildBacklog();
    }

    /** Drains all groups, the parked ones while new messages still arrive, and returns the ledger's table. */
    String finish() throws InterruptedException {
        catchUp(clients.groups);
        clients.setPaused(true);
        await("all publishes are complete", () -> clients.publishers.stream().allMatch(SoakPublisher::isIdle));
        catchUp(clients.groups);
        return ledger.table();
    }

    private void buildBacklog() throws InterruptedException {
        stall(held, UNTIL_RELEASED);
        for (SoakGroup group : held) {
            await(
                    group.filter + " has a backlog",
                    () -> ledger.outstanding(receiver -> receiver.name().equals(group.filter)) >= BACKLOG);
        }
    }

    private void catchUp(List<SoakGroup> released) throws InterruptedException {
        List<BitSet> checkpoint = ledger.checkpoint();
        ledger.check(); // records that the held members were not ready until now
        stall(released, Duration.ZERO);
        for (SoakGroup group : clients.groups) {
            await(
                    group.filter + " has caught up",
                    () -> !group.isReady() || ledger.hasReached(group.filter, checkpoint));
        }
    }

    private static void stall(List<SoakGroup> groups, Duration duration) {
        groups.forEach(group -> group.members.forEach(member -> member.stall(duration)));
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        try {
            tasks.await(what, () -> {
                ledger.check();
                return condition.getAsBoolean() && ledger.violations().isEmpty();
            });
        } catch (SoakTasks.Aborted violated) {
            throw new AssertionError(String.join("\n", ledger.violations()) + "\n" + ledger.table(), violated);
        }
    }

    @Override
    public void close() throws IOException {
        tasks.close();
        clients.close();
    }
}
