package io.covey.bucket.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.MaintenanceCommand.Rank;
import io.covey.bucket.command.MaintenanceCommand.RankSlice;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.RankedQuery.SessionKey;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionFilter.ConnectionState;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.SelfTestClient;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NullMarked
@Tag("slow")
class SlicedSearchTest {

    private static final int FLEET = 10_000;

    private final TestBucket bucket = new TestBucket();

    private static SessionFilter filter(String clientIds, ConnectionState state) {
        return new SessionFilter(clientIds, List.of(), state, false, false, 0);
    }

    private static RankedQuery.Sessions byId(String clientIds, ConnectionState state) {
        return new RankedQuery.Sessions(filter(clientIds, state), SessionKey.CLIENT_ID, false);
    }

    /** Registers devices in an order other than that of their ids. Every tenth stays connected. */
    private void register() {
        for (int i = 0; i < FLEET; i++) {
            String id = "d" + i * 7_919 % FLEET;
            long epoch = bucket.openQuietly(id, TestBucket.NEVER_EXPIRES).epoch();
            bucket.runQuietly(new Command.Subscribe(
                    id,
                    epoch,
                    List.of(
                            TestBucket.subscription("to/" + id, QoS.AT_LEAST_ONCE),
                            TestBucket.subscription("all", QoS.AT_LEAST_ONCE))));
            Message status = bucket.message("status/" + id, "x", QoS.AT_LEAST_ONCE, true, Message.NEVER);
            bucket.runQuietly(new Command.StoreRetained(status, null));
            bucket.runQuietly(new DelayedCommand.Store(new DelayedMessage(id, "", "", status), 3_600, FLEET, null));
            if (i % 10 != 0) {
                bucket.closeQuietly(id, epoch);
            }
            bucket.nowMillis += i % 2;
        }
        bucket.openQuietly(SelfTestClient.id("hidden"), 0);
        bucket.publishQuietly("to/d77", "m");
    }

    private Result.RankedSlice slice(RankedQuery<?> query, int max, boolean paged, String after) {
        return bucket.runQuietly(new RankSlice(new Rank(query, max), paged, after, null));
    }

    private List<Result.RankedSlice> scan(RankedQuery<?> query, int max, boolean paged) {
        List<Result.RankedSlice> slices = new ArrayList<>();
        Result.RankedSlice last = new Result.RankedSlice(0, List.of(), true, "");
        while (last.more()) {
            last = slice(query, max, paged, last.after());
            slices.add(last);
        }
        return slices;
    }

    private static <T> List<T> items(RankedQuery<T> query, List<Result.RankedSlice> slices) {
        return slices.stream()
                .flatMap(slice -> slice.first().stream())
                .map(query.itemType()::cast)
                .toList();
    }

    /** Checks that the slices add up to the result in one piece, and returns their number. */
    private <T> int compare(RankedQuery<T> query) {
        List<Result.RankedSlice> slices = scan(query, 20, false);
        Result.Ranked whole = bucket.runQuietly(new Rank(query, 20));
        assertThat(query.merge(items(query, slices), 20)).as("%s", query).isEqualTo(whole.first());
        if (!(query instanceof RankedQuery.OldestRetained)) { // its count is only a lower bound
            assertThat(slices.stream().mapToInt(Result.RankedSlice::total).sum())
                    .as("%s", query)
                    .isEqualTo(whole.total());
        }
        return slices.size();
    }

    @Test
    void scansAreSlicedAndAgreeWithTheResultInOnePiece() {
        register();
        int slices = FLEET / SlicedSearch.STEPS_MAX + 1;

        assertThat(compare(byId("*", ConnectionState.ANY)))
                .as("sorting")
                .isEqualTo(FLEET / SlicedSearch.SORTED_MAX + 1);
        for (SessionKey key : SessionKey.values()) {
            assertThat(compare(new RankedQuery.Sessions(filter("*", ConnectionState.AWAY), key, true)))
                    .isEqualTo(slices);
        }
        assertThat(compare(byId("*77*", ConnectionState.ANY))).isEqualTo(slices);
        assertThat(compare(new RankedQuery.Selected(SessionSelection.OFFLINE, MaintenanceCommand.SortOrder.QUEUE)))
                .isEqualTo(slices);
        assertThat(compare(new RankedQuery.OldestRetained("#", "7", Long.MAX_VALUE)))
                .isEqualTo(slices);
        assertThat(compare(new DelayedQuery("status/+", ""))).isEqualTo(slices);
        assertThat(compare(new RankedQuery.Subscriptions("to/", ""))).isEqualTo(3 * FLEET / SlicedSearch.STEPS_MAX + 1);
    }

    @Test
    void scansFindWhatTheFleetHas() {
        register();
        long with77 =
                IntStream.range(0, FLEET).filter(i -> ("d" + i).contains("77")).count();

        assertThat(total(byId("*", ConnectionState.ANY))).isEqualTo(FLEET);
        assertThat(total(byId("*", ConnectionState.AWAY))).isEqualTo(FLEET - FLEET / 10);
        assertThat(total(byId("*77*", ConnectionState.ANY))).isEqualTo(with77);
        assertThat(total(new DelayedQuery("status/+", ""))).isEqualTo(FLEET);
        assertThat(total(new RankedQuery.Subscriptions("to/", ""))).isEqualTo(FLEET);
    }

    private long total(RankedQuery<?> query) {
        Result.Ranked whole = bucket.runQuietly(new Rank(query, 20));
        return whole.total();
    }

    @Test
    void aPageByClientIdDoesNotScan() {
        register();
        scan(byId("*", ConnectionState.ANY), 1, false);

        for (ConnectionState state : ConnectionState.values()) {
            assertThat(compare(byId("*", state))).isEqualTo(1);
            assertThat(compare(byId("d91*", state))).isEqualTo(1);
        }
        assertThat(slice(byId("*", ConnectionState.ANY), 2, true, "d9997").first())
                .extracting("clientId")
                .containsExactly("d9998", "d9999");
        assertThat(slice(byId("*", ConnectionState.ANY), 2, true, "d9997").more())
                .isFalse();
    }

    @Test
    void aScanContinuesOnAReplicaThatHasNotSortedItsSessions() {
        register();
        RankedQuery.Sessions all = byId("*", ConnectionState.ANY);
        scan(all, 1, false);
        bucket.restart();

        assertThat(slice(all, 1, true, "d5")).isEqualTo(new Result.RankedSlice(0, List.of(), true, "d5"));
        assertThat(items(all, scan(all, 1_000, true)))
                .extracting(Result.SessionSummary::clientId)
                .hasSize(FLEET)
                .isSorted();
        assertThat(bucket.owner.digest()).isEqualTo(bucket.backup.digest());
    }

    @Test
    void pagesFollowSessionsThatComeAndGo() {
        Random random = new Random(1);
        Map<String, Long> epochs = new TreeMap<>();
        RankedQuery.Sessions all = byId("*", ConnectionState.ANY);
        for (int round = 0; round < 40; round++) {
            for (int i = 0; i < 600; i++) {
                String id = "c" + random.nextInt(1_000);
                Long epoch = epochs.remove(id);
                if (epoch != null) {
                    bucket.closeQuietly(id, epoch);
                } else if (round % 20 < 8) { // the other rounds empty the bucket
                    epochs.put(id, bucket.openQuietly(id, 0).epoch());
                }
            }
            assertThat(items(all, scan(all, 37, true)))
                    .extracting(Result.SessionSummary::clientId)
                    .isEqualTo(List.copyOf(epochs.keySet()));
        }
    }

    @Test
    void matchesBeyondTheBoundAreOnlyCounted() {
        List.of("a", "b", "c").forEach(bucket::connect);
        Result.SessionSummary bound = new Result.SessionSummary("b", true, -1, 0, 0, 0, 0, 0);

        Result.RankedSlice found =
                bucket.run(new RankSlice(new Rank(byId("**", ConnectionState.ANY), 9), false, "", bound));

        assertThat(found.total()).isEqualTo(3);
        assertThat(found.first()).extracting("clientId").containsExactly("a");
    }

    @Test
    void aSortedListingKeepsToTheNamedClients() {
        List.of("a", "b", "c").forEach(bucket::connect);
        SessionFilter named = filter("*", ConnectionState.ANY).restrictedTo(List.of("a", "c", "x"));

        Result.Ranked found = bucket.run(new Rank(new RankedQuery.Sessions(named, SessionKey.CLIENT_ID, true), 9));

        assertThat(found.first()).extracting("clientId").containsExactly("c", "a");
    }

    @Test
    void theSubscribersOfABroadcastAreCounted() {
        register();

        Result.SubscriptionList found = bucket.runQuietly(new MaintenanceCommand.FindSubscriptions("all", 3));

        assertThat(found.first()).hasSize(3);
        assertThat(found.selected()).isEqualTo(FLEET);
    }

    @Test
    void aSliceThatABucketCouldNotRunIsRejected() {
        Rank groups = new Rank(new RankedQuery.Groups(""), 1);
        Rank subscriptions = new Rank(new RankedQuery.Subscriptions("", ""), 1);
        Rank delayed = new Rank(new DelayedQuery("", ""), 1);

        assertThatIllegalArgumentException().isThrownBy(() -> new RankSlice(groups, false, "", null));
        assertThatIllegalArgumentException().isThrownBy(() -> new RankSlice(subscriptions, true, "", null));
        assertThatIllegalArgumentException().isThrownBy(() -> new RankSlice(subscriptions, false, "", "item"));
        assertThatIllegalArgumentException().isThrownBy(() -> new RankSlice(delayed, false, "17", null));
    }
}
