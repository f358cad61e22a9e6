package io.covey.it.soak;

import static io.covey.it.group.GroupClients.join;
import static io.covey.it.group.GroupClients.work;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.NodeProcess;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Consumes the jobs of a group, rewinds it, kills a node in the middle, and expects each job again, once and in order. */
@NullMarked
final class SoakRewinds {
    private static final String GROUP = "/api/v1/groups/rewound";
    private static final String FILTER = "$share/rewound/rewound/#";

    /** Larger than what a rewind reads ahead. */
    private static final List<String> JOBS =
            IntStream.range(0, 40).mapToObj(i -> i + " ".repeat(16_000)).toList();

    /** Histories are trimmed from 60 % of {@code storage.max-size}, and a failover raises the use by up to a third. */
    private static final double DISK_USE_MAX = 0.4;

    private SoakRewinds() {}

    static void rewindThroughAKill(SoakSite site) throws Exception {
        if (site.options.distribution != null) {
            site.log("  skipped, because the run has its own distribution");
            return;
        }
        SoakClientActions.returnTogether(site);
        site.tasks.await("the disks have space for a history", () -> site.cluster.diskLimitUse() < DISK_USE_MAX);
        NodeProcess operator = site.cluster.node(site.drawNode());
        assertThat(operator.put(
                        GROUP, "{\"filter\": \"rewound/#\", \"strategy\": \"hash-topic\", \"history\": \"1h\"}"))
                .contains(FILTER);
        try (Wire backend = connect(site, "backend")) {
            for (String job : JOBS) {
                backend.publish("rewound/1", job, 1);
            }
            backend.disconnect();
        }
        consume(site);
        assertThat(operator.post(GROUP + "/rewind?from=1h")).contains("\"messages\" : " + JOBS.size());
        SoakNodeActions.kill(site, 1);
        site.cluster.awaitHealthy();
        consume(site);
        assertThat(site.cluster.node(site.drawNode()).delete(GROUP + "?force=true"))
                .contains("\"history\" : " + JOBS.size());
    }

    private static void consume(SoakSite site) throws IOException, InterruptedException {
        try (Wire worker = join(connect(site, "worker"), FILTER)) {
            assertThat(work(worker, JOBS.size())).isEqualTo(JOBS);
            worker.quiet().disconnect();
        }
        NodeProcess node = site.cluster.node(site.drawNode());
        site.tasks.await("the sessions of the rewound group have ended", () -> {
            node.delete("/api/v1/sessions?match=rewound-*");
            return new JsonObject(node.get(GROUP)).getInteger("members", -1) == 0;
        });
    }

    private static Wire connect(SoakSite site, String name) throws IOException {
        return SoakPreparedSessions.connect(site, site.drawNode(), "rewound-" + name);
    }
}
