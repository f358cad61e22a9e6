package io.covey.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.model.QueueOverflow;
import io.covey.testkit.check.History;
import io.covey.testkit.client.ClientPopulation;
import io.covey.testkit.client.SimulatedClient;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.QuiescenceWait;
import io.covey.testkit.time.SimulatedNetwork;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulatedGridTest {
    private static final int HOSTS = 3;
    private static final int SURVIVOR = 1;
    private static final int FROZEN = 2;

    private final EventQueue events = new EventQueue(new SplittableRandom(1));
    private final Scenario scenario = new Scenario(HOSTS, 1, 1_000, QueueOverflow.DROP_NEWEST, Set.of(), null);
    private final History history = new History(events, scenario);
    private final SimulatedNetwork network = new SimulatedNetwork(events, HOSTS, 0, 0);
    private final SimulatedHosts hosts =
            new SimulatedHosts(events, network, scenario, Tampering.NONE, history, line -> {});

    private void pass(long seconds) {
        long until = events.nowMicros() + seconds * 1_000_000;
        while (events.step(until)) {}
    }

    @Test
    @Tag("slow")
    void theClusterRecoversAfterAllMembersLeftItToMerge() {
        hosts.form(HOSTS);
        ClientPopulation clients =
                new ClientPopulation(events, scenario, new SimulatedClient.Environment(events, history, hosts));
        clients.start();
        pass(5);
        int acknowledged = history.acknowledgedCount();

        hosts.grid().alive().forEach(member -> hosts.restart(member, "merging"));
        pass(20);
        clients.stopActivity();

        assertThat(QuiescenceWait.await(
                        events,
                        () -> clients.isSettled()
                                && hosts.allServe()
                                && history.missing().isEmpty()))
                .isTrue();
        assertThat(history.acknowledgedCount()).isGreaterThan(acknowledged);
        history.verify(missing -> false);
        hosts.grid().verifyReplicas();
    }

    @Test
    void aMergeDoesNotDiscardAMigratingReplica() {
        hosts.form(HOSTS);
        pass(5);
        SimulatedGrid grid = hosts.grid();
        GridMember owner = grid.alive().get(0);
        GridMember other = grid.alive().get(1);
        int merged = 0;
        int migrating = 1;
        Bucket stale = new Bucket(grid.limits());
        Bucket newer = Objects.requireNonNull(owner.replicas.put(merged, stale));
        // A migration delivers the replica before the partition table lists its new holder.
        assertThat(owner.table().of(migrating)).doesNotContain(owner.id());
        owner.replicas.put(migrating, new Bucket(grid.limits()));

        new GridBuckets(events, network, grid, null).offered(other, owner, merged, grid.snapshot(newer));

        assertThat(owner.replicas.get(merged)).isNotNull().isNotSameAs(stale);
        assertThat(owner.replicas).containsKey(migrating);
    }

    @Test
    void aSecondFaultNeverHitsTheLastCurrentReplica() {
        freezeUntilExpelled();
        assertThat(hosts.hasReplaced(SURVIVOR, FROZEN)).isTrue();
        long table = hosts.tableVersion(SURVIVOR);

        injectSecondFault();

        assertThat(hosts.member(SURVIVOR)).isNotNull();
        assertThat(hosts.tableVersion(SURVIVOR))
                .as("a new table would also spare the host")
                .isEqualTo(table);
    }

    @Test
    void aSecondFaultHitsAHostWithoutNewBackups() {
        hosts.grid().rebalanceMicrosMax = 3_600_000_000L;
        freezeUntilExpelled();
        assertThat(hosts.hasReplaced(SURVIVOR, FROZEN)).isFalse();

        injectSecondFault();

        assertThat(hosts.member(SURVIVOR)).isNull();
    }

    private void freezeUntilExpelled() {
        hosts.form(HOSTS);
        pass(5);
        hosts.freeze(FROZEN, 60_000);
        pass(20);
        assertThat(hosts.hasExpelled(SURVIVOR, FROZEN)).isTrue();
    }

    private void injectSecondFault() {
        new FaultInjector(events, network, hosts, scenario, line -> {}).killOnceExpelled(FROZEN, SURVIVOR);
        long until = events.nowMicros() + 500_000; // after the kill, and before the restart
        while (events.step(until)) {}
    }
}
