package io.covey.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.auth.hash.PasswordHash;
import io.covey.it.BesideOthers;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A foreign web page cannot use the browser of a user to connect anonymously. */
@Timeout(120)
@BesideOthers
class WebSocketOriginsTest {
    private static final List<String> LISTENERS = List.of("anonymous", "mixed", "passwords", "public");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static int[] ports;
    private static NodeProcess node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Path passwords = Files.writeString(
                directory.resolve("passwords"), "a:" + PasswordHash.of("p".getBytes(UTF_8), 4) + "\n");
        ports = LoopbackPorts.free(2 + LISTENERS.size());
        List<String> settings = new ArrayList<>(List.of(
                "listeners.mixed.password-file=" + passwords,
                "listeners.mixed.allow-anonymous=true",
                "listeners.passwords.password-file=" + passwords,
                "listeners.public.allowed-origins=*"));
        for (String name : LISTENERS) {
            settings.add("listeners." + name + ".type=websocket");
            settings.add("listeners." + name + ".port=" + port(name));
        }
        node = NodeProcess.start("origins", ports[0], ports[1], settings);
        node.awaitReady();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    private static int port(String listener) {
        return ports[2 + LISTENERS.indexOf(listener)];
    }

    @ParameterizedTest
    @CsvSource({
        "anonymous, https://other.example, false, HTTP 403",
        "anonymous, https://other.example, true, HTTP 403",
        "anonymous, http://localhost:PORT, false, CONNACK 0",
        "mixed, https://other.example, false, CONNACK 5",
        "mixed, https://other.example, true, CONNACK 0",
        "mixed, http://localhost:PORT, false, CONNACK 0",
        "passwords, https://other.example, true, CONNACK 0",
        "public, https://other.example, false, CONNACK 0"
    })
    void aPageConnects(String listener, String origin, boolean hasPassword, String expected) throws Exception {
        assertThat(connect(port(listener), origin.replace("PORT", "" + port(listener)), hasPassword))
                .isEqualTo(expected);
        if (!expected.equals("CONNACK 0")) {
            Waiting.untilDone(
                    "the log names the setting",
                    () -> assertThat(node.log()).contains("listeners." + listener + ".allowed-origins"));
        }
    }

    private static String connect(int port, String origin, boolean hasPassword) throws Exception {
        CompletableFuture<String> result = new CompletableFuture<>();
        WebSocket.Listener receiver = new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
                result.complete("CONNACK " + data.get(3));
                return result;
            }
        };
        WebSocket socket;
        try {
            socket = HTTP.newWebSocketBuilder()
                    .subprotocols("mqtt")
                    .header("Origin", origin)
                    .header("User-Agent", "Mozilla/5.0")
                    .buildAsync(URI.create("ws://localhost:" + port + "/mqtt"), receiver)
                    .get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof WebSocketHandshakeException refused) {
                return "HTTP " + refused.getResponse().statusCode();
            }
            throw failed;
        }
        byte[] connect = hasPassword
                ? new byte[] {0x10, 18, 0, 4, 'M', 'Q', 'T', 'T', 4, (byte) 0xC2, 0, 60, 0, 0, 0, 1, 'a', 0, 1, 'p'}
                : new byte[] {0x10, 12, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 60, 0, 0};
        try {
            socket.sendBinary(ByteBuffer.wrap(connect), true).get();
            return result.get();
        } finally {
            socket.abort();
        }
    }
}
