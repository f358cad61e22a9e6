package io.covey.observability;

import io.covey.broker.ClientName;
import io.covey.connection.ConnectionEvent;
import io.covey.protocol.ReasonCode;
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
import org.jspecify.annotations.Nullable;

/**
 * Remembers for each client id that connected to this node, or tried to, from where it came and its newest events. Clients that are connected are always
 * remembered. The others share a bounded memory, from which the longest unused ones go first. Any thread may use it: event loops write, and the management
 * interface reads in short steps.
 */
public final class ClientHistory {
    /** Bytes for clients without a connection, at a heap that is large enough. */
    static final long BYTES_MAX = 64L << 20;

    /** These bytes are at most this part of the heap. */
    static final int PART_OF_HEAP = 64;

    private static final int STRIPES = 64;
    private static final int GOLDEN_RATIO = 0x9E37_79B9;

    /** A device that has lost its network takes its own connection over, but rarely so often. */
    private static final int RIVALRY_TIMES = 3;

    /** Stands before the listener and host of clients that have told no client id. MQTT allows no such character in a client id. */
    private static final char NAMELESS = '\0';

    private static final String[] REASONS = Arrays.stream(ReasonCode.values())
            .map(reason -> reason.name().toLowerCase(Locale.ROOT))
            .toArray(String[]::new);

    private final Stripe[] stripes = new Stripe[STRIPES];
    private final LongSupplier millis;

    /** What happened to a client. */
    public enum Kind {
        CONNECTED,
        DISCONNECTED,
        REFUSED,
        VIOLATION,
        TAKEN_OVER,
        /** Of all refused subscriptions with one reason, only the newest is remembered, and how many there were. */
        SUBSCRIPTION_REFUSED
    }

    /**
     * One event of a client, or several equal ones.
     *
     * @param reason a fixed word, mostly the name of a reason code
     * @param why the reason in words
     * @param remedy what the operator can do, or the empty string
     * @param ageMillis how long ago it happened, the last time
     * @param times how often it has happened
     */
    public record Event(
            Kind kind, String reason, String why, String remedy, ClientEndpoint contact, long ageMillis, int times) {}

    /**
     * A client and its newest connection.
     *
     * @param connected whether this node has the connection
     * @param ageMillis how long ago the connection began
     */
    public record Seen(String clientId, ClientEndpoint contact, boolean connected, long ageMillis) {}

    /** A client id with one of its events. */
    public record ClientEvent(String clientId, Event event) {}

    /** Clients whose ids have the same remainder. Each stripe has a lock of its own, so that event loops seldom wait for each other. */
    private static final class Stripe {
        private final Map<String, ClientHistoryEntry> connected = new HashMap<>();
        private final RecentClients away;
        private final RecentClients neverConnected;

        /** Refused strangers get a quarter of the memory, so that they cannot push out clients that belong here. */
        Stripe(long bytesMax) {
            away = new RecentClients(bytesMax - bytesMax / 4);
            neverConnected = new RecentClients(bytesMax / 4);
        }

        @Nullable
        ClientHistoryEntry find(String key) {
            ClientHistoryEntry present = connected.get(key);
            present = present == null ? away.find(key) : present;
            return present == null ? neverConnected.find(key) : present;
        }

        /** Takes a client out, so that {@link #put} can place it according to what has happened. */
        ClientHistoryEntry take(String key) {
            ClientHistoryEntry present = connected.remove(key);
            present = present == null ? away.remove(key) : present;
            present = present == null ? neverConnected.remove(key) : present;
            return present == null ? new ClientHistoryEntry() : present;
        }

        void put(String key, ClientHistoryEntry client) {
            if (client.isConnected()) {
                connected.put(key, client);
            } else if (client.contact() != null) {
                away.put(key, client);
            } else {
                neverConnected.put(key, client);
            }
        }

        void each(BiConsumer<String, ClientHistoryEntry> action) {
            connected.forEach(action);
            away.each(action);
            neverConnected.each(action);
        }
    }

    ClientHistory() {
        this(Math.min(BYTES_MAX, Runtime.getRuntime().maxMemory() / PART_OF_HEAP), () -> System.nanoTime() / 1_000_000);
    }

    /** @param millis a clock that never jumps */
    ClientHistory(long bytesMax, LongSupplier millis) {
        this.millis = millis;
        for (int i = 0; i < STRIPES; i++) {
            stripes[i] = new Stripe(bytesMax / STRIPES);
        }
    }

    private Stripe stripe(String key) {
        // The highest bits of the product: the keys of one stripe must still differ in the bits by which its own table
        // sorts them.
        return stripes[key.hashCode() * GOLDEN_RATIO >>> Integer.numberOfLeadingZeros(STRIPES - 1)];
    }

    void connected(ClientName client) {
        ClientEndpoint contact = ClientEndpoint.of(client);
        change(client.clientId(), remembered -> remembered.connected(contact, millis.getAsLong()));
    }

    /** Notes that a client or its subscription was refused, or that its connection has ended. */
    void turnedAway(ClientName client, ConnectionEvent event, ReasonCode reason, String detail) {
        Kind kind = kind(event, reason);
        ClientEndpoint contact = ClientEndpoint.of(client);
        Refusal words = Refusal.inWords(event, reason, detail);
        String key = client.clientId().isEmpty() ? nameless(contact) : client.clientId();
        change(key, remembered -> {
            remembered.add(kind, REASONS[reason.ordinal()], words, contact, millis.getAsLong());
            if (event == ConnectionEvent.DISCONNECTED) {
                remembered.disconnected(contact);
            }
        });
    }

    /** Notes a connection that was closed before MQTT began. */
    void notReached(String listener, String remoteAddress, String reason, Refusal refusal) {
        ClientEndpoint contact = new ClientEndpoint("", remoteAddress, listener, null);
        change(
                nameless(contact),
                remembered -> remembered.add(Kind.REFUSED, reason, refusal, contact, millis.getAsLong()));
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

    private static String nameless(ClientEndpoint contact) {
        return NAMELESS + contact.listener() + NAMELESS + ClientLog.host(contact.address());
    }

    private static String clientId(String key) {
        return !key.isEmpty() && key.charAt(0) == NAMELESS ? "" : key;
    }

    /** The newest events of one client id, newest first. */
    public List<Event> events(String clientId) {
        Stripe stripe = stripe(clientId);
        long now = millis.getAsLong();
        synchronized (stripe) {
            ClientHistoryEntry client = stripe.find(clientId);
            return client == null ? List.of() : client.events(now);
        }
    }

    /** The newest connections of those of these clients that this node knows. */
    public List<Seen> find(Collection<String> clientIds) {
        List<Seen> all = new ArrayList<>();
        long now = millis.getAsLong();
        for (String clientId : clientIds) {
            Stripe stripe = stripe(clientId);
            synchronized (stripe) {
                ClientHistoryEntry client = stripe.find(clientId);
                if (client != null && client.contact() != null) {
                    all.add(client.seen(clientId, now));
                }
            }
        }
        return all;
    }

    /**
     * Searches all clients that have connected. Takes milliseconds, so that no event loop should call it.
     *
     * @param after only client ids that come after this one
     * @return the first {@code max}, sorted by client id
     */
    public List<Seen> search(Predicate<Seen> wanted, String after, int max) {
        FirstOf<Seen> first = new FirstOf<>(max, Comparator.comparing(Seen::clientId));
        long now = millis.getAsLong();
        for (Stripe stripe : stripes) {
            synchronized (stripe) {
                stripe.each((key, client) -> {
                    if (client.contact() != null && key.compareTo(after) > 0) {
                        Seen seen = client.seen(key, now);
                        if (wanted.test(seen)) {
                            first.add(seen);
                        }
                    }
                });
            }
        }
        return first.sorted();
    }

    /** Whether somebody has to do something: a client is thrown out again and again where another device uses its client id. */
    static boolean isTrouble(Kind kind, int times) {
        return kind == Kind.REFUSED || kind == Kind.VIOLATION || kind == Kind.TAKEN_OVER && times >= RIVALRY_TIMES;
    }

    /** The newest refusals, violations of the protocol and repeated takeovers, newest first. Takes milliseconds, so that no event loop should call it. */
    public List<ClientEvent> refusals(Predicate<ClientEvent> wanted, int max) {
        FirstOf<ClientEvent> newest = new FirstOf<>(
                max, Comparator.comparingLong((ClientEvent each) -> each.event().ageMillis()));
        long now = millis.getAsLong();
        for (Stripe stripe : stripes) {
            synchronized (stripe) {
                stripe.each((key, client) -> {
                    if (client.isInTrouble()) {
                        for (Event event : client.events(now)) {
                            ClientEvent refused = new ClientEvent(clientId(key), event);
                            if (isTrouble(event.kind(), event.times()) && wanted.test(refused)) {
                                newest.add(refused);
                            }
                        }
                    }
                });
            }
        }
        return newest.sorted();
    }

    /** Keeps the first few of many in an order, without sorting all. */
    private static final class FirstOf<T> {
        private final int max;
        private final Comparator<T> order;
        private final PriorityQueue<T> kept;

        FirstOf(int max, Comparator<T> order) {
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
