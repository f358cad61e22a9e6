package io.covey.bucket.owner;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.seen.RecordBlocks;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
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
 * messages. Clients that choose a random id for each connection would fill the memory, so a user with more than its share
 * loses its own old ids. One user therefore cannot evict those of others [ownership]. If many users reach the limit
 * together, the oldest ids of all are evicted.
 */
public final class ReservedClientIds {
    /** One user may take this fraction of the limit. */
    private static final int USER_DIVISOR = 4;

    /** Ids are counted by a hash of their owner, because a counter for each user would take more than the ids. */
    private static final int COUNTERS = 1_024;

    /** A user who shares its counter with another keeps at least this many ids in a bucket. */
    private static final int USER_IDS_MIN = 16;

    /** The size of a record without its client id and owner. */
    private static final int RECORD_BYTES = 16;

    /** The most ids that one new id evicts, so that a lower limit is reached in small steps. */
    private static final int EVICTED_MAX = 32;

    /** The most records that one eviction reads. */
    private static final int SCANNED_MAX = 1_024;

    private final MemoryAccount memoryAccount;
    private final RecordBlocks records = new RecordBlocks(packed -> new ByteReader(packed).varLong());
    /** The bytes of the ids. Allocated with the first one. */
    private long[] counters = {};

    private int size;
    /** The limit of the latest reservation, or 0 if none is known. */
    private long bytesMax;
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

        long bytes() {
            return (long) RECORD_BYTES + clientId.length() + owner.length();
        }

        int counter() {
            return Math.floorMod(scopedOwner().hashCode(), COUNTERS);
        }
    }

    public ReservedClientIds(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    /** Returns whether a snapshot can omit this table. */
    public boolean isEmpty() {
        return size == 0 && bytesMax == 0 && evictFrom.isEmpty();
    }

    public void limit(long bytes) {
        bytesMax = bytes;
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
        Reservation added = new Reservation(clientId, nowMillis, owner);
        add(added);
        if (bytesMax > 0 && counters[added.counter()] > bytesMax / USER_DIVISOR) {
            evictOfUser(added.counter());
        }
        for (int i = 0; i < EVICTED_MAX && bytesMax > 0 && records.bytes() > bytesMax; i++) {
            evict(records.oldest().clientId());
        }
    }

    private void add(Reservation reservation) {
        long before = records.bytes();
        records.add(new RecordBlocks.Entry(reservation.clientId, reservation.pack()));
        memoryAccount.add(records.bytes() - before);
        count(reservation, 1);
    }

    private void count(Reservation reservation, int by) {
        counters = counters.length == 0 ? new long[COUNTERS] : counters;
        counters[reservation.counter()] += by * reservation.bytes();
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
        return true;
    }

    /** Evicts the oldest ids that a part of the table has of the largest user of a counter. */
    private void evictOfUser(int counter) {
        Map<String, List<Reservation>> byOwner = new TreeMap<>();
        Iterator<RecordBlocks.Entry> entries = records.from(evictFrom);
        for (int scanned = 0; scanned < SCANNED_MAX && entries.hasNext(); scanned++) {
            Reservation each = Reservation.of(entries.next());
            if (each.counter() == counter) {
                byOwner.computeIfAbsent(each.scopedOwner(), first -> new ArrayList<>())
                        .add(each);
            }
        }
        evictFrom = entries.hasNext() ? entries.next().clientId() : "";
        List<Reservation> ofUser = byOwner.values().stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
        ofUser.stream()
                .sorted(Comparator.comparingLong(Reservation::sinceMillis))
                .limit(Math.clamp(ofUser.size() - USER_IDS_MIN, 0, EVICTED_MAX))
                .forEach(each -> evict(each.clientId));
    }

    private void evict(String clientId) {
        remove(clientId);
        evicted++;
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
        records.write(out.string(evictFrom).varLong(bytesMax));
    }

    public void read(ByteReader in) {
        evictFrom = in.string();
        bytesMax = in.varLong();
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
