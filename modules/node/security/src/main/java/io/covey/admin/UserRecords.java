package io.covey.admin;

import io.covey.bucket.model.AdminRecords;
import io.covey.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Decides where each user is stored (ADR 0038). The first ones are ordinary records, which every node caches. Later
 * ones are {@link SpreadUsers}, and no user ever moves. Confined to the administration's thread, unless a method says
 * otherwise.
 *
 * <p>A change of spread users is enclosed by two writes of a <em>notice</em>, which all nodes read like any record.
 * While the notice is open, they read the named users at every sync, so a writer that fails hides no change.
 */
final class UserRecords {
    /** The number of users beyond which new ones are spread. */
    static final int CACHED_MAX = 10_000;

    /** The key of the record that exists once users are spread. */
    private static final String MARKER = "spread-users";

    private static final String SCRAM = "scram";
    private static final String SLOTS = "slots";
    private static final long OPEN_NOTICE_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private final AdminStore store;
    private final SpreadUsers spread;
    private final HeldUsers held;
    private final StoredAclHistory history;
    /** The spread users that the current task has read or written. */
    private Map<String, Optional<Message>> ofTask = new HashMap<>();

    UserRecords(AdminStore store, SpreadUsers spread, StoredAclHistory history, Runnable onChange) {
        this.history = history;
        this.store = store;
        this.spread = spread;
        this.held = new HeldUsers(spread, this::mayBeSpread, onChange);
    }

    /** Returns whether new users are spread. Thread-safe. */
    boolean isSpreading() {
        return store.records(RecordKind.IDENTITY).containsKey(MARKER);
    }

    /** Returns whether a user, if it exists, is a spread one. Thread-safe. */
    boolean mayBeSpread(String name) {
        return isSpreading() && isSpreadable(name);
    }

    private boolean isSpreadable(String name) {
        return !name.isEmpty()
                && name.length() <= SpreadUsers.NAME_CHARS_MAX
                && !store.records(RecordKind.USER).containsKey(name);
    }

    /** Returns whether a spread user has ever had a SCRAM hash. Thread-safe. */
    boolean hasSpreadScram() {
        JsonObject marker = store.get(RecordKind.IDENTITY, MARKER);
        return marker != null && marker.getBoolean(SCRAM, false);
    }

    HeldUsers held() {
        return held;
    }

    /** Returns the record of a user, or null. */
    @Nullable
    Message get(String name) {
        return migrated(stored(name));
    }

    /** Returns a stored record as the rest of the node sees it. Thread-safe. */
    @Nullable
    Message migrated(@Nullable Message record) {
        return record == null ? null : history.migrated(record);
    }

    private @Nullable Message stored(String name) {
        if (!mayBeSpread(name)) {
            return store.records(RecordKind.USER).get(name);
        }
        if (!ofTask.containsKey(name)) {
            prefetch(List.of(name));
        }
        return Objects.requireNonNull(ofTask.get(name)).orElse(null);
    }

    /** Returns the value of a record of any kind, or null. */
    @Nullable
    JsonObject json(RecordKind kind, String key) {
        Message record =
                kind == RecordKind.USER ? get(key) : store.records(kind).get(key);
        return record == null ? null : RecordCache.json(record);
    }

    /** Reads the users that the current task will {@link #get}, which would take a round trip for each. */
    void prefetch(Collection<String> names) {
        List<String> unread = names.stream()
                .filter(name -> mayBeSpread(name) && !ofTask.containsKey(name))
                .toList();
        spread.fence(unread, store.lockToken());
        spread.readAll(unread, ofTask::put);
    }

    /** Drops what the current task has read. */
    void endTask() {
        ofTask = new HashMap<>();
    }

    /** Passes those of the users that exist to the consumer. Thread-safe. */
    void readAll(Collection<String> names, BiConsumer<String, Message> each) {
        List<String> uncached = new ArrayList<>();
        for (String name : names) {
            Message cached = store.records(RecordKind.USER).get(name);
            if (cached != null) {
                each.accept(name, history.migrated(cached));
            } else if (mayBeSpread(name)) {
                uncached.add(name);
            }
        }
        spread.readAll(
                uncached, (name, found) -> found.ifPresent(record -> each.accept(name, history.migrated(record))));
    }

    /** Returns the number of users. Thread-safe. */
    long count() {
        return store.records(RecordKind.USER).size() + (isSpreading() ? spread.count() : 0);
    }

    /** Iterates the users after a name, sorted. Thread-safe. */
    Iterator<Map.Entry<String, Message>> scan(String after) {
        List<Iterator<Map.Entry<String, Message>>> sources = new ArrayList<>();
        sources.add(
                store.records(RecordKind.USER).tailMap(after, false).entrySet().iterator());
        if (isSpreading()) {
            sources.addAll(spread.scan(after));
        }
        return StreamSupport.stream(
                        Spliterators.spliteratorUnknownSize(
                                new SortedMerge<>(sources, Map.Entry.<String, Message>comparingByKey()),
                                Spliterator.ORDERED),
                        false)
                .map(user -> Map.entry(user.getKey(), history.migrated(user.getValue())))
                .iterator();
    }

    /** Passes all users to the consumer, and meanwhile keeps the lock. */
    void forEach(BiConsumer<String, Message> each) {
        if (isSpreading()) {
            spread.fenceAll(store.lockToken());
        }
        scan("").forEachRemaining(user -> {
            store.renewLock();
            each.accept(user.getKey(), user.getValue());
        });
    }

    /** Stores changes of any kind. Roles are created before the spread users, and deleted after them. */
    void write(List<Change> requested) {
        List<Change> changes = history.withMarkers(requested);
        Predicate<Change> isSpread = change -> change.kind() == RecordKind.USER && isSpreadable(change.key());
        List<Change> ofSpread = changes.stream().filter(isSpread).toList();
        boolean beginsSpreading = store.records(RecordKind.USER).size() + ofSpread.size() > CACHED_MAX;
        if (ofSpread.isEmpty() || !(isSpreading() || beginsSpreading)) {
            store.write(changes);
            return;
        }
        List<Change> before = new ArrayList<>();
        List<Change> after = new ArrayList<>();
        changes.stream()
                .filter(isSpread.negate())
                .forEach(change ->
                        (change.kind() == RecordKind.ROLE && change.value() == null ? after : before).add(change));
        List<Message> records = ofSpread.stream()
                .map(change -> SpreadUsers.recordOf(change, store.nowMillis()))
                .toList();
        boolean addsScram = !hasSpreadScram() && records.stream().anyMatch(Users::isScram);
        if (addsScram || !isSpreading()) {
            before.add(Change.put(RecordKind.IDENTITY, MARKER, new JsonObject().put(SCRAM, addsScram)));
        }
        Change notice = noticeOf(ofSpread);
        before.add(notice);
        store.write(before);
        int stored = spread.write(records, store.lockToken(), store::renewLock);
        store.write(List.of(new Change(RecordKind.NOTICE, notice.key(), notice.value(), 0)));
        if (stored < records.size()) {
            throw new StoreFullException("a node is near mqtt.memory-limit, or a partition has "
                    + (AdminRecords.SPREAD_BYTES_MAX >> 20) + " MiB of users; " + stored + " of " + records.size()
                    + " users were stored; delete some, or add memory or partitions");
        }
        for (int i = 0; i < records.size(); i++) {
            ofTask.put(
                    ofSpread.get(i).key(), Optional.of(records.get(i)).filter(record -> record.payload().length > 0));
        }
        if (!after.isEmpty()) {
            store.write(after);
        }
    }

    private static Change noticeOf(List<Change> changes) {
        BitSet slots = new BitSet();
        changes.forEach(change -> slots.set(HeldUsers.slotOf(change.key())));
        ByteBuffer bytes = ByteBuffer.allocate(Character.BYTES * slots.cardinality());
        slots.stream().forEach(slot -> bytes.putChar((char) slot));
        return new Change(
                RecordKind.NOTICE,
                UUID.randomUUID().toString(),
                new JsonObject().put(SLOTS, bytes.array()),
                OPEN_NOTICE_MILLIS);
    }

    /**
     * Starts reading the held users that the cached notices name. Call it in each sync, before closed notices expire.
     *
     * @param all whether notices may have been missed
     */
    void refresh(boolean all) {
        BitSet slots = new BitSet();
        if (all && isSpreading()) {
            slots.set(0, Character.MAX_VALUE + 1);
        }
        for (Message notice : store.records(RecordKind.NOTICE).values()) {
            ByteBuffer.wrap(RecordCache.json(notice).getBinary(SLOTS))
                    .asCharBuffer()
                    .chars()
                    .forEach(slots::set);
        }
        held.refresh(slots);
    }

    /** Returns whether further syncs are needed, because a read or a write has failed. */
    boolean isUnsettled() {
        return !held.isRefreshed() || !store.records(RecordKind.NOTICE).isEmpty();
    }
}
