package io.covey.management.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.memory.NodeAccount;
import io.covey.broker.memory.StoredMemory;
import io.covey.observability.Meters;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
@Timeout(60)
@Tag("slow")
class ResponseMemoryTest {
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final NodeAccount account = new NodeAccount(1 << 20, 1 << 20, StoredMemory.NONE);
    private final List<Socket> sockets = new ArrayList<>();
    private final BlockingQueue<String> arrived = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> served = new LinkedBlockingQueue<>();
    private final int port;

    ResponseMemoryTest() {
        ResponseMemory memory = new ResponseMemory(() -> account, new Meters());
        Router router = Router.router(vertx);
        router.route().handler(context -> {
            memory.throttle(context);
            if (context.normalizedPath().endsWith("abandoned")) {
                context.request().connection().close();
            }
            arrived.add(context.normalizedPath());
        });
        router.route()
                .handler(context -> served.add(context.response().closed() ? "closed" : context.normalizedPath()));
        port = vertx.createHttpServer()
                .requestHandler(router)
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        vertx.close().await();
    }

    private void get(String path) throws Exception {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.getOutputStream().write(("GET /api/v1/" + path + " HTTP/1.1\r\nHost: a\r\n\r\n").getBytes(UTF_8));
        arrived.take();
    }

    @Test
    void aFloodDelaysOnlyItsOwnPathAndAbandonedQueriesDoNotRun() throws Exception {
        for (int i = 0; i < 40; i++) {
            get("flood/" + i);
        }
        get("abandoned");
        get("nodes");

        List<String> order = new ArrayList<>();
        while (!order.containsAll(List.of("/api/v1/nodes", "/api/v1/flood/39"))) {
            order.add(served.take());
        }

        assertThat(order).doesNotContain("closed").endsWith("/api/v1/flood/39");
    }
}
