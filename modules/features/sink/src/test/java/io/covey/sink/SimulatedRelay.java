package io.covey.sink;

import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.targets.QueueIdentity;
import io.covey.targets.SinkRecord;
import io.covey.targets.WriteResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Republishes rows unchanged and retained below {@link #PREFIX}. {@link Republisher} rejects a topic with {@code $},
 * but only that hides the messages from the simulation's own subscribers of {@code #}.
 *
 * @param newest receives the message with the highest position on each topic. Each queue has its own topics
 */
record SimulatedRelay(int maxBatchRecords, Map<String, SinkPort.Republished> newest) implements Destination {
    static final String PREFIX = "$relay/";

    @Override
    public int maxBatchBytes() {
        return 4_096;
    }

    @Override
    public int lingerMicros() {
        return 0;
    }

    @Override
    public Writer open(QueueIdentity queue, SinkPort port) {
        return new Writer() {
            @Override
            public CompletionStage<WriteResult> write(List<QueuedRow> rows) {
                CompletableFuture<WriteResult> result = new CompletableFuture<>();
                long nowMillis = port.loop().clusterMillis();
                List<SinkPort.Republished> messages =
                        rows.stream().map(row -> convert(queue, row, nowMillis)).toList();
                messages.forEach(each -> newest.merge(
                        each.input().message().topic(), each, (a, b) -> a.position() > b.position() ? a : b));
                port.republish(queue.id(), messages, new Completion(result));
                return result;
            }

            @Override
            public void close() {
                // The port belongs to the node.
            }
        };
    }

    private static SinkPort.Republished convert(QueueIdentity queue, QueuedRow row, long nowMillis) {
        SinkRecord record = row.record();
        Message message = new Message(
                PREFIX + queue.id() + "/" + record.topic(),
                record.row().body(),
                QoS.AT_LEAST_ONCE,
                true,
                Properties.EMPTY,
                nowMillis,
                Message.NEVER);
        List<String> through = Stream.concat(row.republishedBy().stream(), Stream.of(queue.sink()))
                .toList();
        return new SinkPort.Republished(
                record.position(), new SinkInput(message, record.clientId(), Identity.NONE, "", through));
    }

    private record Completion(CompletableFuture<WriteResult> result) implements SinkPort.RepublishCallback {
        @Override
        public void published() {
            result.complete(WriteResult.DELIVERED);
        }

        @Override
        public void unavailable(int published, String reason) {
            result.complete(new WriteResult.Retry(published, reason, WriteResult.Cause.RECORD));
        }

        @Override
        public void invalid(int published, String reason) {
            result.complete(new WriteResult.Rejected(published, true, reason));
        }

        @Override
        public void rejected(int published, QuotaReason reason) {
            result.complete(new WriteResult.Retry(published, reason.name()));
        }
    }

    @Override
    public void close() {
        // There are no connections or threads.
    }
}
