package io.covey.bucket.model;

/**
 * Thrown when data was written by a newer release in a format that this release cannot read. The message names both
 * versions.
 */
public final class UnknownFormatException extends RuntimeException {
    public UnknownFormatException(String what, int found, int known) {
        super(what + " has format " + found + ", this release reads up to " + known);
    }
}
