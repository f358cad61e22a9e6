package io.covey.routing;

/**
 * A shard's interest in a Topic Filter, to which its connected sessions subscribe.
 *
 * @param filter the filter, with the {@code $share/name/} prefix for a Shared Subscription
 * @param flags {@link #WANTS_QOS_0} and {@link #WANTS_QOS_ABOVE_0}, plus the number of {@link #members} for a Shared
 *     Subscription; 0 removes the route
 */
public record ShardRoute(String filter, int flags) {
    /** The flag for routing QoS 0 publishes to the shard. */
    public static final int WANTS_QOS_0 = 1;

    /** The flag for routing QoS 1 and 2 publishes to the shard. */
    public static final int WANTS_QOS_ABOVE_0 = 2;

    private static final int MEMBERS_SHIFT = 2;

    /** Packs the member count of a Shared Subscription into the flags. */
    static int withMembers(int flags, int members) {
        return flags | members << MEMBERS_SHIFT;
    }

    /** Returns the number of members in the flags of a Shared Subscription. */
    static int members(int flags) {
        return flags >>> MEMBERS_SHIFT;
    }
}
