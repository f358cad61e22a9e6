package io.covey.sink;

import io.covey.broker.sink.SinkPort;
import io.covey.targets.QueueIdentity;
import io.covey.targets.SinkTarget;
import io.covey.targets.SinkWriter;
import io.covey.targets.WriteResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Writes to an HTTP, SQL, Kafka or plugin target. */
record ExternalDestination(SinkTarget target) implements Destination {
    /** A request or transaction costs far more than a row, so a fast target must not get a few rows at a time. */
    private static final int LINGER_MICROS = 20_000;

    @Override
    public int maxBatchRecords() {
        return target.maxBatchRecords();
    }

    @Override
    public int maxBatchBytes() {
        return target.maxBatchBytes();
    }

    @Override
    public CompletionStage<WriteResult> check() {
        return target.check();
    }

    @Override
    public int lingerMicros() {
        return LINGER_MICROS;
    }

    @Override
    public Writer open(QueueIdentity queue, SinkPort port) {
        SinkWriter writer = target.open(queue);
        return new Writer() {
            @Override
            public CompletionStage<WriteResult> write(List<QueuedRow> rows) {
                return writer.write(rows.stream().map(QueuedRow::record).toList());
            }

            @Override
            public void close() {
                writer.close();
            }
        };
    }

    @Override
    public void close() {
        target.close();
    }
}
