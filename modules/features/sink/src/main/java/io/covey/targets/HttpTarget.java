package io.covey.targets;

import io.covey.outbound.HttpEndpoint;
import java.util.concurrent.CompletionStage;

/** Sends records to one HTTP server, at least once. Each queue has one request in flight. */
final class HttpTarget implements SinkTarget {
    /** More than a node has queues of one sink, so that no request waits for a connection. */
    private static final int CONNECTIONS_MAX = 1024;

    private static final int ENCODING_THREADS = 2;

    private final HttpTargetSettings settings;
    private final HttpEndpoint endpoint;
    private final TargetThreads threads;

    HttpTarget(HttpTargetSettings settings) {
        this.settings = settings;
        this.endpoint = HttpEndpoint.open(settings.endpoint, CONNECTIONS_MAX);
        this.threads = new TargetThreads(settings.sink, ENCODING_THREADS);
    }

    @Override
    public int maxBatchRecords() {
        return settings.batchRecords;
    }

    @Override
    public int maxBatchBytes() {
        return settings.batchBytes;
    }

    @Override
    public SinkWriter open(QueueIdentity queue) {
        return new HttpWriter(settings, endpoint, threads, queue);
    }

    @Override
    public CompletionStage<WriteResult> check() {
        return endpoint.connect()
                .handle((connected, failure) -> failure == null
                        ? WriteResult.DELIVERED
                        : new WriteResult.Retry(
                                0,
                                Reasons.line(settings.secrets.maskIn(String.valueOf(failure.getMessage()))),
                                WriteResult.Cause.UNREACHABLE));
    }

    @Override
    public void close() {
        threads.close();
        endpoint.close();
    }
}
