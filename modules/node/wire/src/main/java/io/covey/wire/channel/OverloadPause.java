package io.covey.wire.channel;

import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.Publish;

/** Decides when the {@link OverloadThrottle} pauses one connection. Confined to the connection's event loop. */
final class OverloadPause implements Runnable {
    private static final int HALF_SECOND_MILLIS = 500;

    /** A client is not paused for this many publishes, if it has sent none in the second before. */
    private static final int LIGHT_COST = 2;

    private static final int LIGHT_MILLIS = 1_000;

    private final OverloadThrottle throttle;
    private final MqttChannel channel;
    private int millisMax = OverloadThrottle.PAUSE_MILLIS_MAX;

    /** The publishes in the current read. */
    private int cost;

    /** The deliveries that the client has yet to acknowledge. It is not paused while there are any. */
    private int unacknowledged;

    /** When the client last published during an overload. */
    private long publishedMillis = Long.MIN_VALUE / 2;

    private boolean paused;
    private boolean queued;
    private boolean wasPaused;
    private boolean disabled;

    OverloadPause(OverloadThrottle throttle, MqttChannel channel) {
        this.throttle = throttle;
        this.channel = channel;
    }

    boolean isPaused() {
        return paused;
    }

    /** Limits pauses so that they cannot make this Keep Alive expire [MQTT-3.1.2-22]. */
    void keepAlive(int seconds) {
        if (seconds > 0) {
            millisMax = Math.min(millisMax, seconds * HALF_SECOND_MILLIS);
        }
    }

    /** Counts a decoded packet, which may pause the connection in the middle of a read. */
    void received(ControlPacket packet) {
        if (packet instanceof Publish publish) {
            cost += 1 + publish.payload().length / OverloadThrottle.BYTES_PER_PUBLISH;
            paused = throttle.mustYield() && unacknowledged == 0 && !disabled;
        } else if (unacknowledged > 0 && completesDelivery(packet)) {
            unacknowledged--;
        } else if (packet instanceof Connect connect) {
            keepAlive(connect.keepAliveSeconds());
        }
    }

    private static boolean completesDelivery(ControlPacket packet) {
        return packet instanceof PubAck
                || packet instanceof PubComp
                || packet instanceof PubRec received && received.reason().isError();
    }

    /** Finishes a read that has left this many bytes undecoded. Returns whether it has paused the connection. */
    boolean finishRead(int heldBytes) {
        int readCost = cost;
        cost = 0;
        if (readCost == 0 || disabled || unacknowledged > 0 || !throttle.isActive()) {
            return false;
        }
        long now = throttle.nowMillis();
        boolean light = readCost <= LIGHT_COST && now - publishedMillis >= LIGHT_MILLIS;
        publishedMillis = now;
        if (light && !paused) {
            return false;
        }
        wasPaused = true;
        paused = true;
        if (!queued) {
            queued = true;
            throttle.pause(this, readCost, heldBytes, millisMax);
        }
        return true;
    }

    /** Counts a QoS 1 or 2 delivery, and resumes the connection so that its acknowledgement is not delayed. */
    void delivered() {
        unacknowledged++;
        resume();
    }

    /** Stops pausing the connection for good. Returns whether the overload has ever delayed it. */
    boolean disable() {
        disabled = true;
        paused = false;
        return wasPaused;
    }

    /** Resumes the connection when the throttle has reached it. */
    @Override
    public void run() {
        queued = false;
        resume();
    }

    private void resume() {
        if (paused) {
            paused = false;
            channel.updateAutoRead();
        }
    }
}
