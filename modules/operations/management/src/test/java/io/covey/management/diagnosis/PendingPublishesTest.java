package io.covey.management.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.DiagnosisApi.Explanation;
import io.covey.broker.link.LiveConnection;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.waiting.PublishWait;
import io.covey.broker.waiting.WaitingPublish;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.ConnectionSnapshot;
import io.covey.protocol.ProtocolVersion;
import io.covey.routing.ShardAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PendingPublishesTest {
    @Test
    void explainNamesWhatAPublisherWaitsFor() {
        assertThat(explain(7)).contains("Publishes of c that are not complete yet: 7");
        assertThat(explain(7)).contains("on a/b is 1500 ms old, and still waits for its tenant's publish rate limit");
        assertThat(explain(0)).doesNotContain("Publishes of c");
    }

    @Test
    void aLongWaitIsTheVerdictWithItsRemedy() {
        Explanation found = explain(1, new WaitingPublish("a/b", PublishWait.RETRY, QuotaReason.RETAINED_BYTES, 2_500));

        assertThat(found.verdict().code()).isEqualTo("publish_stalled");
        assertThat(found.verdict().text()).contains("because the retained_bytes limit has rejected it");
        assertThat(found.advice().text()).isEqualTo(PublishWait.RETRY.remedy() + ".");
    }

    @Test
    void aShortWaitIsTheVerdictOnlyAtARateLimit() {
        Explanation confirming = explain(1, new WaitingPublish("a/b", PublishWait.CONFIRMATION, null, 250));
        Explanation throttled = explain(1, new WaitingPublish("a/b", PublishWait.TENANT_RATE, null, 250));

        assertThat(confirming.verdict().code()).isEqualTo("not_subscribed");
        assertThat(throttled.verdict().code()).isEqualTo("publish_stalled");
    }

    private static String explain(int pending) {
        return explain(pending, new WaitingPublish("a/b", PublishWait.TENANT_RATE, null, 1_500))
                .toString();
    }

    private static Explanation explain(int pending, WaitingPublish waiting) {
        ClientDiagnostics facts = new ClientDiagnostics("c", null);
        facts.publishWaits.add(Clues.Wait.of(waiting));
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
        return new Diagnosis(facts, Long::toString).explain();
    }
}
