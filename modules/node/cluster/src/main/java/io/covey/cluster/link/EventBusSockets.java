package io.covey.cluster.link;

import io.vertx.core.Future;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import java.lang.reflect.Field;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Replaces the certificates of a running event bus. Vert.x can do that for a server and a client, but keeps those of the
 * event bus in private fields. {@code EventBusTlsTest} fails if an upgrade changes them.
 */
final class EventBusSockets {
    private static final int TIMEOUT_SECONDS = 30;

    private EventBusSockets() {}

    /** Applies the TLS options to new connections. Blocks. */
    static void useTls(EventBus bus, EventBusOptions options) {
        NetServerOptions accepting = new NetServerOptions(options.toJson());
        NetClientOptions connecting = new NetClientOptions(options.toJson()).setHostnameVerificationAlgorithm("");
        try {
            Future.all(
                            field(bus, "server", NetServer.class).updateSSLOptions(accepting.getSslOptions(), true),
                            field(bus, "client", NetClient.class).updateSSLOptions(connecting.getSslOptions(), true))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (ReflectiveOperationException | CompletionException failure) {
            throw new IllegalStateException("cannot replace the certificate of the event bus: " + failure, failure);
        }
    }

    private static <T> T field(EventBus bus, String name, Class<T> type) throws ReflectiveOperationException {
        Field field = bus.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return type.cast(field.get(bus));
    }
}
