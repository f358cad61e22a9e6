package io.covey.protocol.topic;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The names, aliases and data types that a Sparkplug birth declares, and later messages omit. Immutable. */
public final class SparkplugMetrics {

    /** Further metrics of a payload are ignored. A rule's step limit allows about as many. */
    static final int COUNT_MAX = 50_000;

    private static final int METRIC_BYTES = 104;
    private static final Comparator<Metric> BY_NAME = Comparator.comparing(Metric::name);
    private static final Comparator<Metric> BY_ALIAS =
            Comparator.comparingLong(metric -> Objects.requireNonNull(metric.alias));

    public static final SparkplugMetrics NONE = new SparkplugMetrics(List.of());

    // Protobuf tags, which consist of the field number and the wire type.
    private static final int METRICS = 2 << 3 | 2;
    private static final int NAME = 1 << 3 | 2;
    private static final int ALIAS = 2 << 3;
    private static final int DATATYPE = 4 << 3;

    private final List<Metric> byName;
    private final List<Metric> byAlias;

    /** One declaration. */
    public record Metric(String name, @Nullable Long alias, int datatype) {}

    private SparkplugMetrics(List<Metric> metrics) {
        byName = metrics.stream()
                .filter(metric -> !metric.name.isEmpty())
                .sorted(BY_NAME)
                .toList();
        byAlias = byName.stream()
                .filter(metric -> metric.alias != null)
                .sorted(BY_ALIAS)
                .toList();
    }

    /** Reads an NBIRTH or DBIRTH. A malformed one declares nothing. */
    public static SparkplugMetrics ofBirth(byte[] payload) {
        return new SparkplugMetrics(scan(payload));
    }

    /** Returns the declaration of a metric by its name or, if it has none, by its alias. */
    public @Nullable Metric find(@Nullable String name, @Nullable Long alias) {
        if (name != null && !name.isEmpty()) {
            return search(byName, new Metric(name, null, 0), BY_NAME);
        }
        return alias == null ? null : search(byAlias, new Metric("", alias, 0), BY_ALIAS);
    }

    /** A key that the birth declares twice is ambiguous, and has no result. */
    private static @Nullable Metric search(List<Metric> sorted, Metric key, Comparator<Metric> order) {
        int at = Collections.binarySearch(sorted, key, order);
        boolean unique = at >= 0
                && (at == 0 || order.compare(sorted.get(at - 1), key) != 0)
                && (at + 1 == sorted.size() || order.compare(sorted.get(at + 1), key) != 0);
        return unique ? sorted.get(at) : null;
    }

    public boolean isEmpty() {
        return byName.isEmpty();
    }

    /** Returns the estimated heap size. */
    public long bytes() {
        return byName.stream()
                .mapToLong(metric -> METRIC_BYTES + (long) metric.name.length())
                .sum();
    }

    /** Appends the declarations that a payload uses to the end of a stored record. Without any, it writes nothing. */
    public void writeUsedBy(byte[] payload, ByteWriter out) {
        if (isEmpty()) {
            return;
        }
        Set<Metric> written = new HashSet<>();
        for (Metric used : scan(payload)) {
            Metric known = find(used.name, used.alias);
            if (known != null && written.add(known)) {
                out.string(known.name).i32(known.datatype).bool(known.alias != null);
                if (known.alias != null) {
                    out.i64(known.alias);
                }
            }
        }
    }

    /** Reads the rest of a record, which {@link #writeUsedBy} has written. */
    public static SparkplugMetrics read(ByteReader in) {
        if (in.remaining() == 0) {
            return NONE;
        }
        List<Metric> metrics = new ArrayList<>();
        while (in.remaining() > 0) {
            String name = in.string();
            int datatype = in.i32();
            metrics.add(new Metric(name, in.bool() ? in.i64() : null, datatype));
        }
        return new SparkplugMetrics(metrics);
    }

    private static List<Metric> scan(byte[] payload) {
        List<Metric> metrics = new ArrayList<>();
        Fields outer = new Fields(payload, 0, payload.length);
        while (metrics.size() < COUNT_MAX && outer.next()) {
            if (outer.tag == METRICS) {
                Fields fields = new Fields(payload, outer.at - (int) outer.value, outer.at);
                metrics.add(metricOf(fields));
                outer.malformed = fields.malformed;
            }
        }
        return outer.malformed ? List.of() : metrics;
    }

    private static Metric metricOf(Fields fields) {
        String name = "";
        Long alias = null;
        int datatype = 0;
        while (fields.next()) {
            if (fields.tag == NAME) {
                name = new String(
                        fields.bytes, fields.at - (int) fields.value, (int) fields.value, StandardCharsets.UTF_8);
            } else if (fields.tag == ALIAS) {
                alias = fields.value;
            } else if (fields.tag == DATATYPE) {
                datatype = (int) fields.value;
            }
        }
        return new Metric(name, alias, datatype);
    }

    /** Iterates over the fields of a Protobuf message, for which the core has no library. */
    private static final class Fields {
        private final byte[] bytes;
        private final int end;
        private int at;
        private long tag;
        /** The integer, or the length of the content that ends at {@link #at}. */
        private long value;

        private boolean malformed;

        Fields(byte[] bytes, int from, int end) {
            this.bytes = bytes;
            this.at = from;
            this.end = end;
        }

        boolean next() {
            if (malformed || at == end) {
                return false;
            }
            tag = varint();
            int wireType = (int) tag & 7;
            value = switch (wireType) {
                case 0, 2 -> varint();
                case 1 -> Long.BYTES;
                case 5 -> Integer.BYTES;
                default -> -1;
            };
            if (wireType != 0) {
                malformed |= value < 0 || value > end - at;
                at += (int) value;
            }
            return !malformed;
        }

        private long varint() {
            long result = 0;
            for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
                result |= (bytes[at] & 0x7FL) << shift;
                if (bytes[at++] >= 0) {
                    return result;
                }
            }
            malformed = true;
            return 0;
        }
    }
}
