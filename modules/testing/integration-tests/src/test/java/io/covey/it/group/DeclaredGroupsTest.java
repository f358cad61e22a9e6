package io.covey.it.group;

import static io.covey.it.group.GroupClients.JOBS;
import static io.covey.it.group.GroupClients.awaitCounts;
import static io.covey.it.group.GroupClients.connect;
import static io.covey.it.group.GroupClients.covey;
import static io.covey.it.group.GroupClients.join;
import static io.covey.it.group.GroupClients.work;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A tenant's group that is declared in the configuration of a real process. */
@Timeout(240)
@BesideOthers
class DeclaredGroupsTest {

    @Test
    void aGroupOfTheFileBelongsToItsTenantAndOutlivesItsLine() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        Path data = NodeProcess.newData("groups-file");
        List<String> tenants =
                List.of("tenancy.attribute=tenant", "tenancy.required=false", "auth.allow-anonymous=true");
        List<String> declared = new ArrayList<>(tenants);
        declared.addAll(List.of(
                "groups.Acme_jobs.filter=jobs/#", "groups.Acme_jobs.share=jobs", "groups.Acme_jobs.tenant=acme"));
        NodeProcess node = NodeProcess.start("file", ports[0], ports[1], data, declared);
        try {
            node.awaitReady();
            node.put("/api/v1/users/%24tenants%2Facme%2Fdevice", "{\"password\": \"secret\"}");
            assertMisconfiguredWorkersAreExplained(node);
            try (Wire device = connect(node, Mqtt.V5, ofAcme("device"));
                    Wire stranger = connect(node, Mqtt.V5, "stranger")) {
                stranger.publish("jobs/1", "not of acme", 1);
                device.publish("jobs/1", "of acme", 1);
            }
            assertThat(node.get("/api/v1/explain?client=worker&topic=jobs/1&tenant=acme"))
                    .contains("for members of: " + JOBS);
            assertThat(covey(2, node, "groups delete Acme_jobs --force")).contains("remove it there");
            node.kill();
            node = NodeProcess.start("file", ports[0], ports[1], data, tenants);
            node.awaitReady();
            assertThat(covey(0, node, "groups")).contains("acme", JOBS, "is not in this node's configuration");
            try (Wire worker = join(connect(node, Mqtt.V5, ofAcme("worker")), JOBS)) {
                assertThat(work(worker, 1)).containsExactly("of acme");
                awaitCounts(node, "Acme_jobs", 0, 0);
            }
            covey(0, node, "groups delete Acme_jobs");
        } finally {
            node.kill();
        }
    }

    private static void assertMisconfiguredWorkersAreExplained(NodeProcess node) throws Exception {
        String explain = "/api/v1/explain?client=worker&topic=jobs/1&tenant=acme";
        try (Wire worker = connect(node, Mqtt.V5, ofAcme("worker"))) {
            join(worker, "$share/jobs/jobs/+").next(Packet.SUBACK);
            assertThat(node.get(explain)).contains("Subscribe to exactly " + JOBS);
            worker.send(worker.make.subscribe(worker.nextId(), JOBS, 0)).next(Packet.SUBACK);
            assertThat(node.get(explain)).contains(JOBS + " at QoS 0").doesNotContain("Subscribe to exactly");
            assertThat(node.log()).contains("a member of a declared group has subscribed at QoS 0");
            worker.disconnect();
        }
    }

    private static ConnectBytes ofAcme(String clientId) {
        return new ConnectBytes(Mqtt.V5, clientId)
                .userName(Bytes.utf8("$tenants/acme/device"))
                .password(Bytes.utf8("secret"));
    }
}
