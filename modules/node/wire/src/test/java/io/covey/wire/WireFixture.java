package io.covey.wire;

import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.loop.VertxEventLoops;
import io.covey.wire.settings.ListenerSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Listeners on free ports of the loopback, before a fake broker. */
public final class WireFixture implements AutoCloseable {
    public static final String HOST = "127.0.0.1";

    final Vertx vertx;
    public final VertxEventLoops loops;
    public final FakeBroker broker;
    public final MqttListeners listeners;

    public WireFixture(FakeBroker broker, int shards, ListenerSettings... settings) throws TimeoutException {
        this(broker, shards, ConnectionGate.open(), settings);
    }

    public WireFixture(FakeBroker broker, int shards, ConnectionGate gate, ListenerSettings... settings)
            throws TimeoutException {
        this(broker, new VertxOptions().setEventLoopPoolSize(shards).setPreferNativeTransport(true), gate, settings);
    }

    private WireFixture(FakeBroker broker, VertxOptions options, ConnectionGate gate, ListenerSettings... settings)
            throws TimeoutException {
        this.broker = broker;
        int shards = options.getEventLoopPoolSize();
        vertx = Vertx.vertx(options);
        loops = await(VertxEventLoops.deploy(vertx, shards, 0, System::currentTimeMillis));
        broker.loops(loops.loops());
        listeners = await(MqttListeners.open(loops, List.of(settings), broker, gate));
    }

    /** One TCP listener and one loop. */
    public static WireFixture tcp(FakeBroker broker) throws TimeoutException {
        return new WireFixture(broker, 1, ListenerSettings.tcp("tcp", HOST, 0));
    }

    /** The same with Java's sockets, which serve where the operating system is not Linux. */
    public static WireFixture javaSockets(FakeBroker broker) throws TimeoutException {
        VertxOptions options = new VertxOptions().setEventLoopPoolSize(1);
        return new WireFixture(broker, options, ConnectionGate.open(), ListenerSettings.tcp("tcp", HOST, 0));
    }

    public static <T> T await(Future<T> future) throws TimeoutException {
        return future.await(FakeBroker.PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    /** A client of the first listener that speaks MQTT 5.0. */
    public TestClient connect() throws IOException {
        return new TestClient(listeners.port("tcp"));
    }

    @Override
    public void close() throws TimeoutException {
        await(listeners.close(Duration.ZERO));
        await(vertx.close());
    }
}
