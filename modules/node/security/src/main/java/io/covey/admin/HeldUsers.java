package io.covey.admin;

import io.covey.protocol.Message;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Caches the spread users that this node's clients use, and which of their names have no such user. An entry lasts as
 * long as a connection or a will references it, so the cache needs no limit of its own. Thread-safe.
 *
 * <p>An entry is registered before it is read. A concurrent change is therefore either seen by that read, or its notice
 * finds the entry.
 */
final class HeldUsers {
    /** The broker refuses a client after ten seconds without a result, and could not name the cause. */
    private static final long READ_MILLIS_MAX = 9_000;

    private static final int STRIPES = 256;

    private final List<Map<String, WeakReference<Held>>> stripes = new ArrayList<>();
    private final SpreadUsers spread;
    private final Predicate<String> mayBeSpread;
    private final Runnable onChange;
    /** The entries that may have changed, and are not read again yet. */
    private final Set<Held> unconfirmed = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** One user name. */
    final class Held {
        /** The weak key of the entry, which nothing else references. */
        private final String name;

        private volatile @Nullable Message record;
        private volatile long applied;
        private long requested;
        private @Nullable CompletableFuture<Held> latest;

        private Held(String name) {
            this.name = new String(name);
        }

        /** Returns the user's record, or null if there is no such user. */
        @Nullable
        Message record() {
            return record;
        }

        private synchronized boolean hasFailed() {
            return latest != null && latest.isCompletedExceptionally();
        }

        private synchronized CompletableFuture<Held> current() {
            if (latest == null || hasFailed()) {
                read();
            }
            return Objects.requireNonNull(latest);
        }

        private synchronized void read() {
            long number = ++requested;
            if (number > 1) {
                unconfirmed.add(this);
            }
            latest = mayBeSpread.test(name)
                    ? spread.read(name)
                            .thenApply(found -> apply(number, found.orElse(null)))
                            .orTimeout(READ_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    : CompletableFuture.completedFuture(apply(number, null));
        }

        private synchronized Held apply(long number, @Nullable Message found) {
            if (number > applied) {
                Message before = record;
                boolean hasChanged = applied > 0
                        && !Arrays.equals(
                                before == null ? null : before.payload(), found == null ? null : found.payload());
                record = found;
                applied = number;
                if (hasChanged) {
                    onChange.run();
                }
                if (number > 1 && number == requested) {
                    unconfirmed.remove(this);
                }
            }
            return this;
        }
    }

    /** Creates an empty cache, which calls {@code onChange} on any thread after an entry has changed. */
    HeldUsers(SpreadUsers spread, Predicate<String> mayBeSpread, Runnable onChange) {
        this.spread = spread;
        this.mayBeSpread = mayBeSpread;
        this.onChange = onChange;
        for (int i = 0; i < STRIPES; i++) {
            stripes.add(Collections.synchronizedMap(new WeakHashMap<>()));
        }
    }

    /** Returns the 16 bits by which a notice names a user. They are stored, so they must not change. */
    static char slotOf(String name) {
        return (char) ((name.hashCode() * 0x9E3779B9) >>> Character.SIZE);
    }

    /** Reads a user unless it is cached. It stays cached while the result is referenced. */
    CompletableFuture<Held> hold(String name) {
        Map<String, WeakReference<Held>> stripe = stripes.get(slotOf(name) % STRIPES);
        Held held;
        synchronized (stripe) {
            held = entry(name);
            if (held == null) {
                held = new Held(name);
                stripe.remove(name); // or the map would keep the key of a collected entry
                stripe.put(held.name, new WeakReference<>(held));
            }
        }
        return held.current();
    }

    private @Nullable Held entry(String name) {
        WeakReference<Held> reference = stripes.get(slotOf(name) % STRIPES).get(name);
        return reference == null ? null : reference.get();
    }

    /** Returns the entry of a user that has been read, or null. */
    @Nullable
    Held get(String name) {
        Held held = entry(name);
        return held != null && held.applied > 0 ? held : null;
    }

    /** Starts reading the entries in these slots again, and those whose last read has failed. */
    void refresh(BitSet slots) {
        new ArrayList<>(unconfirmed).stream().filter(Held::hasFailed).forEach(Held::read);
        slots.stream()
                .map(slot -> slot % STRIPES)
                .distinct()
                .mapToObj(stripes::get)
                .flatMap(stripe -> new ArrayList<>(stripe.values()).stream())
                .map(WeakReference::get)
                .filter(held -> held != null && slots.get(slotOf(held.name)))
                .forEach(Held::read);
    }

    boolean isRefreshed() {
        return unconfirmed.isEmpty();
    }

    /** Returns when the reads of all refreshes so far have succeeded. Fails if one of them does. */
    CompletableFuture<Void> refreshed() {
        return CompletableFuture.allOf(
                new ArrayList<>(unconfirmed).stream().map(Held::current).toArray(CompletableFuture<?>[]::new));
    }
}
