package io.covey.broker;

import io.covey.broker.lane.Lanes;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import java.util.HashSet;
import java.util.Set;

/**
 * Pages through the wills in one bucket's outbox that no shard is publishing, as after the failure of a node with many
 * clients. It reads the next page when enough of the earlier wills are finished. Confined to the shard's event loop.
 */
final class WillBacklog {
    /** The next page is read while fewer wills and bytes than this are in flight. */
    private static final int IN_FLIGHT_MAX = 1_024;

    private static final long IN_FLIGHT_BYTES_MAX = 1 << 20;
    private static final long FINISHED = -1;

    private final int partition;
    private final Lanes lanes;
    private final OutboxDelivery outbox;
    private final Set<Long> inFlight = new HashSet<>();
    private long inFlightBytes;
    /** The outbox entry to continue after, or {@link #FINISHED}. */
    private long after = FINISHED;

    private long createdBeforeMillis;
    private boolean reading;

    WillBacklog(int partition, Lanes lanes, OutboxDelivery outbox) {
        this.partition = partition;
        this.lanes = lanes;
        this.outbox = outbox;
    }

    /**
     * Starts a pass over the outbox, unless one is in progress. A pass keeps its time, or it could skip one will of a
     * client and publish the next [message ordering].
     */
    void publish(long beforeMillis) {
        if (after == FINISHED) {
            after = 0;
            createdBeforeMillis = beforeMillis;
            read();
        }
    }

    private void read() {
        if (reading || after == FINISHED || inFlight.size() >= IN_FLIGHT_MAX || inFlightBytes >= IN_FLIGHT_BYTES_MAX) {
            return;
        }
        reading = true;
        lanes.ask(partition, new MaintenanceCommand.ReadWills(after, createdBeforeMillis), result -> {
            Result.WillPage page = (Result.WillPage) result;
            page.wills().forEach(this::start);
            after = page.after() == 0 ? FINISHED : page.after();
            reading = false;
            read();
        });
    }

    private void start(OutboxEntry will) {
        long number = will.number();
        long bytes = will.effect().bytes();
        if (inFlight.add(number)) {
            inFlightBytes += bytes;
            outbox.publish(partition, will, () -> {
                inFlight.remove(number);
                inFlightBytes -= bytes;
                read();
            });
        }
    }
}
