package io.covey.config;

/**
 * Reports a configuration or usage error. The message is one line with the key or file, the value, and the allowed
 * values.
 */
public class ConfigurationException extends RuntimeException {
    /** @param message one complete line for the operator */
    public ConfigurationException(String message) {
        super(message, null, false, false);
    }
}
