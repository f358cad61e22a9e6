package io.covey.routing;

/** The outcome of applying a route change in {@link RouteTableWriter}. */
public enum RouteChangeOutcome {
    /** The change follows the known version, and was applied. */
    APPLIED,
    /** The version was already applied, so nothing changed. */
    STALE,
    /**
     * Earlier versions are missing, so nothing changed. The caller must request all routes of the shard or partition.
     */
    GAP
}
