package io.covey.config;

/** Thrown when a configured file is unreadable or invalid. The message is one line and contains no secret. */
public class UnusableFileException extends Exception {
    /** @param message one complete line for the operator */
    public UnusableFileException(String message) {
        super(message, null, false, false);
    }
}
