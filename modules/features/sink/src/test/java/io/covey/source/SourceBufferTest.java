package io.covey.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceBufferTest {
    private static final long LIMIT = 8 << 20;

    private final AtomicLong total = new AtomicLong();
    private final SourceBuffer buffer = new SourceBuffer(LIMIT, total);

    @ParameterizedTest
    @CsvSource({"2, 1000000, true", "64, 29000, true", "1000, 100, true", "1000, 1000000, false"})
    void blockedPartitionsHoldBoundedMemory(int partitions, int recordBytes, boolean othersContinue) {
        SourceBuffer.Part healthy = buffer.open();
        List<SourceBuffer.Part> blocked =
                Stream.generate(buffer::open).limit(partitions - 1L).toList();
        for (SourceBuffer.Part part : blocked) {
            while (!part.isFull()) {
                part.add(Math.max(recordBytes, Math.min(16L * recordBytes, part.capacityBytes())));
                part.setBlocked(true);
            }
        }

        assertThat(total.get()).isLessThan(5 * LIMIT);
        assertThat(healthy.isFull()).isEqualTo(!othersContinue);
        blocked.forEach(SourceBuffer.Part::close);
        assertThat(total).hasValue(0);
        assertThat(healthy.isFull()).isFalse();
    }
}
