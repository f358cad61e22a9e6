package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryDivisionTest {
    @Test
    void theSentenceNamesEachPartAndWhatChangesIt() {
        MemoryLayout division = new MemoryLayout(256, 107, 25, 53);

        assertThat(division.describe())
                .isEqualTo(
                        "of 256 MiB: 107 MiB heap (COVEY_JAVA_OPTS=-Xmx), including up to 53 MiB of sessions and messages"
                                + " (mqtt.memory-limit); 25 MiB network buffers (COVEY_JAVA_OPTS=-XX:MaxDirectMemorySize);"
                                + " 124 MiB left for the JVM and the operating system");
        assertThat(division.warning()).isEmpty();
    }

    @Test
    void withoutTheLauncherOnlyTheJvmsPartIsKnown() {
        MemoryLayout division = new MemoryLayout(0, 512, 512, 256);

        assertThat(division.describe()).startsWith("512 MiB heap").doesNotContain("left");
        assertThat(division.warning()).isEmpty();
    }

    @Test
    void tooLittleMemoryIsToldWithWhatIsEnough() {
        assertThat(new MemoryLayout(128, 50, 16, 25).warning())
                .startsWith("128 MiB of memory is too little")
                .contains("256 MiB is enough for 1,000 clients");
    }

    @Test
    void anOperatorsHeapThatLeavesTooLittleIsTold() {
        assertThat(new MemoryLayout(1024, 900, 224, 450).warning())
                .startsWith("heap and network buffers leave 0 of 1024 MiB")
                .contains("-Xmx");
        assertThat(new MemoryLayout(1024, 512, 224, 256).warning()).isEmpty();
    }

    @Test
    void aMemoryLimitNearTheHeapIsTold() {
        assertThat(new MemoryLayout(1024, 512, 224, 500).warning()).startsWith("mqtt.memory-limit");
    }

    @Test
    void theJvmTellsItsBuffers() {
        assertThat(MemoryLayout.buffersBytesMax()).isPositive();
    }
}
