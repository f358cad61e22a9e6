package io.covey.it.soak;

import io.covey.it.ledger.PublishBooks;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that every PUBLISH has an outcome in the metrics, whatever faults its node has survived. A killed node loses
 * its metrics, so they are compared with what the clients sent in a further round without faults.
 */
@NullMarked
final class SoakBooks {
    private final SoakSite site;
    private final List<SoakPublisher> publishers;

    SoakBooks(SoakSite site) {
        this.site = site;
        this.publishers = site.clients.publishers.stream()
                .filter(each -> !each.clientId.equals(SoakWorkload.REMOTE_PUBLISHER))
                .toList();
    }

    /** Runs the check. The publishers must be paused. */
    void check() throws InterruptedException {
        int disconnects;
        long difference;
        do {
            disconnects = disconnects();
            long before = sentMinusCounted();
            long now = System.nanoTime();
            publishers.forEach(publisher -> publisher.setPaused(false));
            site.tasks.await(
                    "all publishers have published",
                    () -> publishers.stream().allMatch(each -> each.wasAcknowledgedSince(now)));
            publishers.forEach(publisher -> publisher.setPaused(true));
            difference = sentMinusCounted() - before;
        } while (difference != 0 && disconnects != disconnects()); // a resent packet may have arrived once or twice
        if (difference != 0) {
            site.ledger.violation("PUBLISH packets sent, minus those in the metrics: " + difference);
        }
    }

    private long sentMinusCounted() throws InterruptedException {
        site.tasks.await("all publishes are complete", () -> publishers.stream().allMatch(SoakPublisher::isIdle));
        site.tasks.await(() -> "every publish has an outcome: " + books(), () -> books().isBalanced());
        return publishers.stream().mapToLong(SoakPublisher::sentPublishes).sum() - books().arrived();
    }

    private int disconnects() {
        return publishers.stream().mapToInt(SoakPublisher::disconnects).sum();
    }

    private PublishBooks books() {
        return PublishBooks.of(
                site.cluster.runningNodes().stream().map(site.cluster::node).toList());
    }
}
