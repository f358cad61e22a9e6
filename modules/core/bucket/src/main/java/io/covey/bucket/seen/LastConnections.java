package io.covey.bucket.seen;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionStart;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.bucket.queue.FragmentSection;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.topic.Namespace;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Records the last connection of each client id. A session holds its own record, so that a dormant one grows only by the
 * record's bytes. When the session ends, the record moves here for a limited time. Tenants have separate tables, and the
 * largest one loses its oldest record if space runs out [tenant isolation].
 */
public final class LastConnections {
    /** A session, as the holder of a record. The caller updates its memory charge after a change. */
    public interface Holder {
        String clientId();

        /** Returns the user to whom the session is bound, or null. */
        @Nullable
        String user();

        byte @Nullable [] packedConnection();

        void setPackedConnection(byte @Nullable [] packed);
    }

    /** The last connection of a client that has no session. */
    public record Ended(String clientId, LastConnection last) {}

    /** The number of records that one new record evicts at most, so that a lowered limit takes effect gradually. */
    private static final int EVICTIONS_MAX = 16;

    private final MemoryAccount memoryAccount;
    private final StringPool pool;
    private final PackedConnections codec;
    private final Outages outages = new Outages();
    /** The tables that have records, by the prefix of their tenant's client ids. */
    private final NavigableMap<String, RecordBlocks> ended = new TreeMap<>();

    private ConnectionStart.Retention retention = ConnectionStart.Retention.NONE;
    private long endedBytes;
    /** Only for metrics, so not included in snapshots. */
    private long evicted;

    public LastConnections(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
        this.pool = new StringPool(memoryAccount);
        this.codec = new PackedConnections(pool);
    }

    /** Returns the last connection of a session, or null if none is recorded. */
    public @Nullable LastConnection of(Holder session) {
        byte[] packed = session.packedConnection();
        return packed == null ? null : codec.unpack(packed, session.clientId(), session.user());
    }

    /** Replaces a session's record by that of its open connection, or by none if the connection is not recorded. */
    public void connected(Holder session, @Nullable ConnectionStart start) {
        if (start == null) {
            replace(session, null);
            return;
        }
        retention = start.retention();
        put(session, new LastConnection(start.origin(), null), start.outlivesSession());
    }

    /** Completes a session's record. Its times come from several clocks, so they are put in order. */
    public void disconnected(Holder session, ConnectionEnd end) {
        LastConnection last = of(session);
        if (last != null) {
            long seenAtMillis = Math.max(end.seenAtMillis(), last.origin().connectedAtMillis());
            ConnectionEnd ordered =
                    new ConnectionEnd(end.reason(), seenAtMillis, Math.max(seenAtMillis, end.disconnectedAtMillis()));
            put(session, new LastConnection(last.origin(), ordered), outlivesSession(session));
        }
    }

    /** Runs a change of the session's owner, to which its record may refer. */
    public void whileRebinding(Holder session, Runnable change) {
        LastConnection last = of(session);
        change.run();
        if (last != null) {
            put(session, last, outlivesSession(session));
        }
    }

    private static boolean outlivesSession(Holder session) {
        return PackedConnections.outlivesSession(Objects.requireNonNull(session.packedConnection()));
    }

    private void put(Holder session, LastConnection last, boolean outlivesSession) {
        replace(session, codec.pack(last, outlivesSession, session.clientId(), session.user()));
    }

    private void replace(Holder session, byte @Nullable [] packed) {
        byte[] before = session.packedConnection();
        session.setPackedConnection(packed);
        if (before != null) {
            codec.release(before);
        }
    }

    /** Gives a new session the record that an earlier session of its client id has left. */
    public void created(Holder session) {
        String prefix = prefixOf(session.clientId());
        RecordBlocks table = ended.get(prefix);
        if (table != null) {
            long before = table.bytes();
            session.setPackedConnection(table.remove(session.clientId()));
            resized(prefix, table, before);
        }
    }

    /**
     * Takes the record of an offline session that is being deleted.
     *
     * @param keep false if the client is meant to be forgotten
     */
    public void deleted(Holder session, boolean keep, long nowMillis) {
        LastConnection last = keep ? of(session) : null;
        ConnectionEnd end = last == null ? null : last.end();
        if (last != null
                && end != null
                && outlivesSession(session)
                && !isExpired(end.disconnectedAtMillis(), nowMillis)) {
            // These records must never keep out a session.
            long bytesMax = memoryAccount.limits().isExhausted(MemoryShare.SESSIONS)
                    ? Math.min(endedBytes, retention.bytesMax())
                    : retention.bytesMax();
            addEnded(session.clientId(), last);
            evictAbove(bytesMax, EVICTIONS_MAX);
        }
        replace(session, null);
    }

    private boolean isExpired(long disconnectedAtMillis, long nowMillis) {
        return retention.millis() == 0 || nowMillis - disconnectedAtMillis >= retention.millis();
    }

    private void addEnded(String clientId, LastConnection last) {
        String prefix = prefixOf(clientId);
        RecordBlocks table =
                ended.computeIfAbsent(prefix, first -> new RecordBlocks(PackedConnections::disconnectedAtMillis));
        long before = table.bytes();
        table.add(new RecordBlocks.Entry(clientId, codec.pack(last, true, clientId, null)));
        resized(prefix, table, before);
    }

    private static String prefixOf(String clientId) {
        String prefix = Namespace.containing(clientId).id("");
        return clientId.startsWith(prefix) ? prefix : "";
    }

    private void resized(String prefix, RecordBlocks table, long bytesBefore) {
        endedBytes += table.bytes() - bytesBefore;
        memoryAccount.add(table.bytes() - bytesBefore);
        if (table.isEmpty()) {
            ended.remove(prefix);
        }
    }

    private void removeOldest(String prefix, RecordBlocks table) {
        long before = table.bytes();
        codec.release(table.removeOldest());
        resized(prefix, table, before);
    }

    private void evictAbove(long bytesMax, int recordsMax) {
        for (int i = 0; i < recordsMax && endedBytes > bytesMax; i++) {
            Map.Entry<String, RecordBlocks> largest = Collections.max(
                    ended.entrySet(),
                    Comparator.comparingLong(table -> table.getValue().bytes()));
            removeOldest(largest.getKey(), largest.getValue());
            evicted++;
        }
    }

    /** Removes at most {@code max} expired records. No Tick is scheduled for them, since every bucket has one each minute. */
    public void expire(long nowMillis, int max) {
        int left = max;
        for (var next = ended.firstEntry(); next != null && left > 0; next = ended.higherEntry(next.getKey())) {
            RecordBlocks table = next.getValue();
            for (; left > 0 && !table.isEmpty() && isExpired(table.oldestMillis(), nowMillis); left--) {
                removeOldest(next.getKey(), table);
            }
        }
        evictAbove(retention.bytesMax(), left);
    }

    /** Removes at most {@code max} records of a tenant's clients without a session, and returns whether more are left. */
    public boolean deleteOf(Namespace tenant, int max) {
        RecordBlocks table = ended.get(tenant.id(""));
        for (int i = 0; i < max && table != null && !table.isEmpty(); i++) {
            removeOldest(tenant.id(""), table);
        }
        return table != null && !table.isEmpty();
    }

    /** Returns how many records this replica has evicted for lack of space. */
    public long evicted() {
        return evicted;
    }

    /** Returns the record of a client without a session, or null. */
    public @Nullable Ended findEnded(String clientId) {
        Iterator<Ended> from = endedFrom(clientId);
        Ended first = from.hasNext() ? from.next() : null;
        return first != null && first.clientId.equals(clientId) ? first : null;
    }

    /** Iterates the clients without a session, sorted, from this client id on. Valid until the bucket changes. */
    public Iterator<Ended> endedFrom(String clientId) {
        RecordBlocks global = ended.get("");
        Iterator<RecordBlocks> tenants =
                ended.tailMap(Objects.requireNonNullElse(ended.floorKey(clientId), ""), true).entrySet().stream()
                        .filter(table -> !table.getKey().isEmpty())
                        .map(Map.Entry::getValue)
                        .iterator();
        return new MergedIterator<>(
                unpack((global == null ? List.<RecordBlocks>of() : List.of(global)).iterator(), clientId),
                unpack(tenants, clientId),
                Ended::clientId);
    }

    /** Concatenates tables lazily. A stream's iterator would buffer each table whole. */
    private Iterator<Ended> unpack(Iterator<RecordBlocks> tables, String from) {
        return new Iterator<>() {
            private Iterator<RecordBlocks.Entry> entries = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                while (!entries.hasNext() && tables.hasNext()) {
                    entries = tables.next().from(from);
                }
                return entries.hasNext();
            }

            @Override
            public Ended next() {
                RecordBlocks.Entry entry =
                        (hasNext() ? entries : Collections.<RecordBlocks.Entry>emptyIterator()).next();
                return new Ended(entry.clientId(), codec.unpack(entry.packed(), entry.clientId(), null));
            }
        };
    }

    /** Records that a new owner or a recovery continues the bucket, in which these nodes have connections. */
    public void resumed(LongStream nodes, long lastBatchMillis, long nowMillis) {
        if (!pool.isEmpty()) {
            outages.resumed(nodes, lastBatchMillis, nowMillis);
        }
    }

    /** Records a batch, which proves that its sender is alive. */
    public void batchFrom(long node, long nowMillis) {
        outages.batchFrom(node, nowMillis);
    }

    /** Returns how the connections of a departed node ended. */
    public ConnectionEnd endByLossOf(long node, long nowMillis) {
        return ConnectionEnd.at(outages.failedAtMillis(node, nowMillis), ClientEvent.Disconnected.NODE_LOST);
    }

    /** Returns whether a snapshot needs nothing from {@link #write}. The next record brings its own retention. */
    public boolean isEmpty() {
        return pool.isEmpty() && outages.isEmpty();
    }

    public void write(ByteWriter out) {
        pool.write(retention.write(out));
        outages.write(out);
        out.varInt(ended.size());
        ended.forEach((prefix, table) -> table.write(out.string(prefix)));
    }

    public void read(ByteReader in) {
        retention = ConnectionStart.Retention.read(in);
        pool.read(in);
        outages.read(in);
        for (int i = ListCodec.count(in); i > 0; i--) {
            String prefix = in.string();
            RecordBlocks table = new RecordBlocks(PackedConnections::disconnectedAtMillis);
            table.read(in);
            ended.put(prefix, table);
            resized(prefix, table, 0);
        }
    }

    /** A record that moves to another bucket, whose pool has other numbers. */
    public record Moved(
            String clientId, LastConnection last, boolean outlivesSession, ConnectionStart.Retention retention) {}

    /** Takes the records out of the sessions, and groups all records by their partitions among {@code count}. */
    public FragmentSection<?> split(List<? extends Holder> sessions, int count) {
        FragmentSection<Moved> section = new FragmentSection<>((moved, to) -> moved.retention.write(
                moved.last.write(to.out().string(moved.clientId)).bool(moved.outlivesSession)));
        for (Holder session : sessions) {
            LastConnection last = of(session);
            if (last != null) {
                section.add(
                        Partitions.ofClient(session.clientId(), count),
                        new Moved(session.clientId(), last, outlivesSession(session), retention));
                replace(session, null);
            }
        }
        endedFrom("")
                .forEachRemaining(each -> section.add(
                        Partitions.ofClient(each.clientId, count),
                        new Moved(each.clientId, each.last, true, retention)));
        return section;
    }

    /** Reads a section from {@link #split}. */
    public static List<Moved> readMoved(ByteReader in) {
        return ListCodec.read(
                in,
                from -> new Moved(
                        from.string(), LastConnection.read(from), from.bool(), ConnectionStart.Retention.read(from)));
    }

    /** Adds a record from another bucket to its client's session, or to the ended ones if that is null. */
    public void merge(Moved moved, @Nullable Holder session) {
        // The size limit is that of a former partition, so it does not apply until the next connection brings a new
        // one.
        retention =
                new ConnectionStart.Retention(Math.max(retention.millis(), moved.retention.millis()), Long.MAX_VALUE);
        if (session == null) {
            addEnded(moved.clientId, moved.last);
        } else {
            put(session, moved.last, moved.outlivesSession);
        }
    }
}
