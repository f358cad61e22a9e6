package io.covey.bucket.broadcast;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.slot.SlotSet;
import io.covey.bucket.slot.UnorderedList;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.routing.FilterEntry;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The offline sessions of a bucket that have the same subscription, or the same set of overlapping ones. They get the
 * same messages with the same options, so its logs store each message once for all of them.
 */
public final class Audience {
    private static final int BYTES = 256;
    /** Marks the lifetime class of a log whose snapshot lists tracked messages. */
    private static final int WITH_TRACKED = 0x80;

    /** Precedes the lifetime class of a log whose snapshot lists recalls. No class is this high. */
    private static final int WITH_RECALLS = 0x7F;

    private final Audiences audiences;
    private final Key key;
    private final List<Route> routes;
    private final List<BroadcastLog> logs = new ArrayList<>(1);

    /** The open spans of decoded sessions, in an order that differs between replicas. */
    private final UnorderedList<Span> members = new UnorderedList<>();

    private final SlotSet dormantMembers = new SlotSet();
    private final MemberSizes sizes;

    long id;

    /** The number of spans, including the closed ones. The audience ends with the last. */
    int spans;

    /** The latest disconnect of a member, for {@link Bookmark#offlineSinceMillis}. */
    private long lastDisconnectMillis;

    /** @param subscriptions sorted by filter */
    public record Key(String tenant, List<Subscription> subscriptions) {}

    /** Takes the place of all members' subscriptions to one filter in the bucket's trie. */
    public record Route(Audience audience, Subscription subscription) implements FilterEntry {
        @Override
        public String filter() {
            return subscription.filter();
        }

        @Override
        public int wants() {
            return subscription.queueWants();
        }
    }

    Audience(Audiences audiences, long id, Key key) {
        this.audiences = audiences;
        this.id = id;
        this.key = key;
        this.sizes = new MemberSizes(audiences);
        this.routes =
                key.subscriptions.stream().map(each -> new Route(this, each)).toList();
        audiences.memoryAccount().add(BYTES);
    }

    /** Returns a number that is unique within the bucket, and equal on all replicas. */
    public long id() {
        return id;
    }

    public Key key() {
        return key;
    }

    public List<Route> routes() {
        return routes;
    }

    public boolean hasFilter(String filter) {
        for (int i = 0; i < routes.size(); i++) {
            if (routes.get(i).filter().equals(filter)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the name under which operators see the logs. */
    public QueueName name() {
        return QueueName.ofBroadcastLog(routes.get(0).filter());
    }

    public List<BroadcastLog> logs() {
        return logs;
    }

    /** Returns the number of sessions that get the next message. */
    public int size() {
        return members.elements().size() + dormantMembers.size();
    }

    /**
     * Returns the members' client ids, in an order that differs between replicas.
     *
     * @param ofSlot returns the client id of a dormant session
     */
    public Stream<String> clientIds(IntFunction<String> ofSlot) {
        return Stream.concat(
                members.elements().stream().map(span -> span.reader().queue().clientId()),
                dormantMembers.stream().mapToObj(ofSlot));
    }

    /** Returns the number of spans of members and of former members that still have messages. */
    public int spans() {
        return spans;
    }

    void add(Span span) {
        members.add(span);
        lastDisconnectMillis = Math.max(lastDisconnectMillis, span.reader().offlineSinceMillis());
    }

    void remove(Span span) {
        members.remove(span);
        sizes.remove(span);
    }

    /** Replaces a member by the slot of its dormant session. */
    void detach(Span span, int slot) {
        members.remove(span);
        dormantMembers.add(slot);
        sizes.detach(span, slot);
    }

    /** Reverts {@link #detach} for the decoded span. */
    void attach(Span span, int slot) {
        dormantMembers.remove(slot);
        add(span);
        sizes.attach(span, slot);
    }

    /** Records the size of a member's queue that has joined, or has grown other than by a broadcast. */
    void measure(Span member) {
        sizes.measure(member);
    }

    /** Returns the sorted client ids of the members whose limits do not allow these entries. */
    public List<String> fullMembers(int entries, long bytes, BucketLimits limits) {
        return sizes.findFull(new MemberSizes.Growth(entries, bytes, limits), members.elements(), dormantMembers);
    }

    /** Returns an upper bound on the memory that appending an entry takes, without its message. */
    public static long bytesToAppend(QueuedMessage entry) {
        return BroadcastLog.BYTES + LogStorage.SLOT_BYTES + (long) entry.ownBytes();
    }

    /** Queues an entry for all members. */
    public void append(QueuedMessage entry, long nowMillis) {
        audiences.number(entry);
        logFor(BroadcastLog.lifetimeClassOf(entry.held().message(), nowMillis)).append(entry, nowMillis);
    }

    private BroadcastLog logFor(int lifetimeClass) {
        for (BroadcastLog log : logs) {
            if (log.lifetimeClass() == lifetimeClass) {
                return log;
            }
        }
        BroadcastLog log = new BroadcastLog(this, audiences, lifetimeClass);
        log.use(log.end(), size(), 0).awaitedSince(lastDisconnectMillis);
        logs.add(log);
        return log;
    }

    void close() {
        logs.forEach(BroadcastLog::close);
        audiences.memoryAccount().add(-BYTES);
    }

    void write(QueueEncoder snapshot) {
        ByteWriter out = snapshot.out().varLong(id).string(key.tenant);
        ListCodec.write(key.subscriptions, (to, subscription) -> subscription.write(to), out);
        out.varInt(logs.size());
        for (BroadcastLog log : logs) {
            boolean withRecalls = !log.recalls().isEmpty();
            if (withRecalls) {
                out.u8(WITH_RECALLS);
            }
            out.u8(log.lifetimeClass() | (log.hasTracked() ? WITH_TRACKED : 0));
            log.write(snapshot);
            if (withRecalls) {
                log.writeRecalls(out);
            }
        }
    }

    static Audience read(Audiences audiences, QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        Audience audience =
                new Audience(audiences, in.varLong(), new Key(in.string(), ListCodec.read(in, Subscription::read)));
        for (int i = ListCodec.count(in); i > 0; i--) {
            int first = in.u8();
            int tag = first == WITH_RECALLS ? in.u8() : first;
            BroadcastLog log = new BroadcastLog(audience, audiences, tag & ~WITH_TRACKED);
            log.read(snapshot, (tag & WITH_TRACKED) != 0);
            if (first == WITH_RECALLS) {
                log.readRecalls(in);
            }
            audience.logs.add(log);
        }
        return audience;
    }
}
