package io.covey.sink;

/** An operation on dead letters could not be completed now. The message is meant for the operator. */
public final class SinkException extends RuntimeException {
    SinkException(String message) {
        super(message, null, false, false);
    }
}
