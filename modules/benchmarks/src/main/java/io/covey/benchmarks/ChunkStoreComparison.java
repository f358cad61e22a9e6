package io.covey.benchmarks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rocksdb.CompactionStyle;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures a candidate disk store for queues, without a broker. ADR 0019 has the results. Requires Linux. */
@Command(
        name = "ChunkStoreComparison",
        mixinStandardHelpOptions = true,
        description = "Fills a store, reopens it with a cold page cache, reads it, and deletes nine of ten queues.")
public final class ChunkStoreComparison implements Callable<Integer> {
    /** A payload of 256 bytes with its topic and metadata. */
    private static final int MESSAGE_BYTES = 300;

    private static final int PARTITIONS = 31;
    private static final int MEGABYTE = 1_000_000;
    private static final int BLOB_BYTES_MIN = 16 << 10;
    private static final long READ_BYTES_MAX = 1_000L * MEGABYTE;
    private static final long READ_NANOS_MAX = TimeUnit.SECONDS.toNanos(8);

    enum Candidate {
        SEGMENTS,
        ROCKSDB_LEVELED,
        ROCKSDB_UNIVERSAL,
        ROCKSDB_BLOBS;

        ChunkStore open(Path directory) throws IOException {
            return switch (this) {
                case SEGMENTS -> new SegmentChunkStore(directory);
                case ROCKSDB_LEVELED -> new RocksChunkStore(directory, CompactionStyle.LEVEL, BLOB_BYTES_MIN);
                case ROCKSDB_UNIVERSAL -> new RocksChunkStore(directory, CompactionStyle.UNIVERSAL, BLOB_BYTES_MIN);
                case ROCKSDB_BLOBS -> new RocksChunkStore(directory, CompactionStyle.LEVEL, 0);
            };
        }
    }

    /** A workload appends one chunk to each of its queues per round. */
    enum Workload {
        ONE_QUEUE(1),
        /** With 120 MB of memory for the tails of these queues, each spills four messages at a time. */
        MANY_QUEUES(100_000),
        /** Each partition stores a payload once, and 100 sessions store a reference to it. */
        FAN_OUT(PARTITIONS + 100);

        final int queues;

        Workload(int queues) {
            this.queues = queues;
        }

        int chunkBytes(int queue) {
            return switch (this) {
                case ONE_QUEUE -> 200 * MESSAGE_BYTES;
                case MANY_QUEUES -> 4 * MESSAGE_BYTES;
                case FAN_OUT -> queue < PARTITIONS ? MEGABYTE : 32;
            };
        }

        long roundBytes() {
            return IntStream.range(0, queues).mapToLong(this::chunkBytes).sum();
        }
    }

    @Option(names = "--store", required = true, description = "one of ${COMPLETION-CANDIDATES}")
    Candidate candidate = Candidate.SEGMENTS;

    @Option(names = "--workload", required = true, description = "one of ${COMPLETION-CANDIDATES}")
    Workload workload = Workload.ONE_QUEUE;

    @Option(names = "--megabytes", description = "the amount of data to store (default: ${DEFAULT-VALUE})")
    int megabytes = 20_000;

    @Option(names = "--parent", description = "where to create the temporary store (default: the working directory)")
    Path parent = Path.of("");

    private final long pid = ProcessHandle.current().pid();
    private final Report report = new Report();

    /** Runs one measurement. Exits with 3 if the store returned wrong data. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new ChunkStoreComparison())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.out.println(run().sentence());
        return report.isGood() ? 0 : 3;
    }

    Report run() throws IOException, InterruptedException {
        int rounds = (int) Math.max(1, (long) megabytes * MEGABYTE / workload.roundBytes());
        report.put("store", candidate.name()).put("workload", workload.name());
        Path directory = Files.createTempDirectory(parent.toAbsolutePath(), "chunks");
        try {
            try (ChunkStore store = candidate.open(directory)) {
                fill(store, rounds);
            }
            report.put("diskMegabytes", diskBytes(directory) / MEGABYTE);
            evictFromPageCache(directory);
            long start = System.nanoTime();
            try (ChunkStore store = candidate.open(directory)) {
                report.put("openSeconds", secondsSince(start));
                read(store, rounds);
                reclaim(store, directory, rounds);
            }
        } finally {
            for (Path file : files(directory)) {
                Files.delete(file);
            }
            Files.delete(directory);
        }
        return report;
    }

    private void fill(ChunkStore store, int rounds) throws IOException {
        long bytes = rounds * workload.roundBytes();
        int tenth = Math.max(1, rounds / 10);
        double tenthMegabytes = (double) tenth * workload.roundBytes() / MEGABYTE;
        long cpuBefore = ProcessMeter.cpuMicros(pid);
        long writtenBefore = writtenBytes();
        long memoryBefore = memoryBytes();
        long start = System.nanoTime();
        append(store, 0, tenth);
        report.put("firstTenthMegabytesPerSecond", tenthMegabytes / secondsSince(start));
        if (rounds > tenth) {
            append(store, tenth, rounds - tenth);
            long lastTenth = System.nanoTime();
            append(store, rounds - tenth, rounds);
            report.put("lastTenthMegabytesPerSecond", tenthMegabytes / secondsSince(lastTenth));
        }
        store.sync();
        report.put("storeMegabytesPerSecond", (double) bytes / MEGABYTE / secondsSince(start))
                .put("cpuMicrosPer300Bytes", (double) (ProcessMeter.cpuMicros(pid) - cpuBefore) * MESSAGE_BYTES / bytes)
                .put("writeAmplification", (double) (writtenBytes() - writtenBefore) / bytes)
                .put("memoryMegabytes", (memoryBytes() - memoryBefore) / MEGABYTE);
    }

    private void append(ChunkStore store, int fromRound, int toRound) throws IOException {
        Random random = new Random(fromRound);
        byte[] chunk = {};
        for (int round = fromRound; round < toRound; round++) {
            for (int queue = 0; queue < workload.queues; queue++) {
                if (chunk.length != workload.chunkBytes(queue)) {
                    chunk = new byte[workload.chunkBytes(queue)];
                    random.nextBytes(chunk);
                }
                ByteBuffer.wrap(chunk).putInt(queue).putInt(round);
                store.append(queue, round, chunk);
            }
        }
    }

    /** Reads whole queues in random order, on one thread, until the byte or time limit. */
    private void read(ChunkStore store, int rounds) throws IOException {
        List<Integer> queues =
                new ArrayList<>(IntStream.range(0, workload.queues).boxed().toList());
        Collections.shuffle(queues, new Random(1));
        Verifier verifier = new Verifier(rounds);
        for (int i = 0; i < queues.size() && verifier.isWithinLimits(); i++) {
            verifier.read(store, queues.get(i));
        }
        report.put("readMegabytesPerSecond", (double) verifier.bytes / MEGABYTE / secondsSince(verifier.start))
                .put("firstChunk", verifier.firstChunk)
                .requireNone(verifier.wrong, "chunks missing or misplaced");
    }

    /** Keeps one queue in ten, so that live data shares its files with deleted data. */
    private void reclaim(ChunkStore store, Path directory, int rounds) throws IOException {
        long start = System.nanoTime();
        long liveBytes = 0;
        for (int queue = 0; queue < workload.queues; queue++) {
            if (queue % 10 == 9) {
                liveBytes += (long) rounds * workload.chunkBytes(queue);
            } else {
                store.delete(queue);
            }
        }
        store.reclaim();
        report.put("reclaimSeconds", secondsSince(start))
                .put("liveMegabytes", liveBytes / MEGABYTE)
                .put("remainingMegabytes", diskBytes(directory) / MEGABYTE);
        Verifier verifier = new Verifier(rounds);
        if (workload.queues > 9) {
            verifier.read(store, 9);
        }
        report.requireNone(verifier.wrong, "chunks lost by reclaiming");
    }

    /** Checks that queues return all their chunks in order. */
    private static final class Verifier {
        final long start = System.nanoTime();
        final LatencyHistogram firstChunk = new LatencyHistogram();
        private final int rounds;
        long bytes;
        long wrong;
        private int next;

        Verifier(int rounds) {
            this.rounds = rounds;
        }

        boolean isWithinLimits() {
            return bytes < READ_BYTES_MAX && System.nanoTime() - start < READ_NANOS_MAX;
        }

        void read(ChunkStore store, int queue) throws IOException {
            long opened = System.nanoTime();
            next = 0;
            store.read(queue, chunk -> {
                if (next == 0) {
                    firstChunk.record(System.nanoTime() - opened);
                }
                ByteBuffer header = ByteBuffer.wrap(chunk);
                wrong += header.getInt() == queue && header.getInt() == next ? 0 : 1;
                next++;
                bytes += chunk.length;
                return isWithinLimits();
            });
            wrong += isWithinLimits() ? Math.abs(rounds - next) : 0;
        }
    }

    /** Returns the live heap plus all anonymous memory outside the heap, which must be pre-touched and fixed in size. */
    private static long memoryBytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        long anonymous = ProcessMeter.statusKibibytes(ProcFile.read("/proc/self/status"), "RssAnon:") * 1024;
        return anonymous - runtime.freeMemory();
    }

    private static long writtenBytes() {
        return ProcFile.read("/proc/self/io")
                .lines()
                .filter(line -> line.startsWith("wchar: "))
                .mapToLong(line -> Long.parseLong(line.substring("wchar: ".length())))
                .sum();
    }

    private static void evictFromPageCache(Path directory) throws IOException, InterruptedException {
        for (Path file : files(directory)) {
            Process dd = new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0", "status=none").start();
            if (dd.waitFor() != 0) {
                throw new IOException("dd could not evict " + file + " from the page cache");
            }
        }
    }

    private static long diskBytes(Path directory) throws IOException {
        // File.length returns 0 for a file that a background compaction has just deleted.
        return files(directory).stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
