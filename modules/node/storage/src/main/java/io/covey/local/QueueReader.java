package io.covey.local;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkSource;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.protocol.pacing.LogThrottle;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.chunk.ChunkSupplier;
import io.covey.storage.format.PayloadPool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes a bucket's reads on this node's disk, or on other nodes for chunks that it lacks. Thread-safe. */
final class QueueReader {
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Logger LOG = LoggerFactory.getLogger(QueueReader.class);

    private final ChunkStore store;
    private final SpillHost host;
    private final boolean salvage;
    private final LogThrottle failureLog = new LogThrottle(LOG_INTERVAL_NANOS);
    private final LongAdder failures = new LongAdder();

    QueueReader(ChunkStore store, SpillHost host, boolean salvage) {
        this.store = store;
        this.host = host;
        this.salvage = salvage;
    }

    /** Returns this node's disk, followed by the other nodes. */
    List<ChunkSupplier> suppliers(int partition) {
        List<ChunkSupplier> suppliers = new ArrayList<>(host.peers(partition));
        suppliers.add(0, store);
        return suppliers;
    }

    /** Returns the parts of the reads that succeeded. Blocks. */
    List<QueuePart> read(int partition, List<QueueRead> reads) {
        Source source = new Source(partition);
        List<QueuePart> parts = new ArrayList<>(reads.size());
        for (QueueRead read : reads) {
            QueuePart part = read.execute(source, PayloadPool::payloadReader);
            if (part == null && salvage && source.failure == null) {
                part = read.skipUnreadable(source, PayloadPool::payloadReader);
                part = source.failure == null ? part : null; // a node that did not respond may have the messages
            }
            if (part == null) {
                reportUnavailable(partition, read, source.failure);
            } else {
                parts.add(part);
            }
        }
        return parts;
    }

    private synchronized void reportUnavailable(int partition, QueueRead read, @Nullable IOException failure) {
        failures.increment();
        if (failureLog.tryAcquire(System.nanoTime())) {
            LOG.error(
                    "no reachable node has the next messages of a queue, retrying; queue='{}' partition={} cause={}."
                            + " Start the nodes that are down, or restart with storage.recovery=salvage to drop them",
                    read.queue().printable(),
                    partition,
                    failure == null ? "missing or damaged on disk" : failure.getMessage());
        }
    }

    /** Returns how many reads have found their messages unavailable. */
    long failures() {
        return failures.sum();
    }

    /** Tries each supplier in turn. One that fails is not asked again, because that may have taken a timeout. */
    private final class Source implements ChunkSource {
        private final int partition;
        private final List<ChunkSupplier> suppliers;
        private @Nullable IOException failure;

        Source(int partition) {
            this.partition = partition;
            this.suppliers = suppliers(partition);
        }

        @Override
        public List<Chunk> read(ChunkRange range, long bytesMax) {
            for (ChunkSupplier supplier : List.copyOf(suppliers)) {
                try {
                    List<Chunk> chunks = supplier.fetch(partition, List.of(range), bytesMax);
                    if (!chunks.isEmpty()) {
                        return chunks;
                    }
                } catch (IOException cause) {
                    failure = cause;
                    suppliers.remove(supplier);
                }
            }
            return List.of();
        }
    }
}
