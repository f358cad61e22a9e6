package io.covey.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.control.EventLoop;
import io.covey.wire.channel.ConnectionAcceptor;
import io.covey.wire.loop.LoopLoad;
import io.covey.wire.loop.VertxEventLoops;
import io.covey.wire.settings.ListenerSettings;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EntranceTest {
    private static final int CLIENTS = 300;

    private final FakeBroker broker = new FakeBroker();
    private final List<Integer> turns = new ArrayList<>();
    private int inTurn;

    /** After a power cut many come while a loop is busy. In one turn the loop takes only a few of them over. */
    @Test
    void aLoopTakesAFewConnectionsInEachTurn() throws Exception {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setPreferNativeTransport(true));
        List<Socket> sockets = new ArrayList<>();
        try {
            VertxEventLoops loops = WireFixture.await(VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis));
            EventLoop loop = loops.loops().get(0);
            ConnectionAcceptor counting = (shard, wire) -> {
                if (inTurn++ == 0) {
                    loop.atEndOfTurn(this::turnEnds);
                }
                return broker.connect(shard, wire);
            };
            MqttListeners listeners = WireFixture.await(
                    MqttListeners.open(loops, List.of(ListenerSettings.tcp("tcp", WireFixture.HOST, 0)), counting));
            int port = listeners.port("tcp");
            CountDownLatch busy = new CountDownLatch(1);
            loop.submit(() -> awaitUninterrupted(busy));
            for (int i = 0; i < CLIENTS; i++) {
                sockets.add(new Socket(WireFixture.HOST, port));
            }
            busy.countDown();
            for (int i = 0; i < CLIENTS; i++) {
                broker.accepted();
            }

            WireFixture.await(listeners.close(Duration.ZERO));
            CountDownLatch done = new CountDownLatch(1);
            // The broker gets the last connection during a turn, and that turn counts when it ends.
            loop.submit(() -> loop.atEndOfTurn(done::countDown));
            done.await();
            assertThat(turns.stream().mapToInt(Integer::intValue).sum()).isEqualTo(CLIENTS);
            assertThat(turns).allMatch(taken -> taken <= LoopLoad.ACCEPTS_MAX);
            assertThat(turns)
                    .as("a storm is not accepted one connection per turn")
                    .hasSizeLessThan(CLIENTS * 2 / 3);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
            WireFixture.await(vertx.close());
        }
    }

    private void turnEnds() {
        turns.add(inTurn);
        inTurn = 0;
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        }
    }
}
