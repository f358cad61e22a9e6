package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.routing.RouteTableWriter;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RouteFileTest {
    @TempDir
    Path directory;

    private Disk disk;

    @BeforeEach
    void open() {
        disk = NioDisk.open(directory);
    }

    @AfterEach
    void close() throws IOException {
        disk.close();
    }

    private RouteTableWriter save(int routes, boolean isFull) throws InterruptedException {
        RouteTableWriter writer = new RouteTableWriter();
        writer.applyDelta(
                3,
                1,
                IntStream.range(0, routes).mapToObj(device -> "cmd/" + device).toList(),
                List.of());
        new RouteFile(disk, () -> isFull).save(writer, Duration.ofMinutes(1));
        return writer;
    }

    private RouteTableWriter load() {
        return new RouteFile(disk, () -> false).load();
    }

    @Test
    void aFleetsRoutesAreLoadedUnlessTheFileIsDamaged() throws Exception {
        RouteTableWriter saved = save(30_000, false);
        assertThat(load().digest()).isEqualTo(saved.digest());

        Path file = directory.resolve("covey.routes");
        byte[] bytes = Files.readAllBytes(file);
        for (int length : new int[] {0, 3, bytes.length / 2}) {
            Files.write(file, Arrays.copyOf(bytes, length));
            assertThat(load()).isNull();
        }
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        assertThat(load()).isNull();
    }

    @Test
    void nothingIsWrittenForFewRoutesOrOnAFullDisk() throws Exception {
        save(100, false);
        save(30_000, true);

        assertThat(disk.list()).isEmpty();
    }
}
