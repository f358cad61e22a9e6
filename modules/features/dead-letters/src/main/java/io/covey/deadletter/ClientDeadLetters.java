package io.covey.deadletter;

import io.covey.broker.Node;
import io.covey.broker.sink.SinkPort;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.DeadLetterBudget;
import io.covey.bucket.publish.SinkQueues;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.protocol.topic.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Limits and measures the dead letters that clients cause, and that no configured component watches. Thread-safe. */
public final class ClientDeadLetters implements DeadLetterBudget {
    /** The interval of {@link #poll}. */
    public static final int POLL_MILLIS = 2_000;

    /** While this node stores no letters and knows of none, it skips all but one of this many polls. */
    private static final int IDLE_POLLS = 15;

    /** A publisher that has stored this fraction of the limit through this node gets only the first half of the queue. */
    private static final int FLOOD_DIVISOR = 64;

    private static final int PUBLISHER_SLOTS = 4_096;

    private final DeadLetterMonitor monitor;
    private final boolean keepsBacklogs;
    private final AtomicLongArray invalidBytes = new AtomicLongArray(PUBLISHER_SLOTS);
    private final Map<Integer, List<Result.SinkQueueList.Queue>> listings = new ConcurrentHashMap<>();

    /** The quotas of the tenants that have had denied messages on this node, as of their latest one. */
    private final Map<String, Long> tenantQuotas = new ConcurrentHashMap<>();

    private Set<Integer> polling = ConcurrentHashMap.newKeySet();
    private @Nullable Node node;
    private long polls;
    private volatile boolean stored;
    private volatile DenialBudget denials = DenialBudget.EMPTY;
    private volatile List<Usage> usage = List.of();

    /** The size of all queues of one owner. */
    public record Usage(Owner owner, long letters, long bytes, boolean full) {}

    public ClientDeadLetters(DeadLetterMonitor monitor, boolean keepsBacklogs) {
        this.keepsBacklogs = keepsBacklogs;
        this.monitor = monitor;
    }

    /** Switches to a new incarnation. Call it before that starts. */
    public synchronized void attach(Node incarnation) {
        node = incarnation;
        polling = ConcurrentHashMap.newKeySet();
        stored = true;
        incarnation.state().setDeadLetterBudget(this);
    }

    @Override
    public long limitForInvalid(String publisher, long bytes) {
        stored = true;
        long limit = monitor.reserve();
        long before = invalidBytes.getAndAdd(Math.floorMod(publisher.hashCode(), PUBLISHER_SLOTS), bytes);
        return before > limit / FLOOD_DIVISOR ? limit / 2 : limit;
    }

    @Override
    public long limitForDenied(String tenant, long quotaBytes) {
        stored = true;
        tenantQuotas.compute(tenant, (name, before) -> quotaBytes == Long.MAX_VALUE ? null : quotaBytes);
        return denials.share(tenant, quotaBytes, monitor.reserve());
    }

    @Override
    public boolean keepsBacklog(String filter) {
        stored = true;
        return keepsBacklogs;
    }

    /** Returns the owners that had dead letters at the last poll. */
    public List<Usage> usage() {
        return usage;
    }

    /** Evaluates the last listings of the partitions, and requests the next. Does not block. */
    public synchronized void poll() {
        Node current = node;
        denials = DenialBudget.of(listings.values(), monitor.reserve());
        long before = bytesOf(Owner.INVALID);
        usage = Stream.of(
                        measure(Owner.INVALID, DeadLetterQueueId.INVALID_MESSAGES.name()),
                        measure(Owner.BACKLOGS, "*"),
                        measure(Owner.DENIED, "*"))
                .filter(each -> each.letters > 0)
                .toList();
        if (bytesOf(Owner.INVALID) < before) { // a replay or a purge
            IntStream.range(0, PUBLISHER_SLOTS).forEach(slot -> invalidBytes.set(slot, 0));
        }
        if (current == null
                || !current.state().serving()
                || !(stored || !usage.isEmpty() || ++polls % IDLE_POLLS == 0)) {
            return;
        }
        stored = false;
        SinkPort port = current.sinkPorts().get(current.operatorShard());
        Set<Integer> pending = polling;
        port.loop()
                .submit(() -> IntStream.range(0, port.partitions())
                        .filter(pending::add)
                        .forEach(partition -> port.listQueues(partition, queues -> {
                            listings.put(partition, queues);
                            pending.remove(partition);
                        })));
    }

    private long bytesOf(Owner owner) {
        return usage.stream()
                .filter(each -> each.owner == owner)
                .mapToLong(Usage::bytes)
                .sum();
    }

    private Usage measure(Owner owner, String name) {
        long letters = 0;
        long bytes = 0;
        for (List<Result.SinkQueueList.Queue> listing : listings.values()) {
            for (Result.SinkQueueList.Queue queue : listing) {
                DeadLetterQueueId id = DeadLetterQueueId.ofClientId(queue.id());
                if (id != null && id.owner() == owner) {
                    letters += queue.messages();
                    bytes += queue.bytes();
                }
            }
        }
        boolean atQueueLimit = listings.values().stream().anyMatch(listing -> isAtQueueLimit(listing, owner));
        if (owner == Owner.BACKLOGS) { // these messages were already stored, so their size has no limit
            return new Usage(owner, letters, bytes, atQueueLimit);
        }
        if (letters == 0 && bytesOf(owner) == 0) {
            return new Usage(owner, 0, 0, false);
        }
        // Floods of invalid messages are rejected from half of the limit.
        monitor.configure(owner, Map.of(name, Math.max(1, monitor.reserve() / (owner == Owner.INVALID ? 2 : 1))));
        boolean full = monitor.measure(owner, name, bytes)
                || atQueueLimit
                || (owner == Owner.DENIED && denials.isFull(tenantQuotas, monitor.reserve()));
        return new Usage(owner, letters, bytes, full);
    }

    /** Returns whether a partition creates no further queue of this owner for some tenant. */
    static boolean isAtQueueLimit(List<Result.SinkQueueList.Queue> listing, Owner owner) {
        Map<String, Integer> byTenant = new HashMap<>();
        int all = 0;
        for (Result.SinkQueueList.Queue queue : listing) {
            DeadLetterQueueId id = DeadLetterQueueId.ofClientId(queue.id());
            if (id != null
                    && id.owner() == owner
                    && queue.messages() > 0
                    && !SinkQueues.admitsBacklogQueue(
                            byTenant.merge(Namespace.tenantOf(id.name()), 1, Integer::sum), ++all)) {
                return true;
            }
        }
        return false;
    }
}
