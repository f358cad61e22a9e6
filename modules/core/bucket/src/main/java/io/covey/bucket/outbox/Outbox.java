package io.covey.bucket.outbox;

import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.Will;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bucket's transactional outbox: effects that must reach other buckets, such as wills to publish. An entry stays
 * until all its targets have confirmed it.
 *
 * <p>Above {@link #ENTRIES_MAX} entries, new ones are dropped and counted. The entries' size normally fills the bucket
 * long before that, so that it rejects new messages. Wills have a limit of their own, because the failure of a node
 * can add one for every session.
 */
public final class Outbox {
    public static final int ENTRIES_MAX = 65_536;

    /**
     * Above this many entries, Shared Subscription groups keep their messages queued instead of adding outbox entries.
     */
    static final int SHARED_ENTRIES_MAX = 16_384;

    /** The maximum number and total size of the entries in one Tick result. */
    private static final int LISTED_MAX = 256;

    private static final int LISTED_BYTES_MAX = 256 << 10;

    /** The maximum total size of the new entries in one batch result. */
    private static final long CREATED_BYTES_MAX = 4 << 20;

    /**
     * The maximum number of entries that one page of wills examines, and the size at which it ends. An event loop may
     * get a page of each partition in one turn.
     */
    private static final int PAGE_ENTRIES_MAX = 128;

    /** Replaces {@link #PAGE_ENTRIES_MAX} before {@link ReplayedFormat#SLICED_DEPARTURES}. */
    private static final int UNSLICED_PAGE_ENTRIES_MAX = 1_024;

    private static final int PAGE_BYTES_MAX = 1 << 20;

    private static final int ENTRY_BYTES = 128;
    private static final SortedSet<Long> NO_ENTRIES = new TreeSet<>();

    private final MemoryAccount memoryAccount;
    private final TreeMap<Long, OutboxEffect> entries = new TreeMap<>();
    /** The numbers of unfinished wills by client id, ascending. */
    private final Map<String, SortedSet<Long>> wills = new HashMap<>();
    /** The same for the messages that sessions return to their groups. */
    private final Map<String, SortedSet<Long>> returns = new HashMap<>();

    /** The number of each unfinished move, by the client id of its source. */
    private final Map<String, Long> moves = new HashMap<>();

    /** The publisher of each unfinished delayed message, by entry number. */
    private final Map<Long, String> delayedPublishers = new TreeMap<>();

    /** The entries to return in the current batch's result. */
    private final List<OutboxEntry> created = new ArrayList<>();

    /**
     * The numbers of the wills that no batch result has listed, so that no shard is publishing them. Not replicated: a
     * replica that is restored from a snapshot lists them only after the grace period.
     */
    private final Set<Long> unlistedWills = new HashSet<>();

    private int willCount;
    private long createdBytes;
    private long lastNumber;
    private long dropped;
    private boolean hasEvents;
    private boolean hasCheck;

    public Outbox(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    /** Adds a will to publish. Its Message Expiry Interval starts now. */
    public void publish(String clientId, Will will, long nowMillis) {
        Message template = will.message();
        long expiresAt = will.expirySeconds() < 0 ? Message.NEVER : nowMillis + 1000 * will.expirySeconds();
        Message message = new Message(
                template.topic(),
                template.payload(),
                template.qos(),
                template.retain(),
                template.properties(),
                nowMillis,
                expiresAt);
        relistWills(clientId); // the node that publishes this will must publish the client's earlier wills first
        OutboxEffect effect = new OutboxEffect.PublishWill(clientId, message, will.sender());
        // A client's first pending will takes over its session's memory, so the bucket's size bounds those. Only a
        // client that reconnects faster than its wills are published adds more.
        boolean first = !wills.containsKey(clientId);
        if (!memoryAccount.hasFormat(ReplayedFormat.WILL_BACKLOGS)) {
            add(effect);
        } else if (admitsWill(clientId) || memoryAccount.hasFormat(ReplayedFormat.ACCEPTED_MESSAGES)) {
            long number = addBounded(effect);
            if (first && createdBytes > CREATED_BYTES_MAX) {
                unlistedWills.add(number);
            }
        } else {
            dropped++;
        }
    }

    /** Returns whether a client may connect with another will. Its first pending one is always allowed. */
    public boolean admitsWill(String clientId) {
        return willCount - wills.size() < ENTRIES_MAX || !wills.containsKey(clientId);
    }

    /** Returns whether Shared Subscriptions and delayed messages, which can wait, may add an entry. */
    public boolean admitsShared() {
        return entries.size() < SHARED_ENTRIES_MAX;
    }

    /** Returns whether the next page of client events may be added, which requires that the previous one is finished. */
    public boolean admitsEvents() {
        return !hasEvents && entries.size() < ENTRIES_MAX;
    }

    /** Returns whether an {@link OutboxEffect.CheckPublishers} may be added. There is one at a time. */
    public boolean admitsCheck() {
        return !hasCheck && admitsShared();
    }

    /** Returns the publishers of the unfinished delayed messages, one element per message. */
    public Collection<String> delayedPublishers() {
        return delayedPublishers.values();
    }

    /** Counts a client event that was dropped before it reached the outbox. */
    public void countDropped() {
        dropped++;
    }

    /** Adds an effect. Returns its number, or 0 when it was dropped because the outbox is full. */
    public long add(OutboxEffect effect) {
        int exempt = memoryAccount.hasFormat(ReplayedFormat.WILL_BACKLOGS) ? willCount : 0;
        if (entries.size() - exempt >= ENTRIES_MAX) {
            dropped++;
            if (effect instanceof OutboxEffect.ReturnToGroup back) {
                int count = back.messages().size();
                back.messages()
                        .forEach(message -> memoryAccount
                                .outcomes()
                                .record("", back.filter(), message, DropReport.Cause.OUTBOX_FULL.reason()));
                memoryAccount
                        .drops()
                        .record(new DropReport(back.filter(), DropReport.Cause.OUTBOX_FULL, ENTRIES_MAX, "", count));
            }
            return 0;
        }
        return addBounded(effect);
    }

    /** Like {@link #add(OutboxEffect)}, but never drops the effect. The caller bounds the number of such effects. */
    public long addBounded(OutboxEffect effect) {
        addUnlisted(effect);
        createdBytes += bytes(effect);
        if (createdBytes <= CREATED_BYTES_MAX) {
            created.add(new OutboxEntry(lastNumber, entries.firstKey(), effect));
        }
        return lastNumber;
    }

    /**
     * Adds the client's unpublished wills to the current batch's result when the client reconnects. The node that
     * serves the client must publish them before the client's next messages [per-client ordering].
     */
    public void relistWills(String clientId) {
        relist(wills.getOrDefault(clientId, NO_ENTRIES));
    }

    /**
     * Does the same for the messages that the client's session is returning to its groups. The node that began the
     * return may have failed, and a group must have them before it learns that the new connection is idle [message
     * ordering].
     */
    public void relistReturns(String clientId) {
        relist(returns.getOrDefault(clientId, NO_ENTRIES));
    }

    private void relist(SortedSet<Long> numbers) {
        for (long number : numbers) {
            OutboxEffect effect =
                    Objects.requireNonNull(entries.get(number), "pending entry is missing from the outbox");
            if (created.stream().noneMatch(entry -> entry.number() == number)) {
                createdBytes += bytes(effect);
                if (createdBytes <= CREATED_BYTES_MAX) {
                    created.add(new OutboxEntry(number, entries.firstKey(), effect));
                    unlistedWills.remove(number);
                }
            }
        }
    }

    /** Like {@link #addBounded}, for an effect that the batch's sender executes without finding it in the result. */
    public long addUnlisted(OutboxEffect effect) {
        add(++lastNumber, effect);
        return lastNumber;
    }

    /** Returns the lowest unfinished number, or 0 if the outbox is empty. */
    public long lowestNumber() {
        return entries.isEmpty() ? 0 : entries.firstKey();
    }

    /** Returns the unfinished effect with this number, or null. */
    public @Nullable OutboxEffect find(long number) {
        return entries.get(number);
    }

    /** Returns the unfinished move from this client id's session, or null. */
    public @Nullable OutboxEntry findMove(String clientId) {
        Long number = moves.get(clientId);
        return number == null
                ? null
                : new OutboxEntry(number, entries.firstKey(), Objects.requireNonNull(entries.get(number)));
    }

    private static long bytes(OutboxEffect effect) {
        return ENTRY_BYTES + effect.bytes();
    }

    /**
     * Returns and clears the entries for the current batch's result. Entries beyond {@link #CREATED_BYTES_MAX} are
     * returned later by {@link #oldest} and {@link #readWills}.
     */
    public List<OutboxEntry> takeCreated() {
        createdBytes = 0;
        if (created.isEmpty()) {
            return List.of();
        }
        List<OutboxEntry> taken = List.copyOf(created);
        created.clear();
        return taken;
    }

    /** Removes entries that all targets have confirmed. Unknown numbers are ignored. */
    public void finish(long[] numbers) {
        for (long number : numbers) {
            OutboxEffect effect = entries.remove(number);
            if (effect != null) {
                memoryAccount.add(-bytes(effect));
                effect.messages().forEach(memoryAccount::releasePayload);
                if (effect instanceof OutboxEffect.PublishWill will) {
                    unindex(wills, will.clientId(), number);
                    unlistedWills.remove(number);
                    willCount--;
                } else if (effect instanceof OutboxEffect.ReturnToGroup back) {
                    unindex(returns, back.clientId(), number);
                } else if (effect instanceof OutboxEffect.PublishDelayed) {
                    delayedPublishers.remove(number);
                } else if (effect instanceof OutboxEffect.MoveMessages move) {
                    moves.remove(move.from());
                }
                hasEvents &= !(effect instanceof OutboxEffect.PublishEvents);
                hasCheck &= !(effect instanceof OutboxEffect.CheckPublishers);
            }
        }
    }

    private static void unindex(Map<String, SortedSet<Long>> index, String clientId, long number) {
        SortedSet<Long> ofClient = index.get(clientId);
        if (ofClient != null && ofClient.remove(number) && ofClient.isEmpty()) {
            index.remove(clientId);
        }
    }

    /**
     * Returns the oldest entries, for a Tick result. Moves have limits of their own and come last. One step can exceed
     * the size limit, so it would otherwise wait for all earlier entries, and delay all later ones.
     */
    public List<OutboxEntry> oldest() {
        if (entries.isEmpty()) {
            return List.of();
        }
        List<OutboxEntry> list = new ArrayList<>();
        addPage(
                entries.entrySet().stream().filter(entry -> !(entry.getValue() instanceof OutboxEffect.MoveMessages)),
                list);
        addPage(
                moves.values().stream()
                        .sorted()
                        .map(number -> Map.entry(number, Objects.requireNonNull(entries.get(number)))),
                list);
        return list;
    }

    private void addPage(Stream<Map.Entry<Long, OutboxEffect>> candidates, List<OutboxEntry> list) {
        long lowest = entries.firstKey();
        long bytes = 0;
        int count = 0;
        for (Iterator<Map.Entry<Long, OutboxEffect>> each = candidates.iterator();
                count < LISTED_MAX && each.hasNext();
                count++) {
            Map.Entry<Long, OutboxEffect> entry = each.next();
            bytes += bytes(entry.getValue());
            if (count > 0 && bytes > LISTED_BYTES_MAX) {
                break;
            }
            list.add(new OutboxEntry(entry.getKey(), lowest, entry.getValue()));
        }
    }

    /** Returns the next page of the wills that no shard is publishing, oldest first. */
    public Result.WillPage readWills(MaintenanceCommand.ReadWills read) {
        List<OutboxEntry> page = new ArrayList<>();
        long bytes = 0;
        int examined = 0;
        int examinedMax = memoryAccount.hasFormat(ReplayedFormat.SLICED_DEPARTURES)
                ? PAGE_ENTRIES_MAX
                : UNSLICED_PAGE_ENTRIES_MAX;
        for (Map.Entry<Long, OutboxEffect> entry :
                entries.tailMap(read.after(), false).entrySet()) {
            if (entry.getValue() instanceof OutboxEffect.PublishWill will
                    && (will.message().publishedAtMillis() < read.createdBeforeMillis()
                            || unlistedWills.contains(entry.getKey()))) {
                page.add(new OutboxEntry(entry.getKey(), entries.firstKey(), will));
                bytes += bytes(will);
            }
            if (++examined == examinedMax || bytes >= PAGE_BYTES_MAX) {
                return new Result.WillPage(page, entry.getKey());
            }
        }
        return new Result.WillPage(page, 0);
    }

    public NavigableMap<Long, OutboxEffect> entries() {
        return entries;
    }

    public long lastNumber() {
        return lastNumber;
    }

    /** Returns how many effects were dropped because the outbox was full. */
    public long dropped() {
        return dropped;
    }

    /** Adds an entry with the given number. Also used to restore a snapshot. */
    void add(long number, OutboxEffect effect) {
        entries.put(number, effect);
        hasEvents |= effect instanceof OutboxEffect.PublishEvents;
        hasCheck |= effect instanceof OutboxEffect.CheckPublishers;
        memoryAccount.add(bytes(effect));
        effect.messages().forEach(memoryAccount::holdPayload);
        if (effect instanceof OutboxEffect.PublishWill will) {
            wills.computeIfAbsent(will.clientId(), id -> new TreeSet<>()).add(number);
            willCount++;
        } else if (effect instanceof OutboxEffect.ReturnToGroup back) {
            returns.computeIfAbsent(back.clientId(), id -> new TreeSet<>()).add(number);
        } else if (effect instanceof OutboxEffect.PublishDelayed due) {
            delayedPublishers.put(number, due.delayed().clientId());
        } else if (effect instanceof OutboxEffect.MoveMessages move) {
            moves.put(move.from(), number);
        }
    }

    /** Makes new entries get numbers above this one. */
    public void skipNumbersTo(long number) {
        lastNumber = Math.max(lastNumber, number);
    }

    void restoreCounters(long restoredLastNumber, long restoredDropped) {
        lastNumber = restoredLastNumber;
        dropped = restoredDropped;
    }

    public void writeSnapshot(ByteWriter out) {
        out.varLong(lastNumber).varLong(dropped).varInt(entries().size());
        entries().forEach((number, effect) -> effect.write(out.varLong(number)));
    }

    public void readSnapshot(ByteReader in) {
        restoreCounters(in.varLong(), in.varLong());
        readEntries(in);
    }

    public void readEntries(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            add(in.varLong(), OutboxEffect.read(in));
        }
    }
}
