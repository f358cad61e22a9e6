package io.covey.broker.publish;

import io.covey.protocol.ReasonCode;

/**
 * Why {@link Admission} rejects a message permanently.
 *
 * @param reason a reason code that PUBACK allows
 * @param detail a sentence for the operator
 */
public record Violation(ReasonCode reason, String detail) {}
