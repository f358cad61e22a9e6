package io.covey.storage;

import io.covey.bucket.model.UnknownFormatException;

/** Thrown when a directory cannot be used. The message is one line for the operator. */
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a cause. The message names the file, the problem and the remedy. */
    public StorageException(String message) {
        super(message);
    }

    /** Creates an exception with a cause. The message names the file, the problem and the remedy. */
    public StorageException(String message, Throwable cause) {
        super(message, cause);
    }

    public static StorageException newerRelease(String directory, UnknownFormatException newer) {
        return new StorageException(
                "storage.directory: " + directory + ": " + newer.getMessage() + "; this data requires a newer release",
                newer);
    }
}
