package io.covey.protocol.topic;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The names, aliases and data types that a Sparkplug birth or one of its Templates declares, and later messages omit.
 * Immutable.
 */
public final class SparkplugMetrics {

    /** Further metrics of a payload, including members, are ignored. A rule's step limit allows about as many. */
    static final int COUNT_MAX = 50_000;

    /** The members of deeper Templates are ignored. No rule can decode them. */
    private static final int DEPTH_MAX = 64;

    private static final int METRIC_BYTES = 104;
    private static final int TEMPLATE_BYTES = 128;
    private static final Comparator<Metric> BY_NAME = Comparator.comparing(Metric::name);
    private static final Comparator<Metric> BY_ALIAS =
            Comparator.comparingLong(metric -> Objects.requireNonNull(metric.alias));

    public static final SparkplugMetrics NONE = new SparkplugMetrics(List.of());

    // The flags of a stored declaration.
    private static final int WITH_ALIAS = 1;
    private static final int WITH_MEMBERS = 2;

    private final List<Metric> byName;
    private final List<Metric> byAlias;

    /**
     * One declaration.
     *
     * @param members those of a Template, whose names and aliases need to be unique only within it
     */
    public record Metric(String name, @Nullable Long alias, int datatype, SparkplugMetrics members) {}

    /** A metric as a payload has it. The name may be empty. */
    private record Scanned(String name, @Nullable Long alias, int datatype, List<Scanned> members) {}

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

    private static SparkplugMetrics of(List<Metric> metrics) {
        return metrics.isEmpty() ? NONE : new SparkplugMetrics(metrics);
    }

    /** Reads an NBIRTH or DBIRTH, which may be compressed. A malformed one declares nothing. */
    public static SparkplugMetrics ofBirth(byte[] payload) {
        return declaring(Scan.of(payload));
    }

    private static SparkplugMetrics declaring(List<Scanned> metrics) {
        return of(metrics.stream()
                .map(each -> new Metric(each.name, each.alias, each.datatype, declaring(each.members)))
                .toList());
    }

    /** Returns the declaration of a metric by its name or, if it has none, by its alias. */
    public @Nullable Metric find(@Nullable String name, @Nullable Long alias) {
        if (name != null && !name.isEmpty()) {
            return search(byName, new Metric(name, null, 0, NONE), BY_NAME);
        }
        return alias == null ? null : search(byAlias, new Metric("", alias, 0, NONE), BY_ALIAS);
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
                .mapToLong(metric -> METRIC_BYTES
                        + (long) metric.name.length()
                        + (metric.members.isEmpty() ? 0 : TEMPLATE_BYTES + metric.members.bytes()))
                .sum();
    }

    /** Appends the declarations that a payload uses to the end of a stored record. Without any, it writes nothing. */
    public void writeUsedBy(byte[] payload, ByteWriter out) {
        if (!isEmpty()) {
            usedBy(Scan.of(payload)).forEach(metric -> write(metric, out));
        }
    }

    private List<Metric> usedBy(List<Scanned> payload) {
        Map<Metric, List<Scanned>> membersOf = new LinkedHashMap<>();
        for (Scanned used : payload) {
            Metric known = find(used.name, used.alias);
            if (known != null) {
                membersOf.computeIfAbsent(known, first -> new ArrayList<>()).addAll(used.members);
            }
        }
        List<Metric> used = new ArrayList<>();
        membersOf.forEach((known, members) -> used.add(new Metric(
                known.name,
                find(null, known.alias) == null ? null : known.alias, // it would no longer be ambiguous
                known.datatype,
                of(known.members.usedBy(members)))));
        return used;
    }

    private static void write(Metric metric, ByteWriter out) {
        out.string(metric.name)
                .i32(metric.datatype)
                .u8((metric.alias == null ? 0 : WITH_ALIAS) | (metric.members.isEmpty() ? 0 : WITH_MEMBERS));
        if (metric.alias != null) {
            out.i64(metric.alias);
        }
        if (!metric.members.isEmpty()) {
            out.varInt(metric.members.byName.size());
            metric.members.byName.forEach(member -> write(member, out));
        }
    }

    /** Reads the rest of a record, which {@link #writeUsedBy} has written. */
    public static SparkplugMetrics read(ByteReader in) {
        List<Metric> metrics = new ArrayList<>();
        while (in.remaining() > 0) {
            metrics.add(readMetric(in));
        }
        return of(metrics);
    }

    private static Metric readMetric(ByteReader in) {
        String name = in.string();
        int datatype = in.i32();
        int flags = in.u8();
        Long alias = (flags & WITH_ALIAS) == 0 ? null : in.i64();
        List<Metric> members = new ArrayList<>();
        for (int count = (flags & WITH_MEMBERS) == 0 ? 0 : in.varInt(); count > 0; count--) {
            members.add(readMetric(in));
        }
        return new Metric(name, alias, datatype, of(members));
    }

    /** Reads the metrics of one payload, without their values. */
    private static final class Scan {
        /** The number of this field in a payload and in a Template. */
        private static final int METRICS = 2;

        // The numbers of the fields of a metric.
        private static final int NAME = 1;
        private static final int ALIAS = 2;
        private static final int DATATYPE = 4;
        private static final int TEMPLATE_VALUE = 18;

        private int count;

        /** Returns no metrics for a malformed payload. The rule or validation that decodes it reports why. */
        static List<Scanned> of(byte[] payload) {
            ProtobufFields fields;
            try {
                fields = new ProtobufFields(SparkplugCompression.unwrap(payload, bytes -> {}));
            } catch (IllegalArgumentException malformed) {
                return List.of();
            }
            List<Scanned> metrics = new ArrayList<>();
            new Scan().addMetrics(fields, metrics, 0);
            return fields.isMalformed() ? List.of() : metrics;
        }

        private void addMetrics(ProtobufFields parent, List<Scanned> metrics, int depth) {
            while (count < COUNT_MAX && parent.next()) {
                if (parent.isDelimited(METRICS)) {
                    count++;
                    metrics.add(metricOf(parent.message(), depth));
                }
            }
        }

        private Scanned metricOf(ProtobufFields fields, int depth) {
            String name = "";
            Long alias = null;
            int datatype = 0;
            List<Scanned> members = new ArrayList<>();
            while (fields.next()) {
                if (fields.isDelimited(NAME)) {
                    name = fields.text();
                } else if (fields.isInteger(ALIAS)) {
                    alias = fields.integer();
                } else if (fields.isInteger(DATATYPE)) {
                    datatype = (int) fields.integer();
                } else if (fields.isDelimited(TEMPLATE_VALUE) && depth < DEPTH_MAX) {
                    addMetrics(fields.message(), members, depth + 1);
                }
            }
            return new Scanned(name, alias, datatype, members);
        }
    }
}
