package io.covey.wire;

import io.netty.channel.Channel;
import java.util.ArrayDeque;

/**
 * Closes the connections of an event loop that have ended, a few in each turn. When a load balancer ends, thousands of clients leave at once. Closing a socket and
 * ending a client take tens of microseconds, so a loop that did that for all of them in one turn would keep its other clients waiting. Owned by the loop.
 */
final class CloseThrottle {
    static final int PER_TURN = 32;

    private final VertxEventLoop loop;
    private final ArrayDeque<Channel> waiting = new ArrayDeque<>(0);
    private boolean goesOn;

    CloseThrottle(VertxEventLoop loop) {
        this.loop = loop;
    }

    /** Closes the channel in this turn or a later one. */
    void leave(Channel channel) {
        waiting.add(channel);
        if (!goesOn) {
            goesOn = true;
            loop.atEndOfTurn(this::closeSome);
        }
    }

    private void closeSome() {
        for (int i = 0; i < PER_TURN && !waiting.isEmpty(); i++) {
            MqttChannel.closeNow(waiting.remove());
        }
        goesOn = !waiting.isEmpty();
        if (goesOn) {
            loop.submit(() -> loop.atEndOfTurn(this::closeSome)); // after the loop has read the sockets again
        }
    }
}
