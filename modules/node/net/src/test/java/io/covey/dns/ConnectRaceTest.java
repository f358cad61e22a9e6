package io.covey.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConnectRaceTest {
    private static final String FIRST = "127.0.0.1";
    private static final String SECOND = "127.0.0.2";

    private final Vertx vertx = Vertx.vertx();
    private final Context context = vertx.getOrCreateContext();
    private final Map<String, Future<String>> outcomes = new ConcurrentHashMap<>();
    private final List<String> tried = new CopyOnWriteArrayList<>();
    private final BlockingQueue<String> closed = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    private String connect(String host) throws Exception {
        Promise<String> result = Promise.promise();
        context.runOnContext(
                ignored -> ConnectRace.run(context, HostAddresses.of(host, 1), 50, this::attempt, closed::add)
                        .onComplete(result));
        return result.future().toCompletionStage().toCompletableFuture().get();
    }

    private Future<String> attempt(InetAddress address) {
        tried.add(address.getHostAddress());
        return outcomes.getOrDefault(address.getHostAddress(), Future.failedFuture(new ConnectException("refused")));
    }

    @Test
    void anAddressThatIsDownIsSkippedFromThenOn() throws Exception {
        TestHosts.define("down.test", 1, FIRST, SECOND);
        outcomes.put(SECOND, Future.succeededFuture(SECOND));

        assertThat(connect("down.test")).isEqualTo(SECOND);
        assertThat(connect("down.test")).isEqualTo(SECOND);
        assertThat(tried).containsExactly(FIRST, SECOND, SECOND);
    }

    @Test
    void aSilentAddressDoesNotBlockTheNextAndIsClosedIfItRespondsLate() throws Exception {
        TestHosts.define("silent.test", 1, FIRST, SECOND);
        Promise<String> late = Promise.promise();
        outcomes.put(FIRST, late.future());
        outcomes.put(SECOND, Future.succeededFuture(SECOND));

        assertThat(connect("silent.test")).isEqualTo(SECOND);
        context.runOnContext(ignored -> late.complete(FIRST));
        assertThat(closed.take()).isEqualTo(FIRST);
    }

    @Test
    void aNameIsResolvedAgainAfterEachFailure() throws Exception {
        AtomicReference<List<String>> records = new AtomicReference<>(List.of());
        TestHosts.define("late.test", 1, records::get);
        outcomes.put(SECOND, Future.succeededFuture(SECOND));
        assertThatThrownBy(() -> connect("late.test")).hasRootCauseInstanceOf(UnknownHostException.class);

        records.set(List.of(FIRST));
        assertThatThrownBy(() -> connect("late.test")).hasRootCauseInstanceOf(ConnectException.class);

        records.set(List.of(SECOND));
        assertThat(connect("late.test")).isEqualTo(SECOND);
    }

    @Test
    void theSocketsOfJdbcDriversMoveOnToTheNextAddress() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getAllByName(FIRST)[0]);
                Socket failing = new FailoverSocketFactory().createSocket();
                Socket next = new FailoverSocketFactory().createSocket()) {
            TestHosts.define("db.test", server.getLocalPort(), SECOND, FIRST);
            InetSocketAddress named = new InetSocketAddress(
                    InetAddress.getByAddress("db.test", new byte[] {127, 0, 0, 2}), server.getLocalPort());

            assertThatThrownBy(() -> failing.connect(named, 2_000))
                    .isInstanceOf(IOException.class)
                    .satisfies(failure -> assertThat(FailoverSocketFactory.addressesOf(failure))
                            .isEqualTo(2));
            next.connect(named, 2_000);
            assertThat(next.getInetAddress().getHostAddress()).isEqualTo(FIRST);
        }
    }
}
