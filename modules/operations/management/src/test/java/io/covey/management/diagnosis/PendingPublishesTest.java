package io.covey.management.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.link.LiveConnection;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.publish.PublishWait;
import io.covey.broker.publish.WaitingPublish;
import io.covey.bucket.command.Result;
import io.covey.connection.ConnectionSnapshot;
import io.covey.protocol.ProtocolVersion;
import io.covey.routing.ShardAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PendingPublishesTest {
    @Test
    void explainNamesWhatAPublisherWaitsFor() {
        assertThat(explain(7)).contains("7 publishes of c are not complete yet");
        assertThat(explain(7)).contains("on a/b is 1500 ms old, and waits for its tenant's publish rate limit");
        assertThat(explain(0)).doesNotContain("publishes of c");
    }

    private static String explain(int pending) {
        ClientDiagnostics facts = new ClientDiagnostics("c", null);
        facts.publishWaits.add(Clues.Wait.of(new WaitingPublish("a/b", PublishWait.TENANT_RATE, 1_500)));
        facts.session = new SessionReport(
                new Result.SessionDescription(
                        "c", 4, new ShardAddress(7, 1), 0, -1, List.of(), Result.QueueStatistics.NONE, 0),
                new LiveConnection(
                        new ConnectionSnapshot("c", ProtocolVersion.V5, 0, 60, 0, 10, 0, 0, pending, true),
                        "tcp",
                        "127.0.0.1:5",
                        List.of(),
                        Map.of(),
                        0,
                        LiveConnection.StuckStatus.NEVER),
                true);
        return new Diagnosis(facts, Long::toString).explain().toString();
    }
}
