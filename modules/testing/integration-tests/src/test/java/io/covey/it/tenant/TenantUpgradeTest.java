package io.covey.it.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tenants need a format version that earlier releases cannot read. */
@Timeout(240)
@BesideOthers
class TenantUpgradeTest {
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
}
