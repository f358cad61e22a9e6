package io.covey.broker.publish;

import io.covey.protocol.ReasonCode;

/**
 * Why {@link Admission} rejects a message. The rejection is permanent unless it {@link #isRetryable}.
 *
 * @param reason a reason code that PUBACK allows
 * @param detail a sentence for the operator, and the Reason String for the publisher
 * @param disconnectsV3 whether an MQTT 3 publisher is disconnected; otherwise its message is acknowledged and dropped
 */
public record Violation(ReasonCode reason, String detail, boolean disconnectsV3) {
    public Violation(ReasonCode reason, String detail) {
        this(reason, detail, true);
    }

    /** Reports a fault of the broker with 0x97, which bridges retry without a limit, unlike 0x80 and 0x83. */
    public static Violation retryable(String detail) {
        return new Violation(ReasonCode.QUOTA_EXCEEDED, detail);
    }

    /** Returns whether the message may be valid, so that its publisher must keep it. */
    public boolean isRetryable() {
        return reason == ReasonCode.QUOTA_EXCEEDED;
    }
}
