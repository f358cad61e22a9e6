package io.covey.control;

import io.covey.bucket.model.FormatVersion;

/**
 * A node's {@link FormatVersion}, for the operator.
 *
 * @param version the version that the node writes
 * @param supported the newest version of the node's release
 * @param limit the newest version that the node's {@code cluster.format-version} allows
 * @param waitsFor why the version is below {@code supported}, or the empty string if it is not
 */
public record FormatStatus(int version, int supported, int limit, String waitsFor) {
    /** Returns the status of a node of this release. The reason is omitted if the version is the newest. */
    public static FormatStatus of(int version, int limit, String reason) {
        return new FormatStatus(version, FormatVersion.NEWEST, limit, version < FormatVersion.NEWEST ? reason : "");
    }
}
