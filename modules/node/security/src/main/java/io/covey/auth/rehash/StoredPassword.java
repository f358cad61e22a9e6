package io.covey.auth.rehash;

import org.jspecify.annotations.Nullable;

/**
 * The password in a stored user's record.
 *
 * @param version the cluster time at which the record was written
 * @param predecessor the weak hash of the same password that {@code hash} has replaced, or null
 */
public record StoredPassword(
        String hash, long version, @Nullable ReplacedHash predecessor) {}
