package io.covey.it.soak;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Partitions;
import io.covey.it.ledger.MessageStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Devices that are offline in such numbers that they share broadcast logs. Half of them return and leave in rotation,
 * and the others keep their backlog until the publishers pause.
 */
@NullMarked
final class SoakOfflineFleet {
    /**
     * The topics of a stream whose messages alternate between a log and the own queue of each device. The ledger's check
     * of its order therefore covers the merge of the two.
     */
    static final String PLANS = "fleet/plan/+/for/all";

    private static final int DEFAULT_PARTITIONS = 31;

    /** The fleet fills only a few partitions, which needs a tenth of the clients. */
    private static final int USED_PARTITIONS = 3;

    private static final int DEVICES_PER_PARTITION = BucketLimits.AUDIENCE_MIN + 4;
    private static final int VISITORS = 2;

    private final List<SoakConsumer> devices = new ArrayList<>();
    private int rotations;

    static List<String> clientIds() {
        return IntStream.range(0, USED_PARTITIONS)
                .boxed()
                .flatMap(partition -> IntStream.iterate(0, i -> i + 1)
                        .mapToObj(i -> "fleet-" + i)
                        .filter(id -> Partitions.ofClient(id, DEFAULT_PARTITIONS) == partition)
                        .limit(DEVICES_PER_PARTITION))
                .toList();
    }

    /** Subscribes a device to the plans. Every other topic has two filters, each with too few devices for a log. */
    void add(SoakConsumer device, MessageStream plans) {
        for (int i = 0; i < MessageStream.TOPICS; i++) {
            boolean wildcard = i % 2 == 1 && devices.size() % 2 == 1;
            device.addFilter(wildcard ? plans.topic(i).replace("/all", "/+") : plans.topic(i));
        }
        devices.add(device);
    }

    /** Lets the next device return and the earliest visitor leave, or lets all return. */
    void rotate(boolean allReturn) throws IOException {
        rotations++;
        for (int i = 0; i < devices.size(); i++) {
            boolean visits = i % 2 == 0 && Math.floorMod(rotations - i / 2, devices.size() / 2) < VISITORS;
            devices.get(i).setOffline(!allReturn && !visits);
        }
    }
}
