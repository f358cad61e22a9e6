package io.covey.cluster;

/**
 * This member's disk has data that the cluster does not have, is a clone of the disk of another member, or has misled it
 * about the backup count.
 */
public final class ForeignDirectoryException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public ForeignDirectoryException(String message) {
        super(message);
    }
}
