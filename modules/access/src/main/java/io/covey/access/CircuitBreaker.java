package io.covey.access;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps clients from waiting for a service that does not answer. After some failures in a row, one client a second is let through to try again, and the others
 * are refused at once. Any thread may use it.
 */
public final class CircuitBreaker {
    /** How many failures in a row it takes. */
    static final int FAILURES_MAX = 5;

    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(CircuitBreaker.class);

    private final String setting;
    private int failures;
    private long triedNanos;
    private String lastFailure = "";

    /** @param setting the configuration key of the service, for the log */
    public CircuitBreaker(String setting) {
        this.setting = setting;
    }

    /** Whether the last attempts have all failed. */
    public synchronized boolean isOpen() {
        return failures == FAILURES_MAX;
    }

    /** Whether to ask the service for the next client. */
    public synchronized boolean mayAsk(long nowNanos) {
        if (failures < FAILURES_MAX) {
            return true;
        }
        if (nowNanos - triedNanos < PAUSE_NANOS) {
            return false;
        }
        triedNanos = nowNanos;
        return true;
    }

    /** Records a response, which closes the breaker. */
    public synchronized void succeeded() {
        if (isOpen()) {
            LOG.info("circuit breaker closed, the service responds again; setting={}", setting);
        }
        failures = 0;
    }

    /** Records a failure. The reason is logged, so it must not contain credentials. */
    public synchronized void failed(String reason, long nowNanos) {
        if (failures == FAILURES_MAX - 1) {
            LOG.warn(
                    "circuit breaker opened, refusing clients and retrying once a second; setting={} reason={}",
                    setting,
                    reason);
        }
        failures = Math.min(failures + 1, FAILURES_MAX);
        triedNanos = nowNanos;
        lastFailure = reason;
    }

    /** Describes why clients are refused while the breaker is open. */
    public synchronized String reason() {
        return "circuit breaker open; last error: " + lastFailure;
    }
}
