package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ExternalTools;
import io.covey.it.power.LoopVolume;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A short run of {@code scripts/soak}. The steps are fixed, so that a slow machine tests no less than a fast one. Each
 * wait has its own deadline; the timeout only ends a run whose harness hangs.
 */
@NullMarked
@Tag("search")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class SoakTest {
    private static final String STEPS = "pgbouncer,malformed-readings,bad-neighbours,greedy-tenant,prepare,recall,"
            + "kill-bridge,redeploy,revoke,acl,degrade,offline,restart,kill-all,restore,return,resubscribe";

    @Test
    void aBacklogSurvivesOrdinaryOperations() throws Exception { // [durable before ack, exactly once, message ordering]
        ExternalTools.require("psql", "openssl");
        SoakDatabase.requireTools();
        ExternalTools.missing(System.getProperty("user.name").equals("root") ? null : "mounting volumes needs root");

        int status = Soak.execute("--seed", "1", "--steps", STEPS);

        assertThat(status)
                .as("exit status; the output above has the timeline and the ledger")
                .isZero();
    }

    @Test
    void theWorkloadSurvivesPowerCuts() throws Exception { // [durable before ack, exactly once]
        ExternalTools.require("psql", "openssl");
        SoakDatabase.requireTools();
        LoopVolume.require();

        int status = Soak.execute("--seed", "2", "--steps", "offline,power-cut,power-cut-all,return,power-cut");

        assertThat(status)
                .as("exit status; the output above has the timeline and the ledger")
                .isZero();
    }
}
