package io.covey.bucket.owner;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.seen.RecordBlocks;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The owners of the client ids that have no session. They never expire, because an id may grant access to retained
 * messages. Clients that choose a random id for each connection would fill the memory, so beyond a limit, the user with the
 * most ids loses old ones. No other user can thus evict a device's id [ownership].
 */
public final class ReservedClientIds {
    /** The ids may take this fraction of the bucket's limit. */
    private static final int BUCKET_DIVISOR = 128;

    /** Ids are counted by a hash of their owner, because a counter for each user would take more than the ids. */
    private static final int COUNTERS = 1_024;

    /** A user keeps at least this many ids in a bucket. */
    private static final int USER_IDS_MIN = 16;

    /** A counter below this multiple of the average stands for many users with few ids each. */
    private static final int AVERAGE_FACTOR = 4;

    /** The most records that one eviction reads. */
    private static final int SCANNED_MAX = 1_024;

    private final MemoryAccount memoryAccount;
    private final RecordBlocks records = new RecordBlocks(packed -> new ByteReader(packed).varLong());
    /** Allocated with the first id. */
    private int[] counters = {};

    private int size;
    /** The client id at which the next eviction starts. */
    private String evictFrom = "";
    /** Only for metrics, so not included in snapshots. */
    private long evicted;

    private record Reservation(String clientId, long sinceMillis, String owner) {
        static Reservation of(String clientId, byte[] packed) {
            ByteReader in = new ByteReader(packed);
            return new Reservation(
                    clientId, in.varLong(), in.remaining() == 0 ? Namespace.local(clientId) : in.string());
        }

        static Reservation of(RecordBlocks.Entry entry) {
            return of(entry.clientId(), entry.packed());
        }

        /** Omits an owner that has the name of its device. */
        byte[] pack() {
            ByteWriter out = new ByteWriter(Long.BYTES + owner.length()).varLong(sinceMillis);
            return (owner.equals(Namespace.local(clientId)) ? out : out.string(owner)).toByteArray();
        }

        /** A session's owner has no tenant's prefix. */
        String scopedOwner() {
            return Namespace.tenantOf(clientId) + "/" + owner;
        }

        int counter() {
            return Math.floorMod(scopedOwner().hashCode(), COUNTERS);
        }
    }

    public ReservedClientIds(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Returns how many ids this replica has evicted. */
    public long evicted() {
        return evicted;
    }

    /** Returns the user for whom a client id is reserved, or null. */
    public @Nullable String ownerOf(String clientId) {
        byte[] packed = size == 0 ? null : records.find(clientId);
        return packed == null ? null : Reservation.of(clientId, packed).owner;
    }

    /** Iterates the client ids after this one, with their owners. Valid until an id is added or removed. */
    public Iterator<Map.Entry<String, String>> ownersAfter(String clientId) {
        Iterator<RecordBlocks.Entry> entries = records.from(clientId + '\0');
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(entries, 0), false)
                .map(entry -> Map.entry(entry.clientId(), Reservation.of(entry).owner))
                .iterator();
    }

    /** Reserves a client id that has no reservation. */
    public void add(String clientId, String owner, long nowMillis) {
        add(new Reservation(clientId, nowMillis, owner));
        evictExcess();
    }

    private void add(Reservation reservation) {
        long before = records.bytes();
        records.add(new RecordBlocks.Entry(reservation.clientId, reservation.pack()));
        memoryAccount.add(records.bytes() - before);
        count(reservation, 1);
    }

    private void count(Reservation reservation, int by) {
        counters = counters.length == 0 ? new int[COUNTERS] : counters;
        counters[reservation.counter()] += by;
        size += by;
    }

    /** Removes the reservation of a client id, and returns whether it had one. */
    public boolean remove(String clientId) {
        long before = records.bytes();
        byte[] packed = size == 0 ? null : records.remove(clientId);
        if (packed == null) {
            return false;
        }
        memoryAccount.add(records.bytes() - before);
        count(Reservation.of(clientId, packed), -1);
        evictFrom = size == 0 ? "" : evictFrom; // a snapshot omits an empty table
        return true;
    }

    /** Evicts some old ids of the user who has the most, if the ids exceed their limit or keep out sessions. */
    public void evictExcess() {
        if (size == 0
                || (records.bytes() <= memoryAccount.limits().bucketBytesMax() / BUCKET_DIVISOR
                        && !memoryAccount.limits().isExhausted(MemoryShare.SESSIONS))) {
            return;
        }
        int most = Arrays.stream(counters).max().orElseThrow();
        if (most <= 2 * USER_IDS_MIN + AVERAGE_FACTOR * (size / COUNTERS)) {
            return;
        }
        Map<String, List<Reservation>> byOwner = new TreeMap<>();
        Iterator<RecordBlocks.Entry> entries = records.from(evictFrom);
        for (int scanned = 0; scanned < SCANNED_MAX && entries.hasNext(); scanned++) {
            Reservation each = Reservation.of(entries.next());
            if (counters[each.counter()] > most / 2) {
                byOwner.computeIfAbsent(each.scopedOwner(), first -> new ArrayList<>())
                        .add(each);
            }
        }
        evictFrom = entries.hasNext() ? entries.next().clientId() : "";
        if (!byOwner.isEmpty()) {
            evictOldest(Collections.max(byOwner.values(), Comparator.comparingInt(List::size)));
        }
    }

    private void evictOldest(List<Reservation> ofUser) {
        ofUser.stream()
                .sorted(Comparator.comparingLong(Reservation::sinceMillis))
                .limit(Math.clamp(ofUser.size() - USER_IDS_MIN, 0, 2 * USER_IDS_MIN))
                .forEach(each -> {
                    remove(each.clientId);
                    evicted++;
                });
    }

    /** Removes at most {@code max} ids of a tenant, and returns whether more may be left. */
    public boolean deleteOf(Namespace tenant, int max) {
        List<String> found = new ArrayList<>();
        for (Iterator<RecordBlocks.Entry> entries = records.from(tenant.id("")); entries.hasNext(); ) {
            String clientId = entries.next().clientId();
            if (found.size() == max || !tenant.owns(clientId)) {
                break;
            }
            found.add(clientId);
        }
        found.forEach(this::remove);
        return found.size() == max;
    }

    public void write(ByteWriter out) {
        records.write(out.string(evictFrom));
    }

    public void read(ByteReader in) {
        evictFrom = in.string();
        records.read(in);
        memoryAccount.add(records.bytes());
        records.from("").forEachRemaining(entry -> count(Reservation.of(entry), 1));
    }

    /** Groups the ids by their partitions among {@code count}. */
    public FragmentSection<?> split(int count) {
        FragmentSection<RecordBlocks.Entry> section = new FragmentSection<>(
                (entry, to) -> to.out().string(entry.clientId()).blob(entry.packed()));
        records.from("").forEachRemaining(entry -> section.add(Partitions.ofClient(entry.clientId(), count), entry));
        return section;
    }

    /** Adds the ids of a section from {@link #split}. */
    public void merge(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            add(Reservation.of(in.string(), in.blob()));
        }
    }
}
