package io.covey.server.reload;

import io.covey.config.ConfigurationException;

/** Reports an invalid user or certificate file, or a listener that did not open. All other settings were applied. */
final class PartialReloadException extends ConfigurationException {
    PartialReloadException(String message) {
        super(message);
    }
}
