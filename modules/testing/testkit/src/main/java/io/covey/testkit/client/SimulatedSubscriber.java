package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.UnsubAck;
import io.covey.protocol.packet.Unsubscribe;
import io.covey.testkit.check.History;
import io.covey.testkit.check.History.PublishKey;
import io.covey.testkit.check.SubscriptionChecker;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes to one filter and records all received messages in the history.
 *
 * <table><caption>States</caption>
 * <tr><td>SUBSCRIBING</td><td>SUBSCRIBE is resent on each connection until SUBACK</td></tr>
 * <tr><td>LIVE</td><td>SUBACK received</td></tr>
 * <tr><td>UNSUBSCRIBING</td><td>UNSUBSCRIBE is resent on each connection until UNSUBACK</td></tr>
 * <tr><td>OFF</td><td>UNSUBACK received</td></tr></table>
 */
class SimulatedSubscriber extends SimulatedReceiver {
    private static final long EXPIRY_SLACK_MICROS = 20_000_000;

    private enum State {
        SUBSCRIBING,
        LIVE,
        UNSUBSCRIBING,
        OFF
    }

    private final String filter;
    private final QoS qos;
    private final SessionOptions sessionOptions;
    private @Nullable SubscriptionChecker subscription;
    private State state = State.SUBSCRIBING;
    private int packetId;
    private long lastAliveMicros;
    private long lostMicros = History.NEVER;
    private long lastMessageMicros = History.NEVER;
    private boolean left;
    private Consumer<PublishKey> observer = key -> {};

    SimulatedSubscriber(Environment world, String id, String filter, QoS qos, SessionOptions sessionOptions) {
        this(world, id, filter, qos, sessionOptions, sessionOptions.expirySeconds() != NEVER_EXPIRES);
    }

    SimulatedSubscriber(
            Environment world, String id, String filter, QoS qos, SessionOptions sessionOptions, boolean needsV5) {
        super(world, id, needsV5);
        this.filter = filter;
        this.qos = qos;
        this.sessionOptions = sessionOptions;
    }

    @Override
    protected SessionOptions sessionOptions() {
        return sessionOptions;
    }

    private boolean persistent() {
        return sessionOptions.expirySeconds() > 0;
    }

    boolean isSubscribed() {
        return state == State.LIVE;
    }

    /** Returns whether the client is in the state that it keeps after the faults. */
    boolean isSettled() {
        return isConnected() && state == (left ? State.OFF : State.LIVE);
    }

    /** Reports all further messages to an observer. */
    void observe(Consumer<PublishKey> messages) {
        observer = messages;
    }

    /** Unsubscribes for the rest of the run. */
    void leave() {
        left = true;
        unsubscribe();
    }

    /** Describes the client's state, for a failure message. */
    String describe() {
        return id + ": " + (persistent() ? "persistent" : "transient") + ", " + state
                + (version.isV5() ? ", Receive Maximum " + receiveMaximum() : ", MQTT 3.1.1")
                + (isConnected()
                        ? ", on host " + peer().host() + " since " + connectSentMicros() / 1000 + " ms"
                        : ", offline")
                + (history.mayRead(id) ? "" : ", read right revoked")
                + (lastMessageMicros == History.NEVER
                        ? ", no message"
                        : ", last message at " + lastMessageMicros / 1000 + " ms");
    }

    /** Alternately unsubscribes and subscribes. */
    void toggle() {
        events.after(events.between(300_000, 5_000_000), () -> {
            if (!isStopped()) {
                if (state == State.LIVE && isConnected()) {
                    unsubscribe();
                } else if (state == State.OFF && isConnected()) {
                    subscribe();
                }
                toggle();
            }
        });
    }

    @Override
    public void stop() {
        super.stop();
        if (state == State.OFF) {
            subscribe();
        }
    }

    @Override
    protected void connected(boolean sessionPresent) {
        if (sessionPresent) {
            checkNotExpired();
        }
        SubscriptionChecker before = subscription;
        boolean resumed = before != null && sessionPresent && !mayHaveExpired();
        if (!resumed) {
            if (before != null) {
                sessionGone(before);
            }
            forgetReceived();
            state = State.SUBSCRIBING;
            subscription = history.listen(id, filter, qos, persistent());
        }
        current().connectedTo(peer());
        lostMicros = History.NEVER;
        if (state == State.SUBSCRIBING) {
            subscribe();
        } else if (state == State.UNSUBSCRIBING) {
            unsubscribe();
        }
        if (sessionOptions.expirySeconds() > 0 && sessionOptions.expirySeconds() < NEVER_EXPIRES) {
            keepAlive();
        }
    }

    /** Checks that a lost session lasted for its Session Expiry Interval [MQTT-3.1.2-23]. */
    private void sessionGone(SubscriptionChecker before) {
        before.end();
        if (!mayHaveExpired()) {
            throw new History.InvariantViolated("[durable before ack] the session of " + id + " is gone");
        }
    }

    /**
     * Returns whether the session may have expired. If so, a present session may be a new one, created by an abandoned
     * CONNECT.
     */
    private boolean mayHaveExpired() {
        return sessionOptions.expirySeconds() < NEVER_EXPIRES
                && events.nowMicros() >= lastAliveMicros + sessionOptions.expirySeconds() * 1_000_000;
    }

    private void checkNotExpired() {
        boolean overdue = sessionOptions.expirySeconds() < NEVER_EXPIRES
                && lostMicros != History.NEVER
                // If the disconnect was lost, the interval starts only when the node is declared departed.
                && !nodes.mayHaveLostChangeAt(lostMicros)
                && connectSentMicros() > lostMicros + sessionOptions.expirySeconds() * 1_000_000 + EXPIRY_SLACK_MICROS;
        if (overdue) {
            throw new History.InvariantViolated("the session of " + id + " still exists long after its expiry");
        }
    }

    @Override
    protected void ended(boolean wasConnected) {
        if (wasConnected) {
            lastAliveMicros = knownAliveMicros();
            lostMicros = nodes.allServe() ? events.nowMicros() : History.NEVER;
        } else {
            lostMicros = History.NEVER; // the attempt may have resumed the session
        }
        SubscriptionChecker current = subscription;
        if (!persistent() && current != null) {
            current.end();
            subscription = null;
        }
    }

    protected void subscribe() {
        state = State.SUBSCRIBING;
        packetId = packetId % 100 + 1;
        if (isConnected()) {
            current().subscribing();
            sendSubscribe(packetId);
        }
    }

    protected void sendSubscribe(int requestId) {
        sendSubscribe(requestId, qos, Properties.EMPTY);
    }

    protected void sendSubscribe(int requestId, QoS requested, Properties properties) {
        send(new Subscribe(
                requestId, properties, List.of(new SubscriptionRequest(filter, requested, false, false, 0))));
    }

    protected void unsubscribe() {
        state = State.UNSUBSCRIBING;
        packetId = packetId % 100 + 1;
        current().unsubscribing();
        send(new Unsubscribe(packetId, Properties.EMPTY, List.of(filter)));
    }

    private SubscriptionChecker current() {
        if (subscription == null) {
            throw new IllegalStateException("not connected");
        }
        return subscription;
    }

    @Override
    protected void packet(ControlPacket packet) {
        if (packet instanceof SubAck subAck
                && subAck.packetId() == packetId
                && !subAck.reasons().get(0).isError()) {
            state = State.LIVE;
            current().subscribed();
        } else if (packet instanceof UnsubAck unsubAck && unsubAck.packetId() == packetId) {
            state = State.OFF;
            current().unsubscribed();
            if (isStopped() && !left) {
                subscribe();
            }
        } else {
            super.packet(packet);
        }
    }

    @Override
    protected void message(Publish publish, @Nullable PublishKey key) {
        // Other clients check retained messages. Deletions have no payload that identifies the publisher.
        if (key != null && !publish.retain()) {
            current().received(key, publish.qos());
            lastMessageMicros = events.nowMicros();
            observer.accept(key);
        }
    }

    @Override
    public boolean isIdle() {
        return !awaitsRelease();
    }
}
