package io.covey.bucket.broadcast;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.OutcomeRecorder;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The messages of an {@link Audience} that have similar lifetimes, so that they expire from the front. Appending,
 * expiring and evicting a message visit no session: the {@link Bookmark}s give the number of its receivers.
 */
public final class BroadcastLog {
    static final int BYTES = 384;
    private static final int BOOKMARK_BYTES = 128;
    private static final int NEVER_EXPIRES = Long.SIZE;

    /** The most messages that one Tick expires in memory. */
    private static final int EXPIRED_MAX = 10_000;

    private final Audience audience;
    private final Audiences audiences;
    private final MemoryAccount memoryAccount;
    private final int lifetimeClass;
    private final LogStorage storage;
    private final NavigableMap<Long, Bookmark> bookmarks = new TreeMap<>();

    /** Why the messages before each position were dropped, until all their sessions have reported that. */
    private final NavigableMap<Long, DropReport> drops = new TreeMap<>();
    /** The tracked messages by position. They stay in memory until every session has passed them, even if dropped. */
    private final NavigableMap<Long, TrackedMessage> tracked = new TreeMap<>();

    private final List<LogRecall> recalls = new ArrayList<>(0);

    /** The oldest position that is not dropped. Like {@link #end}, it is not one of {@link #bookmarks}. */
    private Bookmark front = new Bookmark(0, 0);

    private Bookmark end = new Bookmark(0, 0);

    /** Not replicated, because {@link #deleteUnneeded} is idempotent. */
    private boolean mayHaveGarbage;

    BroadcastLog(Audience audience, Audiences audiences, int lifetimeClass) {
        this.audience = audience;
        this.audiences = audiences;
        this.memoryAccount = audiences.memoryAccount();
        this.lifetimeClass = lifetimeClass;
        this.storage = new LogStorage(this, audiences);
        memoryAccount.add(BYTES);
    }

    /** Returns a number that is equal only for lifetimes within a factor of two, and 0 for an expired message. */
    static int lifetimeClassOf(Message message, long nowMillis) {
        if (message.expiresAtMillis() == Message.NEVER) {
            return NEVER_EXPIRES;
        }
        return message.isExpired(nowMillis)
                ? 0
                : Long.SIZE - Long.numberOfLeadingZeros(message.expiresAtMillis() - nowMillis);
    }

    int lifetimeClass() {
        return lifetimeClass;
    }

    public boolean expires() {
        return lifetimeClass != NEVER_EXPIRES;
    }

    public Audience audience() {
        return audience;
    }

    public LogStorage storage() {
        return storage;
    }

    Bookmark front() {
        return front;
    }

    Bookmark end() {
        return end;
    }

    Collection<Bookmark> bookmarks() {
        return bookmarks.values();
    }

    /** Returns the bookmark at a position that has one. */
    Bookmark bookmarkAt(long position) {
        return Objects.requireNonNull(bookmarks.get(position));
    }

    /** Returns the bookmark that describes this position best. Its size wins, because a salvage only estimates sizes. */
    Bookmark resolve(Bookmark wanted) {
        Bookmark known = bookmarks.get(wanted.position);
        if (known != null) {
            return known;
        }
        Bookmark edge = wanted.position == end.position ? end : front;
        Bookmark created = (wanted.position == edge.position ? edge : wanted).copy();
        QueuedMessage entry = storage.inMemory(wanted.position);
        if (entry != null) {
            created.describe(entry);
        }
        return created;
    }

    /** Adjusts how many sessions start and end at a position, and returns their bookmark. */
    Bookmark use(Bookmark wanted, int starts, int ends) {
        Bookmark bookmark = wanted.isUsed() ? wanted : resolve(wanted);
        if (!bookmark.isUsed()) {
            bookmarks.put(bookmark.position, bookmark);
            memoryAccount.add(BOOKMARK_BYTES);
        }
        bookmark.starts += starts;
        bookmark.ends += ends;
        if (!bookmark.isUsed()) {
            bookmarks.remove(bookmark.position);
            memoryAccount.add(-BOOKMARK_BYTES);
        }
        requestCleanup();
        return bookmark;
    }

    private void requestCleanup() {
        mayHaveGarbage = true;
        audiences.tickBy(0);
    }

    /** Adjusts the totals of all queues by the messages of a range, once for each reader. */
    void countQueued(Bookmark from, Bookmark to, int readers) {
        memoryAccount.countQueued(
                audience.key().tenant(), readers * (to.position - from.position), readers * (to.bytes - from.bytes));
    }

    void append(QueuedMessage entry, long nowMillis) {
        Bookmark at = end;
        if (entry.held().message().isTracked()) {
            track(at.position, TrackedMessage.of(entry.held().message()));
        }
        at.describe(entry);
        end = at.plus(1, entry.queueBytes());
        keep(at.position, entry, end.bytes);
        countQueued(at, end, audience.size());
        if (entry.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
            dropBefore(end, DropReport.expired("", entry.held().message()));
        }
    }

    private void keep(long position, QueuedMessage entry, long endBytes) {
        storage.put(position, entry, endBytes);
        Bookmark bookmark = bookmarks.get(position);
        if (bookmark != null) {
            bookmark.describe(entry);
        }
        if (position == front.position) {
            front.describe(entry);
            audiences.tickBy(entry.held().message().expiresAtMillis());
        }
    }

    /** Keeps the messages of a load in memory. */
    void cache(LogStorage.Run run, QueuePart part) {
        if (part.kept().stream()
                .anyMatch(entry -> Message.isLarge(entry.message().payload()))) {
            storage.releaseWritten(); // large messages would fill the memory faster than all buckets spill them
        }
        long position = part.from() + run.offset();
        for (SpilledEntry entry : part.kept()) {
            if (position >= run.first() && position < run.end()) {
                keep(position, QueuedMessage.of(entry), 0);
            }
            position++;
        }
        requestCleanup();
    }

    /** Drops the oldest messages on disk, unless the part is stale. Returns how many the sessions have lost. */
    long drop(LogStorage.Run run, QueuePart part) {
        if (storage.runAt(0).end() != run.end()
                || part.from() + run.offset() != run.first()
                || part.messages() > run.onDisk().messages()) {
            return 0;
        }
        storage.removeFront(run, part.messages(), part.size(), part.next());
        if (part.messages() == 0) {
            return 0;
        }
        Bookmark to = front.plus(run.first() - front.position, run.firstBytes() - front.bytes);
        to.publishedAtMillis = Math.max(to.publishedAtMillis, part.next().publishedAtMillis());
        return dropBefore(to, part.drops().get(0).report(part.queue()));
    }

    /** Returns the size of the messages on disk, or of those in memory if none is on disk. */
    public long bytes() {
        return storage.hasRuns()
                ? storage.runs().stream()
                        .mapToLong(run -> run.size().queueBytes())
                        .sum()
                : end.bytes - front.bytes;
    }

    /** Returns the number of messages from the oldest to the newest. */
    public long messages() {
        return end.position - front.position;
    }

    /** Estimates the publish time of the message at this offset, from 0 to {@link #bytes}. */
    public long publishedAtMillis(long offset) {
        double fraction = (double) offset / Math.max(1, bytes());
        return front.publishedAtMillis + (long) (fraction * (end.publishedAtMillis - front.publishedAtMillis));
    }

    /** Evicts this much of the oldest messages, unless they are on disk. Returns how many the sessions have lost. */
    public long evict(long bytes, DropReport.Cause cause, long limit) {
        QueuedMessage oldest = storage.hasRuns() ? null : storage.inMemory(front.position);
        long messages = 0;
        long evicted = 0;
        for (QueuedMessage next = oldest;
                next != null && evicted < bytes;
                next = storage.inMemory(front.position + messages)) {
            evicted += next.queueBytes();
            messages++;
        }
        return oldest == null || messages == 0
                ? 0
                : dropBefore(
                        front.plus(messages, evicted),
                        DropReport.of("", cause, limit, oldest.held().message()));
    }

    /** Drops the messages before a position for all sessions, and returns how many they have lost together. */
    long dropBefore(Bookmark position, DropReport reason) {
        Bookmark to = resolve(position);
        long lost = 0;
        for (Bookmark bookmark : bookmarks.headMap(to.position).values()) {
            Bookmark from = bookmark.position < front.position ? front : bookmark;
            countQueued(from, to, -bookmark.addedReaders());
            lost += bookmark.addedReaders() * (to.position - from.position);
        }
        memoryAccount.countUnreported(reason.forReceiver("", lost));
        if (!drops.isEmpty() && drops.lastEntry().getValue().cause() == reason.cause()) {
            drops.pollLastEntry();
        }
        drops.put(to.position, reason);
        delete(0, to);
        audiences.requestSweep();
        requestCleanup();
        return lost;
    }

    /** Reports the dropped messages of a session's range, by cause. */
    void forEachDrop(long from, long to, String clientId, Consumer<DropReport> action) {
        long position = from;
        while (position < to) {
            Map.Entry<Long, DropReport> drop = Objects.requireNonNull(drops.higherEntry(position));
            action.accept(drop.getValue().forReceiver(clientId, Math.min(to, drop.getKey()) - position));
            position = drop.getKey();
        }
    }

    /** Records a session's outcomes for a range that the log has dropped. */
    void recordDrops(long from, long to, String clientId) {
        long position = tracked.isEmpty() ? to : from;
        while (position < to) {
            Map.Entry<Long, DropReport> drop = Objects.requireNonNull(drops.higherEntry(position));
            recordOutcomes(
                    position,
                    Math.min(to, drop.getKey()),
                    clientId,
                    drop.getValue().cause().reason());
            position = drop.getKey();
        }
    }

    void recordOutcomes(long from, long to, String clientId, String reason) {
        if (!tracked.isEmpty() && from < to) {
            memoryAccount
                    .outcomes()
                    .record(new OutcomeRecorder.Broadcasts(
                            clientId, List.copyOf(tracked.subMap(from, to).values()), reason));
        }
    }

    private void track(long position, TrackedMessage message) {
        tracked.put(position, message);
        memoryAccount.add(message.bytes());
    }

    /** Deletes a range that no session will receive or report. */
    private void forget(long from, Bookmark to) {
        Map<Long, TrackedMessage> range = tracked.subMap(from, to.position);
        range.values().forEach(message -> memoryAccount.add(-message.bytes()));
        range.clear();
        delete(from, to);
    }

    /** Makes the sessions that a recall selects drop its messages when they reach them. Idempotent. */
    void addRecall(MaintenanceCommand.Recall command, RecallRule rule) {
        if (recalls.stream()
                .noneMatch(each ->
                        each.command().id() == command.id() && each.rule().equals(rule))) {
            add(new LogRecall(command, rule, end.position));
        }
    }

    private void add(LogRecall recall) {
        recalls.add(recall);
        memoryAccount.add(recall.bytes());
    }

    List<LogRecall> recalls() {
        return recalls;
    }

    /** Returns the id of the first recall that removes an entry for a session. */
    OptionalLong recallOf(QueuedMessage entry, String clientId) {
        for (LogRecall recall : recalls) {
            if (entry.isRemovedBy(recall.rule()) && recall.command().selects(clientId)) {
                return OptionalLong.of(recall.command().id());
            }
        }
        return OptionalLong.empty();
    }

    boolean hasTracked() {
        return !tracked.isEmpty();
    }

    /** Deletes the messages that no session waits for, and the expired ones in memory [MQTT-3.3.2-5]. */
    void tick(long nowMillis) {
        if (mayHaveGarbage) {
            deleteUnneeded();
        }
        QueuedMessage oldest = storage.inMemory(front.position);
        QueuedMessage next = oldest;
        int count = 0;
        long bytes = 0;
        while (next != null && next.isExpired(nowMillis) && count < EXPIRED_MAX) {
            bytes += next.queueBytes();
            next = storage.inMemory(front.position + ++count);
        }
        if (oldest != null && count > 0) {
            dropBefore(
                    front.plus(count, bytes),
                    DropReport.expired("", oldest.held().message()));
        } else if (oldest != null) {
            audiences.tickBy(oldest.held().message().expiresAtMillis());
        }
    }

    private void deleteUnneeded() {
        mayHaveGarbage = false;
        int readers = 0;
        long unneededFrom = 0;
        for (Bookmark bookmark : bookmarks.values()) {
            if (bookmark.addedReaders() != 0) {
                if (readers == 0) {
                    forget(unneededFrom, bookmark);
                }
                readers += bookmark.addedReaders();
                unneededFrom = bookmark.position;
            }
        }
        if (readers == 0) {
            forget(unneededFrom, end);
        }
        drops.headMap(bookmarks.isEmpty() ? end.position : bookmarks.firstKey(), true)
                .clear();
    }

    private void delete(long from, Bookmark to) {
        storage.delete(from, to);
        if (from <= front.position && front.position < to.position) {
            front = to.copy();
            while (!recalls.isEmpty() && recalls.getFirst().end() <= front.position) {
                memoryAccount.add(-recalls.removeFirst().bytes());
            }
        }
    }

    /** Releases a log that no session uses. */
    void close() {
        forget(0, end);
        memoryAccount.add(-BYTES);
    }

    void write(QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();
        front.write(out);
        end.write(out);
        out.varInt(bookmarks.size());
        bookmarks.values().forEach(bookmark -> bookmark.write(out));
        out.varInt(drops.size());
        drops.forEach((position, drop) -> out.varLong(position)
                .string(drop.cause().name())
                .varLong(drop.limit())
                .string(drop.topic()));
        storage.write(snapshot);
        if (hasTracked()) {
            out.varInt(tracked.size());
            tracked.forEach((position, message) -> TrackedMessage.write(out.varLong(position), message));
        }
    }

    void read(QueueDecoder snapshot, boolean withTracked) {
        ByteReader in = snapshot.in();
        front = Bookmark.read(in);
        end = Bookmark.read(in);
        ListCodec.read(in, Bookmark::read).forEach(bookmark -> bookmarks.put(bookmark.position, bookmark));
        for (int i = ListCodec.count(in); i > 0; i--) {
            drops.put(
                    in.varLong(),
                    new DropReport("", DropReport.Cause.valueOf(in.string()), in.varLong(), in.string(), 0));
        }
        storage.read(snapshot);
        for (int i = withTracked ? ListCodec.count(in) : 0; i > 0; i--) {
            track(in.varLong(), TrackedMessage.read(in));
        }
        requestCleanup();
    }

    void writeRecalls(ByteWriter out) {
        ListCodec.write(recalls, LogRecall::write, out);
    }

    void readRecalls(ByteReader in) {
        ListCodec.read(in, LogRecall::read).forEach(this::add);
    }

    /** Removes the bookmarks of the sessions that a {@code Redistribution} has moved to other partitions. */
    void removeUnusedBookmarks() {
        bookmarks.values().removeIf(bookmark -> !bookmark.isUsed());
    }
}
