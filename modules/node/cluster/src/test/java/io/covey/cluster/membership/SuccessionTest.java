package io.covey.cluster.membership;

import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which member leads when several die together. */
@Timeout(180)
@Timed
@Tag("slow")
class SuccessionTest {
    /** Hazelcast by itself looks after five seconds. */
    private static final long MILLIS_MAX = 4_000;

    /** So often: a machine that stands still for a while makes it look as if it had waited. */
    private static final int TRIES_MAX = 3;

    @Test
    void whoIsToLeadDoesNotWaitForAMemberThatIsMissedWhileItIsAsked() throws Exception {
        List<Long> millis = new ArrayList<>();
        do {
            millis.add(millisUntilTheNextOldestLeads());
        } while (millis.get(millis.size() - 1) >= MILLIS_MAX && millis.size() < TRIES_MAX);

        TimeBounds.check("succession, best of " + millis, Collections.min(millis), MILLIS_MAX);
    }

    private static long millisUntilTheNextOldestLeads() throws Exception {
        try (TestCluster cluster = TestCluster.of(4, 1)) {
            List<TestMember> byAge = TestMember.byAge(cluster.members);
            TestMember oldest = byAge.get(0);
            TestMember heir = byAge.get(1);
            TestMember silent = byAge.get(2);
            TestMember other = byAge.get(3);
            CountDownLatch open = Replicas.holdMembership(silent);
            try {
                Replicas.suspect(other, oldest);
                long begun = System.nanoTime();
                Replicas.suspect(heir, oldest); // now it asks the two others
                Replicas.suspect(heir, silent);

                heir.await(() -> {
                    // A dead member sends no heartbeat; this one may, and is not missed any more with it.
                    Replicas.suspect(heir, silent);
                    return heir.view.nodes().equals(List.of(heir.incarnation, other.incarnation));
                });
                other.await(() -> other.view.nodes().equals(List.of(heir.incarnation, other.incarnation)));
                return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
            } finally {
                open.countDown();
            }
        }
    }
}
