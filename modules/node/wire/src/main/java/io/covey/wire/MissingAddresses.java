package io.covey.wire;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries the listener addresses that the machine does not have yet, as before a modem or a VPN is up. The other
 * listeners serve meanwhile. Thread-safe.
 */
final class MissingAddresses {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.wire.MqttListeners");
    private static final long RETRY_MILLIS = 1_000;

    private final Vertx vertx;

    /** Why each address is not bound, by {@code listener=host:port}. */
    private final Map<String, String> reasons = new ConcurrentSkipListMap<>();

    private Future<?> attempts = Future.succeededFuture();
    private boolean stopped;

    MissingAddresses(Vertx vertx) {
        this.vertx = vertx;
    }

    /** Records a failed attempt, and repeats it until it succeeds. */
    void retry(ListenerFailure failure, Supplier<Future<Void>> bind) {
        String reason = String.valueOf(failure.getMessage());
        if (!reason.equals(reasons.put(key(failure), reason))) {
            LOG.warn("{}; retrying every second; check the host setting if the address does not appear", reason);
        }
        vertx.setTimer(RETRY_MILLIS, timer -> attempt(failure, bind));
    }

    private synchronized void attempt(ListenerFailure before, Supplier<Future<Void>> bind) {
        if (stopped || !reasons.containsKey(key(before))) {
            return;
        }
        Future<Void> attempt = bind.get()
                .onSuccess(bound -> {
                    reasons.remove(key(before));
                    LOG.info("listener open; name={} address={}", before.listener(), before.address());
                })
                .onFailure(failure -> retry(failure instanceof ListenerFailure now ? now : before, bind));
        attempts = attempts.isComplete() ? attempt : Future.join(attempts, attempt);
    }

    private static String key(ListenerFailure failure) {
        return failure.listener() + "=" + failure.address();
    }

    /** Returns the reasons by {@code listener=host:port}. */
    Map<String, String> reasons() {
        return reasons;
    }

    /** Stops retrying the addresses of one listener; the result completes when no attempt is running. */
    synchronized Future<?> forget(String listener) {
        return attempts.transform(done -> {
            reasons.keySet().removeIf(key -> key.startsWith(listener + "="));
            return Future.succeededFuture();
        });
    }

    /** Stops retrying; the result completes when no attempt is running. */
    synchronized Future<?> stop() {
        stopped = true;
        return attempts;
    }
}
