package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.link.LiveConnection;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.query.QueryCallback;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.QueueStatistics;
import io.covey.bucket.command.Result.SessionDescription;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.connection.ConnectionSnapshot;
import io.covey.protocol.ProtocolVersion;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TakeoverLogTest {
    private final List<String> lines = new ArrayList<>();
    private final TakeoverLog log = new TakeoverLog(new RefusalLog(lines::add, 0, "some_total"));
    private String holder = "";
    private int asked;

    @BeforeEach
    void ask() {
        log.useSessions(new Sessions() {
            @Override
            public void describe(String clientId, SessionCallback answer) {
                asked++;
                if (holder.isEmpty()) {
                    answer.unknown();
                } else {
                    answer.found(heldFrom(clientId, holder));
                }
            }

            @Override
            public void list(
                    SessionSelection selection,
                    MaintenanceCommand.SortOrder order,
                    int max,
                    QueryCallback<Result.SessionSummary> answer) {
                throw new AssertionError("not asked for");
            }

            @Override
            public void find(SessionFilter filter, String after, int max, QueryCallback<Result.SessionSummary> answer) {
                throw new AssertionError("not asked for");
            }
        });
    }

    private static SessionReport heldFrom(String clientId, String address) {
        ConnectionSnapshot view = new ConnectionSnapshot(clientId, ProtocolVersion.V5, 0, 60, 0, 10, 0, 0, 0, true);
        return new SessionReport(
                new SessionDescription(clientId, 2, new ShardAddress(1, 0), 0, -1, List.of(), QueueStatistics.NONE, 0),
                new LiveConnection(
                        view,
                        "tcp",
                        address,
                        List.of(),
                        Map.of(),
                        -1,
                        new LiveConnection.StuckStatus(false, 0, -1, null)),
                true);
    }

    @Test
    void twoDevicesWithOneClientIdAreNamedWithBothAddresses() {
        holder = "10.0.0.8:99";
        log.takenOver("lamp", "10.0.0.7:4711", 1);

        assertThat(lines)
                .containsExactly("duplicate client id: two clients take over one session; clientId='lamp'"
                        + " oldAddress=10.0.0.7:4711 newAddress=10.0.0.8:99. Give each device a unique client id");
        for (int i = 0; i < 10; i++) {
            log.takenOver("lamp", "10.0.0.8:99", 2);
        }
        assertThat(lines).hasSize(1);
        assertThat(asked).isEqualTo(1);
    }

    @Test
    void aDeviceThatComesBackIsNoFightUnlessItDoesSoAllTheTime() {
        holder = "10.0.0.7:4712";
        for (int i = 1; i < TakeoverLog.DUPLICATE_ID_TAKEOVERS; i++) {
            log.takenOver("lamp", "10.0.0.7:4711", 1);
        }
        assertThat(lines).isEmpty();

        log.takenOver("lamp", "10.0.0.7:4711", 1);

        assertThat(lines).hasSize(1);
    }

    @Test
    void aFightIsToldAlsoWhereTheWinnerHasLeftWhenItIsAskedFor() {
        for (int i = 1; i < TakeoverLog.DUPLICATE_ID_TAKEOVERS; i++) {
            log.takenOver("lamp", "10.0.0.7:4711", 1);
        }
        assertThat(lines).isEmpty();

        log.takenOver("lamp", "10.0.0.7:4711", 1);

        assertThat(lines).singleElement().asString().contains("oldAddress=10.0.0.7:4711 newAddress=unknown.");
    }

    @Test
    void ofAFleetThatRunsTwiceSomeAreNamedAndNobodyIsAskedAboutTheOthers() {
        holder = "10.0.0.7:4712";
        for (int i = 0; i < 1_000; i++) {
            for (int times = 1; times <= TakeoverLog.DUPLICATE_ID_TAKEOVERS; times++) {
                log.takenOver("lamp" + i, "10.0.0.7:4711", 1);
            }
        }
        assertThat(lines).hasSize(RefusalLog.LINES_OF_REASON_MAX);
        assertThat(asked).isLessThan(100);

        lines.clear();
        log.takenOver("lamp", "10.0.0.7:4711", 1 + RefusalLog.PERIOD_NANOS);

        assertThat(lines)
                .containsExactly(
                        "suppressed 980 similar lines for other clients in the last minute: " + TakeoverLog.REASON);
    }
}
