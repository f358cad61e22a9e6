package io.covey.it.soak;

import io.covey.it.RoamingClient;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** What consumers, publishers and the targets of sinks do in a soak run. */
@NullMarked
final class SoakClientActions {
    /** The use of {@code storage.max-size} at which two of three nodes exceed it if they take over the third's replicas. */
    static final double BACKLOG = 0.75;

    /** Above this use, the fair share shrinks to the size of the small queues, whose topics the ledger expects to work. */
    private static final double BACKLOG_MAX = 0.82;

    private SoakClientActions() {}

    /** Returns the use of {@code storage.max-size} that must still fit after an added node has been drained. */
    static double backlogTarget(SoakSite site) {
        return BACKLOG * site.options.nodes / site.cluster.runningNodes().size();
    }

    /** Takes most consumers offline, and builds a backlog for them. */
    static void goOffline(SoakSite site) throws IOException, InterruptedException {
        buildBacklog(site, backlogTarget(site));
    }

    /** Takes most consumers offline, and floods until a node uses this fraction of {@code storage.max-size}. */
    static void buildBacklog(SoakSite site, double target) throws IOException, InterruptedException {
        for (SoakConsumer consumer : site.clients.intermittent) {
            consumer.setOffline(true);
        }
        site.tasks.await("the backlog is stored", () -> {
            double use = site.cluster.diskLimitUse(); // NaN while a node does not respond
            site.clients.bulk.forEach(publisher -> publisher.setFlooding(use < target));
            return use >= target;
        });
    }

    /** Brings back the consumers if long actions have let their backlog grow too far. */
    static void limitBacklog(SoakSite site) throws IOException {
        if (site.clients.intermittent.stream().anyMatch(SoakConsumer::isOffline)
                && site.cluster.diskLimitUse() > BACKLOG_MAX) {
            site.log("  the backlog has reached its maximum, so the consumers return");
            for (SoakConsumer consumer : site.clients.intermittent) {
                consumer.setOffline(false);
            }
        }
    }

    /** Brings back all consumers and targets. The next action runs while they drain their queues. */
    static void returnTogether(SoakSite site) throws Exception {
        for (SoakConsumer consumer : site.clients.intermittent) {
            if (consumer.isOffline()) {
                // An application that has just started is slow to acknowledge, so all windows fill at the same time.
                consumer.stall(Duration.ofMillis(site.random.nextInt(4_000, 8_000)));
                consumer.setOffline(false);
            }
        }
        site.targets.start();
    }

    /** Makes half of the consumers stop reading, which lasts into the next action. */
    static void stall(SoakSite site) {
        for (SoakConsumer consumer : site.clients.consumers) {
            if (site.random.nextBoolean()) {
                consumer.stall(Duration.ofMillis(site.random.nextInt(3_000, 15_000)));
            }
        }
    }

    static void subscribeAgain(SoakSite site) throws IOException {
        for (SoakConsumer consumer : site.clients.consumers) {
            consumer.subscribeAgain();
        }
    }

    /** Breaks connections repeatedly, so that their clients continue on other nodes. */
    static void move(SoakSite site) throws IOException, InterruptedException {
        for (int round = 0; round < 8; round++) {
            for (RoamingClient client : site.clients.local) {
                if (site.random.nextInt(4) == 0) {
                    client.leaveConnection();
                }
            }
            site.sleepBetween(0, 500);
        }
    }

    /** Stops the database and the webhook until the consumers return or the cycle ends. */
    static void stopSinkTargets(SoakSite site) throws Exception {
        site.targets.stop();
    }
}
