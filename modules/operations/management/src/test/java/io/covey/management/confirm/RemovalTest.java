package io.covey.management.confirm;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.Missing;
import io.covey.api.RetainedApi;
import io.covey.api.RetainedApi.RetainedDeleted;
import io.covey.api.RetainedApi.RetainedDeletion;
import io.covey.api.confirm.Effect;
import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs removals on a selection of numbers, of which each page takes a few milliseconds. */
class RemovalTest {
    private static final String PATH = "/api/v1/retained?filter=a";
    private static final int PAGE = 10;

    private final TestPort port = new TestPort();
    private final AtomicInteger removed = new AtomicInteger();
    private final AtomicLong nowMillis = new AtomicLong();
    private final CountDownLatch started = new CountDownLatch(1);
    private final CompletableFuture<Effect> finished = new CompletableFuture<>();
    private volatile int size = 35;
    private volatile long removalMillis = 1;
    private volatile Missing missing = Missing.NONE;

    private final class Numbers implements Selection<Integer> {
        private final Removal removal;

        Numbers(Removal removal) {
            this.removal = removal;
        }

        @Override
        public Future<Page<Integer>> read(String after) {
            int from = after.isEmpty() ? 0 : Integer.parseInt(after);
            int to = Math.min(size, from + PAGE);
            return port.vertx
                    .timer(2)
                    .map(new Page<>(
                            IntStream.range(from, to).boxed().toList(),
                            to < size ? Integer.toString(to) : null,
                            missing));
        }

        @Override
        public void count(Integer item, Counts counts) {
            counts.add(Effect.RETAINED, 1);
        }

        @Override
        public Future<?> remove(List<Integer> items, Counts counts) {
            started.countDown();
            return port.vertx.timer(removalMillis).onSuccess(elapsed -> {
                removed.addAndGet(items.size());
                counts.add(Effect.RETAINED, items.size());
            });
        }

        @Override
        public boolean mayGrow() {
            return true;
        }

        @Override
        public boolean pauses() {
            return removal.isConfirmed();
        }
    }

    @BeforeEach
    void open() throws Exception {
        port.open(new NamedOperators(), router -> new ApiRouter(router).on(RetainedApi.DELETE, this::delete));
    }

    private void delete(RetainedDeletion request, Reply<RetainedDeleted> reply) {
        Removal removal = new Removal(
                reply, request.confirmation(), List.of(request.filter()), "deletes", nowMillis.get(), Effect.RETAINED);
        removal.run(new Numbers(removal), "")
                .onSuccess(finished::complete)
                .map(effect -> new RetainedDeleted(0, 0, List.of(), false, false, Missing.NONE, effect))
                .onComplete(reply::send, removal::fail);
    }

    @AfterEach
    void close() throws Exception {
        port.close();
    }

    private JsonObject send(int status, String parameter) throws Exception {
        HttpResponse<String> response = port.send("DELETE", PATH + "&" + parameter, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return new JsonObject(response.body()).getJsonObject("effect", new JsonObject());
    }

    @Test
    void theSlicesOfAConfirmationAddUpToItsPreview() throws Exception {
        JsonObject preview = send(200, "dryRun=true");
        assertThat(preview.getJsonObject("counts").getInteger("retained")).isEqualTo(35);
        assertThat(removed).hasValue(0);

        List<Integer> slices = new ArrayList<>();
        for (String token = preview.getString("confirm"); token != null; ) {
            JsonObject slice = send(200, "confirm=" + token);
            slices.add(slice.getJsonObject("counts").getInteger("retained"));
            token = slice.getString("next");
        }

        assertThat(slices).containsExactly(0, 10, 10, 10, 5); // the recount of several pages removes nothing
    }

    @Test
    void aSelectionOfOnePageNeedsOneRequest() throws Exception {
        size = PAGE;

        JsonObject slice = send(200, "confirm=" + send(200, "dryRun=true").getString("confirm"));

        assertThat(slice.fieldNames()).containsExactly("counts");
        assertThat(removed).hasValue(PAGE);
    }

    @Test
    void anInvalidOrOutdatedTokenRemovesNothing() throws Exception {
        String confirm = "confirm=" + send(200, "dryRun=true").getString("confirm");

        send(400, "confirm=x");
        send(400, "confirm=e30");
        send(400, confirm + "&dryRun=true");
        size = 36;
        send(412, confirm);
        size = 35;
        nowMillis.set(TimeUnit.MINUTES.toMillis(61));
        send(412, confirm);

        assertThat(removed).hasValue(0);
    }

    @Test
    void aContinuationExpiresSoonAfterItsSlice() throws Exception {
        String token = send(200, "dryRun=true").getString("confirm");
        for (int minutes : new int[] {59, 63}) {
            nowMillis.set(TimeUnit.MINUTES.toMillis(minutes));
            token = send(200, "confirm=" + token).getString("next");
        }

        nowMillis.set(TimeUnit.MINUTES.toMillis(69));
        send(412, "confirm=" + token);

        assertThat(removed).hasValue(PAGE);
    }

    @Test
    void anIncompleteRecountRemovesNothing() throws Exception {
        String token = send(200, "dryRun=true").getString("confirm");
        missing = Missing.ofPartitions(List.of(3));

        send(503, "confirm=" + token);

        assertThat(removed).hasValue(0);
    }

    @Test
    void anIncompletePreviewCannotBeConfirmed() throws Exception {
        missing = Missing.ofPartitions(List.of(3));

        assertThat(send(200, "dryRun=true").fieldNames()).containsExactly("counts");
    }

    @Test
    void closingTheRequestStopsItAndTheAuditEntryCountsThePageInFlight() throws Exception {
        removalMillis = 300;
        size = Integer.MAX_VALUE;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
            socket.getOutputStream()
                    .write(("DELETE " + PATH + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(started.await(30, TimeUnit.SECONDS)).isTrue();
        }

        assertThat(finished.get(30, TimeUnit.SECONDS).count(Effect.RETAINED)).isEqualTo(removed.get());
        assertThat(port.send("GET", "/api/v1/audit", "").body())
                .contains("deletes; " + removed.get() + " retained messages; cancelled");
    }
}
