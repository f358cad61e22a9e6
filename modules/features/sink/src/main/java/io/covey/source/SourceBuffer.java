package io.covey.source;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the unpublished records of one source on this node, by their size after decompression. Blocked partitions leave
 * capacity to the others. Thread-safe.
 */
final class SourceBuffer {
    /** Each partition may exceed its share by one record, but all together by only this much. */
    private static final long OVERSHOOT_BYTES = 16 << 20;

    private final long bytesMax;
    private final AtomicLong nodeBytes;
    private int parts;
    private long bytes;
    private long blockedBytes;

    /** @param nodeBytes the total of all sources, for the node's memory account */
    SourceBuffer(long bytesMax, AtomicLong nodeBytes) {
        this.bytesMax = bytesMax;
        this.nodeBytes = nodeBytes;
    }

    synchronized Part open() {
        parts++;
        return new Part();
    }

    /** The records of one partition. */
    final class Part {
        private long own;
        private boolean blocked;
        private boolean closed;

        void add(long added) {
            synchronized (SourceBuffer.this) {
                if (!closed) {
                    own += added;
                    bytes += added;
                    blockedBytes += blocked ? added : 0;
                    nodeBytes.addAndGet(added);
                }
            }
        }

        void setBlocked(boolean now) {
            synchronized (SourceBuffer.this) {
                blockedBytes += (now ? own : 0) - (blocked ? own : 0);
                blocked = now;
            }
        }

        long bytes() {
            synchronized (SourceBuffer.this) {
                return own;
            }
        }

        boolean isFull() {
            synchronized (SourceBuffer.this) {
                return own > share() || bytes - blockedBytes > bytesMax || bytes > 2 * bytesMax + OVERSHOOT_BYTES;
            }
        }

        /** Returns how much of a poll to keep. The rest costs another fetch, so only a blocked source returns any. */
        long capacityBytes() {
            synchronized (SourceBuffer.this) {
                return blockedBytes > 0 && bytes > bytesMax ? share() - own : Long.MAX_VALUE;
            }
        }

        private long share() {
            return bytesMax / Math.max(1, parts);
        }

        void close() {
            synchronized (SourceBuffer.this) {
                add(-own);
                parts -= closed ? 0 : 1;
                closed = true;
            }
        }
    }
}
