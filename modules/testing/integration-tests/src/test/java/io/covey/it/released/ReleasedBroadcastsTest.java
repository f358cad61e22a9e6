package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.Wire;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fleet of prepared sessions gets the broadcasts that a killed node of an earlier release has stored. */
@Tag("search")
class ReleasedBroadcastsTest {
    private static final int DEVICES = 5_000;
    private static final int BROADCASTS = 100;
    private static final int DEVICE_WITH_COMMANDS = 7;

    private final FixtureNodes nodes = new FixtureNodes();

    @AfterEach
    void killNodes() throws Exception {
        nodes.kill();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.4.0", "0.5.0"})
    void everyDeviceGetsEveryMessageInOrder(String version, @TempDir Path directory) throws Exception {
        new Release(version).unpack("broadcasts.tar.xz", directory);
        nodes.start(directory.resolve("data"), "mqtt.receipt-topics=cmd/#");
        Probe probe = nodes.probe(0);

        for (int device = 0; device < DEVICES; device++) {
            try (Wire wire = resume(probe, "meter-" + device)) {
                for (int n = 0; n < BROADCASTS; n++) {
                    wire.receive("fleet/all", "all " + n, 1);
                    if (device == DEVICE_WITH_COMMANDS) {
                        wire.receive("cmd/meter-" + device, "own " + n, 1);
                    }
                }
                wire.disconnect();
            }
        }

        Wire ledger = resume(probe, "ledger");
        for (int n = 0; n < BROADCASTS; n++) {
            Packet receipt = ledger.next(Packet.PUBLISH);
            assertThat(receipt.text()).contains("cmd/meter-" + DEVICE_WITH_COMMANDS);
            ledger.accept(receipt);
        }
        ledger.quiet();
    }

    private static Wire resume(Probe probe, String clientId) throws IOException {
        return probe.accepted(new ConnectBytes(Mqtt.V5, clientId).persistent(), true);
    }
}
