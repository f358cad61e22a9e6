package io.covey.pluginhost;

import io.covey.observability.Metric;
import io.covey.redaction.RedactedException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the failures of one part of a plugin, and logs one of each reason every ten seconds. Thread-safe. */
final class FailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PluginRuntime runtime;
    private final String kind;
    private final String subject;
    private final Map<String, Long> loggedNanos = new HashMap<>();

    /**
     * @param kind the value of the metric label
     * @param name the name of the sink or function, or the empty string
     */
    FailureLog(PluginRuntime runtime, String kind, String name) {
        this.runtime = runtime;
        this.kind = kind;
        this.subject = "plugin=" + runtime.name + (name.isEmpty() ? " kind=" + kind : " " + kind + "=" + name);
        for (CallFailure.Reason reason : CallFailure.Reason.values()) {
            counter(reason); // Prometheus cannot see the increase of a new series
        }
    }

    private LongAdder counter(CallFailure.Reason reason) {
        return runtime.meters.counter(Metric.PLUGIN_FAILURES, runtime.name, kind, reason.label());
    }

    void report(CallFailure failure) {
        counter(failure.reason).increment();
        if (isDue(failure.reason.label())) {
            Throwable cause = failure.isMissingClass() ? null : failure.getCause();
            // What a function or a sink throws often quotes the payload. `covey sinks` shows the text.
            boolean mayQuote = (kind.equals("function") || kind.equals("sink"))
                    && cause != null
                    && failure.reason == CallFailure.Reason.ERROR;
            LOG.warn(
                    "a call of a plugin failed; {} reason={}",
                    subject,
                    mayQuote
                            ? "threw "
                                    + Objects.requireNonNull(cause).getClass().getName()
                            : failure.getMessage(),
                    mayQuote
                            ? RedactedException.withoutMessages(cause)
                            : RedactedException.masked(cause, runtime.secrets));
        }
    }

    void slow(long nanos) {
        if (isDue("slow")) {
            LOG.warn(
                    "a slow function delays the clients of its event loop; {} micros={}; move the work to a sink",
                    subject,
                    TimeUnit.NANOSECONDS.toMicros(nanos));
        }
    }

    private synchronized boolean isDue(String topic) {
        long now = System.nanoTime();
        Long last = loggedNanos.get(topic);
        boolean due = last == null || now - last >= INTERVAL_NANOS;
        if (due) {
            loggedNanos.put(topic, now);
        }
        return due;
    }
}
