package io.covey.wire.loop;

import io.netty.channel.Channel;
import java.util.ArrayDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes an event loop's finished connections, a few per iteration. When a load balancer exits, thousands of clients
 * disconnect together. Each close takes tens of microseconds, so closing them all in one iteration would delay the
 * other clients. Confined to the event loop.
 */
public final class CloseThrottle {
    static final int PER_TURN = 32;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.wire.CloseThrottle");

    private final VertxEventLoop loop;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(0);
    private boolean resumeScheduled;

    CloseThrottle(VertxEventLoop loop) {
        this.loop = loop;
    }

    /** Queues the channel to be closed in this or a later iteration. */
    public void leave(Channel channel) {
        finish(() -> closeNow(channel));
    }

    /** Queues the end of a connection whose channel may be closed already. */
    public void finish(Runnable end) {
        waiting.add(end);
        if (!resumeScheduled) {
            resumeScheduled = true;
            loop.atEndOfTurn(this::closeSome);
        }
    }

    private void closeSome() {
        for (int i = 0; i < PER_TURN && !waiting.isEmpty(); i++) {
            waiting.remove().run();
        }
        resumeScheduled = !waiting.isEmpty();
        if (resumeScheduled) {
            loop.atEndOfNextTurn(this::closeSome);
        }
    }

    /** Closes a channel immediately. Netty then calls {@code channelInactive}. */
    public static void closeNow(Channel channel) {
        channel.close().addListener(closed -> {
            if (!closed.isSuccess()) {
                LOG.debug("close failed; cause={}", String.valueOf(closed.cause()));
            }
        });
    }
}
