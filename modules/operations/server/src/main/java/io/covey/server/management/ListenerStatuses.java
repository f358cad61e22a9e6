package io.covey.server.management;

import io.covey.config.ListenerKeys;
import io.covey.management.cluster.ListenerRoutes;
import io.covey.server.settings.ServerSettings;
import io.covey.tls.ClientTrustManager;
import io.covey.tls.ServerCertificates;
import io.covey.wire.MqttListeners;
import io.covey.wire.settings.ListenerSettings;
import io.covey.wire.settings.TlsSettings;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Describes this node's listeners for the REST API. Thread-safe. */
final class ListenerStatuses {
    private final Supplier<ServerSettings> active;
    private volatile @Nullable MqttListeners open;

    ListenerStatuses(Supplier<ServerSettings> active) {
        this.active = active;
    }

    /** Sets the open listeners, or null when they close. */
    void setOpen(@Nullable MqttListeners listeners) {
        open = listeners;
    }

    List<ListenerRoutes.Status> all() {
        ServerSettings settings = active.get();
        return settings.listeners().stream()
                .map(listener -> status(settings, listener))
                .toList();
    }

    private ListenerRoutes.Status status(ServerSettings settings, ListenerSettings listener) {
        String name = listener.name();
        MqttListeners all = open;
        MqttListeners bound = all != null && all.has(name) ? all : null;
        int port = bound == null ? listener.port() : bound.port(name);
        TlsSettings tls = listener.tls();
        ClientTrustManager trusted = tls == null ? null : tls.authorities();
        return new ListenerRoutes.Status(
                name,
                settings.configuration().get(ListenerKeys.TYPE.named(name)),
                listener.socket() == null
                        ? listener.hosts().stream()
                                .map(host -> address(host, port))
                                .toList()
                        : listener.hosts(),
                bound == null ? null : bound.connections(name),
                settings.configuration().get(ListenerKeys.PROXY_PROTOCOL.named(name)),
                tls != null && tls.certificate() instanceof ServerCertificates certificates
                        ? certificates.each().stream()
                                .map(each -> new ListenerRoutes.Certificate(each.leaf(), each.hostNames()))
                                .toList()
                        : List.of(),
                trusted == null ? List.of() : trusted.certificates());
    }

    private static String address(String host, int port) {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
