package io.covey.broker.publish;

import io.covey.protocol.ReasonCode;

/**
 * Why {@link Admission} rejects a message permanently.
 *
 * @param reason a reason code that PUBACK allows
 * @param detail a sentence for the operator, and the Reason String for the publisher
 * @param disconnectsV3 whether an MQTT 3 publisher is disconnected; otherwise its message is acknowledged and dropped
 */
public record Violation(ReasonCode reason, String detail, boolean disconnectsV3) {
    public Violation(ReasonCode reason, String detail) {
        this(reason, detail, true);
    }
}
