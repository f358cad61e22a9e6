package io.covey.validation;

import io.covey.rules.RuleException;
import io.covey.rules.RuleInput;
import io.covey.validation.ValidationFailure.Reason;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Spaces out the attempts to validate a message on which a plugin's function keeps timing out. Bridges, sinks and MQTT 3
 * clients resend such a message forever, which would keep the function suspended for all publishers. Thread-safe.
 */
final class TimeoutBackoff {
    /** Longer than the 30 s within which a second timeout suspends a function. */
    static final long BACKOFF_TICKS = 60_000 / Validations.POLL_MILLIS;

    /** Also bounds the number of entries, because each one has cost an event loop a whole timeout. */
    static final long EXPIRY_TICKS = 5 * BACKOFF_TICKS;

    private final Map<MessageKey, Long> nextAttemptTicks = new ConcurrentHashMap<>();
    private final AtomicLong ticks = new AtomicLong();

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
        Long due = nextAttemptTicks.isEmpty() ? null : nextAttemptTicks.get(MessageKey.of(input));
        if (due != null && ticks.get() < due) {
            return new ValidationFailure(
                    Reason.TIMEOUT_BACKOFF, "a plugin's function is unavailable: it keeps timing out on this message");
        }
        ValidationFailure failure = validation.check(input);
        if (failure != null && failure.getCause() instanceof RuleException cause && cause.isTimeout()) {
            // One timeout may be due to load, so the first retry does not wait.
            nextAttemptTicks.put(MessageKey.of(input), ticks.get() + (due == null ? 0 : BACKOFF_TICKS));
        } else if (due != null && (failure == null || !failure.reason().isRetryable())) {
            nextAttemptTicks.remove(MessageKey.of(input));
        }
        return failure;
    }

    /** Advances the time by {@link Validations#POLL_MILLIS}. */
    void tick() {
        long now = ticks.incrementAndGet();
        nextAttemptTicks.values().removeIf(due -> now - due >= EXPIRY_TICKS);
    }
}
