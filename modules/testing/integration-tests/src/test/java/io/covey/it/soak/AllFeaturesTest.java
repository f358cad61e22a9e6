package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ExternalTools;
import io.covey.it.ledger.LedgerReceiver;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs all features on three nodes through a kill, a rejoin, a rolling restart and a kill of all nodes. The ledger
 * checks loss, order and progress [durable before ack, exactly once, message ordering].
 */
@NullMarked
@Tag("faults")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class AllFeaturesTest {
    /** The fraction of {@code storage.max-size} that the backlog takes: enough to have queues on disk. */
    private static final double BACKLOG = 0.02;

    private static final int BRIDGED_MESSAGES = 10;

    @Test
    void noFeatureLosesOrReordersAMessage() throws Exception {
        ExternalTools.require("psql", "openssl");
        SoakOptions options = new SoakOptions();
        options.seed = 2; // With an even seed, the order in a group does not depend on the stall timeout.
        options.mountsVolumes = false;
        options.settings = List.of("storage.max-size=512MiB");
        try (SoakCleanup cleanup = new SoakCleanup()) {
            SoakSite site = new SoakSite(options, cleanup);
            SoakRun run = new SoakRun(site);

            run.run(() -> runFaults(site, run, new AdditionalWorkload(site, cleanup)));

            int status = Soak.report(site, "-Dtest=AllFeaturesTest");
            assertThat(status).as("violations: %s", site.ledger.violations()).isZero();
        }
    }

    private static void runFaults(SoakSite site, SoakRun run, AdditionalWorkload additional) throws Exception {
        site.startCluster();
        additional.declare();
        site.startClients();
        run.awaitPublishers();
        run.perform("offline", () -> SoakClientActions.buildBacklog(site, BACKLOG));

        additional.storeRetainedMessageAndEvents();
        run.perform("kill and rejoin", () -> killAndRejoin(site, run));

        additional.storeRetainedMessageAndEvents();
        for (int node : site.cluster.initialNodes()) {
            run.perform("restart " + SoakCluster.name(node), () -> {
                site.cluster.stop(node);
                site.cluster.launch(List.of(node));
            });
        }

        additional.storeRetainedMessageAndEvents();
        additional.setKafkaSinkPaused(true);
        run.perform("kill all", () -> killAllWithStoredMessages(site));
        additional.setKafkaSinkPaused(false);

        additional.connectPreparedDevices();
        additional.verifyRetainedMessagesAndEvents();
        run.settle();
    }

    /** Kills the node that runs the bridge. The other two must serve all publishers before it returns. */
    private static void killAndRejoin(SoakSite site, SoakRun run) throws Exception {
        List<Integer> victim = SoakNodeActions.awaitBridge(site);
        site.cluster.kill(victim);
        SoakNodeActions.awaitBridge(site);
        run.awaitPublishers();
        site.cluster.launch(victim);
    }

    /** Stops the receivers that were online so far, so that every feature must recover messages from the disks. */
    private static void killAllWithStoredMessages(SoakSite site) throws Exception {
        List<SoakConsumer> online = site.clients.consumers.stream()
                .filter(consumer -> consumer.isPersistent() && !consumer.isOffline())
                .toList();
        for (SoakConsumer consumer : online) {
            consumer.setOffline(true);
        }
        site.targets.stop();
        awaitBridgeBacklog(site);
        site.killRemote(); // Outgoing messages now wait in the cluster too.
        awaitBridgeBacklog(site);
        site.tasks.await(
                () -> site.ledger.idleFeatures() + " have stored messages",
                () -> site.ledger.idleFeatures().isEmpty());

        site.ledger.setOutage(true);
        site.cluster.kill(site.cluster.initialNodes());

        site.restartRemote();
        site.targets.start();
        site.cluster.launch(site.cluster.initialNodes());
        for (SoakConsumer consumer : online) {
            consumer.setOffline(false);
        }
    }

    private static void awaitBridgeBacklog(SoakSite site) throws InterruptedException {
        Predicate<LedgerReceiver> receivers = receiver -> receiver.feature().equals(SoakWorkload.BRIDGE);
        long before = site.ledger.outstanding(receivers);
        site.tasks.await(
                "the bridge has new messages", () -> site.ledger.outstanding(receivers) > before + BRIDGED_MESSAGES);
    }
}
