package io.covey.control;

import io.covey.routing.RouteChangeOutcome;
import io.covey.routing.RoutePage;
import io.covey.routing.RouteRequest;
import io.covey.routing.RouteSource;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's copy of the routes of one partition or shard in sync. Applies announced changes in version order,
 * and decides which page to request if some are missing. Confined to the control's event loop.
 */
final class RouteOrigin {
    /** The maximum number of announced changes that wait for an earlier one, or for the end of a reload. */
    static final int OUT_OF_ORDER_MAX = 1024;

    /** The partition, or -1 for a shard. */
    final int partition;

    final @Nullable ShardAddress shard;
    final RouteSource source;

    /** The pages that have arrived and are not applied yet. */
    final ArrayDeque<RoutePage> pages = new ArrayDeque<>(1);

    /** The request that awaits its response, or null. */
    @Nullable
    RouteRequest request;

    long requestedMillis;

    private final RouteTableWriter writer;
    private final TreeMap<Long, Supplier<RouteChangeOutcome>> outOfOrder = new TreeMap<>();

    /** The highest version that is known to exist. */
    private long required;

    /** The highest version that was announced since the last request. */
    private long announcedSinceRequest;

    private long gapSinceMillis;

    /** Whether the copy must be compared with the origin. It may be from another life of the cluster. */
    private boolean unverified;

    private Probe probe = Probe.NONE;

    /** Whether the copy needs a listing, or one is being applied. */
    private boolean full;

    /** The version of the copy at the last request, after which the changes of the response begin. */
    private long requestedVersion;

    private boolean hasMoreChanges;
    private long listing;
    private int offset;

    /**
     * The steps of a comparison while the node serves. Announced changes are still applied until the partition responds,
     * because it may be unavailable for long.
     */
    private enum Probe {
        NONE,
        DUE,
        SENT,
        /** The partition is available, but its response did not prove the copy equal. */
        INCONCLUSIVE
    }

    RouteOrigin(int partition, @Nullable ShardAddress shard, RouteTableWriter writer) {
        this.partition = partition;
        this.shard = shard;
        this.writer = writer;
        this.source = shard == null ? writer.source(partition) : writer.source(shard);
        this.full = source.isReloading();
    }

    long required() {
        return required;
    }

    /** Returns whether the copy has a version that was passed to {@link #require}, or the origin has lost it. */
    boolean hasReached(long version) {
        return source.version() >= Math.min(version, required);
    }

    /** Records that the origin has reached this version. */
    void require(long version, long nowMillis) {
        if (source.version() >= required) {
            gapSinceMillis = nowMillis;
        }
        required = Math.max(required, version);
        announcedSinceRequest = Math.max(announcedSinceRequest, version);
    }

    /** Applies an announced change, or buffers it until it is the next one. */
    void offer(long version, Supplier<RouteChangeOutcome> change, long nowMillis) {
        if (!isLoading() && change.get() != RouteChangeOutcome.GAP) {
            drain(nowMillis);
        } else if (outOfOrder.size() < OUT_OF_ORDER_MAX) {
            outOfOrder.put(version, change);
        }
    }

    private void drain(long nowMillis) {
        gapSinceMillis = nowMillis; // progress was made, so restart the timeout for the missing versions
        while (!outOfOrder.isEmpty()
                && !isLoading()
                && outOfOrder.firstEntry().getValue().get() != RouteChangeOutcome.GAP) {
            outOfOrder.pollFirstEntry();
        }
    }

    /** Requires a comparison with the origin. Call it only while the node does not serve. */
    void verify() {
        unverified = true;
    }

    /** Requires a comparison with a partition while the node serves. */
    void probe() {
        probe = Probe.DUE;
    }

    /** Returns whether the copy may have versions that the origin has lost, and now uses for other changes. */
    boolean mayBeAhead() {
        return probe != Probe.NONE || unverified;
    }

    /** Requires a listing, because the copy differs from another node's. */
    void reload() {
        full = true;
    }

    /** Returns whether a comparison or a listing is unfinished. Announced changes wait for it. */
    boolean isLoading() {
        return unverified || full;
    }

    /** Returns whether a page should be requested now. */
    boolean needsPage(long nowMillis, int gapWaitMillis) {
        return request == null
                && pages.isEmpty()
                && (isLoading()
                        || probe != Probe.NONE
                        || source.version() < required
                                && (hasMoreChanges || nowMillis - gapSinceMillis >= gapWaitMillis));
    }

    RouteRequest newRequest(long id, int routesMax, long nowMillis) {
        if (probe == Probe.DUE) {
            probe = Probe.SENT;
        } else if (probe == Probe.INCONCLUSIVE && offset == 0) {
            probe = Probe.NONE;
            unverified = true; // from this request on, so that no announced change overtakes its response
        }
        RouteRequest next = new RouteRequest(id, source.version(), full, listing, offset, routesMax);
        request = next;
        requestedVersion = next.version();
        announcedSinceRequest = 0;
        requestedMillis = nowMillis;
        return next;
    }

    /** Applies the next page, and returns the number of its routes. */
    int applyPage(long nowMillis) {
        RoutePage page = pages.removeFirst();
        switch (page.kind()) {
            case CHANGES -> applyChanges(page);
            case LISTING, LISTING_END -> applyListing(page);
            case EXPIRED -> offset = 0;
            case RETRY -> {}
        }
        if (page.kind() != RoutePage.Kind.EXPIRED && page.kind() != RoutePage.Kind.RETRY) {
            // A bucket's response overrides earlier announcements: it is behind them only if it was salvaged. A shard's
            // announcement can reach other nodes before its own.
            required = Math.max(page.latest(), shard == null ? announcedSinceRequest : required);
            if (probe == Probe.SENT) {
                boolean equal = page.kind() == RoutePage.Kind.CHANGES
                        && page.version() == source.version()
                        && !hasMoreChanges
                        && !full;
                probe = equal ? Probe.NONE : Probe.INCONCLUSIVE;
            }
        }
        drain(nowMillis);
        return page.routes().size();
    }

    private void applyChanges(RoutePage page) {
        if (full) {
            return; // requested before a listing became necessary
        }
        if (page.version() > source.version()) {
            if (shard == null && requestedVersion != source.version()) {
                hasMoreChanges = true; // some were announced meanwhile, and must not be applied twice
                return;
            }
            writer.applyChanges(source, page.version(), page.routes());
        }
        hasMoreChanges = page.version() < page.latest();
        if (page.latest() == source.version() && !hasMoreChanges) {
            full = page.digest() != source.digest();
            unverified &= full;
        }
    }

    private void applyListing(RoutePage page) {
        if (offset == 0) {
            if (page.version() < source.version() && !unverified) {
                // Announced changes have overtaken the listing, and it would remove routes that this node has
                // confirmed.
                pages.clear();
                full = source.isReloading();
                return;
            }
            full = true;
            listing = page.listing();
            writer.beginReload(source);
        }
        writer.put(source, page.routes());
        offset += page.routes().size();
        if (page.kind() == RoutePage.Kind.LISTING_END) {
            writer.endReload(source, page.version());
            offset = 0;
            full = false;
            unverified = false;
            hasMoreChanges = page.version() < page.latest();
        }
    }
}
