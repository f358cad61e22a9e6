package io.covey.bucket;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.spill.ChunkRouter;
import io.covey.protocol.ByteReader;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** All partitions of a cluster with their disks, which can be backed up and restored in memory. */
public final class PartitionedBuckets {
    public final List<TestBucket> buckets = new ArrayList<>();
    final ShardAddress shard;

    public PartitionedBuckets(int count, long node) {
        shard = new ShardAddress(node, 0);
        for (int i = 0; i < count; i++) {
            TestBucket bucket = new TestBucket();
            bucket.self = node; // one owner, so that the partitions use the same run ids
            bucket.sender = shard;
            buckets.add(bucket);
        }
    }

    int count() {
        return buckets.size();
    }

    public TestBucket ofClient(String clientId) {
        return buckets.get(Partitions.ofClient(clientId, count()));
    }

    TestBucket ofTopic(String topic) {
        return buckets.get(Partitions.ofTopic(topic, count()));
    }

    TestBucket ofShared(String filter) {
        return buckets.get(Partitions.ofShared(filter, count()));
    }

    private Bucket copy(int partition) {
        return TestBucket.copy(buckets.get(partition).owner, BucketLimits.DEFAULT);
    }

    /** Restores a backup of these buckets on another node, which then removes the earlier nodes as a start does. */
    public PartitionedBuckets restore(int count) {
        PartitionedBuckets restored = new PartitionedBuckets(count, shard.node() + 1);
        Redistribution redistribution = new Redistribution(count(), count);
        for (int partition = 0; partition < count(); partition++) {
            ChunkRouter router = redistribution.scan(partition, copy(partition));
            for (Chunk chunk : buckets.get(partition).disk.all()) {
                if (count == count()) {
                    restored.buckets.get(partition).disk.add(chunk);
                } else {
                    router.route(chunk)
                            .forEach((target, copy) ->
                                    restored.buckets.get(target).disk.add(copy));
                }
            }
        }
        List<Bucket> states = count == count() ? pruned(redistribution) : redistributed(redistribution, count);
        for (int partition = 0; partition < count; partition++) {
            TestBucket bucket = restored.buckets.get(partition);
            bucket.owner = states.get(partition);
            bucket.backup = states.get(partition);
            bucket.format = buckets.get(0).format;
            bucket.active = buckets.get(0).active;
            bucket.restart();
        }
        for (long node : restored.buckets.stream()
                .map(bucket -> bucket.owner.nodes())
                .flatMapToLong(Arrays::stream)
                .distinct()
                .toArray()) {
            restored.buckets.forEach(bucket -> bucket.run(new Command.NodeDeparted(node)));
        }
        return restored;
    }

    private List<Bucket> pruned(Redistribution redistribution) {
        List<Bucket> states = IntStream.range(0, count()).mapToObj(this::copy).toList();
        for (int partition = 0; partition < count(); partition++) {
            redistribution.resume(partition, states.get(partition));
        }
        return states;
    }

    private List<Bucket> redistributed(Redistribution redistribution, int count) {
        List<List<ByteReader>> fragments = IntStream.range(0, count)
                .<List<ByteReader>>mapToObj(target -> new ArrayList<>())
                .toList();
        for (int partition = 0; partition < count(); partition++) {
            redistribution.split(
                    partition,
                    copy(partition),
                    (target, fragment) -> fragments.get(target).add(new ByteReader(fragment.toByteArray())));
        }
        return IntStream.range(0, count)
                .mapToObj(target -> redistribution.merge(target, fragments.get(target)))
                .toList();
    }
}
