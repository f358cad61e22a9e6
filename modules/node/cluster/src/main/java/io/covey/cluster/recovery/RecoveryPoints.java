package io.covey.cluster.recovery;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ForeignDirectoryException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.storage.RecoveredReplica;
import java.util.ArrayList;
import java.util.List;

/**
 * The versions from which partitions were recovered, stored in the cluster map. If the source was outdated, such as an
 * old VM snapshot, a disk that returns later has acknowledged batches that the cluster lacks, although its version is
 * lower. Versions alone cannot show that. All methods block.
 */
final class RecoveryPoints {
    private static final String PREFIX = "recovered/";
    private static final int POINTS_MAX = 16;

    private final HazelcastInstance hazelcast;
    private final IMap<String, Object> marks;

    /** A partition resumed from this version at this cluster time. */
    record Point(BucketVersion version, long timeMillis) {
        /** Returns whether the replica had confirmed batches beyond this point before the partition resumed. */
        boolean omits(RecoveredReplica replica, BucketVersion reached) {
            // The replica is decoded only if its version and time do not decide.
            if (replica.timeMillis() >= timeMillis || reached.compareTo(version) <= 0) {
                return false;
            }
            Bucket beyond = replica.bucket();
            if (beyond == null) {
                throw new ForeignDirectoryException("the replica of partition " + replica.partition()
                        + " may have messages that the cluster lacks, but " + replica.damage()
                        + "; this node does not join. Move the directory away, and start with an empty one");
            }
            return beyond.confirmedNumber() > version.number();
        }
    }

    RecoveryPoints(HazelcastInstance hazelcast) {
        this.hazelcast = hazelcast;
        this.marks = hazelcast.getMap(ClusterMaps.CLUSTER);
    }

    /** Records that a partition is about to resume from this version. */
    void record(int partition, BucketVersion version) {
        List<Point> points = new ArrayList<>(of(partition));
        if (points.stream().anyMatch(point -> point.version.equals(version))) {
            return;
        }
        points.add(0, new Point(version, hazelcast.getCluster().getClusterTime() + Formation.timeAhead(marks)));
        ByteWriter out = new ByteWriter(64);
        ListCodec.write(
                points.subList(0, Math.min(POINTS_MAX, points.size())),
                (to, point) -> {
                    point.version.write(to);
                    to.i64(point.timeMillis);
                },
                out);
        marks.set(PREFIX + partition, out.toByteArray());
    }

    private List<Point> of(int partition) {
        return marks.get(PREFIX + partition) instanceof byte[] bytes
                ? ListCodec.read(new ByteReader(bytes), in -> new Point(BucketVersion.read(in), in.i64()))
                : List.of();
    }

    /** Returns whether a replica from disk has confirmed batches that a recovery of its partition has left out. */
    boolean hasDiverged(RecoveredReplica replica) {
        ReplicaVersion reached = replica.version();
        if (reached == null) {
            return false;
        }
        List<Point> points = of(replica.partition());
        return points.stream().noneMatch(point -> point.version.equals(reached.version()))
                && points.stream().anyMatch(point -> point.omits(replica, reached.version()));
    }
}
