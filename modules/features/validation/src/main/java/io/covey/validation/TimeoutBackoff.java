package io.covey.validation;

import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import io.covey.validation.ValidationFailure.Reason;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Spaces out the attempts to validate messages on which a plugin's function has timed out. Bridges, sinks and MQTT 3
 * clients resend such a message forever, which would keep the function suspended for all publishers. Thread-safe.
 */
final class TimeoutBackoff {
    /** Longer than the 30 s within which a second timeout suspends a function. */
    static final long BACKOFF_TICKS = 40_000 / Validations.POLL_MILLIS;

    /** A message's backoff doubles up to this, so that one that always times out leaves attempts to the others. */
    static final long BACKOFF_TICKS_MAX = 8 * BACKOFF_TICKS;

    /** Stays small, because entries expire, and each one has cost an event loop a whole timeout. */
    private final Map<MessageKey, Backoff> backoffs = new ConcurrentHashMap<>();

    private final AtomicLong ticks = new AtomicLong();

    /** Allows one retry at a time, since timeouts on two event loops would also suspend the function. */
    private final AtomicBoolean retrying = new AtomicBoolean();

    private volatile long lastTimeoutTick;

    private record Backoff(long lengthTicks, long dueTick) {}

    /** A checksum collision only delays another message of the same client and topic. */
    private record MessageKey(String clientId, String topic, long payloadChecksum) {
        static MessageKey of(RuleInput input) {
            CRC32C checksum = new CRC32C();
            checksum.update(input.message().payload());
            return new MessageKey(input.clientId(), input.message().topic(), checksum.getValue());
        }
    }

    /** Validates a message, unless its next attempt is not due. Returns why it is rejected, or null. */
    @Nullable
    ValidationFailure check(Validation validation, RuleInput input) {
        Backoff backoff = backoffs.isEmpty() ? null : backoffs.get(MessageKey.of(input));
        if (backoff == null) {
            return attempt(validation, input, BACKOFF_TICKS);
        }
        if (ticks.get() < backoff.dueTick || !retrying.compareAndSet(false, true)) {
            return notDue();
        }
        try {
            return ticks.get() < lastTimeoutTick + BACKOFF_TICKS ? notDue() : retry(validation, input, backoff);
        } finally {
            retrying.set(false);
        }
    }

    private @Nullable ValidationFailure retry(Validation validation, RuleInput input, Backoff backoff) {
        ValidationFailure failure = attempt(validation, input, Math.min(BACKOFF_TICKS_MAX, 2 * backoff.lengthTicks));
        if (failure == null || !failure.reason().isRetryable()) {
            backoffs.remove(MessageKey.of(input));
        }
        return failure;
    }

    private @Nullable ValidationFailure attempt(Validation validation, RuleInput input, long nextBackoffTicks) {
        ValidationFailure failure = validation.check(input);
        if (failure != null && failure.getCause() instanceof RuleException cause && cause.isTimeout()) {
            long now = ticks.get();
            lastTimeoutTick = now;
            backoffs.put(MessageKey.of(input), new Backoff(nextBackoffTicks, now + nextBackoffTicks));
        }
        return failure;
    }

    private static ValidationFailure notDue() {
        return new ValidationFailure(
                Reason.TIMEOUT_BACKOFF, "a plugin's function is unavailable: it has timed out on this message");
    }

    /** Advances the time by {@link Validations#POLL_MILLIS}. An overdue entry expires, so that no message starves. */
    void tick() {
        long now = ticks.incrementAndGet();
        backoffs.values().removeIf(backoff -> now - backoff.dueTick >= BACKOFF_TICKS_MAX);
    }
}
