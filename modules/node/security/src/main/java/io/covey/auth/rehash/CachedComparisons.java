package io.covey.auth.rehash;

import io.covey.auth.hash.PasswordHash;
import io.covey.auth.provider.VerifiedPasswordCache;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the results of slow password comparisons in the cache that authentication uses. After a rehash, clients
 * therefore reconnect and imports find unchanged passwords as fast as before. Thread-safe.
 */
public final class CachedComparisons {
    /** No hash starts with this, so authentication never finds the entry of a wrong password. */
    private static final String MISMATCH = "mismatch:";

    private final VerifiedPasswordCache cache;
    private final AtomicLong slowComparisons = new AtomicLong();

    public CachedComparisons(VerifiedPasswordCache cache) {
        this.cache = cache;
    }

    /** Hashes a password at full strength. */
    String hash(byte[] password) {
        String hash = PasswordHash.of(password, PasswordHash.COST);
        cache.add(password, hash);
        return hash;
    }

    boolean isKnown(byte[] password, String hash) {
        return cache.isKnown(password, hash);
    }

    /** Verifies an imported password against a stored hash. */
    public boolean matches(byte[] password, String hash) {
        if (PasswordHash.isWeak(hash)) {
            return PasswordHash.matches(password, hash);
        }
        if (cache.isKnown(password, hash)) {
            return true;
        }
        if (cache.isKnown(password, MISMATCH + hash)) {
            return false;
        }
        boolean matches = PasswordHash.matches(password, hash);
        cache.add(password, matches ? hash : MISMATCH + hash);
        slowComparisons.incrementAndGet();
        return matches;
    }

    /** Returns how many results {@link #matches} has computed and cached. */
    public long slowComparisons() {
        return slowComparisons.get();
    }
}
