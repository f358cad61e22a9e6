package io.covey.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.rpc.ScatterGatherResult;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RpcMethodTest {
    private static final RpcMethod<Request, Response> METHOD = new RpcMethod<>("sample", Request.class, Response.class);

    private final Vertx vertx = Vertx.vertx();

    record Request(String name, List<Long> added, byte[] data) {}

    record Item(int count) {}

    record Response(List<Item> items, @Nullable String added) {}

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void sendsTheJsonThatEarlierReleasesReadAndReadsTheirResponses() throws Exception {
        CompletableFuture<JsonObject> sent = new CompletableFuture<>();
        byte[] older = "{\"node\":\"b\",\"items\":[{\"count\":3}],\"unknown\":1}".getBytes(StandardCharsets.UTF_8);
        ClusterRpc rpc = new ClusterRpc(vertx, "a", (node, request, millis, done) -> {
            sent.complete(new JsonObject(Buffer.buffer(request)));
            done.accept(new ScatterGatherResult(Map.of(2L, older), List.of()));
        });
        CompletableFuture<RpcResult<Response>> result = new CompletableFuture<>();

        rpc.ask(METHOD, new Request("x", List.of(), new byte[] {-1, -2}), result::complete);

        assertThat(result.get(10, TimeUnit.SECONDS).all()).containsExactly(new Response(List.of(new Item(3)), null));
        assertThat(sent.get().getString("question")).isEqualTo("sample");
        assertThat(sent.get().getBinary("data")).containsExactly(-1, -2);
    }

    @Test
    void handlesTheRequestOfAnEarlierRelease() throws Exception {
        ClusterRpc rpc = new ClusterRpc(vertx, "a", (node, request, millis, done) -> {});
        CompletableFuture<Request> handled = new CompletableFuture<>();
        rpc.on(METHOD, (request, respond) -> {
            handled.complete(request);
            respond.accept(new Response(List.of(), "new"));
        });
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        JsonObject older =
                new JsonObject().put("question", "sample").put("name", "x").put("data", new byte[] {-1, -2});

        rpc.answer(older.toBuffer().getBytes(), response::complete);

        assertThat(new JsonObject(Buffer.buffer(response.get(10, TimeUnit.SECONDS))).getMap())
                .containsEntry("node", "a")
                .containsEntry("added", "new");
        assertThat(handled.get().added()).isEmpty();
        assertThat(handled.get().data()).containsExactly(-1, -2);
    }
}
