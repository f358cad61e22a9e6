package io.covey.it;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** One thing that happened to a cluster under load, and what became of the messages meanwhile. */
record Round(NumberedTraffic.Tally tally, int acknowledged, long gapMillis, long othersGapMillis, long recoveryMillis) {
    /** The cluster, its load, and the source of random choices. */
    record Site(ClusterProcesses cluster, NumberedTraffic traffic, Random random) {}

    /** When it returns, all processes run; whether they serve is another matter. */
    interface Event {
        void happen() throws IOException, InterruptedException;
    }

    /**
     * Lets it happen in the middle of steady publishing, and waits until all nodes serve and everything acknowledged so far has come.
     *
     * @param hit the nodes to which it happens, by their numbers
     * @throws AssertionError where the cluster does not recover
     * @throws IllegalStateException where a node does not start
     */
    static Round of(Site site, List<Integer> hit, Event event) throws IOException, InterruptedException {
        NumberedTraffic traffic = site.traffic();
        traffic.moveSome(site.random());
        traffic.awaitProgress(50);
        int before = traffic.acknowledged();
        List<Integer> ports =
                hit.stream().map(node -> site.cluster().node(node).mqttPort()).toList();
        List<NumberedPublisher> others = traffic.publishers().stream()
                .filter(publisher -> !ports.contains(publisher.port()))
                .toList();
        traffic.mark();
        event.happen();
        long happenedNanos = System.nanoTime();
        traffic.awaitProgress(20);
        site.cluster().awaitReady();

        long recovery = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - happenedNanos);
        long othersGap = traffic.longestGapMillis(others::contains);
        long gap = traffic.longestGapMillis();
        NumberedTraffic.Tally tally = traffic.settle();
        return new Round(tally, traffic.acknowledged() - before, gap, othersGap, recovery);
    }

    /** The head of the table that {@link #print} goes on with. */
    static void printHead() {
        System.out.printf(
                "%5s %-16s %-8s %9s %6s %6s %9s %12s %8s %9s%n",
                "round", "what", "nodes", "acked", "lost", "twice", "reordered", "others' gap", "gap", "recovery");
    }

    /** One line, and one for each broken promise. */
    void print(int number, String what, List<Integer> hit) {
        System.out.printf(
                "%5d %-16s %-8s %9d %6d %6d %9d %12d %8d %9d%n",
                number,
                what,
                String.join("+", hit.stream().map(node -> "" + (node + 1)).toList()),
                acknowledged,
                tally.lost(),
                tally.duplicated(),
                tally.reordered(),
                othersGapMillis,
                gapMillis,
                recoveryMillis);
        if (!tally.isKept()) {
            tally.faults().forEach(System.out::println);
        }
    }
}
