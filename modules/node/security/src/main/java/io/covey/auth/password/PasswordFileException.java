package io.covey.auth.password;

import io.covey.config.UnusableFileException;

/**
 * Thrown when a password file cannot be read or has an invalid line. The message is one line for the operator and
 * contains no hash.
 */
public final class PasswordFileException extends UnusableFileException {
    /** @param message one complete line for the operator */
    PasswordFileException(String message) {
        super(message);
    }
}
