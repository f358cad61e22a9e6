package io.covey.exclusion;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link HealthProbe}. A later release may add flags, routes, causes, and fields at the end of the probe. This
 * reader ignores those flags and fields, and reads such a cause as {@link Degradation#UNKNOWN}.
 */
public final class ProbeCodec {
    /** Not the ordinal of {@link Degradation#UNKNOWN}, which a newer release would read as its next cause. */
    private static final int UNKNOWN_CAUSE = 0xFF;

    private ProbeCodec() {}

    public static ByteWriter write(HealthProbe probe, ByteWriter out) {
        writeId(out, probe.from());
        writeId(out, probe.to());
        out.u8(probe.routeCode()).i64(probe.sentMillis());
        writeOptional(out, probe.notice(), ProbeCodec::writeExclusion);
        writeOptional(out, probe.report(), ProbeCodec::writeReport);
        return out;
    }

    public static HealthProbe read(ByteReader in) {
        return new HealthProbe(
                readId(in),
                readId(in),
                in.u8(),
                in.i64(),
                in.bool() ? readExclusion(in) : null,
                in.bool() ? readReport(in) : null);
    }

    private static void writeReport(ByteWriter out, HealthReport report) {
        Vitals vitals = report.vitals();
        writeOptional(out, vitals.fault(), ProbeCodec::writeCause);
        out.varInt(vitals.flags().stream().mapToInt(flag -> 1 << flag.ordinal()).sum());
        out.varLong(vitals.diskMillis()).varLong(vitals.storedBytes()).varLong(vitals.freeBytes());
        ListCodec.write(vitals.completePartitions().stream().boxed().toList(), ByteWriter::varInt, out);
        ListCodec.write(report.complaints(), ProbeCodec::writeComplaint, out);
        writeOptional(out, report.vote(), ProbeCodec::writeId);
        ListCodec.write(report.exclusions(), ProbeCodec::writeExclusion, out);
    }

    private static HealthReport readReport(ByteReader in) {
        return new HealthReport(
                new Vitals(
                        in.bool() ? readCause(in) : null,
                        readFlags(in),
                        in.varLong(),
                        in.varLong(),
                        in.varLong(),
                        readBits(in)),
                ListCodec.read(in, ProbeCodec::readComplaint),
                in.bool() ? readId(in) : null,
                ListCodec.read(in, ProbeCodec::readExclusion));
    }

    private static Set<Vitals.Flag> readFlags(ByteReader in) {
        int bits = in.varInt();
        Set<Vitals.Flag> flags = EnumSet.allOf(Vitals.Flag.class);
        flags.removeIf(flag -> (bits >> flag.ordinal() & 1) == 0);
        return flags;
    }

    private static BitSet readBits(ByteReader in) {
        BitSet bits = new BitSet();
        ListCodec.read(in, ByteReader::varInt).forEach(bits::set);
        return bits;
    }

    private static void writeComplaint(ByteWriter out, HealthReport.Complaint complaint) {
        writeId(out, complaint.by());
        writeId(out, complaint.about());
        writeCause(out, complaint.cause());
        out.bool(complaint.persistent());
    }

    private static HealthReport.Complaint readComplaint(ByteReader in) {
        return new HealthReport.Complaint(readId(in), readId(in), readCause(in), in.bool());
    }

    private static void writeExclusion(ByteWriter out, Exclusion exclusion) {
        DegradedNode node = exclusion.node();
        writeId(out, node.id());
        writeCause(out.string(node.name()), node.cause());
        ListCodec.write(node.peers(), ByteWriter::string, out);
        out.varLong(exclusion.probationMillis());
    }

    private static Exclusion readExclusion(ByteReader in) {
        return new Exclusion(
                new DegradedNode(readId(in), in.string(), readCause(in), ListCodec.read(in, ByteReader::string)),
                in.varLong());
    }

    private static void writeCause(ByteWriter out, Degradation cause) {
        out.u8(cause == Degradation.UNKNOWN ? UNKNOWN_CAUSE : cause.ordinal());
    }

    private static Degradation readCause(ByteReader in) {
        return Degradation.values()[Math.min(in.u8(), Degradation.UNKNOWN.ordinal())];
    }

    private static void writeId(ByteWriter out, UUID id) {
        out.i64(id.getMostSignificantBits()).i64(id.getLeastSignificantBits());
    }

    private static UUID readId(ByteReader in) {
        return new UUID(in.i64(), in.i64());
    }

    private static <T> void writeOptional(ByteWriter out, @Nullable T value, BiConsumer<ByteWriter, T> writer) {
        out.bool(value != null);
        if (value != null) {
            writer.accept(out, value);
        }
    }
}
