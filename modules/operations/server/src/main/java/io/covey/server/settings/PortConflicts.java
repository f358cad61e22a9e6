package io.covey.server.settings;

import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.config.ManagementKeys;
import java.util.ArrayList;
import java.util.List;

/** Detects configuration keys that use the same port on the same address. */
final class PortConflicts {
    private PortConflicts() {}

    /** A port, and the configuration key that uses it. */
    private record PortBinding(Key<?> key, String host, int port) {
        boolean collidesWith(PortBinding other) {
            boolean sameAddress =
                    host.equals(other.host) || ListenAddresses.isAny(host) || ListenAddresses.isAny(other.host);
            return port != 0 && port == other.port && sameAddress;
        }
    }

    /** Throws a configuration error for the first port that two keys use. */
    static void check(Configuration configuration) {
        List<PortBinding> ports = new ArrayList<>();
        for (Configuration.Listener listener : configuration.listeners()) {
            for (String host : ListenAddresses.of(listener.host())) {
                ports.add(new PortBinding(ListenerKeys.PORT.named(listener.name()), host, listener.port()));
            }
        }
        for (String host : ListenAddresses.of(configuration.get(ManagementKeys.HOST))) {
            ports.add(new PortBinding(ManagementKeys.PORT, host, configuration.get(ManagementKeys.PORT)));
        }
        if (configuration.get(ClusterKeys.ENABLED)) {
            String host = configuration.get(ClusterKeys.HOST);
            ports.add(new PortBinding(ClusterKeys.PORT, host, configuration.get(ClusterKeys.PORT)));
            ports.add(new PortBinding(ClusterKeys.EVENT_BUS_PORT, host, configuration.get(ClusterKeys.EVENT_BUS_PORT)));
        }
        for (int i = 0; i < ports.size(); i++) {
            for (PortBinding earlier : ports.subList(0, i)) {
                PortBinding later = ports.get(i);
                if (later.collidesWith(earlier)) {
                    throw new ConfigurationException(later.key() + ": '" + later.port() + "' (from "
                            + configuration.source(later.key()) + ") is not allowed; " + earlier.key()
                            + " already uses that port");
                }
            }
        }
    }
}
