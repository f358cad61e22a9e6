package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.testkit.check.History;
import io.covey.testkit.check.WillChecker.ExpectedOutcome;
import io.covey.testkit.check.WillChecker.TrackedWill;
import io.covey.testkit.time.SimulatedProcess;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client that connects with a new will each time, and ends its connections in every possible way. {@code WillChecker}
 * checks the wills.
 */
final class SimulatedWillClient extends SimulatedClient {
    /** How long a node may still process an abandoned CONNECT, and thereby close a later connection. */
    private static final long STRAY_CONNECT_MICROS = 40_000_000;

    private static final int[] DELAYS_SECONDS = {0, 0, 1, 2, 4};
    private static final int[] EXPIRIES_SECONDS = {0, 3, 600};

    private final String topic;
    private long number;
    private SessionOptions sessionOptions = SessionOptions.TRANSIENT;
    /** The will of the current connection or connection attempt. */
    private @Nullable TrackedWill current;
    /** The will of the previous connection, while its Will Delay Interval may be running. */
    private @Nullable TrackedWill pending;

    private boolean orderly;
    private boolean renouncing;
    /** The will that the client discarded with DISCONNECT, until the next connection. */
    private @Nullable TrackedWill renounced;

    private @Nullable SimulatedProcess renouncedTo;
    private long strayUntilMicros;

    SimulatedWillClient(Environment world, String id) {
        super(world, id, false);
        this.topic = "w/" + id;
    }

    @Override
    protected SessionOptions sessionOptions() {
        boolean v5 = version.isV5();
        boolean clean = events.chance(0.5);
        long delay = v5 ? DELAYS_SECONDS[(int) events.between(0, DELAYS_SECONDS.length - 1)] : 0;
        long expiry =
                v5 ? EXPIRIES_SECONDS[(int) events.between(0, EXPIRIES_SECONDS.length - 1)] : clean ? 0 : NEVER_EXPIRES;
        History.PublishKey key = new History.PublishKey(id, topic, ++number);
        QoS qos = events.chance(0.7) ? QoS.EXACTLY_ONCE : QoS.AT_LEAST_ONCE;
        history.sent(key, qos, false, false);
        current = history.wills().connecting(key, Math.min(delay, expiry) * 1_000_000);
        Properties properties = delay == 0
                ? Properties.EMPTY
                : Properties.builder().add(Property.WILL_DELAY_INTERVAL, delay).build();
        byte[] payload = key.payload().getBytes(StandardCharsets.UTF_8);
        sessionOptions = new SessionOptions(
                clean, expiry, new Connect.Will(topic, payload, qos, events.chance(0.2), properties));
        TrackedWill waiting = pending;
        if (clean
                && waiting != null) { // Clean Start ends the session, so the will is published before its delay is over
            waiting.notBefore(Math.min(waiting.notBeforeMicros(), events.nowMicros()));
        }
        return sessionOptions;
    }

    @Override
    protected void connected(boolean sessionPresent) {
        TrackedWill discarded = renounced;
        renounced = null;
        if (discarded != null && nodes.allServe() && isUndisturbed()) {
            // After a fault the next CONNECT may reach the session's bucket before the DISCONNECT, as a takeover.
            history.wills().disconnected(discarded, Objects.requireNonNull(renouncedTo));
        }
        TrackedWill waiting = pending;
        pending = null;
        if (waiting != null && isUndisturbed()) {
            if (sessionOptions.cleanStart()) {
                history.wills().decide(waiting, ExpectedOutcome.PUBLISHED, "its session ended by clean start");
            } else if (events.nowMicros() < waiting.notBeforeMicros()) {
                history.wills()
                        .decide(waiting, ExpectedOutcome.DISCARDED, "the session was resumed within the will delay");
            }
        }
        strayUntilMicros = 0; // [per-client ordering]
        keepAlive();
        endSometime(current);
    }

    private boolean isUndisturbed() {
        return events.nowMicros() >= strayUntilMicros;
    }

    private void endSometime(@Nullable TrackedWill of) {
        events.after(events.between(200_000, 6_000_000), () -> {
            if (isConnected() && current == of && !isStopped()) {
                end();
            }
        });
    }

    private void end() {
        switch ((int) events.between(0, 5)) {
            case 0, 1 -> {
                orderly = nodes.allServe();
                renouncing = true;
                disconnect(ReasonCode.SUCCESS);
            }
            case 2 -> {
                if (version.isV5()) {
                    disconnect(ReasonCode.DISCONNECT_WITH_WILL);
                } else {
                    drop();
                }
            }
            case 3 -> reconnectWithoutClosing();
            case 4 -> drop();
            default -> disconnectFor(events.between(2_000_000, 8_000_000));
        }
    }

    @Override
    public void stop() {
        super.stop();
        disconnectPermanently();
        TrackedWill waiting = pending;
        if (waiting != null && isUndisturbed()) {
            history.wills().decide(waiting, ExpectedOutcome.PUBLISHED, "its client stayed offline");
        }
    }

    @Override
    protected void ended(boolean wasConnected) {
        TrackedWill of = current;
        if (of == null) {
            return;
        }
        if (!wasConnected) {
            // A node may have processed this CONNECT, or may still do so.
            strayUntilMicros = events.nowMicros() + STRAY_CONNECT_MICROS;
            current = null;
            return;
        }
        if (renouncing) {
            renounced = orderly && isUndisturbed() ? of : null;
            renouncedTo = peer();
        } else {
            of.notBefore(isUndisturbed() ? knownAliveMicros() + of.delayMicros : of.sentMicros);
            if (of.delayMicros == 0) {
                history.wills().decide(of, ExpectedOutcome.PUBLISHED, "its connection ended");
            } else {
                pending = of;
            }
        }
        renouncing = false;
        current = null;
    }

    @Override
    protected void packet(ControlPacket packet) {
        // Only DISCONNECT can arrive, and the connection closes next.
    }

    @Override
    public boolean isIdle() {
        return true;
    }
}
