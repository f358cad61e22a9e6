package io.covey.broker.publish;

import io.covey.protocol.ReasonCode;

/**
 * Why {@link Admission} rejects a message. The rejection is permanent unless it {@link #isRetryable}.
 *
 * @param reason a reason code that PUBACK allows
 * @param detail a sentence for the operator, and the Reason String for the publisher
 * @param disconnectsV3 whether an MQTT 3 publisher is disconnected; otherwise its message is acknowledged
 * @param kept whether an acknowledged message becomes a dead letter; otherwise it is dropped
 */
public record Violation(ReasonCode reason, String detail, boolean disconnectsV3, boolean kept) {
    /** Replaces the violation of a message whose dead letter is stored. */
    static final Violation STORED = new Violation(ReasonCode.PAYLOAD_FORMAT_INVALID, "it is a dead letter", false);

    /** The ACL denies the message, which becomes a dead letter of its user. */
    static final Violation DENIED = new Violation(ReasonCode.NOT_AUTHORIZED, "the ACL denies the topic", false, true);

    /** Replaces {@link #DENIED} once the dead letter is stored, or the message is reported as dropped. */
    static final Violation DENIAL_SETTLED = new Violation(ReasonCode.NOT_AUTHORIZED, "the denial is recorded", false);

    public Violation(ReasonCode reason, String detail, boolean disconnectsV3) {
        this(reason, detail, disconnectsV3, false);
    }

    public Violation(ReasonCode reason, String detail) {
        this(reason, detail, true);
    }

    /** Reports a fault of the broker with 0x97, which bridges retry without a limit, unlike 0x80 and 0x83. */
    public static Violation retryable(String detail) {
        return new Violation(ReasonCode.QUOTA_EXCEEDED, detail);
    }

    /** Returns whether the publisher gets a positive acknowledgement, with nothing left to report. */
    boolean isSettled() {
        return equals(STORED) || equals(DENIAL_SETTLED);
    }

    /** Returns whether the message may be valid, so that its publisher must keep it. */
    public boolean isRetryable() {
        return reason == ReasonCode.QUOTA_EXCEEDED;
    }
}
