package io.covey.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.QueueOverflow;
import io.covey.testkit.check.History;
import io.covey.testkit.client.ClientPopulation;
import io.covey.testkit.client.SimulatedClient;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.QuiescenceWait;
import io.covey.testkit.time.SimulatedNetwork;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SimulatedGridTest {
    private static final int HOSTS = 3;

    private final EventQueue events = new EventQueue(new SplittableRandom(1));
    private final Scenario scenario = new Scenario(HOSTS, 1, 1_000, QueueOverflow.DROP_NEWEST, Set.of(), null);
    private final History history = new History(events, scenario);
    private final SimulatedHosts hosts = new SimulatedHosts(
            events, new SimulatedNetwork(events, HOSTS, 0, 0), scenario, Tampering.NONE, history, line -> {});

    private void pass(long seconds) {
        long until = events.nowMicros() + seconds * 1_000_000;
        while (events.step(until)) {}
    }

    @Test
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
}
