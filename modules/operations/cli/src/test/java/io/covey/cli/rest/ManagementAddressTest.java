package io.covey.cli.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagementAddressTest {
    private static final int PORT = 18_080;

    @TempDir
    Path data;

    private @Nullable String authorization(@Nullable String url) {
        ManagementAddress address = new ManagementAddress();
        address.given = url;
        address.options.file = Path.of("/dev/null");
        address.options.assignments = List.of("storage.directory=" + data, "management.port=" + PORT);
        return address.authorization();
    }

    @Test
    void commandsSendTheTokenOnlyToTheNodeThatWroteIt() throws IOException {
        Path file = Files.writeString(data.resolve("management-" + PORT + ".token"), "0123456789abcdef\n");
        String bearer = "Bearer " + Files.readString(file).strip();

        assertThat(authorization(null)).isEqualTo(bearer);
        assertThat(authorization("http://localhost:" + PORT)).isEqualTo(bearer);
        assertThat(authorization("http://127.0.0.1:" + (PORT + 1))).isNull();
        assertThat(authorization("http://node.example:" + PORT)).isNull();
    }

    @Test
    void theSchemeDefaultsToHttp() {
        for (String given : List.of("localhost:8080", "[::1]:8080", "127.0.0.1:80/covey")) {
            ManagementAddress address = new ManagementAddress();
            address.given = given;
            assertThat(address.base()).isEqualTo("http://" + given);
        }
    }
}
