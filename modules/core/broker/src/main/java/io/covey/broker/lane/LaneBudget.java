package io.covey.broker.lane;

import io.covey.broker.runtime.BackPressureSource;
import io.covey.bucket.command.Command;
import io.covey.bucket.memory.PayloadCounts;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;

/** Limits the bytes that are queued in all lanes of a shard together. Confined to the shard's event loop. */
final class LaneBudget implements BackPressureSource {

    private final long bytesMax;
    private final List<Paused> paused = new ArrayList<>();
    private long waitingBytes;
    /** The large payloads in {@link #waitingBytes}. A payload that is queued in several lanes counts once. */
    private final PayloadCounts waitingPayloads = new PayloadCounts();

    LaneBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Counts a command of this size that enters a lane's queue. */
    void addWaiting(Command command, long bytes) {
        waitingBytes += bytes;
        if (bytes >= Message.LARGE_PAYLOAD_BYTES) {
            for (byte[] payload : command.addLargePayloads(List.of())) {
                waitingBytes -= waitingPayloads.add(payload) ? 0 : payload.length;
            }
        }
    }

    /** Reverts {@link #addWaiting} for a command that leaves a lane's queue. */
    void removeWaiting(Command command, long bytes) {
        waitingBytes -= bytes;
        if (bytes >= Message.LARGE_PAYLOAD_BYTES) {
            for (byte[] payload : command.addLargePayloads(List.of())) {
                waitingBytes += waitingPayloads.remove(payload) ? 0 : payload.length;
            }
        }
    }

    /** Returns whether so much is queued in all lanes together that publishers have to pause. */
    boolean isAboveHighWatermark() {
        return waitingBytes >= bytesMax;
    }

    /** Returns whether new clients must be refused, since each could add one more publish before it is paused. */
    boolean isFull() {
        return waitingBytes >= 2 * bytesMax;
    }

    @Override
    public void resumeLater(Paused connection) {
        paused.add(connection);
    }

    /** Resumes publishers once the queued bytes have fallen to half the limit. */
    void resumePaused() {
        if (!paused.isEmpty() && waitingBytes <= bytesMax / 2) {
            List<Paused> resumed = List.copyOf(paused);
            paused.clear();
            resumed.forEach(Paused::resume);
        }
    }

    void close() {
        paused.clear();
    }
}
