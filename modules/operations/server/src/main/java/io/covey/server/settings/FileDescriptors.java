package io.covey.server.settings;

import com.sun.management.UnixOperatingSystemMXBean;
import io.covey.observability.OpenFiles;
import io.covey.protocol.pacing.LogThrottle;
import io.covey.wire.channel.ConnectionGate;
import io.vertx.core.Vertx;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves some of the process's file descriptors, so that clients cannot exhaust them. Storage, links to other nodes
 * and the management port may need new descriptors at any time. Thread-safe.
 */
public final class FileDescriptors {
    private static final int RESERVE_MIN = 64;
    private static final int RESERVE_MAX = 1_024;

    /** The reserve is 1/8 of all descriptors, within the two bounds above. */
    private static final int RESERVE_SHARE = 8;

    /** The number of connections that a node should be able to accept if no limit is configured. */
    private static final int CONNECTIONS_WANTED = 10_000;

    /** A lower limit has no descriptors to spare for queue files. */
    private static final int QUEUE_RESERVE_ABOVE = 512;

    private static final long POLL_MILLIS = 1_000;
    private static final long REPORTED_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.FileDescriptors");

    private final ConnectionGate gate;
    private final LongSupplier open;
    private final long max;
    private final long queueFiles;

    /** The fewest descriptors that anything but clients has used. Queue files are assumed to be the rest. */
    private long baseline = Long.MAX_VALUE;

    private long refused;
    private final LogThrottle refusalLog = new LogThrottle(REPORTED_EVERY_NANOS);

    /**
     * @param open supplies the number of open descriptors
     * @param max the descriptor limit of the process
     * @param queueFiles how many descriptors the queues on disk may need
     */
    FileDescriptors(ConnectionGate gate, LongSupplier open, long max, long queueFiles) {
        this.queueFiles = queueFiles;
        this.gate = gate;
        this.open = open;
        this.max = max;
    }

    /** Creates an instance that monitors the current process. */
    public static FileDescriptors ofProcess(ConnectionGate gate, long queueFiles) {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? new FileDescriptors(gate, () -> OpenFiles.count(unix), unix.getMaxFileDescriptorCount(), queueFiles)
                : new FileDescriptors(gate, () -> 0, Long.MAX_VALUE, queueFiles);
    }

    private long reserve() {
        return Math.max(RESERVE_MIN, Math.min(RESERVE_MAX, max / RESERVE_SHARE));
    }

    /** Returns the descriptors that are kept for queue files. A low limit leaves clients at least half. */
    private long queueReserve() {
        return Math.min(queueFiles, Math.max(0, max - QUEUE_RESERVE_ABOVE) / 2);
    }

    private synchronized long withQueueFiles(long others) {
        baseline = Math.min(baseline, others);
        return Math.max(others, baseline + queueReserve());
    }

    /** Returns the connection limit of the management port, which is half of the reserve. */
    public int managementConnectionsMax() {
        return (int) reserve() / 2;
    }

    /**
     * Counts the open descriptors, and makes the unused, unreserved ones available to clients. Before Linux 6.2, the
     * cost grows with the number of open descriptors.
     */
    public void measure() {
        int clients = gate.sockets();
        long all = open.getAsLong();
        long others = withQueueFiles(Math.max(0, all - clients));
        gate.affordable((int) Math.max(1, Math.min(Integer.MAX_VALUE, max - reserve() - others)));
        if (all > max - reserve() / 2) {
            logRefused(0); // a burst of connections used up the reserve before any could be refused
        }
    }

    /**
     * Recounts the descriptors periodically. Warns if the limit is too low for the configured number of connections.
     *
     * @param connectionsMax the configured connection limit
     */
    public void watch(Vertx vertx, int connectionsMax) {
        warnIfLimitIsLow(connectionsMax);
        vertx.setPeriodic(POLL_MILLIS, timer -> {
            if (gate.sockets() > gate.affordable() / 2) {
                vertx.executeBlocking(() -> {
                    measure();
                    return true;
                });
            }
        });
    }

    private void warnIfLimitIsLow(int connectionsMax) {
        int wanted = connectionsMax == Integer.MAX_VALUE ? CONNECTIONS_WANTED : connectionsMax;
        int affordable = gate.affordable();
        if (affordable < wanted) {
            LOG.warn(
                    "the file descriptor limit is low; limit={} possibleConnections={} wantedConnections={};"
                            + " raise it to {} with {}",
                    max,
                    affordable,
                    wanted,
                    max - affordable + wanted + RESERVE_MAX - reserve() + queueFiles - queueReserve(),
                    remedy());
        }
        if (queueReserve() < queueFiles) {
            LOG.warn(
                    "queues on disk may run out of file descriptors, which rejects publishers; limit={} needed={} reserved={}; raise the limit to at least {} with {}",
                    max,
                    queueFiles,
                    queueReserve(),
                    2 * queueFiles + QUEUE_RESERVE_ABOVE,
                    remedy());
        }
    }

    /** Records a connection that was refused for lack of descriptors. Logs at most once a minute. */
    public void refused() {
        logRefused(1);
    }

    private void logRefused(int refusedNow) {
        long count;
        synchronized (this) {
            refused += refusedNow;
            if (!refusalLog.tryAcquire(System.nanoTime())) {
                return;
            }
            count = refused;
            refused = 0;
        }
        LOG.warn(
                "out of file descriptors, refusing new connections; refused={} connections={} open={}"
                        + " limit={}; raise the limit with {}",
                count,
                gate.sockets(),
                open.getAsLong(),
                max,
                remedy());
    }

    private static String remedy() {
        return "ulimit -n, LimitNOFILE= in a systemd unit, or docker run --ulimit nofile=";
    }
}
