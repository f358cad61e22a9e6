package io.covey.cluster;

import com.hazelcast.core.HazelcastInstance;

/** The Hazelcast maps of a cluster. */
public final class ClusterMaps {
    /** The map of buckets, with one entry per partition. */
    public static final String BUCKETS = "covey.buckets";

    /** The cluster map, which holds the formation markers, each node's latest incarnation and the agreed size. */
    public static final String CLUSTER = "covey.cluster";

    /** The key of the formation marker in the cluster map. */
    public static final String FORMATION = "formation";

    /** The value of the formation marker once all buckets exist. */
    public static final String FORMED = "formed";

    private ClusterMaps() {}

    /** Returns whether the marker is FORMED. Blocks, and throws if no member responds. */
    public static boolean isFormed(HazelcastInstance hazelcast) {
        return FORMED.equals(hazelcast.getMap(CLUSTER).get(FORMATION));
    }
}
