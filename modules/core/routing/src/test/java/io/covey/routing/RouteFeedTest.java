package io.covey.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RouteFeedTest {
    private final List<String> filters = new ArrayList<>();
    private final RouteFeed feed = new RouteFeed(new RouteFeed.Origin() {
        @Override
        public long version() {
            return filters.size();
        }

        @Override
        public int size() {
            return filters.size();
        }

        @Override
        public long digest() {
            return -filters.size();
        }

        @Override
        public List<ShardRoute> list() {
            return ShardRoute.ofPartition(List.copyOf(filters));
        }
    });

    private void add(int count, String prefix) {
        for (int i = 0; i < count; i++) {
            String filter = prefix + filters.size();
            filters.add(filter);
            feed.changed(ShardRoute.ofPartition(List.of(filter)));
        }
    }

    private RoutePage after(long version) {
        return feed.read(new RouteRequest(version + 1_000, version, false, 0, 0, 10), 0);
    }

    private RoutePage next(RoutePage page, int offset) {
        return feed.read(new RouteRequest(1, 0, true, page.listing(), offset, 10), 0);
    }

    @Test
    void theHistoryGrowsWithTheRoutes() {
        add(100, "f");
        assertThat(after(100 - RouteFeed.CHANGES_MIN).kind()).isEqualTo(RoutePage.Kind.CHANGES);
        assertThat(after(99 - RouteFeed.CHANGES_MIN).kind()).isEqualTo(RoutePage.Kind.LISTING);
        feed.expire(RouteFeed.LISTING_IDLE_MILLIS);

        add(100 * RouteFeed.ROUTES_PER_CHANGE - 100, "f");

        assertThat(after(filters.size() - 100).kind()).isEqualTo(RoutePage.Kind.CHANGES);
        assertThat(after(filters.size() - 101).kind()).isEqualTo(RoutePage.Kind.LISTING);
    }

    @Test
    void onlyTheLastPageOfChangesHasTheDigest() {
        add(15, "f");

        assertThat(after(0))
                .extracting(RoutePage::version, RoutePage::latest, RoutePage::digest)
                .containsExactly(10L, 15L, 0L);
        assertThat(after(10).routes()).isEqualTo(ShardRoute.ofPartition(filters.subList(10, 15)));
        assertThat(after(10).digest()).isEqualTo(-15);
    }

    @Test
    void readersShareAListingThatLaterChangesDoNotAffect() {
        add(100, "f");
        RoutePage first = after(0);
        add(5, "g");

        assertThat(after(1).listing()).isEqualTo(first.listing());
        RoutePage last = next(first, 95);
        assertThat(last.kind()).isEqualTo(RoutePage.Kind.LISTING_END);
        assertThat(last.routes()).hasSize(5);
        assertThat(last).extracting(RoutePage::version, RoutePage::latest).containsExactly(100L, 105L);
    }

    @Test
    void aReaderNeverGetsAListingOlderThanItsRoutes() {
        add(100, "f");
        RoutePage first = after(0);
        add(5, "g");

        assertThat(feed.read(new RouteRequest(7, 103, true, 0, 0, 10), 0).version())
                .isEqualTo(105);
        assertThat(next(first, 10)).isEqualTo(RoutePage.EXPIRED);
    }

    @Test
    void anIdleListingExpires() {
        add(100, "f");
        RoutePage first = after(0);
        feed.expire(RouteFeed.LISTING_IDLE_MILLIS - 1);
        assertThat(next(first, 10).kind()).isEqualTo(RoutePage.Kind.LISTING);

        feed.expire(RouteFeed.LISTING_IDLE_MILLIS);

        assertThat(next(first, 20)).isEqualTo(RoutePage.EXPIRED);
    }

    @Test
    void longFiltersMakeShortPages() {
        add(10, "x".repeat(RouteFeed.PAGE_CHARS_MAX / 3));

        assertThat(after(0).routes()).hasSize(3);
    }
}
