package io.covey.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FleetRunTest {
    @Test
    void onlyAcknowledgedMessagesCanBeMissing() {
        BitSet withGap = BitSet.valueOf(new long[] {0b11011});

        assertThat(FleetLoad.undelivered(new int[] {2, 0}, List.of(withGap, new BitSet())))
                .isZero();
        assertThat(FleetLoad.undelivered(new int[] {4, 3}, List.of(withGap, new BitSet())))
                .isEqualTo(4);
    }

    @Test
    void thePlotIsWellFormedWithAnyLabel(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("plot.svg");
        Interval busy = new Interval();
        busy.connected = 9_500;

        TimelinePlot.write(file, List.of(new Interval(), busy), Map.of(1, "<a & b>"));

        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(file.toFile())
                        .getDocumentElement()
                        .getTextContent())
                .contains("<a & b>", "10,000");
    }
}
