package io.covey.bucket.seen;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the records of clients without a session by client id, and finds the oldest. An object per record would take more heap
 * than the record, so they are stored in blocks, where each client id omits the prefix that it shares with the previous
 * one. Snapshots keep the blocks, so that they are equal on all replicas.
 */
public final class RecordBlocks {
    private static final int RECORDS_MAX = 32;
    /** The heap size of a block without its records, including its entries in both indexes. */
    private static final int BLOCK_BYTES = 176;

    private static final int RECORD_CAPACITY = 64;

    /** A client id with its record. */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    public record Entry(String clientId, byte[] packed) {}

    private final class Block {
        private final String firstId;
        private final long oldestMillis;
        private final byte[] bytes;

        Block(List<Entry> entries) {
            ByteWriter out = new ByteWriter(RECORD_CAPACITY * entries.size());
            String previous = "";
            long oldest = Long.MAX_VALUE;
            for (Entry entry : entries) {
                int shared = sharedPrefix(previous, entry.clientId);
                out.varInt(shared).string(entry.clientId.substring(shared)).blob(entry.packed);
                previous = entry.clientId;
                oldest = Math.min(oldest, timeOf.applyAsLong(entry.packed));
            }
            this.firstId = entries.getFirst().clientId;
            this.oldestMillis = oldest;
            this.bytes = out.toByteArray();
        }

        long size() {
            return BLOCK_BYTES + firstId.length() + (long) bytes.length;
        }
    }

    private final NavigableMap<String, Block> byFirstId = new TreeMap<>();
    private final NavigableSet<Block> byAge = new TreeSet<>(
            Comparator.<Block>comparingLong(block -> block.oldestMillis).thenComparing(block -> block.firstId));
    private final ToLongFunction<byte[]> timeOf;
    private long bytes;

    /** @param timeOf reads the time of the disconnect from a record */
    public RecordBlocks(ToLongFunction<byte[]> timeOf) {
        this.timeOf = timeOf;
    }

    private static int sharedPrefix(String left, String right) {
        int max = Math.min(left.length(), right.length());
        int shared = 0;
        // The rest of the id is written as UTF-8, so it must not start inside a surrogate pair.
        while (shared < max
                && left.charAt(shared) == right.charAt(shared)
                && !Character.isSurrogate(left.charAt(shared))) {
            shared++;
        }
        return shared;
    }

    private static List<Entry> decode(byte[] block) {
        List<Entry> entries = new ArrayList<>(RECORDS_MAX + 1);
        ByteReader in = new ByteReader(block);
        String clientId = "";
        while (in.remaining() > 0) {
            clientId = clientId.substring(0, in.varInt()).concat(in.string());
            entries.add(new Entry(clientId, in.blob()));
        }
        return entries;
    }

    public boolean isEmpty() {
        return byFirstId.isEmpty();
    }

    /** Returns the estimated heap size. Snapshots record the total, so the formula must not change. */
    public long bytes() {
        return bytes;
    }

    /** Adds the record of a client id that has none. */
    public void add(Entry entry) {
        Map.Entry<String, Block> floor = byFirstId.floorEntry(entry.clientId);
        Map.Entry<String, Block> nearest = floor == null ? byFirstId.firstEntry() : floor;
        List<Entry> entries = nearest == null ? new ArrayList<>() : take(nearest.getValue());
        entries.add(-indexOf(entries, entry.clientId) - 1, entry);
        store(entries);
    }

    /** Returns the record of a client id, or null. */
    public byte @Nullable [] find(String clientId) {
        Map.Entry<String, Block> floor = byFirstId.floorEntry(clientId);
        List<Entry> entries = floor == null ? List.of() : decode(floor.getValue().bytes);
        int index = indexOf(entries, clientId);
        return index < 0 ? null : entries.get(index).packed;
    }

    /** Removes and returns the record of a client id, or returns null. */
    public byte @Nullable [] remove(String clientId) {
        Map.Entry<String, Block> floor = byFirstId.floorEntry(clientId);
        if (floor == null) {
            return null;
        }
        List<Entry> entries = decode(floor.getValue().bytes);
        int index = indexOf(entries, clientId);
        if (index < 0) {
            return null;
        }
        unlink(floor.getValue());
        Entry removed = entries.remove(index);
        store(entries);
        return removed.packed;
    }

    /** Returns the time of the oldest disconnect. There must be a record. */
    long oldestMillis() {
        return byAge.first().oldestMillis;
    }

    /** Returns the record with the earliest time. There must be one. */
    public Entry oldest() {
        return Collections.min(
                decode(byAge.first().bytes), Comparator.comparingLong(entry -> timeOf.applyAsLong(entry.packed)));
    }

    /** Removes and returns the record of the oldest disconnect. There must be one. */
    byte[] removeOldest() {
        List<Entry> entries = take(byAge.first());
        Entry oldest = Collections.min(entries, Comparator.comparingLong(entry -> timeOf.applyAsLong(entry.packed)));
        entries.remove(indexOf(entries, oldest.clientId));
        store(entries);
        return oldest.packed;
    }

    private static int indexOf(List<Entry> entries, String clientId) {
        return Collections.binarySearch(
                entries, new Entry(clientId, new byte[0]), Comparator.comparing(Entry::clientId));
    }

    private List<Entry> take(Block block) {
        unlink(block);
        return decode(block.bytes);
    }

    private void unlink(Block block) {
        byFirstId.remove(block.firstId);
        byAge.remove(block);
        bytes -= block.size();
    }

    /** Stores the records of a block that was taken. Joins a few with the next block, and splits too many. */
    private void store(List<Entry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        Map.Entry<String, Block> next = byFirstId.higherEntry(entries.getLast().clientId);
        if (next != null && entries.size() < RECORDS_MAX / 2) {
            entries.addAll(take(next.getValue()));
        }
        int half = entries.size() > RECORDS_MAX ? entries.size() / 2 : 0;
        if (half > 0) {
            link(new Block(entries.subList(0, half)));
        }
        link(new Block(entries.subList(half, entries.size())));
    }

    private void link(Block block) {
        byFirstId.put(block.firstId, block);
        byAge.add(block);
        bytes += block.size();
    }

    /** Iterates the records from this client id on. Valid until a record is added or removed. */
    public Iterator<Entry> from(String clientId) {
        String first = Objects.requireNonNullElse(byFirstId.floorKey(clientId), clientId);
        return byFirstId.tailMap(first, true).values().stream()
                .flatMap(block -> decode(block.bytes).stream())
                .filter(entry -> entry.clientId.compareTo(clientId) >= 0)
                .iterator();
    }

    public void write(ByteWriter out) {
        out.varInt(byFirstId.size());
        byFirstId.values().forEach(block -> out.blob(block.bytes));
    }

    public void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            link(new Block(decode(in.blob())));
        }
    }
}
