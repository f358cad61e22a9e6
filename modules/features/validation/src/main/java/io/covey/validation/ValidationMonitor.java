package io.covey.validation;

import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.redaction.RedactedException;
import io.covey.rules.expression.RuleInput;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the results of one validation, and logs its failures with a rate limit. Thread-safe. */
final class ValidationMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ValidationMonitor.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    final Validation validation;
    final TimeoutBackoff backoff = new TimeoutBackoff();
    final RecentFailures recent;
    private final Meters meters;
    private final LongAdder checks;
    private final AtomicLong unlogged = new AtomicLong();
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    ValidationMonitor(Validation validation, Meters meters, RecentFailures recent) {
        this.recent = recent;
        this.validation = validation;
        this.meters = meters;
        this.checks = meters.counter(Metric.VALIDATION_CHECKS, validation.name);
    }

    /**
     * Validates a message and records the result. Returns why it is invalid, or null.
     *
     * @param publisher who must correct an invalid message
     */
    @Nullable
    ValidationFailure check(RuleInput input, String publisher) {
        checks.increment();
        ValidationFailure failure = backoff.check(validation, input);
        if (failure != null) {
            meters.counter(
                            Metric.VALIDATION_FAILURES,
                            validation.name,
                            validation.mode,
                            failure.reason().label())
                    .increment();
            recent.add(publisher, input.message(), failure, validation.isEnforced());
            log(input, failure);
        }
        return failure;
    }

    Validations.Status status() {
        Map<String, Long> failed = new TreeMap<>();
        for (ValidationFailure.Reason reason : ValidationFailure.Reason.values()) {
            long count = (long) meters.sum(
                    Metric.VALIDATION_FAILURES,
                    labels -> labels.get(0).equals(validation.name)
                            && labels.get(2).equals(reason.label()));
            if (count > 0) {
                failed.put(reason.label(), count);
            }
        }
        return new Validations.Status(
                validation.name,
                validation.topicFilters,
                validation.mode,
                checks.sum(),
                failed,
                validation.warnings(),
                validation.reloadError(),
                recent.newestFirst());
    }

    private void log(RuleInput input, ValidationFailure failure) {
        unlogged.incrementAndGet();
        long now = System.nanoTime();
        long next = nextLogNanos.get();
        if (now - next >= 0 && nextLogNanos.compareAndSet(next, now + LOG_INTERVAL_NANOS)) {
            LOG.warn(
                    "validation {} a message; validation={} count={} clientId={} topic={} reason={}; see the error with: covey validations",
                    validation.isEnforced() ? "rejected" : "would reject",
                    validation.name,
                    unlogged.getAndSet(0),
                    ValidationFailure.printable(input.clientId()),
                    ValidationFailure.printable(input.message().topic()),
                    failure.reason().label(),
                    RedactedException.withoutMessages(failure.getCause()));
        }
    }
}
