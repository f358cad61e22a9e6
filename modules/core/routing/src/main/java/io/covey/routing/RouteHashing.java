package io.covey.routing;

/**
 * When and how a route table stores the routes of partitions as hashes. It is local to a node.
 *
 * @param key a random number, so that clients cannot choose filters that collide
 * @param routesMin how many routes of one wildcard pattern the trie takes before further ones are hashed
 * @param bits the length of a hash, 1 to 48. Tests shorten it to cause collisions
 */
public record RouteHashing(long key, int routesMin, int bits) {
    private static final int ROUTES_MIN = 1_024;
    private static final int BITS_MAX = 48;

    public RouteHashing {
        if (bits < 1 || bits > BITS_MAX) {
            throw new IllegalArgumentException("a route's hash must have 1 to " + BITS_MAX + " bits");
        }
    }

    /** Returns the settings of a running node. */
    public static RouteHashing withKey(long key) {
        return new RouteHashing(key, ROUTES_MIN, BITS_MAX);
    }

    long truncate(long hash) {
        return hash & (-1L << (Long.SIZE - bits));
    }
}
