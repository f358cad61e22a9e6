package io.covey.cli.rest;

import io.covey.config.ConfigurationException;

/** Reports a request that has received no response of the REST API. */
public final class NoResponseException extends ConfigurationException {
    private final boolean connectionLost;

    NoResponseException(String message, boolean connectionLost) {
        super(message);
        this.connectionLost = connectionLost;
    }

    /** Returns whether an established connection has failed, so that the node may have started the request. */
    public boolean isConnectionLost() {
        return connectionLost;
    }
}
