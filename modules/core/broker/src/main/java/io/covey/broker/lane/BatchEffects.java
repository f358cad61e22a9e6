package io.covey.broker.lane;

import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.command.Command;
import io.covey.control.RouteAnnouncer;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a batch causes besides the results of its commands: client events, route changes and outbox entries. Confined
 * to the shard's event loop.
 */
final class BatchEffects {

    private final int shardIndex;
    private final RouteAnnouncer announcer;
    private final Lanes.OutboxHandler outbox;
    private final Supplier<@Nullable Command> leadingCommand;

    BatchEffects(
            int shardIndex,
            RouteAnnouncer announcer,
            Lanes.OutboxHandler outbox,
            Supplier<@Nullable Command> leadingCommand) {
        this.shardIndex = shardIndex;
        this.announcer = announcer;
        this.outbox = outbox;
        this.leadingCommand = leadingCommand;
    }

    /** Returns the command that must lead the next batch, or null. */
    @Nullable
    Command leadingCommand() {
        return leadingCommand.get();
    }

    /** Reports the new outbox entries, so that the handlers of the results can wait for them. */
    void beforeResults(int partition, BatchResult result) {
        for (int i = 0; i < result.outbox().size(); i++) {
            outbox.created(partition, result.outbox().get(i));
        }
    }

    /**
     * Announces the changed routes, and executes the new outbox entries.
     *
     * @param live the callbacks that wait until all nodes know the routes, or null
     */
    void afterResults(int partition, BatchResult result, @Nullable List<Runnable> live) {
        if (live != null) {
            announcer.partitionRoutes(shardIndex, partition, result.routes(), () -> live.forEach(Runnable::run));
        } else if (result.routes().changed()) {
            announcer.partitionRoutes(shardIndex, partition, result.routes(), null);
        }
        for (int i = 0; i < result.outbox().size(); i++) {
            outbox.publish(partition, result.outbox().get(i));
        }
        if (!result.loans().isEmpty()) {
            outbox.lent(result.loans());
        }
    }
}
