package io.covey.grid;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.record.Record;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.partition.PartitionService;
import com.hazelcast.spi.impl.NodeEngineImpl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A map with one entry for each partition. */
public final class PartitionEntries {
    private final String name;
    private final NodeEngineImpl engine;
    private final List<Integer> keys;
    private final List<Data> keyData;

    /** @param name the name of the map */
    public PartitionEntries(HazelcastInstance hazelcast, String name, int partitionCount) {
        this.name = name;
        this.engine = GridMember.of(hazelcast).engine();
        this.keys = keys(hazelcast.getPartitionService(), partitionCount);
        this.keyData = keys.stream().<Data>map(engine::toData).toList();
    }

    /**
     * Returns one key per partition: the lowest integer that Hazelcast hashes to it. The keys are identical on all
     * members and across restarts.
     */
    private static List<Integer> keys(PartitionService partitions, int partitionCount) {
        Integer[] found = new Integer[partitionCount];
        int missing = partitionCount;
        for (int key = 0; missing > 0; key++) {
            int partition = partitions.getPartition(key).getPartitionId();
            if (found[partition] == null) {
                found[partition] = key;
                missing--;
            }
        }
        return List.of(found);
    }

    /** Returns the key of a partition's entry. */
    public int key(int partition) {
        return keys.get(partition);
    }

    /** Returns the number of partitions. */
    public int count() {
        return keys.size();
    }

    /**
     * Returns this member's local value for a partition, as owner or backup, or null if it has none. Call on the
     * partition thread only.
     */
    public @Nullable Object value(int partition) {
        MapService service = engine.getService(MapService.SERVICE_NAME);
        RecordStore<?> store = service.getMapServiceContext().getExistingRecordStore(partition, name);
        Record<?> record = store == null ? null : store.getRecord(keyData.get(partition));
        return record == null ? null : record.getValue();
    }
}
