package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryLimitsTest {
    private static Configuration with(String setting) {
        return ConfigurationLoader.load(null, Map.of(), List.of(setting));
    }

    @ParameterizedTest
    @CsvSource({
        "mqtt.memory-limit=128MiB, 64",
        "mqtt.memory-limit=2GiB, 256",
        "mqtt.memory-limit=64GiB, 1024",
        "mqtt.bucket.bytes=1MiB, 1",
        "mqtt.bucket.bytes=1GiB, 1024"
    })
    void theLimitOfAPartitionFollowsTheMemoryUnlessItIsSet(String setting, long mib) {
        assertThat(MemoryLimits.bucketBytes(with(setting))).isEqualTo(mib << 20);
        assertThat(MemoryLimits.warning(with(setting))).isEmpty();
    }

    @Test
    void aLimitThatNoSnapshotCanHoldIsCappedWithAWarning() {
        Configuration configuration = with("mqtt.bucket.bytes=4GiB");

        assertThat(MemoryLimits.bucketBytes(configuration)).isEqualTo(1L << 30);
        assertThat(MemoryLimits.warning(configuration).orElseThrow())
                .contains("mqtt.bucket.bytes: 4294967296", "using 1073741824");
    }

    @Test
    void aTinyLimitIsAnError() {
        assertThatThrownBy(() -> MemoryLimits.bucketBytes(with("mqtt.bucket.bytes=64")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("mqtt.bucket.bytes", "64", "at least 1048576");
    }

    @Test
    void overridesMayExceedTheirShareOfTheHeapOnlyWhileTheyShrink() {
        Map<String, String> many = IntStream.range(0, 5_000)
                .boxed()
                .collect(Collectors.toMap(i -> "sinks.s" + i + ".type", i -> "republish"));
        Map<String, String> fewer = new HashMap<>(many);
        fewer.remove("sinks.s0.type");

        assertThatThrownBy(() -> MemoryLimits.checkOverrides(fewer, many, 128 << 20))
                .hasMessageContaining("this node allows 10 MiB");
        MemoryLimits.checkOverrides(many, fewer, 128 << 20);
        MemoryLimits.checkOverrides(Map.of(), many, 4L << 30);
    }
}
