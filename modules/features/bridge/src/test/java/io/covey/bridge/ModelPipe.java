package io.covey.bridge;

import io.covey.control.EventLoop;
import java.util.function.IntPredicate;

/** One direction of a {@link ModelLink}: segments arrive in order, after their transmission time and the latency. */
final class ModelPipe {
    private static final int SEGMENT_BYTES = 1_460;

    private final EventLoop loop;
    private final ModelRemote remote;
    private final long latencyMicros;
    private final IntPredicate arrives;
    private long freeMicros;

    /** @param arrives gets the size of each segment, and returns whether it has survived */
    ModelPipe(EventLoop loop, ModelRemote remote, IntPredicate arrives) {
        this.loop = loop;
        this.remote = remote;
        this.arrives = arrives;
        latencyMicros = remote.latencyMicros;
    }

    void send(int bytes, Runnable arrived) {
        long now = loop.monotonicMicros();
        int segmentBytes = remote.bytesPerSecond == 0 ? bytes : SEGMENT_BYTES;
        for (int left = bytes; left > 0; left -= segmentBytes) {
            int size = Math.min(left, segmentBytes);
            boolean last = size == left;
            freeMicros = Math.max(freeMicros, now)
                    + (remote.bytesPerSecond == 0 ? 0 : size * 1_000_000L / remote.bytesPerSecond);
            loop.schedule(freeMicros - now + latencyMicros, () -> {
                if (arrives.test(size) && last) {
                    arrived.run();
                }
            });
        }
    }

    /** Returns the time until everything that was sent has arrived. */
    long drainMicros() {
        return Math.max(0, freeMicros - loop.monotonicMicros()) + latencyMicros;
    }
}
