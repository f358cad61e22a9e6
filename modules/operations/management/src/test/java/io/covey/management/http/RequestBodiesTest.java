package io.covey.management.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.memory.MemoryKind;
import io.covey.broker.memory.NodeAccount;
import io.covey.broker.memory.StoredMemory;
import io.covey.observability.Meters;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.web.Router;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bodies count in the memory account from their first byte until their response. */
@NullMarked
@Timeout(60)
class RequestBodiesTest {
    private static final int LIMIT = 4 << 20;

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final NodeAccount account = new NodeAccount(LIMIT, LIMIT, StoredMemory.NONE);
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final BlockingQueue<Integer> statuses = new LinkedBlockingQueue<>();
    private final int port;

    RequestBodiesTest() {
        Router router = Router.router(vertx);
        router.route().handler(context -> {
            context.addEndHandler(ended -> statuses.add(context.response().getStatusCode()));
            context.next();
        });
        router.route().handler(new RequestBodies(path -> new BodyCost(1 << 20, 900, 256), () -> account, new Meters()));
        router.route().handler(context -> context.end(RequestBodies.of(context)));
        port = vertx.createHttpServer()
                .requestHandler(router)
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
    }

    @AfterEach
    void close() {
        vertx.close().await();
    }

    private HttpResponse<String> post(String body) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private void awaitHeld(LongPredicate condition) throws InterruptedException {
        while (!condition.test(account.bytes(MemoryKind.INCOMING))) {
            Thread.sleep(5);
        }
    }

    @Test
    void aBodyArrivesWholeAndItsMemoryIsReleased() throws Exception {
        String body = '"' + "温x".repeat(90_000) + '"';

        assertThat(post(body).body()).isEqualTo(body);
        awaitHeld(bytes -> bytes == 0);
    }

    @ParameterizedTest
    @CsvSource({
        "x, 2000000, at most 1048576 bytes",
        "x, 600000, split it",
        "'\",{},\"', 10000, split it",
        ";, 10000, split it"
    })
    void aBodyThatCouldNeverFitIsTooLarge(String item, int count, String cause) throws Exception {
        HttpResponse<String> response = post("[\"" + item.repeat(count) + "\"]");

        assertThat(response.statusCode()).isEqualTo(413);
        assertThat(response.body()).contains(cause);
        awaitHeld(bytes -> bytes == 0);
    }

    @Test
    void aStalledUploadDelaysOnlyLargeBodiesUntilItsClientLeaves() throws Exception {
        String large = "1".repeat(400_000);
        try (Socket stalled = new Socket(InetAddress.getLoopbackAddress(), port)) {
            stalled.getOutputStream()
                    .write(("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 400001\r\n\r\n" + large).getBytes(UTF_8));
            awaitHeld(bytes -> bytes >= 2L * large.length());

            HttpResponse<String> response = post(large);
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(response.headers().firstValue("Retry-After")).contains("1");
            assertThat(post("{}").statusCode()).isEqualTo(200);
        }
        awaitHeld(bytes -> bytes == 0);
        assertThat(List.of(statuses.take(), statuses.take(), statuses.take()))
                .as("an aborted upload is no success")
                .containsExactly(503, 200, 400);
        assertThat(post(large).statusCode()).isEqualTo(200);
    }
}
