package io.covey.broker.lane;

import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.List;

/** The send tick that all lanes of a shard share. Confined to the shard's event loop. */
final class LaneTicker {

    private final EventLoop loop;
    private final int lingerMicros;
    private final ArrayList<Lane> atTick = new ArrayList<>();
    private boolean tickScheduled;

    LaneTicker(EventLoop loop, int lingerMicros) {
        this.loop = loop;
        this.lingerMicros = lingerMicros;
    }

    /**
     * Returns the send deadline of an urgent command. Under load, all lanes wait for the same tick, so that batches for
     * one node share a message. Otherwise the command is sent at the end of the loop iteration.
     */
    long urgentDueMicros(long nowMicros) {
        int linger = loop.lingerMicros(lingerMicros);
        return linger == 0 ? nowMicros : (nowMicros / linger + 1) * linger;
    }

    /** Returns the send deadline of other commands: the last tick within their linger, whose messages they then share. */
    long lazyDueMicros(long nowMicros, int lazyMicros) {
        int linger = loop.lingerMicros(lingerMicros);
        long latest = nowMicros + lazyMicros;
        return linger == 0 || linger > lazyMicros ? latest : latest / linger * linger;
    }

    /** Polls the lane at the next tick. All lanes share one timer. */
    void awaitTick(Lane lane, long delayMicros) {
        atTick.add(lane);
        if (!tickScheduled) {
            tickScheduled = true;
            loop.schedule(delayMicros, this::tick);
        }
    }

    private void tick() {
        tickScheduled = false;
        List<Lane> due = List.copyOf(atTick);
        atTick.clear();
        due.forEach(Lane::tick);
    }
}
