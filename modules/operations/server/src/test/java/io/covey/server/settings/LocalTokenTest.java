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
        new LocalToken(configuration).renew(PORT, true);
        byte[] stale = read();
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw----")); // as fsGroup does
        LocalToken token = new LocalToken(configuration);

        token.renew(PORT, true);

        assertThat(token.matches(read())).isTrue();
        assertThat(token.matches(stale)).isFalse();
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        token.delete();
        assertThat(file).doesNotExist();
    }

    @Test
    void aNodeThatTrustsLocalRequestsRemovesAStaleToken() {
        new LocalToken(configuration).renew(PORT, true);
        LocalToken token = new LocalToken(configuration);

        token.renew(PORT, false);

        assertThat(file).doesNotExist();
        assertThat(token.matches(new byte[0])).isFalse();
    }

    @Test
    void anUnwritableDirectoryDoesNotPreventTheStart() throws IOException {
        Files.writeString(data, "not a directory");

        new LocalToken(configuration).renew(PORT, true);

        assertThat(LocalToken.find(configuration, PORT)).isNull();
    }

    @Test
    void commandsFindTheFileThatTheNodeWrote() {
        new LocalToken(configuration).renew(PORT, true);

        assertThat(ManagementEndpoint.tokenFile(configuration, PORT)).isEqualTo(file);
    }
}
