package io.covey.storage;

import java.io.IOException;

/** Thrown when a file fails its format or checksum validation. */
final class CorruptFileException extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptFileException(String message) {
        super(message);
    }
}
