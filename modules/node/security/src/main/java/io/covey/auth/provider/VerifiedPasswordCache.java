package io.covey.auth.provider;

import io.covey.auth.hash.SecretMac;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches which passwords matched which hashes. A reconnect then takes microseconds instead of 65 ms for bcrypt, which
 * matters in a reconnect storm. Entries are MACs of a password and its hash, so no password is stored and a changed
 * hash is verified again. Nodes with the same keys compute the same MACs and exchange new entries. Thread-safe.
 */
public final class VerifiedPasswordCache {
    /** The maximum number of new entries sent to other nodes per round. Further ones are not shared. */
    static final int TOLD_MAX = 4_096;

    private static final int MAC_BYTES = 2 * Long.BYTES;

    /** The memory used by one entry. The cache uses at most 1/32 of the heap. */
    private static final int ENTRY_BYTES = 80;

    private static final int HEAP_SHARE = 32;

    private static final long ENTRIES_MAX = Runtime.getRuntime().maxMemory() / HEAP_SHARE / ENTRY_BYTES;

    private volatile List<SecretMac> macs;
    private final boolean isShared;
    private final long youngMax;
    private final BlockingQueue<Entry> unreported = new ArrayBlockingQueue<>(TOLD_MAX);

    /** The generation of recently used entries. When it is full, it replaces the old generation, which is evicted. */
    private volatile Set<Entry> young = ConcurrentHashMap.newKeySet();

    private volatile Set<Entry> old = Set.of();

    /** The first half of a MAC. */
    private record Entry(long first, long second) {}

    /** Creates a cache that is local to this node. */
    public VerifiedPasswordCache() {
        this(List.of(), ENTRIES_MAX);
    }

    private VerifiedPasswordCache(List<byte[]> keys, long entriesMax) {
        macs = keys.isEmpty()
                ? List.of(new SecretMac())
                : keys.stream().map(SecretMac::new).toList();
        isShared = !keys.isEmpty();
        youngMax = Math.max(1, entriesMax / 2);
    }

    /**
     * Creates a cache that the nodes of a cluster share.
     *
     * @param keys the current MAC key, then the previous one during a secret rotation. Without keys, the cache is local
     */
    public static VerifiedPasswordCache of(List<byte[]> keys) {
        return of(keys, ENTRIES_MAX);
    }

    static VerifiedPasswordCache of(List<byte[]> keys, long entriesMax) {
        return new VerifiedPasswordCache(keys, entriesMax);
    }

    /** Replaces the keys of a shared cache, during a rotation of the cluster secret. See {@link #of(List)}. */
    public void useKeys(List<byte[]> keys) {
        macs = keys.stream().map(SecretMac::new).toList();
    }

    /** Returns whether other nodes can use this cache's entries. */
    public boolean areShared() {
        return isShared;
    }

    /** Returns whether this password is cached as matching this hash. */
    public boolean isKnown(byte[] password, String hash) {
        List<SecretMac> current = macs;
        if (isCached(entry(current.get(0), password, hash))) {
            return true;
        }
        boolean byFormerKey = current.size() > 1 && isCached(entry(current.get(1), password, hash));
        if (byFormerKey) {
            add(password, hash); // nodes that join later do not have the previous key
        }
        return byFormerKey;
    }

    /** Caches a password that matched this hash. */
    public void add(byte[] password, String hash) {
        for (SecretMac mac : macs) {
            Entry entry = entry(mac, password, hash);
            cache(entry);
            if (isShared) {
                unreported.offer(entry);
            }
        }
    }

    private static Entry entry(SecretMac mac, byte[] password, String hash) {
        ByteBuffer made = ByteBuffer.wrap(mac.of(password, hash));
        return new Entry(made.getLong(), made.getLong());
    }

    private boolean isCached(Entry entry) {
        if (young.contains(entry)) {
            return true;
        }
        boolean isOld = old.contains(entry);
        if (isOld) {
            cache(entry);
        }
        return isOld;
    }

    private void cache(Entry entry) {
        Set<Entry> into = young;
        into.add(entry);
        if (into.size() >= youngMax) {
            makeOld(into);
        }
    }

    private synchronized void makeOld(Set<Entry> full) {
        if (young == full) { // otherwise another thread has rotated it
            old = full;
            young = ConcurrentHashMap.newKeySet();
        }
    }

    /** Removes and returns the entries added since the last call, for the other nodes. Empty if there are none. */
    public byte[] takeNewEntries() {
        List<Entry> newEntries = new ArrayList<>();
        unreported.drainTo(newEntries);
        return written(newEntries);
    }

    /** Returns the whole cache in message-sized chunks, for a joining node. */
    public List<byte[]> all() {
        List<Entry> entries = new ArrayList<>(old);
        entries.addAll(young);
        List<byte[]> parts = new ArrayList<>();
        for (int from = 0; from < entries.size(); from += TOLD_MAX) {
            parts.add(written(entries.subList(from, Math.min(from + TOLD_MAX, entries.size()))));
        }
        return parts;
    }

    private static byte[] written(List<Entry> entries) {
        ByteBuffer out = ByteBuffer.allocate(entries.size() * MAC_BYTES);
        entries.forEach(entry -> out.putLong(entry.first).putLong(entry.second));
        return out.array();
    }

    /** Adds entries from another node. */
    public void learn(byte[] logged) {
        ByteBuffer in = ByteBuffer.wrap(logged);
        while (in.remaining() >= MAC_BYTES) {
            cache(new Entry(in.getLong(), in.getLong()));
        }
    }
}
