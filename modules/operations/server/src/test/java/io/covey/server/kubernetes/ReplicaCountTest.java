package io.covey.server.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("slow")
class ReplicaCountTest {
    private static final String FIVE = "{\"kind\":\"Scale\",\"spec\":{\"replicas\":5}}";
    private static final int HANG = 0;

    @TempDir
    Path account;

    private HttpServer server;
    private ReplicaCount count;
    private volatile int status;
    private volatile String body;
    private volatile String request;

    @BeforeEach
    void start() throws IOException {
        Files.writeString(account.resolve("token"), "first\n");
        Files.writeString(account.resolve("namespace"), "iot");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        Map<String, String> environment = Map.of(
                "KUBERNETES_SERVICE_HOST", InetAddress.getLoopbackAddress().getHostAddress(),
                "KUBERNETES_SERVICE_PORT", String.valueOf(server.getAddress().getPort()));
        count = new ReplicaCount(new KubernetesApi("http", environment, account), new StatefulSet("mq"));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        request = exchange.getRequestURI() + " " + exchange.getRequestHeaders().getFirst("Authorization");
        if (status != HANG) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        }
    }

    private int query(int nextStatus, String nextBody) {
        status = nextStatus;
        body = nextBody;
        return count.query();
    }

    @Test
    void readsTheScaleWithTheCurrentToken() throws IOException {
        assertThat(query(200, FIVE)).isEqualTo(5);
        Files.writeString(account.resolve("token"), "rotated");

        assertThat(query(200, "{\"kind\":\"Scale\",\"spec\":{}}")).isZero();
        assertThat(request).isEqualTo("/apis/apps/v1/namespaces/iot/statefulsets/mq/scale Bearer rotated");
    }

    @Test
    void aDeletedStatefulSetMeansThatAllPodsStop() {
        assertThat(query(403, "{}")).as("never permitted").isEqualTo(ReplicaCount.UNKNOWN);
        assertThat(query(404, "{\"kind\":\"Status\",\"reason\":\"NotFound\"}")).isZero();
    }

    @Test
    void anyOtherFailureIsNotTakenForACount() {
        assertThat(query(200, FIVE)).isEqualTo(5);

        assertThat(query(401, "{}")).as("an expired token").isEqualTo(ReplicaCount.UNKNOWN);
        assertThat(query(403, "{}")).isEqualTo(ReplicaCount.UNKNOWN);
        assertThat(query(429, "{}")).isEqualTo(ReplicaCount.UNKNOWN);
        assertThat(query(500, FIVE)).isEqualTo(ReplicaCount.UNKNOWN);
        assertThat(query(404, "<html>a proxy</html>")).isEqualTo(ReplicaCount.UNKNOWN);
        assertThat(query(200, "{}")).isEqualTo(ReplicaCount.UNKNOWN);
        assertThat(query(HANG, "")).isEqualTo(ReplicaCount.UNKNOWN);

        assertThat(query(200, FIVE)).isEqualTo(5);
    }
}
