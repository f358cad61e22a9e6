package io.covey.sink;

import io.covey.broker.sink.SinkPort;
import io.covey.targets.QueueIdentity;
import io.covey.targets.WriteResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Where the workers of one sink on this node write to: an external target, or the broker itself. Thread-safe. */
interface Destination {
    int maxBatchRecords();

    int maxBatchBytes();

    /** Returns how long a worker waits for a batch to fill. */
    int lingerMicros();

    /** Tests the destination, under the contract of {@link io.covey.targets.SinkTarget#check}. */
    default CompletionStage<WriteResult> check() {
        return CompletableFuture.completedFuture(WriteResult.DELIVERED);
    }

    /** Creates the writer of one queue, whose worker runs on the event loop of this port. */
    Writer open(QueueIdentity queue, SinkPort port);

    void close();

    /** Writes the rows of one queue, under the contract of {@link io.covey.targets.SinkWriter}. */
    interface Writer {
        CompletionStage<WriteResult> write(List<QueuedRow> rows);

        void close();
    }
}
