package io.covey.it.soak;

import io.covey.it.ledger.MessageStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** The declared groups of a soak run. In one of them, some jobs fail until they have been dead letters. */
@NullMarked
final class SoakJobs {

    static final String RETRIED = "$share/retried/reports/#";

    private static final int DELIVERIES_MAX = 2;
    private static final int FAILING_EVERY = 25;

    static final List<String> SETTINGS = List.of(
            "groups.tasks.share=hash-client-id",
            "groups.tasks.filter=tasks/#",
            "groups.tasks.history=1m",
            "groups.retried.filter=reports/#",
            "groups.retried.ack-timeout=2",
            "groups.retried.max-deliveries=" + DELIVERIES_MAX);

    private final Map<Integer, Integer> attempts = new ConcurrentHashMap<>();

    /** Returns whether this delivery of the group's only stream fails. */
    boolean fails(byte[] header) {
        int number = MessageStream.numberOf(header);
        return number % FAILING_EVERY == 0 && attempts.merge(number, 1, Integer::sum) <= DELIVERIES_MAX;
    }

    /** Requests a replay from any running node. The next call retries one that an action has made fail. */
    static void replay(SoakSite site) {
        try {
            site.cluster.runningNodes().stream()
                    .findFirst()
                    .ifPresent(index -> site.cluster.node(index).post("/api/v1/groups/retried/dead-letters/replay"));
        } catch (UncheckedIOException noResponse) {
            // If no replay ever succeeds, the ledger reports the jobs as lost.
        }
    }
}
