package io.covey.bucket;

import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What this bucket owes to other buckets, such as wills to publish. An entry stays until all its targets have confirmed it.
 *
 * <p>Bounds: beyond {@link #ENTRIES_MAX} entries, new ones are dropped and counted. Long before that, the entries' bytes fill the bucket, which then
 * refuses messages.
 */
final class Outbox {
    static final int ENTRIES_MAX = 65_536;

    /** Beyond this many entries, groups of Shared Subscriptions keep their messages instead of adding entries for them. */
    static final int SHARED_ENTRIES_MAX = 16_384;

    /** How many entries, and how many bytes of them, one answer to a Tick contains at most. */
    private static final int LISTED_MAX = 256;

    private static final int LISTED_BYTES_MAX = 256 << 10;

    /** How many bytes of new entries the answer to one batch contains at most. */
    private static final long CREATED_BYTES_MAX = 4 << 20;

    private static final int ENTRY_BYTES = 128;
    private static final TreeSet<Long> NO_WILLS = new TreeSet<>();

    private final MemoryAccount memoryAccount;
    private final TreeMap<Long, OutboxEffect> entries = new TreeMap<>();
    /** The numbers of unfinished wills by client id, ascending. */
    private final Map<String, TreeSet<Long>> wills = new HashMap<>();

    /** Entries for the answer to the present batch. */
    private final List<OutboxEntry> created = new ArrayList<>();

    private long createdBytes;
    private long lastNumber;
    private long dropped;

    Outbox(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    /** Adds a will to be published. Its expiry counts from now. */
    void publish(String clientId, Will will, long nowMillis) {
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
        remind(clientId); // the node that publishes this will must publish the client's earlier wills first
        add(new OutboxEffect.Publish(clientId, message));
    }

    /** Whether groups of Shared Subscriptions may add an entry. */
    boolean admitsShared() {
        return entries.size() < SHARED_ENTRIES_MAX;
    }

    /** Adds an effect. Returns its number, or 0 when it was dropped because the outbox is full. */
    long add(OutboxEffect effect) {
        if (entries.size() >= ENTRIES_MAX) {
            dropped++;
            if (effect instanceof OutboxEffect.GiveBack back) {
                int count = back.messages().size();
                memoryAccount.drops().record(new Drop(back.filter(), Drop.Cause.OUTBOX_FULL, ENTRIES_MAX, "", count));
            }
            return 0;
        }
        lastNumber++;
        add(lastNumber, effect);
        createdBytes += bytes(effect);
        if (createdBytes <= CREATED_BYTES_MAX) {
            created.add(new OutboxEntry(lastNumber, entries.firstKey(), effect));
        }
        return lastNumber;
    }

    /**
     * Adds the client's unfinished wills to the answer of the present batch, because the client connects again. The node that serves the client must
     * publish these wills before the client's next messages [later takes effect later].
     */
    void remind(String clientId) {
        for (long number : wills.getOrDefault(clientId, NO_WILLS)) {
            OutboxEffect will = Objects.requireNonNull(entries.get(number), "an unfinished will");
            if (created.stream().noneMatch(entry -> entry.number() == number)) {
                createdBytes += bytes(will);
                if (createdBytes <= CREATED_BYTES_MAX) {
                    created.add(new OutboxEntry(number, entries.firstKey(), will));
                }
            }
        }
    }

    /** The unfinished effect with this number, or null. */
    @Nullable
    OutboxEffect find(long number) {
        return entries.get(number);
    }

    private static long bytes(OutboxEffect effect) {
        return ENTRY_BYTES + effect.bytes();
    }

    /** The entries for the answer to the present batch. Entries beyond {@link #CREATED_BYTES_MAX} come with {@link #oldest} later. */
    List<OutboxEntry> takeCreated() {
        createdBytes = 0;
        if (created.isEmpty()) {
            return List.of();
        }
        List<OutboxEntry> taken = List.copyOf(created);
        created.clear();
        return taken;
    }

    /** Removes entries that all targets have confirmed. Unknown numbers change nothing. */
    void finish(long[] numbers) {
        for (long number : numbers) {
            OutboxEffect effect = entries.remove(number);
            if (effect != null) {
                memoryAccount.add(-bytes(effect));
                effect.messages().forEach(memoryAccount::releasePayload);
                forgetWill(number, effect);
            }
        }
    }

    private void forgetWill(long number, OutboxEffect effect) {
        if (effect instanceof OutboxEffect.Publish will) {
            TreeSet<Long> ofClient = wills.get(will.clientId());
            if (ofClient != null && ofClient.remove(number) && ofClient.isEmpty()) {
                wills.remove(will.clientId());
            }
        }
    }

    /** The oldest entries, for the answer to a Tick. */
    List<OutboxEntry> oldest() {
        if (entries.isEmpty()) {
            return List.of();
        }
        long lowest = entries.firstKey();
        long bytes = 0;
        List<OutboxEntry> list = new ArrayList<>();
        for (Map.Entry<Long, OutboxEffect> entry : entries.entrySet()) {
            bytes += bytes(entry.getValue());
            if (!list.isEmpty() && (list.size() >= LISTED_MAX || bytes > LISTED_BYTES_MAX)) {
                break;
            }
            list.add(new OutboxEntry(entry.getKey(), lowest, entry.getValue()));
        }
        return list;
    }

    Map<Long, OutboxEffect> entries() {
        return entries;
    }

    long lastNumber() {
        return lastNumber;
    }

    /** How many effects were dropped because the outbox was full. */
    long dropped() {
        return dropped;
    }

    /** Adds an entry under this number, also from a snapshot. */
    void add(long number, OutboxEffect effect) {
        entries.put(number, effect);
        memoryAccount.add(bytes(effect));
        effect.messages().forEach(memoryAccount::holdPayload);
        if (effect instanceof OutboxEffect.Publish will) {
            wills.computeIfAbsent(will.clientId(), id -> new TreeSet<>()).add(number);
        }
    }

    void restoreCounters(long restoredLastNumber, long restoredDropped) {
        lastNumber = restoredLastNumber;
        dropped = restoredDropped;
    }
}
