package io.covey.admin;

import io.covey.bucket.command.Result;
import io.covey.protocol.Message;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reaches the partition of the administrative records, like {@link io.covey.broker.operator.AdminPort}. Thread-safe. */
public interface RecordTransport {

    /** Reads a page of changes. The callback receives nothing if this node is not serving, and may never run. */
    void read(long afterVersion, Consumer<Optional<Result.AdminChanges>> done);

    /** Stores records in order. The callback receives nothing if this node is not serving, and may never run. */
    void write(List<Message> records, Consumer<Optional<List<Result.RetainedStored>>> done);
}
