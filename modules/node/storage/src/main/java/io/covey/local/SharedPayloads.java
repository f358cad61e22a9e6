package io.covey.local;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.covey.bucket.Bucket;
import io.covey.bucket.memory.PayloadAccount;
import io.covey.bucket.memory.PayloadCounts;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Counts the heap that the large payloads of all replicas on this node take. A payload counts once, however many
 * buckets hold it. Thread-safe.
 */
final class SharedPayloads {
    private static final int ARRAY_HEADER_BYTES = 16;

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
                    bytes = bytes + heapBytes(payload);
                }
            }
        }

        @Override
        public void remove(byte[] payload) {
            synchronized (buckets) {
                if (!closed && held.remove(payload) && buckets.remove(payload)) {
                    bytes = bytes - heapBytes(payload);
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
                            .mapToLong(SharedPayloads::heapBytes)
                            .sum();
        }
    }

    /**
     * Returns the heap that a payload takes. G1 gives whole regions to an array of half a region or more, up to twice
     * its length.
     */
    static long heapBytes(byte[] payload) {
        return heapBytes(payload.length, G1Regions.BYTES);
    }

    static long heapBytes(int length, long regionBytes) {
        long size = (long) length + ARRAY_HEADER_BYTES;
        return regionBytes == 0 || size < regionBytes / 2
                ? length
                : (size + regionBytes - 1) / regionBytes * regionBytes;
    }

    /**
     * A lazy holder, initialized by the first large payload because loading the management beans slows down startup.
     */
    private static final class G1Regions {
        /** The size of G1's regions; 0 with another collector. */
        static final long BYTES = Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("G1HeapRegionSize")
                .getValue());
    }
}
