package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.SessionSummary;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operators' queries and bulk changes with more items than one slice has. */
@NullMarked
class SlicedQueriesTest {

    private static final int FLEET = 3_000;
    private static final SessionFilter ALL =
            new SessionFilter("*", List.of(), SessionFilter.ConnectionState.ANY, false, false, 0);

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node =
            cluster.atFormat(FormatVersion.OLDEST).start(1, 1);
    private final List<QueryPage<SessionSummary>> pages = new ArrayList<>();
    private final QueryCallback<SessionSummary> callback = new QueryCallback<>() {
        @Override
        public void found(QueryPage<SessionSummary> result) {
            pages.add(result);
        }

        @Override
        public void unavailable(String reason) {
            throw new AssertionError(reason);
        }
    };

    private void register(int format) {
        cluster.atFormat(format);
        for (int i = 0; i < FLEET; i++) {
            TestClient client = node.client().connect("d" + (1_000 + i), false, 86_400);
            cluster.time.pass(10);
            client.disconnect();
        }
        cluster.time.pass(500);
        cluster.buckets.submissions.clear();
    }

    private QueryPage<SessionSummary> page() {
        cluster.time.pass(SessionSearch.DELETE_MILLIS_MAX);
        assertThat(pages).hasSize(1);
        return pages.remove(0);
    }

    private <C extends Command> Stream<C> sent(Class<C> kind) {
        return cluster.buckets.submissions.stream()
                .flatMap(submission -> submission.batch().commands().stream())
                .filter(kind::isInstance)
                .map(kind::cast);
    }

    @ParameterizedTest
    @ValueSource(ints = {FormatVersion.OLDEST, FormatVersion.NEWEST})
    void everyFormatListsAndDeletes(int format) {
        register(format);

        node.node.findClients(ALL, "d2000", 2, BucketQueries.MILLIS_MAX, callback);
        assertThat(page().first()).extracting(SessionSummary::clientId).containsExactly("d2001", "d2002");
        node.node.ranking().rank(new RankedQuery.Sessions(ALL, RankedQuery.SessionKey.CLIENT_ID, true), 2, pages::add);
        assertThat(page().first()).extracting(SessionSummary::clientId).containsExactly("d3999", "d3998");
        node.client().connect("d1500", false, 86_400);
        cluster.time.pass(100);
        node.node.endSessions(SessionSelection.OFFLINE, callback);
        assertThat(page()).isEqualTo(new QueryPage<>(List.of(), FLEET - 1, null, List.of()));
        node.node.listSessions(SessionSelection.ALL, MaintenanceCommand.SortOrder.ABSENT, 9, callback);
        assertThat(page().first()).extracting(SessionSummary::clientId).containsExactly("d1500");

        assertThat(sent(MaintenanceCommand.RankSlice.class)).isNotEmpty();
        assertThat(sent(MaintenanceCommand.DeleteSessions.class))
                .noneMatch(each -> each.selection().pattern());
    }

    @Test
    void aDeletionSparesAClientThatReconnectsAfterTheSearch() {
        register(FormatVersion.NEWEST);
        cluster.time.pass(60_000);
        cluster.buckets.script =
                submission -> submission.has(MaintenanceCommand.RankSlice.class) ? Fault.ANSWER_HELD : Fault.NONE;
        TestCluster.TestNode other = cluster.start(2, 1);

        node.node.endSessions(new SessionSelection("d100*", true, 60_000), callback);
        cluster.time.pass(50);
        TestClient returned = other.client().connect("d1001", false, 86_400);
        cluster.time.pass(50);
        returned.disconnect();
        cluster.time.pass(50);
        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.release();

        assertThat(page().total()).isEqualTo(9);
    }

    @Test
    void aQueryNamesThePartitionThatDoesNotRespond() {
        register(FormatVersion.NEWEST);
        cluster.buckets.script = submission -> submission.partition() == 3 ? Fault.REFUSED : Fault.NONE;

        node.node.findClients(ALL, "", 5, BucketQueries.MILLIS_MAX, callback);
        node.node.listSessions(SessionSelection.ALL, MaintenanceCommand.SortOrder.ABSENT, 5, callback);
        cluster.time.pass(BucketQueries.MILLIS_MAX + 10);

        assertThat(pages).hasSize(2).allSatisfy(page -> {
            assertThat(page.missing()).containsExactly(3);
            assertThat(page.first()).hasSize(5);
        });
    }

    @Test
    void transientSubscriptionsAreScannedInSlices() {
        int clients = 1_500; // they all subscribe within one Keep Alive
        for (int i = 0; i < clients; i++) {
            node.client().connect("t" + i, true, 0).subscribe("to/" + i, QoS.AT_MOST_ONCE);
        }
        cluster.time.pass(500);
        List<QueryPage<Result.MatchingSubscription>> found = new ArrayList<>();
        int before = cluster.time.turns;

        node.node.ranking().rankTransient(new RankedQuery.Subscriptions("to/", ""), 1, found::add);
        cluster.time.pass(1);

        assertThat(found)
                .containsExactly(new QueryPage<>(
                        List.of(new Result.MatchingSubscription("t0", true, "to/0", 0)), clients, null, List.of()));
        assertThat(cluster.time.turns - before).isGreaterThan(2 * clients / ConnectionScan.STEPS_MAX);
    }
}
