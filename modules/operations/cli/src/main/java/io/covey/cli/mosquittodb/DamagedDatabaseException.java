package io.covey.cli.mosquittodb;

/** Reports that a file is not an intact mosquitto.db of a supported version. */
final class DamagedDatabaseException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DamagedDatabaseException(String message) {
        super(message);
    }
}
