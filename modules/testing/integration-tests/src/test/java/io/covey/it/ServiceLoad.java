package io.covey.it;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;

/**
 * The load of scripts/kubernetes-test: clients with kept sessions that reach the nodes by one address, as those behind a Service do. Each line of the
 * input names what was done to the cluster since the line before; the answer tells how long each publisher waited, and in its last line, what became of the
 * messages meanwhile.
 */
final class ServiceLoad {
    private static final int READERS = 3;
    private static final int WRITERS = 3;
    private static final int PROGRESS = 20;
    private static final long PROGRESS_SECONDS_MAX = 300;

    private ServiceLoad() {}

    /**
     * Takes host and port, and the credentials from the environment as LOAD_USER and LOAD_PASSWORD. Ends with the line {@code end}: status 1 where a promise
     * was broken.
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        List<Integer> port = List.of(Integer.parseInt(args[1]));
        boolean kept = true;
        Map<String, String> environment = System.getenv();
        Entrance service = new Entrance(
                args[0], environment.getOrDefault("LOAD_USER", ""), environment.getOrDefault("LOAD_PASSWORD", ""));
        try (NumberedTraffic traffic = new NumberedTraffic(service)) {
            for (int i = 0; i < READERS; i++) {
                traffic.subscribe("reader-" + i, port);
            }
            for (int i = 0; i < WRITERS; i++) {
                traffic.publish("writer-" + i + "-qos1", 1, port);
                traffic.publish("writer-" + i + "-qos2", 2, port);
            }
            traffic.mark();
            System.out.println("load runs");
            BufferedReader steps = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            int before = 0;
            for (String step = steps.readLine(); step != null && !step.equals("end"); step = steps.readLine()) {
                awaitProgress(traffic);
                long gap = traffic.longestGapMillis();
                traffic.gaps().forEach(each -> System.out.println("gap " + each));
                NumberedTraffic.Tally tally = traffic.settle();
                int acknowledged = traffic.acknowledged();
                kept &= report(step, acknowledged - before, gap, tally);
                before = acknowledged;
                traffic.mark();
            }
            kept &= report("end", traffic.acknowledged() - before, 0, traffic.finish());
        }
        System.exit(kept ? 0 : 1);
    }

    /** The answer: the step's name, how many were acknowledged, lost, twice, out of order, and the longest wait of a publisher in milliseconds. */
    private static boolean report(String step, int acknowledged, long gapMillis, NumberedTraffic.Tally tally) {
        tally.faults().forEach(fault -> System.out.println("fault " + fault));
        System.out.println("step " + step + " " + acknowledged + " " + tally.lost() + " " + tally.duplicated() + " "
                + tally.reordered() + " " + gapMillis + " " + (tally.isKept() ? "kept" : "BROKEN"));
        return tally.isKept();
    }

    private static void awaitProgress(NumberedTraffic traffic) throws InterruptedException {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(PROGRESS_SECONDS_MAX);
        while (true) {
            try {
                traffic.awaitProgress(PROGRESS);
                return;
            } catch (ConditionTimeoutException notYet) {
                if (System.nanoTime() > limit) {
                    throw notYet;
                }
            }
        }
    }
}
