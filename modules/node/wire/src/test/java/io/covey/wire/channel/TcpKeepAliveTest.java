package io.covey.wire.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.packet.Connect;
import io.covey.wire.FakeBroker;
import io.covey.wire.TestClient;
import io.covey.wire.WireFixture;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TcpKeepAliveTest {
    @Test
    void aClientThatVanishesIsFoundAlsoWithoutKeepAlive() throws Exception {
        assertThat(asks(0)).isTrue();
    }

    @Test
    void aClientThatMayBeSilentForLongerIsNotAsked() throws Exception {
        assertThat(asks(60)).isTrue();
        assertThat(asks(3_600)).isFalse();
    }

    @Test
    void allConnectionsOfAListenerAreAsked() throws Exception {
        try (WireFixture sockets = WireFixture.tcp(new FakeBroker());
                WireFixture javaSockets = WireFixture.javaSockets(new FakeBroker())) {
            for (int i = 0; i < 5; i++) {
                assertAsks(sockets);
                assertAsks(javaSockets);
            }
        }
    }

    /** A connection gets the options of the listening socket when the operating system makes the connection, not when the node accepts it. */
    @Test
    void aCrowdThatComesBeforeTheFirstConnectionIsAcceptedIsAskedToo() throws Exception {
        List<TestClient> clients = new ArrayList<>();
        try (WireFixture fixture = WireFixture.tcp(new FakeBroker())) {
            Semaphore busy = new Semaphore(0);
            CountDownLatch begun = new CountDownLatch(1);
            fixture.loops.loops().get(0).submit(() -> {
                begun.countDown();
                busy.acquireUninterruptibly();
            });
            begun.await();
            for (int i = 0; i < 20; i++) {
                clients.add(fixture.connect());
            }
            busy.release();

            for (int i = 0; i < clients.size(); i++) {
                Channel channel = channel(fixture.broker.accepted());
                assertAsks(channel);
                assertThat(channel.config().getOption(ChannelOption.TCP_NODELAY))
                        .isTrue();
            }
        } finally {
            for (TestClient client : clients) {
                client.close();
            }
        }
    }

    private static void assertAsks(WireFixture fixture) throws Exception {
        try (TestClient client = fixture.connect()) {
            FakeBroker.Client accepted = fixture.broker.accepted();
            client.send(TestClient.connectPacket(ProtocolVersion.V5));
            assertThat(accepted.event()).isInstanceOf(Connect.class);
            assertAsks(channel(accepted));
        }
    }

    private static void assertAsks(Channel channel) {
        ChannelOption<Integer> idle = channel instanceof EpollSocketChannel
                ? EpollChannelOption.TCP_KEEPIDLE
                : NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE);
        assertThat(channel.config().getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
        assertThat(channel.config().getOption(idle)).isEqualTo(TcpKeepAlive.IDLE_SECONDS);
    }

    private static Channel channel(FakeBroker.Client accepted) throws Exception {
        AtomicReference<Channel> channel = new AtomicReference<>();
        accepted.runAndWait(() -> channel.set(((MqttChannel) accepted.wire).channel()));
        return channel.get();
    }

    /** Whether the node's end of a connection asks for a vanished client, once the CONNECT with this Keep Alive has come. */
    private static boolean asks(int keepAliveSeconds) throws Exception {
        try (WireFixture fixture = WireFixture.tcp(new FakeBroker());
                TestClient client = fixture.connect()) {
            FakeBroker.Client accepted = fixture.broker.accepted();
            Channel channel = channel(accepted);
            client.send(new Connect(
                    ProtocolVersion.V5, false, true, keepAliveSeconds, Properties.EMPTY, "client", null, null, null));

            assertThat(accepted.event()).isInstanceOf(Connect.class);
            return Boolean.TRUE.equals(channel.config().getOption(ChannelOption.SO_KEEPALIVE));
        }
    }
}
