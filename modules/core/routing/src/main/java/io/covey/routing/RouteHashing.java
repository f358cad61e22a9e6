package io.covey.routing;

import java.nio.ByteBuffer;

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
    private static final long LENGTH_FACTOR = 0x9E3779B97F4A7C15L;

    public RouteHashing {
        if (bits < 1 || bits > BITS_MAX) {
            throw new IllegalArgumentException("a route's hash must have 1 to " + BITS_MAX + " bits");
        }
    }

    /** Returns the settings of a running node. */
    public static RouteHashing withKey(long key) {
        return new RouteHashing(key, ROUTES_MIN, BITS_MAX);
    }

    /** Hashes a name that is already encoded, in half as many steps as {@link FilterPattern#hash} needs for its text. */
    public long hash(byte[] name) {
        ByteBuffer words = ByteBuffer.wrap(name);
        long hash = key;
        int i = 0;
        for (; i < name.length - Long.BYTES; i += Long.BYTES) {
            hash = ShardRoute.mix(hash ^ words.getLong(i)) + key;
        }
        long rest = 0;
        if (name.length >= Long.BYTES) {
            rest = words.getLong(name.length - Long.BYTES); // may overlap the word before
        } else {
            for (byte each : name) {
                rest = (rest << Byte.SIZE) | (each & 0xFF);
            }
        }
        return ShardRoute.mix(hash ^ rest) + LENGTH_FACTOR * name.length;
    }

    long truncate(long hash) {
        return hash & (-1L << (Long.SIZE - bits));
    }
}
