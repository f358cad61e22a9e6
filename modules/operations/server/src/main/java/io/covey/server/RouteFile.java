package io.covey.server;

import io.covey.cluster.DaemonThreads;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.routing.RouteTableWriter;
import io.covey.routing.SavedRoutes;
import io.covey.storage.FileNames;
import io.covey.storage.LogFormat;
import io.covey.storage.disk.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the routes of a large fleet in the data directory, so that a start loads only their changes from the buckets.
 * The file is a cache: it is never synced, and a start ignores one that is missing or damaged.
 */
final class RouteFile {
    private static final String NAME = "covey.routes";

    /** Fewer routes are loaded from the buckets within a tenth of a second. */
    private static final int ROUTES_MIN = 20_000;

    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int CAPACITY = 64 << 10;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.RouteFile");

    private final Disk disk;
    private final BooleanSupplier isDiskFull;
    private final AtomicBoolean saving = new AtomicBoolean();
    private volatile long offeredNanos = System.nanoTime() - PERIOD_NANOS;
    private volatile long savedStamp;

    RouteFile(Disk disk, BooleanSupplier isDiskFull) {
        this.disk = disk;
        this.isDiskFull = isDiskFull;
    }

    /** Returns the saved routes, or null if there are none that this release can use. Blocks. */
    @Nullable
    RouteTableWriter load() {
        try {
            byte[] bytes = disk.list().contains(NAME) ? disk.read(NAME) : new byte[0];
            int length = bytes.length - Integer.BYTES;
            if (length <= 0 || new ByteReader(bytes, length, Integer.BYTES).i32() != LogFormat.crc(bytes, 0, length)) {
                return null;
            }
            RouteTableWriter routes = SavedRoutes.read(new ByteReader(bytes, 0, length));
            savedStamp = routes == null ? 0 : routes.partitionsStamp();
            return routes;
        } catch (IOException failure) {
            LOG.info("cannot read the saved routes, loading all from the partitions; cause={}", failure.toString());
            return null;
        }
    }

    /** Starts saving the routes on another thread if they have changed, at most once a minute. Runs on their event loop. */
    void offer(RouteTableWriter routes) {
        if (System.nanoTime() - offeredNanos >= PERIOD_NANOS) {
            offeredNanos = System.nanoTime();
            var unused = start(routes);
        }
    }

    /** Saves routes that no event loop uses any more. Blocks for at most this long. */
    void save(RouteTableWriter routes, Duration timeout) throws InterruptedException {
        Thread writing = start(routes);
        if (writing != null) {
            var unused = writing.join(timeout);
        }
    }

    private @Nullable Thread start(RouteTableWriter routes) {
        long stamp = routes.partitionsStamp();
        if (stamp == savedStamp
                || routes.current().filters() < ROUTES_MIN
                || isDiskFull.getAsBoolean()
                || !saving.compareAndSet(false, true)) {
            return null;
        }
        SavedRoutes saved = routes.save();
        int capacity = CAPACITY + Math.toIntExact(routes.current().hashedBytes());
        Thread writing = DaemonThreads.create(() -> write(saved, stamp, capacity), "covey-routes");
        writing.start();
        return writing;
    }

    private void write(SavedRoutes routes, long stamp, int capacity) {
        String unfinished = NAME + FileNames.UNFINISHED;
        try {
            ByteWriter bytes = new ByteWriter(capacity);
            routes.write(bytes);
            bytes.i32(LogFormat.crc(bytes.array(), 0, bytes.size()));
            try (Disk.Output out = disk.create(unfinished)) {
                out.write(bytes.array(), 0, bytes.size());
            }
            disk.rename(unfinished, NAME);
            savedStamp = stamp;
        } catch (IOException failure) {
            LOG.info("cannot save the routes, so the next start takes longer; cause={}", failure.toString());
        } finally {
            saving.set(false);
        }
    }
}
