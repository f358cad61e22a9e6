package io.covey.wire.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.ClientInput;
import io.covey.control.EventLoop;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.packet.ControlPacket;
import io.covey.wire.FakeBroker;
import io.covey.wire.MqttListeners;
import io.covey.wire.WireFixture;
import io.covey.wire.settings.ListenerSettings;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ExitTest {
    private static final int CLIENTS = 300;

    private final CountDownLatch arrived = new CountDownLatch(CLIENTS);
    private final CountDownLatch left = new CountDownLatch(CLIENTS);
    private final List<Integer> turns = new ArrayList<>();
    private int inTurn;

    private final class Leaving implements ClientInput {
        private final EventLoop loop;

        Leaving(EventLoop loop) {
            this.loop = loop;
            arrived.countDown();
        }

        @Override
        public void packet(ControlPacket packet) {
            throw new AssertionError("nobody sends anything");
        }

        @Override
        public void violated(ProtocolViolation violation, @Nullable ProtocolVersion version) {
            throw new AssertionError("nobody sends anything");
        }

        @Override
        public void writable(boolean writable) {
            throw new AssertionError("nobody is sent anything");
        }

        @Override
        public void lost() {
            if (inTurn++ == 0) {
                loop.atEndOfTurn(ExitTest.this::turnEnds);
            }
        }
    }

    private void turnEnds() {
        turns.add(inTurn);
        for (int i = 0; i < inTurn; i++) {
            left.countDown();
        }
        inTurn = 0;
    }

    /** A load balancer ends, and with it the connections of all its clients. */
    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void aLoopEndsAFewConnectionsInEachTurn(boolean epoll, boolean reset) throws Exception {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setPreferNativeTransport(epoll));
        try {
            VertxEventLoops loops = WireFixture.await(VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis));
            EventLoop loop = loops.loops().get(0);
            MqttListeners listeners = WireFixture.await(MqttListeners.open(
                    loops,
                    List.of(ListenerSettings.tcp("tcp", WireFixture.HOST, 0)),
                    (shard, wire) -> new Leaving(loop)));
            List<Socket> sockets = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                sockets.add(new Socket(WireFixture.HOST, listeners.port("tcp")));
            }
            arrived.await();

            CountDownLatch busy = new CountDownLatch(1);
            loop.submit(() -> awaitUninterrupted(busy));
            for (Socket socket : sockets) {
                if (reset) {
                    socket.setSoLinger(true, 0);
                }
                socket.close();
            }
            busy.countDown();

            assertThat(left.await(FakeBroker.PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(turns).allMatch(ended -> ended <= CloseThrottle.PER_TURN);
            WireFixture.await(listeners.close(Duration.ZERO));
        } finally {
            WireFixture.await(vertx.close());
        }
    }

    @Test
    void aListenerThatClosesEndsAFewConnectionsInEachTurn() throws Exception {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        List<Socket> sockets = new ArrayList<>();
        try {
            VertxEventLoops loops = WireFixture.await(VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis));
            MqttListeners listeners = WireFixture.await(MqttListeners.open(
                    loops,
                    List.of(ListenerSettings.tcp("tcp", WireFixture.HOST, 0)),
                    (shard, wire) -> new Leaving(loops.loops().get(0))));
            for (int i = 0; i < CLIENTS; i++) {
                sockets.add(new Socket(WireFixture.HOST, listeners.port("tcp")));
            }
            arrived.await();

            WireFixture.await(listeners.close(Duration.ZERO));

            assertThat(left.await(FakeBroker.PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(turns).allMatch(ended -> ended <= CloseThrottle.PER_TURN);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
            WireFixture.await(vertx.close());
        }
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        }
    }
}
