package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalTokenTest {
    private static final int PORT = 18_080;

    @TempDir
    Path directory;

    private Path data;
    private Path file;
    private Configuration configuration;

    @BeforeEach
    void configure() {
        data = directory.resolve("data");
        file = data.resolve("management-" + PORT + ".token");
        configuration = ConfigurationLoader.load(Map.of("storage.directory", data.toString()), "test");
    }

    private byte[] read() throws IOException {
        return Files.readString(file).strip().getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void everyStartWritesANewTokenThatOnlyTheOwnerCanRead() throws IOException {
        new LocalToken(configuration).renew(PORT);
        byte[] stale = read();
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw----")); // as fsGroup does
        LocalToken token = new LocalToken(configuration);

        token.renew(PORT);

        assertThat(token.matches(read())).isTrue();
        assertThat(token.matches(stale)).isFalse();
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        token.delete();
        assertThat(file).doesNotExist();
    }

    @Test
    void anUnwritableDirectoryIsReplacedByAPrivateTemporaryOne() throws IOException {
        Files.writeString(data, "not a directory");
        LocalToken token = new LocalToken(configuration);

        token.renew(PORT);

        file = token.file();
        assertThat(token.matches(read())).isTrue();
        assertThat(Files.getPosixFilePermissions(file.getParent()))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        token.delete();
        assertThat(file.getParent()).doesNotExist();
    }

    @Test
    void commandsFindTheFileThatTheNodeWrote() {
        new LocalToken(configuration).renew(PORT);

        assertThat(ManagementEndpoint.tokenFile(configuration, PORT)).isEqualTo(file);
    }
}
