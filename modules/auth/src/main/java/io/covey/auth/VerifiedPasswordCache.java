package io.covey.auth;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers which passwords matched which hashes. So a client that reconnects takes microseconds instead of 65 ms for bcrypt, which matters when a node fails and
 * thousands reconnect at once. It keeps no passwords but MACs, each of a password together with its hash: a changed password is compared again. Nodes with the
 * same keys make the same MACs, and tell each other those that are new. Any thread may use it.
 */
public final class VerifiedPasswordCache {
    /** How many MACs go to other nodes at a time. They do not hear of what comes beyond that before the next time. */
    static final int TOLD_MAX = 4_096;

    private static final int MAC_BYTES = 2 * Long.BYTES;

    /** What an entry takes in memory. All together take a 32nd of the heap at most. */
    private static final int ENTRY_BYTES = 80;

    private static final int HEAP_SHARE = 32;

    private static final long ENTRIES_MAX = Runtime.getRuntime().maxMemory() / HEAP_SHARE / ENTRY_BYTES;

    private final List<SecretMac> macs;
    private final boolean isShared;
    private final long youngMax;
    private final BlockingQueue<Entry> untold = new ArrayBlockingQueue<>(TOLD_MAX);

    /** What was used since the last time that this was full. Then it takes the place of the old ones, which are forgotten. */
    private volatile Set<Entry> young = ConcurrentHashMap.newKeySet();

    private volatile Set<Entry> old = Set.of();

    /** The first half of a MAC. */
    private record Entry(long first, long second) {}

    /** What only this node remembers. */
    VerifiedPasswordCache() {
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
     * What the nodes of a cluster remember together.
     *
     * @param keys what only they know: the present key, then a former one that some nodes still have alone. Without any, each node remembers for itself
     */
    public static VerifiedPasswordCache of(List<byte[]> keys) {
        return of(keys, ENTRIES_MAX);
    }

    static VerifiedPasswordCache of(List<byte[]> keys, long entriesMax) {
        return new VerifiedPasswordCache(keys, entriesMax);
    }

    /** Whether other nodes can use what this one remembers. */
    public boolean areShared() {
        return isShared;
    }

    /** Whether this password has matched this hash. */
    boolean isKnown(byte[] password, String hash) {
        if (isRemembered(entry(macs.get(0), password, hash))) {
            return true;
        }
        boolean byFormerKey = macs.size() > 1 && isRemembered(entry(macs.get(1), password, hash));
        if (byFormerKey) {
            add(password, hash); // nodes that come later do not have the former key
        }
        return byFormerKey;
    }

    /** Remembers a password that has matched this hash. */
    void add(byte[] password, String hash) {
        for (SecretMac mac : macs) {
            Entry entry = entry(mac, password, hash);
            remember(entry);
            if (isShared) {
                untold.offer(entry);
            }
        }
    }

    private static Entry entry(SecretMac mac, byte[] password, String hash) {
        ByteBuffer made = ByteBuffer.wrap(mac.of(password, hash));
        return new Entry(made.getLong(), made.getLong());
    }

    private boolean isRemembered(Entry entry) {
        if (young.contains(entry)) {
            return true;
        }
        boolean isOld = old.contains(entry);
        if (isOld) {
            remember(entry);
        }
        return isOld;
    }

    private void remember(Entry entry) {
        Set<Entry> into = young;
        into.add(entry);
        if (into.size() >= youngMax) {
            makeOld(into);
        }
    }

    private synchronized void makeOld(Set<Entry> full) {
        if (young == full) { // otherwise another thread has done it
            old = full;
            young = ConcurrentHashMap.newKeySet();
        }
    }

    /** What this node has compared since the last call, for the others; empty for nothing. */
    public byte[] takeNews() {
        List<Entry> news = new ArrayList<>();
        untold.drainTo(news);
        return written(news);
    }

    /** All that this node remembers, for one that comes, in parts of the size of news. */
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

    /** Takes what another node has told. */
    public void learn(byte[] told) {
        ByteBuffer in = ByteBuffer.wrap(told);
        while (in.remaining() >= MAC_BYTES) {
            remember(new Entry(in.getLong(), in.getLong()));
        }
    }
}
