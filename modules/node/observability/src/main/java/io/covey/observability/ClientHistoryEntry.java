package io.covey.observability;

import io.covey.observability.ClientHistory.Denials;
import io.covey.observability.ClientHistory.Event;
import io.covey.observability.ClientHistory.Kind;
import io.covey.observability.ClientHistory.LastConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The history of one client in {@link ClientHistory}. Guarded by the lock of its stripe. */
final class ClientHistoryEntry {
    /** The maximum number of events per client. Identical events are merged and count as one. */
    static final int EVENTS_MAX = 8;

    /** Longer reason texts are truncated, since they can contain client-supplied text. */
    static final int WORDS_MAX = 256;

    /** The description of a rule has the path of its file, and may have advice. */
    private static final int RULE_MAX = 512;

    /** The estimated heap size of a client's entry. The next constant estimates an event, including its address. */
    private static final int CLIENT_BYTES = 200;

    private static final int EVENT_BYTES = 130;

    /** This many takeovers indicate a duplicate client id. A device that reconnects rarely takes over its own session so often. */
    private static final int DUPLICATE_ID_TAKEOVERS = 3;

    private static final Refusal CONNECTED = ClientMessage.CONNECTED.refusal();

    private final List<StoredEvent> events = new ArrayList<>(2); // oldest first
    private @Nullable ClientEndpoint endpoint;
    private long connectedMillis;
    private boolean connected;

    /** Null while the ACL has denied nothing to the current connection. Holds the time of the publish in place of its age. */
    private @Nullable Denials denials;

    private static final class StoredEvent {
        private final Kind kind;
        private final String reason;
        private Refusal words;
        private ClientEndpoint endpoint;
        private long millis;
        private int times;
        private boolean isForced;

        StoredEvent(Kind kind, String reason, Refusal words, ClientEndpoint endpoint) {
            this.kind = kind;
            this.reason = reason;
            this.words = words;
            this.endpoint = endpoint;
        }

        boolean needsAttention() {
            return kind == Kind.REFUSED
                    || kind == Kind.VIOLATION
                    || isForced
                    || (kind == Kind.TAKEN_OVER && times >= DUPLICATE_ID_TAKEOVERS);
        }

        boolean is(Kind other, String otherReason, Refusal otherWords, String user) {
            return kind == other
                    // Devices that share a client id may have different users, and their takeovers must add up.
                    && (kind == Kind.TAKEN_OVER || endpoint.user().equals(user))
                    && reason.equals(otherReason)
                    && (kind == Kind.SUBSCRIPTION_REFUSED || words.equals(otherWords));
        }
    }

    void connected(ClientEndpoint from, long nowMillis) {
        endpoint = from;
        connectedMillis = nowMillis;
        connected = true;
        denials = null;
        add(Kind.CONNECTED, "success", CONNECTED, from, nowMillis);
    }

    /** Updates the identity of a connection, unless the client already has a newer one. */
    void renewed(ClientEndpoint now) {
        if (endpoint != null && endpoint.address().equals(now.address())) {
            endpoint = now;
        }
    }

    /**
     * Records the end of the connection from the given endpoint. The client stays connected if it already has a newer
     * connection.
     */
    void disconnected(ClientEndpoint from) {
        if (endpoint != null && endpoint.address().equals(from.address())) {
            connected = false;
            denials = null;
        }
    }

    void publishDenied(String topic, String rule, long nowMillis) {
        denials = new Denials(
                truncate(topic, WORDS_MAX),
                truncate(rule, RULE_MAX),
                nowMillis,
                denials == null ? null : denials.subscribeRule());
    }

    void subscribeDenied(String rule) {
        Denials before = denials == null ? new Denials(null, "", 0, null) : denials;
        denials = new Denials(
                before.publishTopic(), before.publishRule(), before.publishAgeMillis(), truncate(rule, RULE_MAX));
    }

    @Nullable
    Denials denials(long nowMillis) {
        return denials == null
                ? null
                : new Denials(
                        denials.publishTopic(),
                        denials.publishRule(),
                        nowMillis - denials.publishAgeMillis(),
                        denials.subscribeRule());
    }

    void add(Kind kind, String reason, Refusal words, ClientEndpoint from, long nowMillis) {
        if (isEndOfViolation(kind, reason, from)) {
            return;
        }
        boolean isShort = words.why().length() <= WORDS_MAX && words.remedy().length() <= WORDS_MAX;
        Refusal kept =
                isShort ? words : new Refusal(truncate(words.why(), WORDS_MAX), truncate(words.remedy(), WORDS_MAX));
        StoredEvent event = null;
        for (int i = events.size() - 1; i >= 0 && event == null; i--) {
            event = events.get(i).is(kind, reason, kept, from.user()) ? events.remove(i) : null;
        }
        if (event == null) {
            event = new StoredEvent(kind, reason, kept, from);
            if (events.size() == EVENTS_MAX) {
                events.remove(0);
            }
        }
        event.endpoint =
                from.equals(endpoint) ? Objects.requireNonNull(endpoint) : from; // share the instance to save memory
        event.words = kept;
        event.millis = nowMillis;
        event.times++;
        events.add(event);
    }

    /**
     * Returns whether the event is just the disconnect that follows a protocol violation, which is not recorded
     * separately.
     */
    private boolean isEndOfViolation(Kind kind, String reason, ClientEndpoint from) {
        StoredEvent last = events.isEmpty() ? null : events.get(events.size() - 1);
        return (kind == Kind.REFUSED || kind == Kind.DISCONNECTED)
                && last != null
                && last.kind == Kind.VIOLATION
                && last.reason.equals(reason)
                && last.endpoint.address().equals(from.address());
    }

    /** Records that the latest event is a disconnect for which this node has given a cause. */
    void markForcedDisconnect() {
        events.get(events.size() - 1).isForced = true;
    }

    boolean isConnected() {
        return connected;
    }

    /** Returns the endpoint of the client's latest connection, or null if it never connected to this node. */
    @Nullable
    ClientEndpoint endpoint() {
        return endpoint;
    }

    boolean needsAttention() {
        for (StoredEvent event : events) {
            if (event.needsAttention()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the client's latest connection. The client must have connected at least once. */
    LastConnection seen(String clientId, long nowMillis) {
        return new LastConnection(
                clientId, Objects.requireNonNull(endpoint, "it connected"), connected, nowMillis - connectedMillis);
    }

    /** Returns the events, newest first. */
    List<Event> events(long nowMillis) {
        return events(event -> true, nowMillis);
    }

    /** Returns the refusals, protocol violations, forced disconnects and repeated takeovers, newest first. */
    List<Event> needingAttention(long nowMillis) {
        return events(StoredEvent::needsAttention, nowMillis);
    }

    private List<Event> events(Predicate<StoredEvent> wanted, long nowMillis) {
        List<Event> all = new ArrayList<>(events.size());
        for (int i = events.size() - 1; i >= 0; i--) {
            StoredEvent event = events.get(i);
            if (wanted.test(event)) {
                all.add(new Event(
                        event.kind,
                        event.reason,
                        event.words.why(),
                        event.words.remedy(),
                        event.endpoint,
                        nowMillis - event.millis,
                        event.times));
            }
        }
        return all;
    }

    /** Estimates the heap size of this entry, at two bytes per character although most strings need only one. */
    long bytes(String key) {
        long bytes = CLIENT_BYTES + 2L * key.length();
        for (StoredEvent event : events) {
            bytes += EVENT_BYTES + event.endpoint.identityBytes();
        }
        return bytes;
    }

    static String truncate(String text, int max) {
        return text.length() <= max ? text : text.substring(0, max) + "...";
    }
}
