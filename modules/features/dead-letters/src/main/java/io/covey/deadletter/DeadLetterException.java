package io.covey.deadletter;

/** An operation on dead letters could not be completed now. The message is meant for the operator. */
public final class DeadLetterException extends RuntimeException {
    DeadLetterException(String message) {
        super(message, null, false, false);
    }
}
