package io.covey.local;

import io.covey.bucket.Bucket;
import io.covey.bucket.memory.PayloadAccount;
import io.covey.bucket.memory.PayloadCounts;
import io.covey.storage.format.HeapSize;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Counts the heap that the large payloads of all replicas on this node take. A payload counts once, however many
 * buckets hold it. Thread-safe.
 */
final class SharedPayloads {

    private final PayloadCounts buckets = new PayloadCounts();
    private final AtomicReferenceArray<@Nullable Account> accounts;
    private volatile long bytes;

    SharedPayloads(int partitions) {
        accounts = new AtomicReferenceArray<>(partitions);
    }

    /**
     * The payloads of one replica. It keeps its own set, since another thread may close the account while the bucket is
     * changing.
     */
    private final class Account implements PayloadAccount {
        private final PayloadCounts held = new PayloadCounts();
        private boolean closed;

        @Override
        public void add(byte[] payload) {
            synchronized (buckets) {
                if (!closed && held.add(payload) && buckets.add(payload)) {
                    bytes = bytes + HeapSize.of(payload);
                }
            }
        }

        @Override
        public void remove(byte[] payload) {
            synchronized (buckets) {
                if (!closed && held.remove(payload) && buckets.remove(payload)) {
                    bytes = bytes - HeapSize.of(payload);
                }
            }
        }

        void close() {
            synchronized (buckets) {
                List<byte[]> all = new ArrayList<>();
                held.forEach(all::add);
                all.forEach(this::remove);
                closed = true;
            }
        }
    }

    /**
     * Starts counting the payloads of this bucket in place of the partition's previous replica. Call it on the
     * partition's thread.
     */
    void track(int partition, Bucket bucket) {
        Account present = accounts.get(partition);
        if (present == null || !bucket.isAccountedTo(present)) {
            Account next = new Account();
            bucket.accountTo(next);
            replace(partition, next);
        }
    }

    /** Stops counting the payloads of a partition. */
    void forget(int partition) {
        replace(partition, null);
    }

    private void replace(int partition, @Nullable Account next) {
        Account before = accounts.getAndSet(partition, next);
        if (before != null) {
            before.close();
        }
    }

    long bytes() {
        return bytes;
    }

    /** Estimates the heap that counted payloads of this total length take. */
    long heapBytesOf(long length) {
        synchronized (buckets) {
            return Math.min(bytes, (long) ((double) length / Math.max(1, buckets.distinctBytes()) * bytes));
        }
    }

    /** Returns the heap used by all counted payloads except the given ones, which must be distinct. */
    long bytesExcept(List<byte[]> payloads) {
        synchronized (buckets) {
            return bytes
                    - payloads.stream()
                            .filter(buckets::contains)
                            .mapToLong(HeapSize::of)
                            .sum();
        }
    }
}
