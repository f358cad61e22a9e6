package io.covey.bucket.retained;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.QueueObserver;
import io.covey.bucket.memory.TenantLedger;
import io.covey.bucket.model.AdminRecords;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.RetainedKind;
import io.covey.bucket.numbering.Issuer;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.RouteCounts;
import io.covey.bucket.tenant.FairShare;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The retained messages of a bucket. They are indexed by topic, since most messages replace an earlier one, and sorted
 * by topic level, so that a wildcard search can skip topics. Bounded by {@link BucketLimits} and the
 * {@link MemoryAccount}.
 */
public final class RetainedStore {
    /** The maximum number of messages per page. */
    static final int PAGE_MESSAGES_MAX = 256;

    /** The maximum size of a page. A larger message gets a page of its own. */
    static final int PAGE_BYTES_MAX = 256 << 10;

    /**
     * The maximum number of topics scanned per page, so that a filter with few matches does not block the partition's
     * thread for long.
     */
    static final int PAGE_STEPS_MAX = 10_000;

    /** A read that skips this many topics at one level adds a slice to that level's {@link LevelIndex}. */
    private static final int MISSES_FOR_INDEX = 32;

    private static final int INDEX_SLICE_TOPICS = 4_096;

    /** Set in a snapshot's version if the topic shapes follow the values. */
    private static final long WITH_SHAPES = 1L << 62;

    private static final Result.RetainedPage EMPTY_PAGE = new Result.RetainedPage(List.of(), false, "");

    /** An update may grow by this much beyond the share, so that a flood does not stop the devices' status updates. */
    private static final int UPDATE_GROWTH_BYTES_MAX = 1 << 10;

    /** Such updates may exceed {@link BucketLimits#retainedBytesMax} by this fraction, which new topics cannot use. */
    private static final int UPDATE_RESERVE_DIVISOR = 16;

    /** Wills and due delayed messages may fill the store to this multiple of its limits. */
    private static final int ACCEPTED_FACTOR = 2;

    /** The least count to which that factor applies, because few topics spread unevenly over the partitions. */
    private static final int ACCEPTED_LIMIT_MIN = 8;

    private final MemoryAccount memoryAccount;
    private final DeduplicationTable origins;
    private final RetainedIndex index;

    private final AdminRecordIndex admin = new AdminRecordIndex();

    private final ShapeRoute shapes;
    private long version;
    private long bytes;
    private int bridgeStates;

    public RetainedStore(MemoryAccount memoryAccount, DeduplicationTable origins, RouteCounts routes) {
        this.index = new RetainedIndex(memoryAccount);
        this.shapes = new ShapeRoute(index, routes);
        this.memoryAccount = memoryAccount;
        this.origins = origins;
    }

    /** Returns whether the topic of this message has a retained message. */
    public boolean has(Message message, long nowMillis) {
        RetainedValue present = index.find(new RetainedValue(message, version));
        return present != null && !present.message().isExpired(nowMillis);
    }

    public Result retain(Command.StoreRetained retain, long nowMillis) {
        DeduplicationId origin = retain.origin();
        if (origin != null && origin.isOfLock()) {
            return retainUnlessFenced(retain.message(), origin, nowMillis);
        }
        Message message = retain.message();
        RetainedValue value = new RetainedValue(message, version + 1);
        RetainedValue present = index.find(value);
        if (origin != null && origins.isDuplicate(origin)) { // [MQTT-4.3.3-10]
            return new Result.RetainedStored(present == null ? version : present.version(), null, shapes.version());
        }
        // An update that has expired in flight still ends the old value [MQTT-3.3.2-5].
        boolean stores = message.payload().length > 0
                && !(message.isExpired(nowMillis) && memoryAccount.hasFormat(ReplayedFormat.RETAINED_UPDATES));
        long added = stores ? value.bytes() - (present == null ? 0 : present.bytes()) : 0;
        QuotaReason quotaReason = added > 0 ? quotaReason(retain, present == null, added) : null;
        if (retain.atQuota() && added > 0 && (present == null || message.sizeBytes() > UPDATE_GROWTH_BYTES_MAX)) {
            quotaReason = QuotaReason.TENANT; // a small status message can still be replaced
        }
        if (origin != null && memoryAccount.hasFormat(ReplayedFormat.ORDERED_REPUBLISHING)) {
            // The retry of a rejected message would replace the later values of its batch [message ordering].
            QuotaReason inOrder = origins.rejectInOrder(origin, quotaReason, nowMillis);
            quotaReason = quotaReason == null && inOrder == QuotaReason.QUEUE ? QuotaReason.RETAINED_MESSAGES : inOrder;
        }
        if (quotaReason != null) {
            return reject(retain, present, quotaReason, nowMillis);
        }
        if (origin != null) {
            origins.record(origin, nowMillis);
        }
        version++;
        if (!stores) { // [MQTT-3.3.1-7]
            if (present != null) {
                remove(present); // [MQTT-3.3.1-6]
            }
        } else if (present == null) {
            add(value); // [MQTT-3.3.1-5] [MQTT311-3.1.2-7] [MQTT311-3.3.1-7]
        } else {
            count(present, -1);
            index.replace(present, value); // [MQTT-3.3.1-5]
            count(value, 1);
        }
        return new Result.RetainedStored(version, null, shapes.version());
    }

    /** Applies {@link Command.DeleteRetained}. */
    public Result delete(Command.DeleteRetained delete) {
        Message key =
                new Message(delete.topic(), new byte[0], QoS.AT_MOST_ONCE, true, Properties.EMPTY, 0, Message.NEVER);
        RetainedValue present = index.find(new RetainedValue(key, version));
        if (present == null || present.message().publishedAtMillis() != delete.publishedAtMillis()) {
            return EmptyResults.FENCED;
        }
        version++;
        remove(present);
        return new Result.RetainedStored(version, null, shapes.version());
    }

    /** Stores an administrative record, or returns {@link Result.Fenced} if a later holder of the lock has written. */
    private Result retainUnlessFenced(Message record, DeduplicationId lock, long nowMillis) {
        if (origins.isFinished(lock)) {
            return EmptyResults.FENCED;
        }
        origins.record(lock.withNumber(0), nowMillis); // below the floor, so the token is idle and expires
        return retain(new Command.StoreRetained(record, null), nowMillis);
    }

    /** Rejects a message. If its publisher continues unaware, the old value must not pass for the current one. */
    private Result reject(
            Command.StoreRetained retain, @Nullable RetainedValue present, QuotaReason reason, long nowMillis) {
        memoryAccount.countRejected();
        boolean isFinal = retain.onRejection().deletesAt(reason);
        DeduplicationId origin = retain.origin();
        if (isFinal && origin != null) {
            origins.record(origin, nowMillis); // a duplicate must not delete a later value
        }
        if (!isFinal || present == null) {
            return new Result.RetainedStored(version, reason, shapes.version());
        }
        version++;
        remove(present); // [MQTT-3.3.1-5]
        QueueObserver observer = memoryAccount.observer();
        if (observer != null) { // the publisher's shard counts and logs the deletion
            observer.droppedFromQueue("$retained", retain.message(), DropReason.RETAINED_DELETED);
        }
        return new Result.RetainedStored(version, reason, shapes.version(), true);
    }

    /** Applies {@link MaintenanceCommand.IndexRetained}. */
    public Result indexShapes() {
        shapes.indexSlice();
        return EmptyResults.DONE;
    }

    /** Returns the quota that {@code added} more bytes of retained messages would exceed, or null if they fit. */
    private @Nullable QuotaReason quotaReason(Command.StoreRetained retain, boolean newTopic, long added) {
        Message message = retain.message();
        String topic = message.topic();
        if (RetainedKind.of(topic)
                == RetainedKind.ADMIN_RECORD) { // an operator must be able to ban the client that has filled the bucket
            if (!admin.hasCapacity(topic, added)) {
                return QuotaReason.RETAINED_BYTES;
            }
            boolean needsMemory = AdminRecords.isSpread(topic) && (newTopic || added > UPDATE_GROWTH_BYTES_MAX);
            return needsMemory ? memoryAccount.checkPreparedSessionQuota(0) : null;
        }
        if (DeduplicationId.issuerOf(retain.origin()) == Issuer.OUTBOX
                && memoryAccount.hasFormat(ReplayedFormat.ACCEPTED_MESSAGES)) {
            return quotaOfAccepted(newTopic, added); // a will or a delayed message [MQTT-3.1.2-15]
        }
        BucketLimits limits = memoryAccount.limits();
        boolean small = (index.size() >= limits.retainedMessagesMax() || bytes + added > limits.retainedBytesMax())
                && memoryAccount.isSmallTenant(topic, TenantLedger.Item.RETAINED_BYTES, bytes - admin.bytes());
        if (newTopic && FairShare.charged(index.size(), small) >= limits.retainedMessagesMax()) {
            return QuotaReason.RETAINED_MESSAGES;
        }
        boolean smallGrowth = !newTopic && added <= UPDATE_GROWTH_BYTES_MAX;
        boolean overShare = !limits.admits(MemoryShare.RETAINED, smallGrowth)
                && !memoryAccount.admitsStored(MemoryShare.RETAINED, topic, added, bytes - admin.bytes());
        boolean preferred = smallGrowth && memoryAccount.hasFormat(ReplayedFormat.RETAINED_UPDATES);
        long reserve = preferred ? limits.retainedBytesMax() / UPDATE_RESERVE_DIVISOR : 0;
        if (overShare || FairShare.charged(bytes + added, small) - reserve > limits.retainedBytesMax()) {
            return QuotaReason.RETAINED_BYTES;
        }
        QuotaReason full = memoryAccount.checkMessageQuota(added);
        // The sessions' reserve only averts a deletion. Checking the size keeps repeated growth from filling it.
        return full != null
                        && preferred
                        && retain.onRejection().deletesAt(full)
                        && message.sizeBytes() <= UPDATE_GROWTH_BYTES_MAX
                ? memoryAccount.checkSessionQuota(added)
                : full;
    }

    /**
     * Returns the quota that a will or a due delayed message would exceed, or null. A resumed session is never refused, so
     * only this check limits a client that brings a new will topic each time.
     */
    private @Nullable QuotaReason quotaOfAccepted(boolean newTopic, long added) {
        BucketLimits limits = memoryAccount.limits();
        if (newTopic && index.size() / ACCEPTED_FACTOR >= Math.max(ACCEPTED_LIMIT_MIN, limits.retainedMessagesMax())) {
            return QuotaReason.RETAINED_MESSAGES;
        }
        boolean full =
                bytes / ACCEPTED_FACTOR >= limits.retainedBytesMax() || !limits.admits(MemoryShare.RETAINED, true);
        return full && (newTopic || added > UPDATE_GROWTH_BYTES_MAX)
                ? QuotaReason.RETAINED_BYTES
                : memoryAccount.checkSessionQuota(added);
    }

    /**
     * Returns the limit that rejects a delayed message because it is to be retained, or null. This bucket is a sample for
     * the topic's, since both have an equal part of the limits.
     */
    public @Nullable QuotaReason checkDelayed(Message message) {
        if (!message.retain()
                || message.payload().length == 0
                || !memoryAccount.hasFormat(ReplayedFormat.ACCEPTED_MESSAGES)) {
            return null;
        }
        BucketLimits limits = memoryAccount.limits();
        if (index.size() >= limits.retainedMessagesMax()) {
            return QuotaReason.RETAINED_MESSAGES;
        }
        return bytes < limits.retainedBytesMax()
                        && memoryAccount.admitsStored(
                                MemoryShare.RETAINED, message.topic(), message.sizeBytes(), bytes - admin.bytes())
                ? null
                : QuotaReason.RETAINED_BYTES;
    }

    public Result read(Command.ReadRetained read, long nowMillis) {
        return page(read, nowMillis, new PageBudget());
    }

    /** Serves as many of the reads as fit into the budget of one page. */
    public Result read(MaintenanceCommand.FindRetained find, long nowMillis) {
        List<Result.RetainedPage> pages = new ArrayList<>(find.reads().size());
        PageBudget budget = new PageBudget();
        for (Command.ReadRetained read : find.reads()) {
            if (budget.isExhausted()) {
                break;
            }
            pages.add(page(read, nowMillis, budget));
        }
        return new Result.RetainedPages(pages, version);
    }

    /** The part of the page budget that one command has used so far. */
    private static final class PageBudget {
        private int steps;
        private int messages;
        private long bytes;

        private boolean isExhausted() {
            return steps >= PAGE_STEPS_MAX || messages >= PAGE_MESSAGES_MAX || bytes >= PAGE_BYTES_MAX;
        }
    }

    private Result.RetainedPage page(Command.ReadRetained read, long nowMillis, PageBudget budget) {
        if (index.size() == 0) {
            return EMPTY_PAGE;
        }
        RetainedScan scan = new RetainedScan(read.filter());
        Result.RetainedPage page = page(scan, read.after(), nowMillis, budget);
        int level = scan.mostMissedLevel(MISSES_FOR_INDEX);
        if (level >= 0) {
            budget.steps += index.indexLevel(level, INDEX_SLICE_TOPICS);
        }
        return page;
    }

    private Result.RetainedPage page(RetainedScan scan, String after, long nowMillis, PageBudget budget) {
        List<Message> page = new ArrayList<>();
        String last = after;
        long pageBytes = 0;
        String first = scan.first();
        RetainedIndex.Cursor cursor = index.new Cursor();
        cursor.narrow(scan);
        if (!last.isEmpty() && TopicOrder.LEVEL_BY_LEVEL.compare(last, first) >= 0) {
            cursor.seekAfter(last);
        } else {
            cursor.seek(first);
        }
        RetainedValue value = cursor.value();
        for (int steps = 0; value != null; steps++) {
            Message message = value.message();
            boolean taken = scan.matches(value.topic()) && !message.isExpired(nowMillis); // [MQTT-3.3.2-5]
            pageBytes += taken ? message.sizeBytes() : 0;
            if (steps == PAGE_STEPS_MAX
                    || page.size() == PAGE_MESSAGES_MAX
                    || taken && pageBytes > PAGE_BYTES_MAX && !page.isEmpty()) {
                budget.messages += page.size();
                budget.bytes += pageBytes;
                return new Result.RetainedPage(page, true, last);
            }
            if (taken) {
                page.add(message);
            }
            last = value.topic();
            budget.steps++;
            value = following(cursor, scan);
        }
        budget.messages += page.size();
        budget.bytes += pageBytes;
        return new Result.RetainedPage(page, false, last);
    }

    private static @Nullable RetainedValue following(RetainedIndex.Cursor cursor, RetainedScan scan) {
        if (scan.isFinished()) {
            return null;
        }
        String target = scan.next();
        if (target == null) {
            cursor.next();
        } else {
            cursor.advanceTo(target);
        }
        return cursor.value();
    }

    /** Lists the first names of one topic level. Counts the topics below a name without visiting them. */
    public List<RankedQuery.Branch> level(RankedQuery.RetainedLevel level, int max) {
        List<RankedQuery.Branch> branches = new ArrayList<>();
        RetainedIndex.Cursor cursor = index.new Cursor();
        cursor.seek(level.prefix() + level.from());
        RetainedValue value = cursor.value();
        while (value != null && value.topic().startsWith(level.prefix()) && branches.size() < max) {
            String topic = value.topic();
            int slash = topic.indexOf('/', level.prefix().length());
            String path = slash < 0 ? topic : topic.substring(0, slash);
            int count = cursor.skipTo(path + RetainedScan.BELOW_ALL);
            if (RetainedKind.of(topic) == RetainedKind.MESSAGE && !RetainedKind.isBridgeState(topic)) {
                String name = path.substring(level.prefix().length());
                branches.add(new RankedQuery.Branch(name, slash < 0, slash < 0 ? count - 1 : count));
            }
            value = cursor.value();
        }
        return branches;
    }

    /**
     * Drops expired messages.
     *
     * @param valuesMax the maximum number to drop
     */
    public void dropExpired(long nowMillis, int valuesMax) {
        for (int i = 0; i < valuesMax && index.expiryDueMillis() <= nowMillis; i++) {
            remove(index.nextToExpire());
        }
    }

    /** Deletes at most {@code max} messages whose topics start with these levels, and returns their number. */
    public int deleteBelow(String prefix, int max) {
        List<RetainedValue> found = new ArrayList<>();
        RetainedIndex.Cursor cursor = index.new Cursor();
        cursor.seek(prefix);
        for (RetainedValue next = cursor.value();
                next != null && next.topic().startsWith(prefix) && found.size() < max;
                next = cursor.value()) {
            found.add(next);
            cursor.next();
        }
        found.forEach(this::remove);
        return found.size();
    }

    /** Returns the expiry time of the next retained message to expire, or {@link Message#NEVER}. */
    public long expiryDueMillis() {
        return index.expiryDueMillis();
    }

    /** Returns the administrative records, which {@link #size} and {@link #bytes} include. */
    public AdminRecordIndex admin() {
        return admin;
    }

    /** Returns the number of messages without the broker's own records. */
    public int published() {
        return index.size() - admin.size() - bridgeStates;
    }

    public int size() {
        return index.size();
    }

    /** Passes each retained message to the action, sorted by topic level. */
    public void forEach(Consumer<RetainedValue> action) {
        index.forEach(action);
    }

    /** Iterates the messages after a topic, sorted by topic level. Valid until the store changes. */
    public Iterator<RetainedValue> after(String topic) {
        RetainedIndex.Cursor cursor = index.new Cursor();
        cursor.seekAfter(topic);
        return Stream.iterate(cursor.value(), Objects::nonNull, previous -> {
                    cursor.next();
                    return cursor.value();
                })
                .<RetainedValue>map(Objects::requireNonNull)
                .iterator();
    }

    /** Returns the estimated size of all retained messages in bytes. */
    public long bytes() {
        return bytes;
    }

    /** Returns how much less than {@link #bytes} this replica takes, because it keeps messages encoded. */
    public long savedBytes() {
        return memoryAccount.hasFormat(ReplayedFormat.DORMANT_SESSIONS) ? index.savedBytes() : 0;
    }

    /** Returns the store's version, which increases with each change. */
    public long version() {
        return version;
    }

    /** Adds a retained message for a topic that has none. */
    void add(RetainedValue value) {

        index.add(value);
        shapes.added(value);
        count(value, 1);
    }

    public void restoreVersion(long restoredVersion) {
        version = restoredVersion;
    }

    private void remove(RetainedValue value) {

        index.remove(value);
        shapes.removed(index.size());
        count(value, -1);
    }

    /** Counts a value that enters (1) or leaves (-1) the store. */
    private void count(RetainedValue value, int sign) {
        long added = sign * value.bytes();
        bytes += added;
        memoryAccount.add(added);
        if (sign > 0) {
            memoryAccount.holdPayload(value.message());
        } else {
            memoryAccount.releasePayload(value.message());
        }
        String topic = value.topic();
        if (!topic.startsWith("$")) {
            return; // tenants, bridges and administrative records have reserved topics
        }
        memoryAccount.tenants().addFor(topic, TenantLedger.Item.RETAINED_BYTES, added);
        bridgeStates += RetainedKind.isBridgeState(topic) ? sign : 0;
        if (value.kind() == RetainedKind.ADMIN_RECORD && sign > 0) {
            admin.add(value);
        } else if (value.kind() == RetainedKind.ADMIN_RECORD) {
            admin.remove(value);
        }
    }

    public void writeSnapshot(ByteWriter out) {
        out.varLong(shapes.isUsed() ? version | WITH_SHAPES : version).varInt(size());
        index.write(out);
        if (shapes.isUsed()) {
            shapes.write(out);
        }
    }

    /** Returns an upper bound for the values that are kept encoded, which a snapshot copies with their payloads. */
    public long encodedBytesMax() {
        return Math.min(bytes, (long) size() * RetainedIndex.ENCODED_BYTES_MAX);
    }

    public void readSnapshot(ByteReader in) {
        long flagged = in.varLong();
        version = flagged & ~WITH_SHAPES;
        readValues(in);
        if (flagged != version) {
            shapes.read(in);
        }
    }

    /** Adds the values of a snapshot, or of a section from {@link #split}. */
    public void readValues(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            add(RetainedValue.read(in));
        }
    }

    /** Groups the values by their partitions among {@code count}. */
    public FragmentSection<?> split(int count) {
        FragmentSection<RetainedValue> section = new FragmentSection<>((value, to) -> value.write(to.out()));
        forEach(value -> section.add(Partitions.ofTopic(value.topic(), count), value));
        return section;
    }
}
