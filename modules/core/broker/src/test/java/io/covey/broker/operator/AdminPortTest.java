package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.AdminRecords;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdminPortTest {
    @Test
    void aWriteWithALowerTokenFails() {
        TestCluster cluster = new TestCluster();
        AdminPort port = cluster.start(1, 1).node.admin();
        Message record = new Message(
                AdminRecords.PREFIX + "ban/a",
                new byte[1],
                QoS.AT_LEAST_ONCE,
                true,
                Properties.EMPTY,
                0,
                Message.NEVER);
        List<Boolean> stored = new ArrayList<>();

        for (long token : new long[] {5, 5, 4, 0, 6, 5}) {
            port.write(List.of(record, record), token, results -> stored.add(results.isPresent()));
            cluster.time.pass(100);
        }

        assertThat(stored).containsExactly(true, true, false, true, true, false);
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void readsAboveTheLimitFailOnlyForTheirPartitionAndUntilItResponds() {
        TestCluster cluster = new TestCluster();
        AdminPort port = cluster.start(1, 1).node.admin();
        Command.ReadRetained read = new Command.ReadRetained(AdminRecords.SPREAD_PREFIX + "a", "");
        List<Boolean> served = new ArrayList<>();
        int inFlightMax = MaintenanceCommand.FindRetained.MAX;
        for (int i = 0; i <= AdminPort.WAITING_READS_MAX + inFlightMax; i++) {
            port.find(1, read, page -> served.add(page.isPresent()));
        }
        List<Boolean> others = new ArrayList<>();
        port.find(2, read, page -> others.add(page.isPresent()));
        cluster.time.pass(5_000);
        port.find(1, read, page -> others.add(page.isPresent()));
        cluster.time.pass(100);

        assertThat(served).contains(false);
        assertThat(Collections.frequency(served, true)).isBetween(10_000, 10_000 + inFlightMax);
        assertThat(others).containsExactly(true, true);
    }
}
