package io.covey.storage;

import java.io.IOException;

/** Thrown when a file fails its format or checksum validation. */
public final class CorruptFileException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptFileException(String message) {
        super(message);
    }
}
