package io.covey.exclusion;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.exclusion.HealthReport.Complaint;
import io.covey.exclusion.Vitals.Flag;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProbeCodecTest {
    private static final UUID ID = new UUID(1, 2);
    private static final int VOTER = 1;

    /** Writes the bytes of {@link #probe} as another release would. */
    private static ByteWriter wire(int route, int cause, long flags) {
        ByteWriter out = id(id(new ByteWriter(256))).u8(route).i64(7);
        exclusion(out.bool(true), cause);
        out.bool(true).bool(true).u8(cause).varLong(flags);
        out.varLong(3).varLong(4).varLong(5).varInt(0);
        id(id(out.varInt(1))).u8(cause).bool(true);
        id(out.bool(true));
        return exclusion(out.varInt(1), cause);
    }

    private static ByteWriter id(ByteWriter out) {
        return out.i64(1).i64(2);
    }

    private static ByteWriter exclusion(ByteWriter out, int cause) {
        return id(out).string("n").u8(cause).varInt(0).varLong(6);
    }

    private static HealthProbe probe(int route, Degradation cause) {
        Exclusion exclusion = new Exclusion(new DegradedNode(ID, "n", cause, List.of()), 6);
        Vitals vitals = new Vitals(cause, Set.of(Flag.VOTER), 3, 4, 5, new BitSet());
        HealthReport report =
                new HealthReport(vitals, List.of(new Complaint(ID, ID, cause, true)), ID, List.of(exclusion));
        return new HealthProbe(ID, ID, route, 7, exclusion, report);
    }

    private static HealthProbe read(ByteWriter out) {
        return ProbeCodec.read(new ByteReader(out.toByteArray()));
    }

    @ParameterizedTest
    @CsvSource({
        "0, DISK_STALLED",
        "1, DISK_FULL",
        "2, THREAD_BLOCKED",
        "3, CPU_STARVED",
        "4, UNREACHABLE",
        "5, EVENT_BUS_BLOCKED",
        "6, SLOW_RESPONSES",
        "7, NO_LEASE",
        "255, UNKNOWN"
    })
    void causesKeepTheirWireValues(int value, Degradation cause) {
        assertThat(read(wire(1, value, VOTER))).isEqualTo(probe(1, cause));
        assertThat(ProbeCodec.write(probe(1, cause), new ByteWriter(256)).toByteArray())
                .isEqualTo(wire(1, value, VOTER).toByteArray());
    }

    @Test
    void aNewerCauseIsUnknownInEveryField() {
        for (int cause = Degradation.UNKNOWN.ordinal(); cause <= 0xFF; cause++) {
            assertThat(read(wire(0, cause, VOTER))).isEqualTo(probe(0, Degradation.UNKNOWN));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 128, 255})
    void aNewerRouteIsKept(int route) {
        assertThat(read(wire(route, 0, VOTER))).isEqualTo(probe(route, Degradation.DISK_STALLED));
    }

    @Test
    void newerFlagsAreIgnored() {
        assertThat(read(wire(0, 0, VOTER | (-1L << Flag.values().length))))
                .isEqualTo(probe(0, Degradation.DISK_STALLED));
    }

    @Test
    void trailingFieldsAreIgnored() {
        assertThat(read(wire(0, 0, VOTER).string("newer").i64(-1))).isEqualTo(probe(0, Degradation.DISK_STALLED));
    }
}
