package io.covey.wire.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.packet.Connect;
import io.covey.wire.FakeBroker;
import io.covey.wire.TestClient;
import io.covey.wire.WireFixture;
import io.covey.wire.settings.ListenerSettings;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DescriptorTableTest {
    private static final int DESCRIPTORS = 3_000;

    @Test
    void findsWhatNettysTableFinds() {
        DescriptorTable<String> table = new DescriptorTable<>();
        IntObjectMap<String> model = new IntObjectHashMap<>();
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            int descriptor = random.nextInt(DESCRIPTORS);
            if (random.nextInt(3) == 0) {
                assertThat(table.remove(descriptor)).isEqualTo(model.remove(descriptor));
            } else {
                assertThat(table.put(descriptor, "c" + i)).isEqualTo(model.put(descriptor, "c" + i));
            }
        }

        for (int descriptor = -1; descriptor <= DESCRIPTORS; descriptor++) {
            assertThat(table.get(descriptor)).isEqualTo(model.get(descriptor));
            assertThat(table.containsKey(descriptor)).isEqualTo(model.containsKey(descriptor));
        }
        assertThat(table).hasSize(model.size()).containsExactlyInAnyOrderEntriesOf(model);
        assertThat(table.values()).containsExactlyInAnyOrderElementsOf(model.values());
        List<String> entries = new ArrayList<>();
        table.entries().forEach(entry -> entries.add(entry.value()));
        assertThat(entries).containsExactlyInAnyOrderElementsOf(model.values());
    }

    /** Where this fails after an upgrade of Netty, its table has another place, or needs no replacement any more. */
    @Test
    void allLoopsUseIt() throws Exception {
        try (WireFixture fixture =
                new WireFixture(new FakeBroker(), 2, ListenerSettings.tcp("tcp", WireFixture.HOST, 0))) {
            for (VertxEventLoop loop : fixture.loops.eventLoops()) {
                assertThat(DescriptorTable.of(loop.eventLoop())).isInstanceOf(DescriptorTable.class);
            }
            try (TestClient client = fixture.connect()) {
                client.send(TestClient.connectPacket(ProtocolVersion.V5));
                assertThat(fixture.broker.accepted().event()).isInstanceOf(Connect.class);
            }
        }
    }
}
