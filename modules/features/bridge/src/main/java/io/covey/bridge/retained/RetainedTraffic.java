package io.covey.bridge.retained;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.Digests;
import io.covey.bridge.runtime.RemoteLink;
import io.covey.protocol.Message;
import io.covey.protocol.packet.Publish;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the retained messages that one connection forwards, and keeps the {@link SyncState} current. Owned by the
 * event loop.
 */
public final class RetainedTraffic {
    private static final int EXCHANGES_MAX = 100_000;
    private static final int UNFLAGGED_MAX = 100_000;

    private final BridgeContext context;
    private final SyncState state;
    private final RemoteLink link;
    private final boolean enabled;
    private final boolean flagCleared;

    /** The retained messages forwarded before the comparison began, by local topic. */
    private final Map<String, ForwardedDigests> exchanges = new HashMap<>();

    /** Digests of the newest messages that came without RETAIN from a broker that clears the flag, by remote topic. */
    private final Map<String, Long> unflagged = new LinkedHashMap<>();

    /** Digests of QoS 0 messages that the remote broker is not yet known to have read, by local topic. */
    private final Map<String, Long> unconfirmed = new HashMap<>();

    private Map<String, Long> confirming = new HashMap<>();

    /** Topics that have had a message since the comparison began; null before and after it. */
    private @Nullable Set<String> touched;

    private boolean catchingUp = true;
    private boolean crossed;

    /** Whether this connection's SUBSCRIBE brings all retained messages. */
    private boolean resends;

    /** The messages of one topic that went in each direction, as digests. If both did, they may have crossed. */
    static final class ForwardedDigests {

        long last;

        @Nullable
        Long sent;

        @Nullable
        Long received;

        ForwardedDigests(long last) {
            this.last = last;
        }

        /** Returns whether each side now has the message that the other one sent. */
        boolean hasSwapped(long local, long remote) {
            return sent != null && received != null && local != remote && received == local && sent == remote;
        }
    }

    /** @param flagCleared whether the remote broker clears RETAIN on messages for an existing subscription */
    public RetainedTraffic(BridgeContext context, SyncState state, RemoteLink link, boolean flagCleared) {
        this.context = context;
        this.link = link;
        this.flagCleared = flagCleared;
        this.state = state;
        resends = !link.limits.isV5();
        enabled = context.settings.retained().compared() && link.limits.retainAvailable();
    }

    /** Notes that this connection sends no SUBSCRIBE. */
    public void expectNoResend() {
        resends = false;
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Notes a retained message of this cluster that waits to be sent. */
    public void queued(Message message) {
        ForwardedDigests exchange = note(message.topic());
        if (exchange != null) {
            exchange.sent = Digests.of(message.payload());
            if (exchange.sent.equals(exchange.received)) {
                exchange.last = exchange.sent; // the remote broker had it from an earlier connection
            }
            crossed |= exchange.received != null;
        }
    }

    /** Notes that a message is written with RETAIN. */
    public void sending(Message message) {
        if (enabled) {
            state.sending(message.topic(), Digests.of(message.payload()));
        }
    }

    /** Notes that the remote broker has acknowledged a message with RETAIN. */
    public void accepted(Message message) {
        if (enabled) {
            unconfirmed.remove(message.topic());
            confirming.remove(message.topic());
            noteSent(message.topic(), Digests.of(message.payload()));
        }
    }

    /** Notes a QoS 0 message with RETAIN. It counts as accepted after the next PINGRESP. */
    public void sentUnacknowledged(Message message) {
        if (enabled) {
            unconfirmed.put(message.topic(), Digests.of(message.payload()));
        }
    }

    public void tick() {
        if (!unconfirmed.isEmpty() && confirming.isEmpty()) {
            Map<String, Long> batch = new HashMap<>(unconfirmed);
            unconfirmed.clear();
            confirming = batch;
            link.ping(() -> {
                batch.forEach(this::noteSent);
                batch.clear();
            });
        }
    }

    private void noteSent(String topic, long digest) {
        String remoteTopic = context.names.toRemote(topic);
        if (remoteTopic != null) {
            state.sent(topic, remoteTopic, digest);
            if (!link.limits.isV5() && context.names.inRule(remoteTopic) != null) {
                state.storeEarly(topic); // after a crash, isResent needs it to protect a newer local value
            }
        }
    }

    /** Notes any message of the remote broker; returns the RETAIN flag with which to publish it here. */
    public boolean received(String topic, Publish packet) {
        if (!enabled || (!packet.retain() && !flagCleared)) {
            return packet.retain();
        }
        long digest = Digests.of(packet.payload());
        if (!packet.retain()) {
            if (unflagged.size() < UNFLAGGED_MAX || unflagged.containsKey(packet.topic())) {
                unflagged.put(packet.topic(), digest);
            }
            return false;
        }
        if (isResent(topic, digest, packet.dup())) {
            return false;
        }
        ForwardedDigests exchange = note(topic);
        if (exchange != null) {
            exchange.received = digest;
            crossed |= exchange.sent != null;
        }
        state.received(topic, packet.topic(), digest);
        return true;
    }

    /**
     * Before MQTT 5.0 each SUBSCRIBE brings all retained messages again. An unchanged one must not replace a message that
     * this cluster has changed while the bridge was offline. Nor must a redelivered one: the current one follows it.
     */
    private boolean isResent(String topic, long digest, boolean redelivered) {
        return catchingUp
                && resends
                && digest != Digests.NONE
                && (redelivered
                        || state.mayBeResent(topic, digest)
                        || digest == state.digest(topic)
                        || state.isUnconfirmed(topic, digest))
                && !state.isUnverified(topic)
                && context.names.toRemote(topic) != null;
    }

    private @Nullable ForwardedDigests note(String topic) {
        if (touched != null) {
            touched.add(topic);
        }
        if (!enabled || !catchingUp) {
            return null;
        }
        if (exchanges.size() < EXCHANGES_MAX && !exchanges.containsKey(topic)) {
            exchanges.put(topic, new ForwardedDigests(state.digestOrLegacy(topic)));
            if (resends) {
                state.expectResend(topic);
            }
        }
        return exchanges.get(topic);
    }

    /**
     * Returns whether the comparison cannot wait: messages of one topic have crossed, so that each side may have the
     * other's, or the remote broker does not show which messages are retained.
     */
    boolean needsComparison() {
        return flagCleared || crossed;
    }

    /** Notes that both queues have delivered their backlog. */
    void caughtUp() {
        if (catchingUp) {
            catchingUp = false;
            state.caughtUp();
        }
    }

    void beginComparison() {
        caughtUp();
        touched = new HashSet<>();
    }

    void endComparison() {
        touched = null;
        exchanges.clear();
    }

    /** Returns whether the bridge has copied a message of this topic since the comparison began. */
    boolean isTouched(String topic) {
        return touched != null && touched.contains(topic);
    }

    @Nullable
    ForwardedDigests exchange(String topic) {
        return exchanges.get(topic);
    }

    /** Removes and returns the digests of messages that came without RETAIN but may be retained, by remote topic. */
    Map<String, Long> takeUnflagged(int max) {
        Map<String, Long> taken = new LinkedHashMap<>();
        unflagged.entrySet().stream().limit(max).forEach(each -> taken.put(each.getKey(), each.getValue()));
        taken.keySet().forEach(unflagged::remove);
        return taken;
    }
}
