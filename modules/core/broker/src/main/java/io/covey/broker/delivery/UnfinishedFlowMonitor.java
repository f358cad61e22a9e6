package io.covey.broker.delivery;

import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.numbering.Issuer;
import io.covey.control.EventLoop;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Checks the unused records of a {@link PublishDeduplicator} against their publishers' sessions, while they are charged
 * to the memory account. A flow sends no marker if it ends on a later connection, or with its session. Confined to the
 * shard's event loop.
 */
public final class UnfinishedFlowMonitor {
    private static final long TICK_MICROS = 1_000_000;

    /** After five minutes, no attempt of a finished flow is in flight. */
    private static final int UNUSED_TICKS = 300;

    private static final int CHECKS_PER_TICK = 256;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final PublishDeduplicator deduplicator;
    private boolean scheduled;
    private int pendingChecks;

    /** Creates the monitor and its deduplicator, which gets the last two arguments. */
    public UnfinishedFlowMonitor(
            EventLoop loop, ShardStatus status, Lanes lanes, LongSupplier extraBytesMax, LongConsumer charge) {
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.deduplicator = new PublishDeduplicator(extraBytesMax, charge.andThen(_ -> schedule()));
    }

    public PublishDeduplicator deduplicator() {
        return deduplicator;
    }

    /** Reports whether a client has released all its QoS 2 publishes, or has no session [exactly once]. */
    public static void checkPublisher(Lanes lanes, String clientId, Consumer<Boolean> finished) {
        lanes.lane(lanes.partitionOfClient(clientId)).submit(new Command.DescribeSession(clientId), true, result -> {
            Result.SessionDescription session = ((Result.SessionDescribed) result).session();
            finished.accept(session == null || session.receivedUnreleased() == 0);
        });
    }

    private void schedule() {
        if (!scheduled) {
            scheduled = true;
            loop.schedule(TICK_MICROS, this::tick);
        }
    }

    private void tick() {
        scheduled = false;
        if (!status.isOver() && deduplicator.isCharged()) {
            deduplicator.tick(UNUSED_TICKS, CHECKS_PER_TICK - pendingChecks, this::check);
            schedule();
        }
    }

    private void check(String source, Runnable finish) {
        String clientId = Issuer.clientIdOf(source);
        if (clientId != null) {
            pendingChecks++;
            checkPublisher(lanes, clientId, finished -> {
                pendingChecks--;
                if (finished) {
                    finish.run();
                }
            });
        }
    }
}
