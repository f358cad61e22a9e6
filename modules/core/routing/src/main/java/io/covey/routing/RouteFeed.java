package io.covey.routing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves the routes of one partition or shard in pages. A reader that is slightly behind gets the recent changes. Any
 * other reader gets a <em>listing</em>, which is the set of routes at one version, and then the changes since.
 *
 * <p>The feed is a cache, and not part of a bucket's replicated state. Not thread-safe.
 */
public final class RouteFeed {
    /** A page ends after the route or change that takes it over this many characters. */
    static final int PAGE_CHARS_MAX = 128 << 10;

    /** A listing is dropped when it has not been read for this long. */
    static final int LISTING_IDLE_MILLIS = 30_000;

    /** The history holds this many changes, or {@link #ROUTES_PER_CHANGE} allows more. */
    static final int CHANGES_MIN = 32;

    /** The history grows with the origin, because so does the cost of a listing. */
    static final int ROUTES_PER_CHANGE = 16;

    /** Limits that growth, because a change takes ten times the memory of a hashed route. */
    private static final int CHANGES_MAX = 4_096;

    /** While a listing is read, its readers need all changes since its version. */
    private static final int ROUTES_PER_CHANGE_WHILE_LISTING = 2;

    /** A long filter counts as one more change for every so many characters. */
    private static final int CHARS_PER_CHANGE = 128;

    private final Origin origin;
    private final ArrayDeque<Change> history = new ArrayDeque<>();
    private long historyWeight;
    private @Nullable Listing listing;
    private long listingReadMillis;

    /** The current routes of a partition or shard. */
    public interface Origin {
        long version();

        /** Returns the approximate number of routes. */
        int size();

        /** Returns the sum of {@link ShardRoute#digest} over all routes. */
        long digest();

        /** Returns all routes, in a list that later changes do not affect. */
        List<ShardRoute> list();
    }

    private record Change(long version, List<ShardRoute> routes, long weight) {}

    private record Listing(long id, long version, List<ShardRoute> routes) {}

    public RouteFeed(Origin origin) {
        this.origin = origin;
    }

    /** Records the change that has brought the origin to its current version. */
    public void changed(List<ShardRoute> routes) {
        long version = origin.version();
        if (!history.isEmpty() && history.getLast().version != version - 1) {
            clear();
        }
        long weight = 1;
        for (ShardRoute route : routes) {
            weight += 1 + route.filter().length() / CHARS_PER_CHANGE;
        }
        history.add(new Change(version, routes, weight));
        historyWeight += weight;
        int changes = listing == null
                ? Math.min(CHANGES_MAX, origin.size() / ROUTES_PER_CHANGE)
                : origin.size() / ROUTES_PER_CHANGE_WHILE_LISTING;
        long weightMax = 2L * Math.max(CHANGES_MIN, changes);
        while (historyWeight > weightMax) {
            historyWeight -= history.removeFirst().weight;
        }
    }

    /** Drops the history and the listing, after the origin has changed in another way than by {@link #changed}. */
    public void clear() {
        history.clear();
        historyWeight = 0;
        listing = null;
    }

    /** Drops the listing if it is no longer read. Call it periodically. */
    public void expire(long nowMillis) {
        if (listing != null && nowMillis - listingReadMillis >= LISTING_IDLE_MILLIS) {
            listing = null;
        }
    }

    /** Returns the page for a request. */
    public RoutePage read(RouteRequest request, long nowMillis) {
        Listing current = listing;
        if (request.offset() > 0) {
            boolean known =
                    current != null && current.id == request.listing() && request.offset() <= current.routes.size();
            return current != null && known ? page(current, request, nowMillis) : RoutePage.EXPIRED;
        }
        if (!request.full() && hasChangesAfter(request.version())) {
            return changes(request);
        }
        // An older listing would remove routes that the reader has confirmed.
        if (current == null
                || current.version < Math.min(request.version(), origin.version())
                || !hasChangesAfter(current.version)) {
            current = new Listing(request.id(), origin.version(), origin.list());
            listing = current;
        }
        return page(current, request, nowMillis);
    }

    private boolean hasChangesAfter(long version) {
        return version == origin.version()
                || version < origin.version() && !history.isEmpty() && history.getFirst().version <= version + 1;
    }

    private RoutePage changes(RouteRequest request) {
        List<ShardRoute> routes = new ArrayList<>();
        long version = request.version();
        long chars = 0;
        for (Change change : history) {
            if (routes.size() >= request.routesMax() || chars >= PAGE_CHARS_MAX) {
                break;
            }
            if (change.version > version) {
                version = change.version;
                for (ShardRoute route : change.routes) {
                    routes.add(route);
                    chars += route.filter().length();
                }
            }
        }
        long latest = origin.version();
        return new RoutePage(
                RoutePage.Kind.CHANGES, version, latest, version == latest ? origin.digest() : 0, 0, routes);
    }

    private RoutePage page(Listing from, RouteRequest request, long nowMillis) {
        listingReadMillis = nowMillis;
        List<ShardRoute> routes = new ArrayList<>();
        int next = request.offset();
        long chars = 0;
        while (next < from.routes.size() && routes.size() < request.routesMax() && chars < PAGE_CHARS_MAX) {
            ShardRoute route = from.routes.get(next++);
            routes.add(route);
            chars += route.filter().length();
        }
        RoutePage.Kind kind = next < from.routes.size() ? RoutePage.Kind.LISTING : RoutePage.Kind.LISTING_END;
        return new RoutePage(kind, from.version, origin.version(), 0, from.id, routes);
    }
}
