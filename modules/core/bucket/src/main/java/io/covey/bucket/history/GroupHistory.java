package io.covey.bucket.history;

import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.HistoryWindow;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunSize;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.bucket.rewind.Rewind;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The history of one queue of a declared group, with its rewind and the counts of previews (ADR 0050). Each message has a
 * stamp: the time of its arrival, made unique. Its entry in the group's backlog has the same stamp as its order.
 */
public final class GroupHistory {
    /** The size up to which a rewind reads ahead of the members. */
    public static final long READ_AHEAD_BYTES = 128 << 10;

    /** The most previews that may count concurrently. */
    public static final int COUNTS_MAX = 8;

    private static final int BYTES = 512;
    private static final int STAMPS_PER_MILLI = 1_024;

    /** A count is abandoned if its caller has not asked for this long. */
    private static final long COUNT_TIMEOUT_MILLIS = 10_000;

    /** Raises the limits during a rewind, so that new messages do not push out those that it has yet to send. */
    private static final int REWIND_TOLERANCE = 2;

    private final MemoryAccount memory;
    private final HistoryQueue stored;
    private final Reader reader;
    private final List<HistoryScan> counts = new ArrayList<>();
    private GroupDeclaration.History settings;
    private long otherBytes;
    private long lastStamp;

    /** The highest stamp that a member has got. A rewind ends there, because the group still has the later messages. */
    private long lentStamp;

    private Rewind rewind = Rewind.NONE;
    private HistoryScan rewinding = new HistoryScan(new HistoryWindow(0, 0, 0, ""));

    /** How many messages of the rewind no member has accepted. */
    private long skipped;

    /** Oldest first. The list is replaced instead of modified, because reads from disk share it. */
    private List<HistoryWindow.Recalled> recalled = List.of();

    /** Takes the messages of a rewind. */
    public interface Reader {
        /** Returns whether the next messages should be read. */
        boolean wantsMore();

        void requeue(QueuedMessage entry, long nowMillis);

        /** Returns the number of messages that wait for a member. */
        int unsent();

        /** Drops the messages that no member has got yet. */
        void cancel();

        /** Reports that a read from disk has advanced the rewind. */
        void advanced();
    }

    GroupHistory(
            QueueName name,
            GroupDeclaration.History settings,
            Reader reader,
            MemoryAccount memory,
            SpillIndex spillIndex) {
        this.memory = memory;
        this.settings = settings;
        this.reader = reader;
        this.stored = new HistoryQueue(name, memory, spillIndex);
        memory.add(ownBytes());
        updateLimits();
    }

    private long ownBytes() {
        return BYTES
                + 2L * stored.name().name().length()
                + rewinding.bytes()
                + recalled.stream().mapToLong(each -> each.rule().bytes()).sum()
                + counts.stream().mapToLong(HistoryScan::bytes).sum();
    }

    public HistoryQueue stored() {
        return stored;
    }

    /** Returns the size limit of the whole group's history. */
    public long bytesMax() {
        return settings.bytesMax();
    }

    public void configure(GroupDeclaration.History next) {
        settings = next;
        updateLimits();
    }

    /** Sets how much of the size limit the other queues of a spread group use. */
    public void setOtherBytes(long bytes) {
        otherBytes = bytes;
        updateLimits();
    }

    private void updateLimits() {
        int factor = isRewinding() ? REWIND_TOLERANCE : 1;
        stored.setLimits(factor * settings.seconds(), factor * Math.max(0, settings.bytesMax() - otherBytes));
    }

    /** Stamps and keeps a message that the group has queued. It shares the memory, unless it must not get a second receipt. */
    public void record(QueuedMessage queued, long nowMillis) {
        Message message = queued.held().message();
        lastStamp = Math.max(lastStamp + 1, Math.max(nowMillis, message.publishedAtMillis()) * STAMPS_PER_MILLI);
        queued.setOrder(lastStamp);
        if (!stored.isPurging(message)) {
            RefCountedMessage held =
                    message.isTracked() ? new RefCountedMessage(message.withTracking(false)) : queued.held();
            QueuedMessage entry = new QueuedMessage(held, queued.qos(), queued.retain(), queued.subscriptionIds());
            entry.setOrder(queued.order());
            stored.add(entry);
        }
    }

    /** Records that a member has got an entry of the group's backlog. */
    public void lent(QueuedMessage entry) {
        lentStamp = Math.max(lentStamp, entry.order());
    }

    /**
     * Keeps rewinds from delivering the messages that a recall removes from the backlog.
     *
     * @param firstStamp the oldest of them that later ones have overtaken, or any stamp above those that were lent
     */
    public void exclude(RecallSelector selector, long firstStamp) {
        HistoryWindow.Recalled added = new HistoryWindow.Recalled(
                Math.min(lentStamp, firstStamp - 1), new RecallRule(selector, true, lastStamp));
        setRecalled(Stream.concat(recalled.stream(), Stream.of(added)).toList());
    }

    private void setRecalled(List<HistoryWindow.Recalled> next) {
        memory.add(-ownBytes());
        recalled = next;
        memory.add(ownBytes());
    }

    public boolean hasRecalls() {
        return !recalled.isEmpty();
    }

    /** Creates a scan that ends at {@code lastMax} at the latest. */
    private HistoryScan scan(long id, HistoryRange range, long lastMax, long nowMillis) {
        long fromMillis = Math.max(range.fromMillis(), nowMillis - 1_000 * settings.seconds());
        long last = Math.min(lastMax, (range.untilMillis() + 1) * STAMPS_PER_MILLI - 1);
        return new HistoryScan(
                new HistoryWindow(id, Math.max(0, fromMillis * STAMPS_PER_MILLI - 1), last, range.filter()));
    }

    public Rewind lastRewind() {
        return rewind;
    }

    /** Starts a rewind in place of the running one, unless it has been started before. */
    public void start(Rewind next, long nowMillis) {
        if (next.id() > rewind.id()) {
            memory.add(-ownBytes());
            rewind = next;
            skipped = 0;
            rewinding = scan(next.id(), next.range(), lentStamp, nowMillis);
            memory.add(ownBytes());
            if (next.isCancellation()) {
                reader.cancel();
            }
            updateLimits();
        }
    }

    /** Returns whether the rewind has yet to pass messages to the reader. */
    public boolean isRewinding() {
        return !rewinding.isComplete();
    }

    /** Passes the next messages to the reader, or has them read from disk. Returns whether it has passed any. */
    public boolean feed(long nowMillis) {
        if (!isRewinding() || !reader.wantsMore() || stored.isPurging()) {
            return false;
        }
        long before = rewinding.matched();
        rewinding.step(stored.backlog(), recalled, nowMillis, entry -> {
            reader.requeue(entry, nowMillis);
            return reader.wantsMore();
        });
        stored.backlog().requestRead();
        updateLimits();
        return rewinding.matched() > before;
    }

    /** Records that the reader has dropped a message of the rewind, because no member accepts it. */
    public void countSkipped() {
        skipped++;
    }

    /** Records that the reader has dropped a message of the rewind, because it has expired or was recalled. */
    public void countDropped() {
        if (memory.hasFormat(FormatVersion.COUNTED_REWINDS)) {
            rewinding.unmatch();
        }
    }

    /**
     * Starts or continues a count. A complete one is forgotten.
     *
     * @param id negative for a preview. A positive one counts up to where the rewind with this id ends
     */
    public Result count(long id, HistoryRange range, long nowMillis) {
        if (id > rewind.id()) {
            return new Result.HistoryCounted(0, false); // the home has yet to pass the rewind to this part
        }
        long scanId = id < 0 ? id : -id;
        HistoryScan count = findCount(scanId);
        if (count == null) {
            if (counts.size() >= COUNTS_MAX) {
                return EmptyResults.FENCED;
            }
            count = scan(scanId, range, id < 0 ? lentStamp : rewinding.window().last(), nowMillis);
            counts.add(count);
            memory.add(count.bytes());
        }
        count.polledAtMillis = nowMillis;
        if (!stored.isPurging()) {
            count.step(stored.backlog(), recalled, nowMillis, entry -> true);
            stored.backlog().requestRead();
        }
        if (count.isComplete()) {
            forget(count);
        }
        return new Result.HistoryCounted(count.matched(), count.isComplete());
    }

    private @Nullable HistoryScan findCount(long id) {
        return counts.stream()
                .filter(each -> each.window().scan() == id)
                .findFirst()
                .orElse(null);
    }

    private void forget(HistoryScan count) {
        counts.remove(count);
        memory.add(-count.bytes());
    }

    /** Returns the read that the rewind or a count needs next, or null. It changes nothing. */
    public @Nullable QueueRead nextRead(long bytesMax, long nowMillis) {
        List<HistoryScan> waiting = new ArrayList<>(counts);
        if (reader.wantsMore()) {
            waiting.addFirst(rewinding);
        }
        for (HistoryScan scan : stored.isPurging() ? List.<HistoryScan>of() : waiting) {
            ChunkRange range = scan.nextOnDisk(stored.backlog());
            if (range != null) {
                long keepBytes = scan == rewinding ? Math.clamp(bytesMax, 1, READ_AHEAD_BYTES) : 0;
                RunSize size = new RunSize(stored.bytes(), 0, 0);
                return QueueRead.ofHistory(
                        stored.name(),
                        range,
                        size,
                        keepBytes,
                        nowMillis,
                        scan.window().excluding(recalled));
            }
        }
        return null;
    }

    /** Applies the result of {@link #nextRead}. */
    public void loaded(QueuePart part, HistoryWindow.Progress progress, long nowMillis) {
        stored.backlog().requestRead();
        HistoryScan scan = progress.scan() == rewind.id() ? rewinding : findCount(progress.scan());
        if (scan != null
                && !stored.isPurging()
                && scan.advance(stored.backlog(), part, progress)
                && scan == rewinding) {
            part.kept().forEach(entry -> reader.requeue(QueuedMessage.of(entry), nowMillis));
            updateLimits();
            reader.advanced();
        }
    }

    public void tick(long nowMillis) {
        counts.stream()
                .filter(count -> nowMillis - count.polledAtMillis >= COUNT_TIMEOUT_MILLIS)
                .toList()
                .forEach(this::forget);
        stored.tick(nowMillis);
        long trimmedBelow = (nowMillis - REWIND_TOLERANCE * 1_000L * settings.seconds()) * STAMPS_PER_MILLI;
        if (hasRecalls() && recalled.getFirst().rule().orderMax() < trimmedBelow) {
            setRecalled(List.copyOf(recalled.subList(1, recalled.size())));
        }
    }

    /** Returns when the next Tick has work. */
    long tickDueMillis() {
        boolean isBusy = isRewinding()
                || !counts.isEmpty()
                || stored.isPurging()
                || !stored.excess(memory.limits()).isEmpty();
        return isBusy ? 0 : stored.expiryDueMillis();
    }

    public HistoryStatus status() {
        return new HistoryStatus(stored.size(), rewind, rewinding.matched(), reader.unsent(), skipped, isRewinding());
    }

    void delete() {
        stored.clear();
        memory.add(-ownBytes());
    }

    public void write(QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();
        rewind.write(
                out.varLong(otherBytes).varLong(lastStamp).varLong(lentStamp).varLong(skipped));
        HistoryScan.write(out, rewinding);
        ListCodec.write(counts, HistoryScan::write, out);
        stored.write(snapshot);
        if (hasRecalls()) {
            ListCodec.write(recalled, HistoryWindow.Recalled::write, out);
        }
    }

    /** Fills this new history with what {@link #write} wrote. */
    public void read(QueueDecoder snapshot, boolean withRecalls) {
        ByteReader in = snapshot.in();
        memory.add(-ownBytes());
        otherBytes = in.varLong();
        lastStamp = in.varLong();
        lentStamp = in.varLong();
        skipped = in.varLong();
        rewind = Rewind.read(in);
        rewinding = HistoryScan.read(in);
        counts.addAll(ListCodec.read(in, HistoryScan::read));
        memory.add(ownBytes());
        updateLimits();
        stored.read(snapshot);
        if (withRecalls) {
            setRecalled(ListCodec.read(in, HistoryWindow.Recalled::read));
        }
    }
}
