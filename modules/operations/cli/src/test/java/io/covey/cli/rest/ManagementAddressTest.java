package io.covey.cli.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagementAddressTest {
    private static final int PORT = 18_080;
    private static final String TOKEN = "0123456789abcdef".repeat(4);

    @TempDir
    Path data;

    private @Nullable String authorization(@Nullable String url) {
        ManagementAddress address = new ManagementAddress();
        address.given = url;
        address.options.file = Path.of("/dev/null");
        address.options.assignments = List.of("storage.directory=" + data, "management.port=" + PORT);
        return header(address.credentials());
    }

    private static @Nullable String header(RequestCredentials credentials) {
        Map<String, String> headers = new HashMap<>();
        credentials.addTo(headers::put);
        return headers.get("Authorization");
    }

    private static @Nullable String afterNaming(Path file) {
        RequestCredentials credentials = RequestCredentials.ofLocalNode(PORT, null);
        String header = URLEncoder.encode(file.toString(), StandardCharsets.UTF_8);
        assertThat(credentials.follow(header)).isTrue();
        assertThat(credentials.follow(header)).as("a second retry").isFalse();
        return header(credentials);
    }

    @Test
    void aLocalServerCanNameOnlyTheTokenFileOfItsOwnPort() throws IOException {
        Path other = Files.writeString(data.resolve("management-1.token"), TOKEN);
        Path own = Files.createDirectory(data.resolve("data +")).resolve("management-" + PORT + ".token");

        assertThat(afterNaming(other)).isNull();
        assertThat(afterNaming(Files.createSymbolicLink(own, other))).isNull();
        Files.delete(own);
        assertThat(afterNaming(Files.writeString(own, "another secret"))).isNull();
        assertThat(afterNaming(Files.writeString(own, TOKEN))).isEqualTo("Bearer " + TOKEN);
        assertThat(RequestCredentials.fixed(null).follow(own.toString())).isFalse();
    }

    @Test
    void commandsSendTheTokenOnlyToTheNodeThatWroteIt() throws IOException {
        Path file = Files.writeString(data.resolve("management-" + PORT + ".token"), TOKEN + "\n");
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
