package io.covey.routing;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the partitions at one moment, which a node keeps on disk for its next start (ADR 0038). They may be
 * outdated: each has its version and digest, which the node compares with the bucket's before it serves. Immutable.
 */
public final class SavedRoutes {
    private static final int FORMAT = 1;

    /** A release that hashes filters differently gets other hashes for these, and so rejects the entries. */
    private static final List<String> PROBES = List.of("plant/line-1/temperature", "fleet/+/device-1234567/#");

    private final RouteHashing hashing;
    private final List<Partition> partitions;
    private final List<HashedRoutes.OfPattern> patterns;

    /** @param filters the routes that are not hashed */
    record Partition(int index, long version, long digest, int generation, List<String> filters) {}

    SavedRoutes(RouteHashing hashing, List<Partition> partitions, List<HashedRoutes.OfPattern> patterns) {
        this.hashing = hashing;
        this.partitions = partitions;
        this.patterns = patterns;
    }

    public void write(ByteWriter out) {
        out.i32(FORMAT);
        out.i64(hashing.key());
        out.i32(hashing.routesMin());
        out.i32(hashing.bits());
        out.i64(probe(hashing));
        int[] generations = new int[HashedRoutes.PARTITIONS_MAX];
        BitSet saved = new BitSet();
        for (Partition partition : partitions) {
            if (partition.index < generations.length) {
                generations[partition.index] = partition.generation;
                saved.set(partition.index);
            }
        }
        out.i32(patterns.size());
        for (HashedRoutes.OfPattern each : patterns) {
            write(
                    each,
                    entry -> saved.get(HashedRoutes.partitionOf(entry))
                            && HashedRouteWriter.isOfGeneration(entry, generations[HashedRoutes.partitionOf(entry)]),
                    out);
        }
        out.i32(partitions.size());
        for (Partition partition : partitions) {
            out.i32(partition.index);
            out.i64(partition.version);
            out.i64(partition.digest);
            ListCodec.write(partition.filters, ByteWriter::string, out);
        }
    }

    private static void write(HashedRoutes.OfPattern table, LongPredicate isCurrent, ByteWriter out) {
        out.i32(table.pattern().levels());
        out.i32(table.pattern().plusLevels());
        out.bool(table.pattern().hasRest());
        Iterable<long[]> leaves = table.entries()::leaves;
        int count = 0;
        for (long[] leaf : leaves) {
            count += (int) Arrays.stream(leaf).filter(isCurrent).count();
        }
        out.i32(count);
        for (long[] leaf : leaves) {
            for (long entry : leaf) {
                if (isCurrent.test(entry)) {
                    out.i64(entry);
                }
            }
        }
    }

    /** Builds a writer from intact output of {@link #write}. Returns null if that is from an incompatible release. */
    public static @Nullable RouteTableWriter read(ByteReader in) {
        if (in.i32() != FORMAT) {
            return null;
        }
        RouteHashing hashing = new RouteHashing(in.i64(), in.i32(), in.i32());
        if (in.i64() != probe(hashing)) {
            return null;
        }
        RouteTableWriter writer = new RouteTableWriter(hashing);
        for (int left = in.i32(); left > 0; left--) {
            FilterPattern pattern = new FilterPattern(in.i32(), in.i32(), in.bool());
            long[] entries = new long[in.i32()];
            for (int i = 0; i < entries.length; i++) {
                entries[i] = in.i64();
            }
            if (entries.length > 0) {
                writer.restoreHashed(pattern, entries);
            }
        }
        for (int left = in.i32(); left > 0; left--) {
            writer.restore(in.i32(), in.i64(), in.i64(), ListCodec.read(in, ByteReader::string));
        }
        return writer;
    }

    private static long probe(RouteHashing hashing) {
        return PROBES.stream()
                .mapToLong(filter ->
                        Objects.requireNonNull(FilterPattern.of(filter)).hash(filter, hashing))
                .sum();
    }
}
