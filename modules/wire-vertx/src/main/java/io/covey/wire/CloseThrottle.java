package io.covey.wire;

import io.netty.channel.Channel;
import java.util.ArrayDeque;

/**
 * Closes an event loop's finished connections, a few per iteration. When a load balancer exits, thousands of clients
 * disconnect together. Each close takes tens of microseconds, so closing them all in one iteration would delay the
 * other clients. Confined to the event loop.
 */
final class CloseThrottle {
    static final int PER_TURN = 32;

    private final VertxEventLoop loop;
    private final ArrayDeque<Channel> waiting = new ArrayDeque<>(0);
    private boolean resumeScheduled;

    CloseThrottle(VertxEventLoop loop) {
        this.loop = loop;
    }

    /** Queues the channel to be closed in this or a later iteration. */
    void leave(Channel channel) {
        waiting.add(channel);
        if (!resumeScheduled) {
            resumeScheduled = true;
            loop.atEndOfTurn(this::closeSome);
        }
    }

    private void closeSome() {
        for (int i = 0; i < PER_TURN && !waiting.isEmpty(); i++) {
            MqttChannel.closeNow(waiting.remove());
        }
        resumeScheduled = !waiting.isEmpty();
        if (resumeScheduled) {
            loop.submit(() -> loop.atEndOfTurn(this::closeSome)); // lets the loop poll its sockets first
        }
    }
}
