package io.covey.bucket.owner;

import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.FragmentSection;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The owners of the groups that have ended, for as long as they have dead letters. A replay would otherwise give those to
 * the next user who joins [ownership]. The letters are in other buckets, so the outbox checks for them: after a group has
 * ended, when another user wants to join, and periodically.
 */
public final class EndedGroups {
    private static final int GROUP_BYTES = 128;
    private static final int CHECKED_MAX = 512;
    private static final long CHECK_INTERVAL_MILLIS = 60_000;

    /** For this long after a check has found dead letters, another user is rejected without a new check. */
    private static final long CONFIRMED_MILLIS = 3_000;

    /** The parts of a spread group send their own dead letters, and the first has this long to arrive. */
    private static final long PARTS_MILLIS = 60_000;

    private final MemoryAccount memoryAccount;
    private final Outbox outbox;
    private final Map<String, Ended> byFilter = new TreeMap<>();

    /** No check is due before this time. */
    private long dueMillis = Message.NEVER;

    /**
     * @param confirmedUntilMillis until when the group counts as having dead letters
     * @param checkedAtMillis identifies the check whose outcome is valid, or 0 for none
     */
    private record Ended(List<String> owners, long confirmedUntilMillis, long dueMillis, long checkedAtMillis) {
        long bytes(String filter) {
            return GROUP_BYTES + 2L * filter.length() + GroupClaim.bytesOf(owners);
        }
    }

    public EndedGroups(MemoryAccount memoryAccount, Outbox outbox) {
        this.memoryAccount = memoryAccount;
        this.outbox = outbox;
    }

    public boolean isEmpty() {
        return byFilter.isEmpty();
    }

    /** Returns the owners of an ended group, or null. */
    public @Nullable List<String> ownersOf(String filter) {
        Ended ended = byFilter.get(filter);
        return ended == null ? null : ended.owners;
    }

    /** Returns each filter with its owners. */
    public Stream<Map.Entry<String, List<String>>> owners() {
        return byFilter.entrySet().stream().map(entry -> Map.entry(entry.getKey(), entry.getValue().owners));
    }

    /**
     * Keeps the owners of a group that has ended, or whose parts are being deleted.
     *
     * @param deletesParts whether the group was spread until now
     */
    public void add(String filter, List<String> owners, boolean deletesParts, long nowMillis) {
        Ended before = byFilter.get(filter);
        long until = deletesParts ? nowMillis + PARTS_MILLIS : before == null ? 0 : before.confirmedUntilMillis;
        put(filter, new Ended(owners, until, Math.max(nowMillis, until), 0));
    }

    /** Replaces the owners of an ended group, if it is kept. */
    public void setOwners(String filter, List<String> owners) {
        Ended ended = byFilter.get(filter);
        if (ended != null) {
            put(filter, new Ended(owners, ended.confirmedUntilMillis, ended.dueMillis, ended.checkedAtMillis));
        }
    }

    /** Ignores the outcome of a running check, because the group has got another dead letter. */
    public void letterAdded(String filter) {
        Ended ended = byFilter.get(filter);
        if (ended != null) {
            put(filter, new Ended(ended.owners, ended.confirmedUntilMillis, ended.dueMillis, 0));
        }
    }

    /** Returns whether an ended group is known to have dead letters. If not, the next Tick checks that. */
    public boolean confirm(String filter, long nowMillis) {
        Ended ended = byFilter.get(filter);
        if (ended == null || nowMillis < ended.confirmedUntilMillis) {
            return ended != null;
        }
        put(filter, new Ended(ended.owners, 0, nowMillis, ended.checkedAtMillis));
        return false;
    }

    /** Forgets a group, and returns its owners, if any. */
    public List<String> remove(String filter) {
        Ended ended = byFilter.remove(filter);
        if (ended == null) {
            return List.of();
        }
        memoryAccount.add(-ended.bytes(filter));
        dueMillis = byFilter.isEmpty() ? Message.NEVER : dueMillis;
        return ended.owners;
    }

    private void put(String filter, Ended ended) {
        Ended before = byFilter.put(filter, ended);
        memoryAccount.add(ended.bytes(filter) - (before == null ? 0 : before.bytes(filter)));
        dueMillis = Math.min(dueMillis, ended.dueMillis);
    }

    /** Returns when {@link #tick} may next have work. */
    public long dueMillis() {
        return dueMillis;
    }

    /** Starts a check of the groups that are due and have no letter in the outbox, unless one is running. */
    public void tick(long nowMillis) {
        if (nowMillis < dueMillis || !outbox.admitsShared()) {
            return;
        }
        Set<String> sending = new HashSet<>();
        for (OutboxEffect effect : outbox.entries().values()) {
            if (effect instanceof OutboxEffect.CheckDeadLetters) {
                return;
            } else if (effect instanceof OutboxEffect.StoreDeadLetter store) {
                sending.add(store.from().name());
            } else if (effect instanceof OutboxEffect.UpdateGroup each
                    && each.update() instanceof GroupUpdate.Delete delete) {
                sending.add(delete.part().name());
            }
        }
        List<String> due = new ArrayList<>();
        dueMillis = Message.NEVER;
        for (Map.Entry<String, Ended> entry : byFilter.entrySet()) {
            Ended ended = entry.getValue();
            if (ended.dueMillis <= nowMillis && due.size() < CHECKED_MAX && !sending.contains(entry.getKey())) {
                due.add(entry.getKey());
                entry.setValue(new Ended(ended.owners, 0, nowMillis + CHECK_INTERVAL_MILLIS, nowMillis));
            }
            dueMillis = Math.min(dueMillis, entry.getValue().dueMillis);
        }
        if (!due.isEmpty()) {
            outbox.add(new OutboxEffect.CheckDeadLetters(nowMillis, List.copyOf(due)));
        }
    }

    /** Applies the outcome of a check to the groups that have not changed since it began. */
    public Result settle(AccessCommand.SettleEndedGroups settle, long nowMillis) {
        for (String filter : settle.empty()) {
            Ended ended = byFilter.get(filter);
            if (ended != null && ended.checkedAtMillis == settle.checkedAtMillis()) {
                remove(filter);
            }
        }
        for (String filter : settle.others()) {
            Ended ended = byFilter.get(filter);
            if (ended != null && ended.checkedAtMillis == settle.checkedAtMillis()) {
                put(
                        filter,
                        new Ended(ended.owners, nowMillis + CONFIRMED_MILLIS, nowMillis + CHECK_INTERVAL_MILLIS, 0));
            }
        }
        return EmptyResults.DONE;
    }

    public void write(ByteWriter out) {
        out.varInt(byFilter.size());
        byFilter.entrySet().forEach(entry -> write(entry, out));
    }

    private static void write(Map.Entry<String, Ended> entry, ByteWriter out) {
        Ended ended = entry.getValue();
        ListCodec.write(ended.owners, ByteWriter::string, out.string(entry.getKey()));
        out.varLong(ended.confirmedUntilMillis).varLong(ended.dueMillis).varLong(ended.checkedAtMillis);
    }

    /** Adds the groups of a snapshot, or of a section from {@link #split}. */
    public void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            put(
                    in.string(),
                    new Ended(ListCodec.read(in, ByteReader::string), in.varLong(), in.varLong(), in.varLong()));
        }
    }

    /** Groups the entries by their partitions among {@code count}. */
    public FragmentSection<?> split(int count) {
        FragmentSection<Map.Entry<String, Ended>> section =
                new FragmentSection<>((entry, to) -> write(entry, to.out()));
        byFilter.entrySet().forEach(entry -> section.add(Partitions.ofShared(entry.getKey(), count), entry));
        return section;
    }
}
