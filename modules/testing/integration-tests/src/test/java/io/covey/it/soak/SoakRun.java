package io.covey.it.soak;

import io.covey.it.Waiting;
import io.covey.it.ledger.MessageLedger;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Runs cycles of actions. After each cycle, the ledger must balance and the resources must return to their baseline. */
@NullMarked
final class SoakRun {
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(90);

    private final SoakSite site;
    private final MessageLedger ledger;

    SoakRun(SoakSite site) {
        this.site = site;
        this.ledger = site.ledger;
    }

    /** Runs until the time is over or the first violation, which is then in the ledger. */
    void run() {
        run(() -> {
            site.startCluster();
            site.startClients();
            awaitPublishers();
            SoakResources baseline = SoakResources.measure(site.cluster);
            site.log("baseline: " + baseline);
            site.tasks.repeat("limit the backlog", 5_000, () -> SoakClientActions.limitBacklog(site));
            runCycles(baseline);
        });
    }

    /** Runs a scenario until its first violation, which is then in the ledger. */
    void run(Waiting.Attempt scenario) {
        try {
            scenario.run();
        } catch (SoakTasks.Aborted violated) {
            site.log("aborted");
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace(System.out);
            ledger.violation(failure.toString());
        }
        ledger.check();
    }

    private void runCycles(SoakResources baseline) throws Exception {
        boolean fixed = !site.options.steps.isEmpty();
        SoakPlan plan = new SoakPlan(site.options.actions, site.options.seed);
        do {
            site.clients.setPaused(false);
            for (SoakAction action : fixed ? site.options.steps : plan.nextCycle()) {
                perform(action.toString(), () -> action.run(site));
                if (!fixed && isTimeOver()) {
                    break;
                }
            }
            settle();
            awaitBaseline(baseline);
        } while (!fixed && !isTimeOver());
    }

    private boolean isTimeOver() {
        return site.elapsed().toMinutes() >= site.options.minutes;
    }

    /** Runs an action, and waits until the cluster is replicated and accepts publishes. */
    void perform(String name, Waiting.Attempt action) throws Exception {
        logState(name);
        action.run();
        site.cluster.awaitHealthy();
        ledger.setOutage(false);
        awaitPublishers();
    }

    private void logState(String event) {
        site.log("%-16s acknowledged=%d outstanding=%d max-size=%.0f%%"
                .formatted(
                        event,
                        ledger.acknowledgements(),
                        ledger.outstanding(receiver -> true),
                        100 * site.cluster.diskLimitUse()));
    }

    void awaitPublishers() throws InterruptedException {
        long now = System.nanoTime();
        for (SoakPublisher publisher : site.clients.publishers) {
            site.tasks.await(publisher.clientId + " can publish", () -> isServedSince(publisher, now));
        }
    }

    /** A nearly full disk rejects the publishes for the large queues, but no others. */
    private boolean isServedSince(SoakPublisher publisher, long nanos) {
        if (publisher.wasAcknowledgedSince(nanos)) {
            return true;
        }
        return site.clients.bulk.contains(publisher)
                && publisher.wasRejectedSince(nanos)
                && site.cluster.diskLimitUse() >= SoakClientActions.BACKLOG;
    }

    /** Waits for everything to arrive. Publishers pause, because new messages could hide a stall or end it. */
    void settle() throws Exception {
        logState("settle");
        site.clients.setPaused(true);
        SoakClientActions.returnTogether(site);
        site.tasks.await(
                "all publishes are complete",
                () -> site.clients.publishers.stream().allMatch(SoakPublisher::isIdle));
        site.tasks.await("all messages have arrived", () -> ledger.outstanding(receiver -> true) == 0);
        if (site.options.distribution == null) { // an earlier release lacks the metrics
            new SoakBooks(site).check();
            site.tasks.await("all messages have arrived", () -> ledger.outstanding(receiver -> true) == 0);
        }
        site.tasks.await("all queues are empty", () -> site.cluster.sum("mqtt_queue_messages") == 0);
        site.tasks.await(
                () -> "these drops are reported: " + ledger.unreportedDrops(),
                () -> ledger.unreportedDrops().isEmpty());
        logState("settled");
    }

    private void awaitBaseline(SoakResources baseline) throws IOException, InterruptedException {
        Duration deadline = site.elapsed().plus(RELEASE_TIMEOUT);
        SoakResources used = SoakResources.measure(site.cluster);
        while (!used.isNear(baseline)) {
            site.log("  releasing: " + used);
            if (site.elapsed().compareTo(deadline) > 0) {
                ledger.violation("resources were not released: " + used + "; baseline: " + baseline);
            }
            site.tasks.sleep(5_000);
            used = SoakResources.measure(site.cluster);
        }
        site.log("idle: " + used);
    }
}
