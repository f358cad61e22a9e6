package io.covey.bucket.delayed;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.TenantLedger;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.tenant.FairShare;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Delivery;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The delayed messages of a bucket's clients. A message that is due moves to the outbox, or stays here while the outbox
 * has no capacity for it.
 *
 * <p>The shard whose batch creates an outbox entry publishes it. A client's messages therefore enter the outbox only
 * when its earlier ones have left it, or two shards could publish them concurrently [message ordering].
 */
public final class DelayedStore {
    /** Fewer than a bucket's owner redelivers at a time, so that rejected messages cannot hold up an orphaned will. */
    static final int IN_OUTBOX_MAX = 112;

    /** Leaves outbox capacity to other clients while the messages of one are retried. */
    static final int IN_OUTBOX_PER_CLIENT_MAX = 64;

    private static final int SCANNED_MAX = 4_096;
    private static final long RELEASED_BYTES_MAX = 1 << 20;

    /** Before {@link ReplayedFormat#MEMORY_ACCOUNT}, delayed messages may use only half of the bucket. */
    private static final int BUCKET_SHARE = 2;

    private final MemoryAccount memoryAccount;
    private final Outbox outbox;
    private final DeduplicationTable origins;
    private final Function<Message, @Nullable QuotaReason> retainedLimit;
    private final TreeMap<DelayedKey, DelayedMessage> messages = new TreeMap<>();
    private long bytes;
    private boolean releaseRequested;

    public DelayedStore(
            MemoryAccount memoryAccount,
            Outbox outbox,
            DeduplicationTable origins,
            Function<Message, @Nullable QuotaReason> retainedLimit) {
        this.retainedLimit = retainedLimit;
        this.memoryAccount = memoryAccount;
        this.outbox = outbox;
        this.origins = origins;
    }

    public Result store(DelayedCommand.Store store, long nowMillis) {
        DelayedMessage delayed = store.delayed();
        DeduplicationId origin = store.origin();
        if (origin != null
                && (origins.isDuplicate(origin) || origins.former().sessionHas(origin, delayed.clientId()))) {
            return EmptyResults.DONE; // [MQTT-4.3.3-10]
        }
        String topic = delayed.message().topic();
        boolean small = messages.size() >= store.messagesMax()
                && memoryAccount.isSmallTenant(topic, TenantLedger.Item.DELAYED_BYTES, bytes);
        boolean full = FairShare.charged(messages.size(), small) >= store.messagesMax()
                || !memoryAccount.admitsStored(MemoryShare.DELAYED, topic, delayed.bytes(), bytes)
                || (!memoryAccount.hasFormat(ReplayedFormat.MEMORY_ACCOUNT)
                        && bytes + delayed.bytes() > memoryAccount.limits().bucketBytesMax() / BUCKET_SHARE);
        QuotaReason quotaReason =
                full ? QuotaReason.DELAYED_MESSAGES : memoryAccount.checkMessageQuota(delayed.bytes());
        if (quotaReason == null) {
            quotaReason = retainedLimit.apply(delayed.message());
        }
        if (quotaReason == null && origin != null && origins.holdsTooMany(origin)) {
            quotaReason = QuotaReason.QOS2;
        }
        if (quotaReason != null) {
            memoryAccount.countRejected();
            return new Result.QuotaExceeded(quotaReason);
        }
        if (origin != null) {
            origins.record(origin, nowMillis);
        }
        append(nowMillis + 1_000L * store.delaySeconds(), delayed);
        return EmptyResults.DONE;
    }

    /** Adds a message behind all others that are due at the same time. */
    void append(long dueMillis, DelayedMessage delayed) {
        DelayedKey last = messages.floorKey(new DelayedKey(dueMillis, Integer.MAX_VALUE));
        int number = last != null && last.dueMillis() == dueMillis ? last.number() + 1 : 0;
        put(new DelayedKey(dueMillis, number), delayed);
    }

    private void put(DelayedKey key, DelayedMessage delayed) {
        messages.put(key, delayed);
        bytes += delayed.bytes();
        memoryAccount.tenants().addFor(delayed.message().topic(), TenantLedger.Item.DELAYED_BYTES, delayed.bytes());
        memoryAccount.add(delayed.bytes());
        memoryAccount.holdPayload(delayed.message());
    }

    private void remove(DelayedKey key) {
        DelayedMessage delayed = Objects.requireNonNull(messages.remove(key));
        bytes -= delayed.bytes();
        memoryAccount.tenants().addFor(delayed.message().topic(), TenantLedger.Item.DELAYED_BYTES, -delayed.bytes());
        memoryAccount.add(-delayed.bytes());
        memoryAccount.releasePayload(delayed.message());
    }

    /** Returns one message as the only entry of a queue. */
    public Result read(DelayedKey key) {
        DelayedMessage delayed = messages.get(key);
        if (delayed == null) {
            return new Result.QueueContents(false, 0, 1, List.of());
        }
        Message message = delayed.message();
        Delivery delivery = new Delivery(message, message.qos(), message.retain());
        return new Result.QueueContents(
                true, 1, 1, List.of(new QueueEntry(1, delivery, QueueEntry.State.HANDED, false)));
    }

    public Result cancel(DelayedKey key) {
        return cancel(messages.containsKey(key) ? List.of(key) : List.of());
    }

    public Result cancel(DelayedQuery query) {
        return cancel(messages.entrySet().stream()
                .filter(entry -> query.includes(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList());
    }

    /** Deletes at most {@code max} messages for a tenant's topics, and returns their number. */
    public int deleteOf(Namespace tenant, int max) {
        List<DelayedKey> keys = messages.entrySet().stream()
                .filter(entry -> tenant.owns(entry.getValue().message().topic()))
                .limit(max)
                .map(Map.Entry::getKey)
                .toList();
        keys.forEach(this::remove);
        return keys.size();
    }

    private Result cancel(List<DelayedKey> keys) {
        if (memoryAccount.hasFormat(ReplayedFormat.COMPLETE_OUTCOMES)) {
            for (DelayedKey key : keys) { // [one outcome]
                Message message = Objects.requireNonNull(messages.get(key)).message();
                memoryAccount.outcomes().record("", "", message, DeliveryOutcome.CANCELLED);
            }
        }
        keys.forEach(this::remove);
        return new Result.DelayedCancelled(keys.size());
    }

    /** Has {@link #finishBatch} release the messages that are due. */
    public void requestRelease() {
        releaseRequested = true;
    }

    /** Moves due messages to the outbox, if a command of this batch has requested it. */
    public void finishBatch(long nowMillis) {
        if (releaseRequested) {
            releaseRequested = false;
            if (dueMillis() <= nowMillis && outbox.admitsShared()) {
                releasable(nowMillis).forEach(key -> release(key, nowMillis));
            }
        }
    }

    private List<DelayedKey> releasable(long nowMillis) {
        Map<String, Integer> capacity = new HashMap<>();
        outbox.delayedPublishers().forEach(clientId -> capacity.put(clientId, 0));
        int free = IN_OUTBOX_MAX - outbox.delayedPublishers().size();
        List<DelayedKey> keys = new ArrayList<>();
        long releasedBytes = 0;
        int scanned = 0;
        for (Map.Entry<DelayedKey, DelayedMessage> entry : messages.entrySet()) {
            if (entry.getKey().dueMillis() > nowMillis
                    || keys.size() >= free
                    || releasedBytes >= RELEASED_BYTES_MAX
                    || scanned++ >= SCANNED_MAX) {
                break;
            }
            String clientId = entry.getValue().clientId();
            int left = capacity.getOrDefault(clientId, IN_OUTBOX_PER_CLIENT_MAX);
            if (left > 0) {
                capacity.put(clientId, left - 1);
                keys.add(entry.getKey());
                releasedBytes += entry.getValue().bytes();
            }
        }
        return keys;
    }

    private void release(DelayedKey key, long nowMillis) {
        DelayedMessage delayed = Objects.requireNonNull(messages.get(key));
        outbox.add(new OutboxEffect.PublishDelayed(key.dueMillis(), delayed.publishedAt(nowMillis)));
        remove(key);
    }

    /** Returns the time at which the first message is due, or {@link Message#NEVER}. */
    public long dueMillis() {
        return messages.isEmpty() ? Message.NEVER : messages.firstKey().dueMillis();
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the stored messages in the order in which they are due. */
    public NavigableMap<DelayedKey, DelayedMessage> messages() {
        return messages;
    }

    public void writeSnapshot(ByteWriter out) {
        out.varInt(messages.size());
        messages.forEach((key, delayed) -> delayed.write(key.write(out)));
    }

    public void readSnapshot(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            put(DelayedKey.read(in), DelayedMessage.read(in));
        }
    }

    /** Groups the messages by their partitions among {@code count}. */
    public FragmentSection<?> split(int count) {
        FragmentSection<Map.Entry<DelayedKey, DelayedMessage>> section = new FragmentSection<>((entry, to) ->
                entry.getValue().write(to.out().i64(entry.getKey().dueMillis())));
        for (Map.Entry<DelayedKey, DelayedMessage> entry : messages().entrySet()) {
            section.add(Partitions.ofClient(entry.getValue().clientId(), count), entry);
        }
        return section;
    }

    /** Adds the messages of a section from {@link #split}, under new keys. */
    public void merge(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            append(in.i64(), DelayedMessage.read(in));
        }
    }
}
