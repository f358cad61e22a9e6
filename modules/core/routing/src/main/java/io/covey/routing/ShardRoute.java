package io.covey.routing;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.AbstractList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * A shard's interest in a Topic Filter, to which its connected sessions subscribe. In a {@link RoutePage}, the routes
 * of a partition have this form too.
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

    /** The flags of every route of a partition. */
    public static final int OF_PARTITION = 1;

    private static final int MEMBERS_SHIFT = 2;

    /** Returns the routes of a partition with these filters, without copying the list. */
    public static List<ShardRoute> ofPartition(List<String> filters) {
        return view(filters, filter -> OF_PARTITION);
    }

    /** Returns a list that computes the flags of each route when it is read. */
    static List<ShardRoute> view(List<String> filters, ToIntFunction<String> flags) {
        return new AbstractList<>() {
            @Override
            public ShardRoute get(int index) {
                String filter = filters.get(index);
                return new ShardRoute(filter, flags.applyAsInt(filter));
            }

            @Override
            public int size() {
                return filters.size();
            }
        };
    }

    /** Returns a route's summand in the digest of its origin's routes, which is 0 for a removed route. */
    public static long digest(String filter, int flags) {
        if (flags == 0) {
            return 0;
        }
        long hash = 0xCBF29CE484222325L;
        for (int i = 0; i < filter.length(); i++) {
            hash = (hash ^ filter.charAt(i)) * 0x100000001B3L;
        }
        return mix(hash + flags);
    }

    static long mix(long value) {
        long z = (value ^ value >>> 30) * 0xBF58476D1CE4E5B9L;
        z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
        return z ^ z >>> 31;
    }

    public void write(ByteWriter out) {
        out.string(filter).varInt(flags);
    }

    public static ShardRoute read(ByteReader in) {
        return new ShardRoute(in.string(), in.varInt());
    }

    /** Packs the member count of a Shared Subscription into the flags. */
    static int withMembers(int flags, int members) {
        return flags | members << MEMBERS_SHIFT;
    }

    /** Returns the number of members in the flags of a Shared Subscription. */
    static int members(int flags) {
        return flags >>> MEMBERS_SHIFT;
    }
}
