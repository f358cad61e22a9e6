package io.covey.it.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A tenant's quotas and data survive the loss of a node, and a restore to another partition count. */
@Timeout(240)
@BesideOthers
class TenantFailoverTest {
    private static final String TENANCY = "tenancy.attribute=tenant";

    @Test
    void tenantsStayOffUntilAnUpgradeIsComplete() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess held = NodeProcess.start(
                "held",
                ports[0],
                ports[1],
                List.of("cluster.format-version=9", "listeners.tcp.tenant=acme", "mqtt.temporary-errors=reason-code"));
        try {
            held.awaitReady();
            try (Wire wire =
                    new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]), Mqtt.V5, "c", false)) {
                wire.send(new ConnectBytes(Mqtt.V5, "c").bytes()).connectRefused(0x88);
            }
            Waiting.untilDone("the reason is listed", () -> assertThat(held.get("/api/v1/refusals"))
                    .contains("tenants need format version 11"));
        } finally {
            held.kill();
        }
    }

    @Test
    void quotasHoldAfterAFailoverAndARestore(@TempDir Path directory) throws Exception {
        String backup = directory.resolve("backup").toString();
        Path data = NodeProcess.newData("tenants-restored");
        int[] ports = LoopbackPorts.free(2);
        try (ClusterProcesses cluster = ClusterProcesses.start(3, List.of(TENANCY));
                GreedyTenant tenant = new GreedyTenant(cluster.node(0))) {
            tenant.exceedQuotas();
            CoveyCommand.run(
                    0,
                    "",
                    List.of(
                            "backup",
                            "--to",
                            backup,
                            "--management",
                            "http://127.0.0.1:" + cluster.node(1).managementPort()));
            cluster.awaitCopied();
            cluster.node(0).kill();
            tenant.use(cluster.node(1));
            tenant.recover();
            tenant.delete();
            cluster.killAll();

            CoveyCommand.run(
                    0,
                    "",
                    List.of(
                            "restore",
                            "--from",
                            backup,
                            "--data",
                            data.toString(),
                            "--node",
                            "restored",
                            "--partitions",
                            "47"));
            NodeProcess restored =
                    NodeProcess.start("restored", ports[0], ports[1], data, List.of(TENANCY, "cluster.partitions=47"));
            try {
                restored.awaitReady();
                tenant.use(restored);
                tenant.recover();
            } finally {
                restored.kill();
            }
        }
    }
}
