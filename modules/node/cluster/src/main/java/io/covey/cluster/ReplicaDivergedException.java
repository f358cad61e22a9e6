package io.covey.cluster;

import com.hazelcast.spi.exception.SilentException;

/**
 * Thrown by a backup to withhold its confirmation. The sender sees only the missing confirmation, not the exception.
 */
public final class ReplicaDivergedException extends RuntimeException implements SilentException {
    private static final long serialVersionUID = 1;

    public ReplicaDivergedException(String message) {
        super(message, null, false, false);
    }
}
