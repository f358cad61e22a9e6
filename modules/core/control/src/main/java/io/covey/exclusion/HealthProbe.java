package io.covey.exclusion;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request or response of the {@link ExclusionProtocol}.
 *
 * @param routeCode the ordinal of the {@link Route}. A response repeats it, even if only a newer release knows it
 * @param sentMillis when the request was sent, by the requester's clock, which therefore recognizes a stale response
 * @param notice in a request to an excluded node: its exclusion
 * @param report set in a response, and null in a request
 */
public record HealthProbe(
        UUID from,
        UUID to,
        int routeCode,
        long sentMillis,
        @Nullable Exclusion notice,
        @Nullable HealthReport report) {
    /** A connection that work between nodes depends on. The ordinal is the wire value. */
    public enum Route {
        CLUSTER_PORT,
        EVENT_BUS
    }

    public boolean uses(Route route) {
        return routeCode == route.ordinal();
    }
}
