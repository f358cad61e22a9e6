package io.covey.testkit;

import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.batch.BatchResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A gateway's response to a batch, as a value. */
public sealed interface GatewayResponse {
    record Confirmed(BatchResult result) implements GatewayResponse {}

    record Refused(BatchRejection refusal) implements GatewayResponse {}

    record Unknown(String cause) implements GatewayResponse {}

    /**
     * Submits a batch from the loop and waits for the response. Fails on a duplicate response or one from another
     * thread.
     */
    static GatewayResponse of(BucketGateway gateway, TestLoop loop, int partition, Batch batch) {
        return submit(gateway, loop, partition, batch)
                .orTimeout(TestLoop.WAIT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** Submits a batch from the loop. A response on another thread fails the future. */
    static CompletableFuture<GatewayResponse> submit(BucketGateway gateway, TestLoop loop, int partition, Batch batch) {
        CompletableFuture<GatewayResponse> answered = new CompletableFuture<>();
        loop.submit(() -> {
            gateway.submit(partition, batch, new BucketGateway.BatchCallback() {
                @Override
                public void confirmed(BatchResult result) {
                    take(new Confirmed(result));
                }

                @Override
                public void refused(BatchRejection refusal) {
                    take(new Refused(refusal));
                }

                @Override
                public void unknown(String cause) {
                    take(new Unknown(cause));
                }

                private void take(GatewayResponse answer) {
                    if (!loop.isCurrent()) {
                        answered.completeExceptionally(new AssertionError("response delivered outside the event loop"));
                    }
                    if (!answered.complete(answer)) {
                        throw new AssertionError("duplicate response: " + answer);
                    }
                }
            });
            if (answered.isDone()) {
                throw new AssertionError("response delivered synchronously from submit");
            }
        });
        return answered;
    }
}
