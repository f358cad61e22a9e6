package io.covey.it.failover;

import static io.covey.it.group.GroupClients.JOBS;
import static io.covey.it.group.GroupClients.awaitCounts;
import static io.covey.it.group.GroupClients.connect;
import static io.covey.it.group.GroupClients.covey;
import static io.covey.it.group.GroupClients.join;
import static io.covey.it.group.GroupClients.work;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import org.jspecify.annotations.NullMarked;

/** The jobs and dead letters of a declared group survive a kill and a restore. */
@NullMarked
final class DeclaredGroupFailover implements FailoverCheck {
    private final FailoverSite site;

    DeclaredGroupFailover(FailoverSite site) {
        this.site = site;
    }

    @Override
    public void prepare() throws Exception {
        assertThat(covey(0, site.node(0), "groups declare jobs --filter jobs/# --ack-timeout 1s --max-deliveries 2"))
                .contains("workers subscribe to " + JOBS);
        try (Wire device = connect(site.node(1), Mqtt.V5, "device")) {
            device.publish("jobs/1", "bad", 1).publish("jobs/1", "first", 1).publish("jobs/1", "second", 2);
        }
    }

    @Override
    public void afterKill(int victim) throws Exception {
        awaitCounts(site.node(victim + 2), "jobs", 3, 0);
        try (Wire worker = join(connect(site.node(victim + 2), Mqtt.V311, "worker"), JOBS)) {
            assertThat(work(worker, 4)).containsExactly("bad", "first", "second", "bad");
            awaitCounts(site.node(victim + 1), "jobs", 0, 1);
            worker.disconnect();
        }
        try (Wire device = connect(site.node(victim + 1), Mqtt.V5, "device")) {
            device.publish("jobs/1", "third", 1);
        }
        assertThat(covey(0, site.node(victim + 1), "groups jobs --dead-letters"))
                .contains("jobs/1", "bad", "delivery 2 failed");
        Waiting.untilDone(
                "the metrics show the group",
                () -> assertThat(site.node(victim + 1).get("/metrics"))
                        .contains(
                                "covey_group_dead_letters{group=\"jobs\"} 1",
                                "covey_group_queued_messages{group=\"jobs\"} 1"));
    }

    void verifyRestored(NodeProcess node) throws Exception {
        assertThat(covey(0, node, "groups jobs --replay")).contains("1 dead letters replayed");
        try (Wire worker = join(connect(node, Mqtt.V5, "worker"), JOBS)) {
            assertThat(work(worker, 3)).containsExactly("third", "bad", "bad");
            awaitCounts(node, "jobs", 0, 1);
            worker.disconnect();
        }
        assertThat(covey(2, node, "groups declare jobs --filter other/#")).contains("cannot change from 'jobs/#'");
        assertThat(node.put("/api/v1/groups/other", "{\"filter\": \"x\", \"dryRun\": true}"))
                .contains("error", "dryRun");
        assertThat(node.get("/api/v1/groups")).doesNotContain("other");
        assertThat(covey(2, node, "groups delete jobs")).contains("0 messages and 1 dead letters", "--force");
        assertThat(covey(0, node, "groups delete jobs --force")).contains("deleted jobs with 1 dead letters");
        assertThat(node.get("/api/v1/groups")).doesNotContain("jobs");
        assertThat(node.get("/api/v1/configuration")).doesNotContain("groups.jobs");
    }
}
