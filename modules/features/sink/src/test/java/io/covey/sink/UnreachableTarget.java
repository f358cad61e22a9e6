package io.covey.sink;

import io.covey.targets.QueueIdentity;
import io.covey.targets.SinkRecord;
import io.covey.targets.SinkTarget;
import io.covey.targets.SinkWriter;
import io.covey.targets.WriteResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A target as a node behind a firewall sees it. */
record UnreachableTarget(int maxBatchRecords, int maxBatchBytes) implements SinkTarget, SinkWriter {
    @Override
    public CompletionStage<WriteResult> check() {
        return CompletableFuture.completedFuture(new WriteResult.Retry(0, "no route", WriteResult.Cause.UNREACHABLE));
    }

    @Override
    public SinkWriter open(QueueIdentity queue) {
        return this;
    }

    @Override
    public CompletionStage<WriteResult> write(List<SinkRecord> records) {
        return check();
    }

    @Override
    public void close() {
        // There is no connection.
    }
}
