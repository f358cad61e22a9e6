package io.covey.broker.operator;

import io.covey.broker.lane.Lanes;
import io.covey.broker.retained.RetainedReads;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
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
    /** The maximum number of reads of users that wait for one partition. */
    static final int WAITING_READS_MAX = 10_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final RetainedReads reads;

    public AdminPort(EventLoop loop, ShardStatus status, Lanes lanes, RetainedReads reads) {
        this.reads = reads;
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
    }

    /**
     * Reads a page of the records that have changed after a version.
     *
     * @param done receives nothing if this node is not serving
     */
    public void read(int partition, long afterVersion, Consumer<Optional<Result.AdminChanges>> done) {
        loop.submit(() -> {
            if (isAvailable(partition)) {
                lanes.poll(
                        partition,
                        new MaintenanceCommand.ReadAdminChanges(afterVersion),
                        result -> done.accept(Optional.of((Result.AdminChanges) result)));
            } else {
                done.accept(Optional.empty());
            }
        });
    }

    /**
     * Stores records, in order within each partition. A record with an empty payload is removed.
     *
     * @param token the fencing token of the writer's lock, or 0
     * @param done receives one result per record once all replicas have them, or nothing if this node is not serving or
     *     a partition has seen a higher token
     */
    public void write(List<Message> records, long token, Consumer<Optional<List<Result.RetainedStored>>> done) {
        loop.submit(() -> {
            if (!records.stream().allMatch(each -> isAvailable(lanes.partitionOfTopic(each.topic())))) {
                done.accept(Optional.empty());
                return;
            }
            List<Result> results = new ArrayList<>();
            for (Message each : records) {
                lanes.lane(lanes.partitionOfTopic(each.topic()))
                        .submit(new Command.StoreRetained(each, DeduplicationId.ofLock(token)), true, result -> {
                            results.add(result);
                            if (results.size() == records.size()) {
                                done.accept(unlessFenced(results));
                            }
                        });
            }
        });
    }

    private static Optional<List<Result.RetainedStored>> unlessFenced(List<Result> results) {
        return results.stream().anyMatch(Result.Fenced.class::isInstance)
                ? Optional.empty()
                : Optional.of(
                        results.stream().map(Result.RetainedStored.class::cast).toList());
    }

    public int partitionCount() {
        return lanes.count();
    }

    /**
     * Reads a page of the records that match a filter.
     *
     * @param done receives nothing if this node is not serving, or too many reads are waiting
     */
    public void find(int partition, Command.ReadRetained read, Consumer<Optional<Result.RetainedPage>> done) {
        loop.submit(() -> {
            if (isAvailable(partition) && reads.waiting(partition, read.filter()) < WAITING_READS_MAX) {
                reads.read(partition, read.filter(), read.after(), page -> done.accept(Optional.of(page)));
            } else {
                done.accept(Optional.empty());
            }
        });
    }

    private boolean isAvailable(int partition) {
        return status.isServing() && status.mayServe() && !lanes.lane(partition).isFull();
    }
}
