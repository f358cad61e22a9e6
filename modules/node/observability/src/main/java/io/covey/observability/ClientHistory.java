package io.covey.observability;

import io.covey.access.ClientIdentity;
import io.covey.auth.Tenancy;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.RevealedName;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.Identity;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the endpoint and recent events of each client id that connected, or tried to connect, to this node. Connected
 * clients are always kept. The others share a size-bounded cache with LRU eviction. Thread-safe: event loops write, and
 * the REST API reads under short locks.
 */
public final class ClientHistory {
    /** The maximum size of the cache of disconnected clients. */
    static final long BYTES_MAX = 64L << 20;

    /** The cache takes at most the maximum heap size divided by this number. */
    static final int PART_OF_HEAP = 64;

    private static final int STRIPES = 64;
    private static final int GOLDEN_RATIO = 0x9E37_79B9;

    /**
     * The key prefix for clients without a client id, which are stored by listener, host and user. MQTT forbids this
     * character in client ids.
     */
    private static final char NO_CLIENT_ID = '\0';

    private static final String[] REASONS = Arrays.stream(ReasonCode.values())
            .map(reason -> reason.name().toLowerCase(Locale.ROOT))
            .toArray(String[]::new);

    private final Stripe[] stripes = new Stripe[STRIPES];
    private final LongSupplier millis;

    /** The type of a client event. */
    public enum Kind {
        CONNECTED,
        DISCONNECTED,
        REFUSED,
        VIOLATION,
        TAKEN_OVER,
        /** Rejected subscriptions with the same reason are merged into one event with a count and the latest text. */
        SUBSCRIPTION_REFUSED
    }

    /**
     * A client event, or several identical events merged into one.
     *
     * @param reason a stable identifier, usually the name of a reason code
     * @param why the cause
     * @param remedy the suggested fix, or the empty string
     * @param ageMillis the time since the latest occurrence
     * @param times the number of occurrences
     */
    public record Event(
            Kind kind, String reason, String why, String remedy, ClientEndpoint endpoint, long ageMillis, int times) {}

    /**
     * A client and its latest connection.
     *
     * @param connected whether the connection is open on this node
     * @param ageMillis the time since the connection was opened
     */
    public record LastConnection(String clientId, ClientEndpoint endpoint, boolean connected, long ageMillis) {}

    /** The queued messages that a client has discarded by connecting with Clean Start, and how long ago. */
    public record Discard(long messages, long ageMillis) {}

    /**
     * What the ACL has last denied to a connection. A rule is the empty string if none has matched.
     *
     * @param publishTopic null if no publish was denied
     * @param subscribeRule null if no subscription was denied
     */
    public record Denials(
            @Nullable String publishTopic,
            String publishRule,
            long publishAgeMillis,
            @Nullable String subscribeRule) {}

    /** A client id with one of its events. */
    public record ClientEvent(String clientId, Event event) {}

    /**
     * One hash partition of the clients. Each stripe has its own lock, which reduces contention between event loops.
     */
    private static final class Stripe {
        private final Map<String, ClientHistoryEntry> connected = new HashMap<>();
        private final RecentClients offline;
        private final RecentClients neverConnected;

        /**
         * Gives clients that never connected a separate quarter of the memory, so that refused attempts cannot evict
         * real clients.
         */
        Stripe(long bytesMax) {
            offline = new RecentClients(bytesMax - bytesMax / 4);
            neverConnected = new RecentClients(bytesMax / 4);
        }

        @Nullable
        ClientHistoryEntry find(String key) {
            ClientHistoryEntry present = connected.get(key);
            present = present == null ? offline.find(key) : present;
            return present == null ? neverConnected.find(key) : present;
        }

        /**
         * Removes and returns a client's entry, or creates one. After the update, {@link #put} files the entry by its
         * new state.
         */
        ClientHistoryEntry take(String key) {
            ClientHistoryEntry present = connected.remove(key);
            present = present == null ? offline.remove(key) : present;
            present = present == null ? neverConnected.remove(key) : present;
            return present == null ? new ClientHistoryEntry() : present;
        }

        void put(String key, ClientHistoryEntry client) {
            if (client.isConnected()) {
                connected.put(key, client);
            } else if (client.endpoint() != null) {
                offline.put(key, client);
            } else {
                neverConnected.put(key, client);
            }
        }

        void each(BiConsumer<String, ClientHistoryEntry> action) {
            connected.forEach(action);
            offline.each(action);
            neverConnected.each(action);
        }
    }

    ClientHistory() {
        this(Math.min(BYTES_MAX, Runtime.getRuntime().maxMemory() / PART_OF_HEAP), () -> System.nanoTime() / 1_000_000);
    }

    /** @param millis a monotonic clock */
    ClientHistory(long bytesMax, LongSupplier millis) {
        this.millis = millis;
        for (int i = 0; i < STRIPES; i++) {
            stripes[i] = new Stripe(bytesMax / STRIPES);
        }
    }

    private Stripe stripe(String key) {
        // Use the high bits of the hash, so that the keys in a stripe still differ in the low bits that HashMap uses.
        return stripes[key.hashCode() * GOLDEN_RATIO >>> Integer.numberOfLeadingZeros(STRIPES - 1)];
    }

    void connected(ClientName client) {
        ClientEndpoint endpoint = ClientEndpoint.of(client);
        change(client.clientId(), entry -> entry.connected(endpoint, millis.getAsLong()));
    }

    void renewed(ClientName client) {
        ClientEndpoint endpoint = ClientEndpoint.of(client);
        change(client.clientId(), entry -> entry.renewed(endpoint));
    }

    /** Records a refused connection, a rejected subscription, a protocol violation or a disconnect. */
    void recordEvent(ClientName client, ConnectionEvent event, ReasonCode reason, String detail) {
        Kind kind = kind(event, reason);
        ClientEndpoint endpoint = ClientEndpoint.of(client);
        Refusal words = Refusal.explain(event, reason, detail);
        change(key(client.clientId(), endpoint), entry -> {
            entry.add(kind, REASONS[reason.ordinal()], words, endpoint, millis.getAsLong());
            if (kind == Kind.DISCONNECTED && !detail.isEmpty()) {
                entry.markForcedDisconnect();
            }
            if (event == ConnectionEvent.DISCONNECTED) {
                entry.disconnected(endpoint);
            }
        });
    }

    /** Records that the ACL has denied a publish or a subscription, if the client is connected to this node. */
    void denied(ClientIdentity client, String action, String topic, Supplier<String> rule) {
        String tenant = client.attributes().getOrDefault(Tenancy.TENANT, "");
        String scoped = Namespace.isValidName(tenant) ? Namespace.of(tenant).id(client.clientId()) : client.clientId();
        // Without tenants, or for a backend, an attribute of that name is an ordinary one.
        if (!denied(scoped, action, topic, rule) && !scoped.equals(client.clientId())) {
            denied(client.clientId(), action, topic, rule);
        }
    }

    private boolean denied(String clientId, String action, String topic, Supplier<String> rule) {
        Stripe stripe = stripe(clientId);
        synchronized (stripe) {
            ClientHistoryEntry entry = stripe.connected.get(clientId);
            if (entry != null && action.equals("publish")) {
                entry.publishDenied(topic, rule.get(), millis.getAsLong());
            } else if (entry != null && action.equals("subscribe")) {
                entry.subscribeDenied(rule.get());
            }
            return entry != null;
        }
    }

    /** Returns what the ACL has last denied to a client that is connected to this node, or null. */
    public @Nullable Denials denials(String clientId) {
        Stripe stripe = stripe(clientId);
        synchronized (stripe) {
            ClientHistoryEntry entry = stripe.connected.get(clientId);
            return entry == null ? null : entry.denials(millis.getAsLong());
        }
    }

    /** Records a connection that was closed before MQTT started. */
    void refusedBeforeMqtt(String listener, String remoteAddress, RevealedName name, String reason, Refusal refusal) {
        Identity identity = Identity.unverified(ClientHistoryEntry.truncate(name.user(), ClientEndpoint.USER_MAX));
        ClientEndpoint endpoint = new ClientEndpoint(identity, remoteAddress, listener, null);
        change(
                key(name.clientId(), endpoint),
                entry -> entry.add(Kind.REFUSED, reason, refusal, endpoint, millis.getAsLong()));
    }

    private void change(String key, Consumer<ClientHistoryEntry> change) {
        Stripe stripe = stripe(key);
        synchronized (stripe) {
            ClientHistoryEntry client = stripe.take(key);
            change.accept(client);
            stripe.put(key, client);
        }
    }

    private static Kind kind(ConnectionEvent event, ReasonCode reason) {
        return switch (event) {
            case CONNECT_REFUSED -> Kind.REFUSED;
            case VIOLATION -> Kind.VIOLATION;
            case SUBSCRIPTION_REFUSED -> Kind.SUBSCRIPTION_REFUSED;
            default -> reason == ReasonCode.SESSION_TAKEN_OVER ? Kind.TAKEN_OVER : Kind.DISCONNECTED;
        };
    }

    /** A client that has sent no CONNECT is stored under the name in its certificate, if it has presented one. */
    private static String key(String clientId, ClientEndpoint endpoint) {
        if (!clientId.isEmpty()) {
            return clientId;
        }
        if (endpoint.version() == null && !endpoint.user().isEmpty()) {
            return NO_CLIENT_ID + SubjectNames.commonName(endpoint.user());
        }
        return NO_CLIENT_ID
                + endpoint.listener()
                + NO_CLIENT_ID
                + ClientLog.host(endpoint.address())
                + NO_CLIENT_ID
                + endpoint.user();
    }

    private static String clientId(String key) {
        return !key.isEmpty() && key.charAt(0) == NO_CLIENT_ID ? "" : key;
    }

    /**
     * Returns the recent events of a client id, newest first. They include the failed handshakes of a certificate with that
     * name, or with the name of the client's latest user.
     */
    public List<Event> events(String clientId) {
        long now = millis.getAsLong();
        List<Event> own = events(clientId, now);
        String user = own.isEmpty() ? "" : own.get(0).endpoint().user();
        Stream<Event> ofName = events(NO_CLIENT_ID + SubjectNames.commonName(clientId), now).stream();
        Stream<Event> ofUser = events(NO_CLIENT_ID + SubjectNames.commonName(user), now).stream()
                .filter(event -> event.endpoint().user().equals(user));
        return Stream.concat(own.stream(), Stream.concat(ofName, ofUser).distinct())
                .sorted(Comparator.comparingLong(Event::ageMillis))
                .toList();
    }

    private List<Event> events(String key, long now) {
        Stripe stripe = stripe(key);
        synchronized (stripe) {
            ClientHistoryEntry client = stripe.find(key);
            return client == null ? List.of() : client.events(now);
        }
    }

    /** Returns the latest connection of each given client that this node knows. */
    public List<LastConnection> find(Collection<String> clientIds) {
        List<LastConnection> all = new ArrayList<>();
        long now = millis.getAsLong();
        for (String clientId : clientIds) {
            Stripe stripe = stripe(clientId);
            synchronized (stripe) {
                ClientHistoryEntry client = stripe.find(clientId);
                if (client != null && client.endpoint() != null) {
                    all.add(client.seen(clientId, now));
                }
            }
        }
        return all;
    }

    /**
     * Searches all clients that have connected. Takes milliseconds, so do not call this on an event loop.
     *
     * @param after the pagination cursor: only greater client ids match
     * @return the first {@code max} matches, sorted by client id
     */
    public List<LastConnection> search(Predicate<LastConnection> wanted, String after, int max) {
        TopN<LastConnection> first = new TopN<>(max, Comparator.comparing(LastConnection::clientId));
        long now = millis.getAsLong();
        for (Stripe stripe : stripes) {
            List<LastConnection> candidates = new ArrayList<>();
            synchronized (stripe) {
                stripe.each((key, client) -> {
                    if (client.endpoint() != null && key.compareTo(after) > 0) {
                        candidates.add(client.seen(key, now));
                    }
                });
            }
            // Matching can be slow, and event loops wait for the lock.
            candidates.stream().filter(wanted).forEach(first::add);
        }
        return first.sorted();
    }

    /**
     * Returns recent refusals, protocol violations, forced disconnects and repeated takeovers, newest first. Takes milliseconds, so do not
     * call this on an event loop.
     */
    public List<ClientEvent> refusals(Predicate<ClientEvent> wanted, int max) {
        TopN<ClientEvent> newest = new TopN<>(
                max, Comparator.comparingLong((ClientEvent each) -> each.event().ageMillis()));
        long now = millis.getAsLong();
        for (Stripe stripe : stripes) {
            synchronized (stripe) {
                stripe.each((key, client) -> {
                    if (client.needsAttention()) {
                        for (Event event : client.needingAttention(now)) {
                            ClientEvent refused = new ClientEvent(clientId(key), event);
                            if (wanted.test(refused)) {
                                newest.add(refused);
                            }
                        }
                    }
                });
            }
        }
        return newest.sorted();
    }

    /** Collects the smallest {@code max} elements in a bounded heap, without sorting all elements. */
    private static final class TopN<T> {
        private final int max;
        private final Comparator<T> order;
        private final PriorityQueue<T> kept;

        TopN(int max, Comparator<T> order) {
            this.max = max;
            this.order = order;
            this.kept = new PriorityQueue<>(order.reversed());
        }

        void add(T each) {
            T last = kept.peek();
            if (kept.size() < max) {
                kept.add(each);
            } else if (last != null && order.compare(each, last) < 0) {
                kept.poll();
                kept.add(each);
            }
        }

        List<T> sorted() {
            return kept.stream().sorted(order).toList();
        }
    }
}
