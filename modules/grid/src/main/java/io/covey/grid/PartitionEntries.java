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

    /** @param name of the map */
    public PartitionEntries(HazelcastInstance hazelcast, String name, int partitionCount) {
        this.name = name;
        this.engine = GridMember.of(hazelcast).engine();
        this.keys = keys(hazelcast.getPartitionService(), partitionCount);
        this.keyData = keys.stream().<Data>map(engine::toData).toList();
    }

    /** One key per partition: the lowest number that Hazelcast puts there. The same on every member and after every restart. */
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

    /** The key of a partition's entry. */
    public int key(int partition) {
        return keys.get(partition);
    }

    /** How many there are. */
    public int count() {
        return keys.size();
    }

    /** What this member itself holds of a partition, as owner or backup; null where it holds nothing. On the partition's thread only. */
    public @Nullable Object value(int partition) {
        MapService service = engine.getService(MapService.SERVICE_NAME);
        RecordStore<?> store = service.getMapServiceContext().getExistingRecordStore(partition, name);
        Record<?> record = store == null ? null : store.getRecord(keyData.get(partition));
        return record == null ? null : record.getValue();
    }
}
