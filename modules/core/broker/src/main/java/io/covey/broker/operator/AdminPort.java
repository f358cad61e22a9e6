package io.covey.broker.operator;

import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.AdminRecords;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads and writes the {@link AdminRecords} for one incarnation of a node. Callbacks run on an event loop. They never
 * run while the partition is unavailable or after the incarnation has ended, so callers need a timeout. Thread-safe.
 */
public final class AdminPort {
    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;

    public AdminPort(EventLoop loop, ShardStatus status, Lanes lanes) {
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
    }

    /**
     * Reads a page of the records that have changed after a version.
     *
     * @param done receives nothing if this node is not serving
     */
    public void read(long afterVersion, Consumer<Optional<Result.AdminChanges>> done) {
        loop.submit(() -> {
            if (isAvailable()) {
                lanes.ask(
                        AdminRecords.PARTITION,
                        new MaintenanceCommand.ReadAdminChanges(afterVersion),
                        result -> done.accept(Optional.of((Result.AdminChanges) result)));
            } else {
                done.accept(Optional.empty());
            }
        });
    }

    /**
     * Stores records in order. A record with an empty payload is removed.
     *
     * @param done receives one result per record once all replicas have them, or nothing if this node is not serving
     */
    public void write(List<Message> records, Consumer<Optional<List<Result.RetainedStored>>> done) {
        loop.submit(() -> {
            if (!isAvailable()) {
                done.accept(Optional.empty());
                return;
            }
            List<Result.RetainedStored> results = new ArrayList<>();
            for (Message each : records) {
                lanes.lane(AdminRecords.PARTITION).submit(new Command.StoreRetained(each, null), true, result -> {
                    results.add((Result.RetainedStored) result);
                    if (results.size() == records.size()) {
                        done.accept(Optional.of(results));
                    }
                });
            }
        });
    }

    private boolean isAvailable() {
        return status.isServing()
                && status.mayServe()
                && !lanes.lane(AdminRecords.PARTITION).isFull();
    }
}
