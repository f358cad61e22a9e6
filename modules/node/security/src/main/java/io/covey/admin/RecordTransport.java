package io.covey.admin;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.protocol.Message;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reaches the partitions of the administrative records, like {@link io.covey.broker.operator.AdminPort}. Thread-safe. */
public interface RecordTransport {

    /** Reads a page of changes. The callback receives nothing if this node is not serving, and may never run. */
    void read(int partition, long afterVersion, Consumer<Optional<Result.AdminChanges>> done);

    /** Returns the number of partitions, or 0 if this node is not serving. */
    int partitionCount();

    /** Reads a page of records. The callback receives nothing if this node cannot read now, and may never run. */
    void find(int partition, Command.ReadRetained read, Consumer<Optional<Result.RetainedPage>> done);

    /**
     * Stores records in their partitions. The callback receives nothing if this node is not serving or has lost its
     * lock, and may never run.
     *
     * @param token the fencing token of the writer's lock, or 0
     */
    void write(List<Message> records, long token, Consumer<Optional<List<Result.RetainedStored>>> done);
}
