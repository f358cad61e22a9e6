package io.covey.management.access;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Random codes that stand for a caller until they expire: sign-in links or dashboard sessions. Kept only in memory. */
final class ExpiringCodes {
    /** A caller's further code replaces its oldest, so that one caller neither fills the heap nor evicts others. */
    static final int PER_CALLER_MAX = 64;

    private static final int RANDOM_BYTES = 32;

    private final SecureRandom random = new SecureRandom();
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final Duration lifetime;
    private final LongSupplier nanos;

    private record Entry(Caller caller, long createdNanos) {}

    ExpiringCodes(Duration lifetime, LongSupplier nanos) {
        this.lifetime = lifetime;
        this.nanos = nanos;
    }

    String create(Caller caller) {
        entries.values().removeIf(this::hasExpired);
        List<String> own = entries.entrySet().stream()
                .filter(each -> isSame(each.getValue().caller(), caller))
                .map(Map.Entry::getKey)
                .toList();
        if (own.size() >= PER_CALLER_MAX) {
            entries.remove(own.get(0));
        }
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        String code = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        entries.put(code, new Entry(caller, nanos.getAsLong()));
        return code;
    }

    /** Returns the caller of a code, or null if the code is unknown or has expired. */
    @Nullable
    Caller find(String code) {
        Entry entry = entries.get(code);
        return entry == null || hasExpired(entry) ? null : entry.caller();
    }

    /** Like {@link #find}, but also invalidates the code. */
    @Nullable
    Caller take(String code) {
        Caller caller = find(code);
        entries.remove(code);
        return caller;
    }

    private static boolean isSame(Caller one, Caller other) {
        return one.user().equals(other.user()) && one.grant().equals(other.grant());
    }

    private boolean hasExpired(Entry entry) {
        return nanos.getAsLong() - entry.createdNanos() >= lifetime.toNanos();
    }
}
