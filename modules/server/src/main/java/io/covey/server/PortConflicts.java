package io.covey.server;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import java.util.ArrayList;
import java.util.List;

/** Finds ports that two keys of the configuration claim for the same address. */
final class PortConflicts {
    private PortConflicts() {}

    /** A port, and the configuration key that uses it. */
    private record Taken(String key, String host, int port) {
        boolean collidesWith(Taken other) {
            boolean sameAddress =
                    host.equals(other.host) || ListenAddresses.isAny(host) || ListenAddresses.isAny(other.host);
            return port != 0 && port == other.port && sameAddress;
        }
    }

    /** Refuses the first port that two keys claim. */
    static void refuse(Configuration configuration) {
        List<Taken> ports = new ArrayList<>();
        for (Configuration.Listener listener : configuration.listeners()) {
            for (String host : ListenAddresses.of(listener.host())) {
                ports.add(new Taken("listeners." + listener.name() + ".port", host, listener.port()));
            }
        }
        for (String host : ListenAddresses.of(configuration.text("management.host"))) {
            ports.add(new Taken("management.port", host, configuration.integer("management.port")));
        }
        if (configuration.isOn("cluster.enabled")) {
            String host = configuration.text("cluster.host");
            ports.add(new Taken("cluster.port", host, configuration.integer("cluster.port")));
            ports.add(new Taken("cluster.event-bus-port", host, configuration.integer("cluster.event-bus-port")));
        }
        for (int i = 0; i < ports.size(); i++) {
            for (Taken earlier : ports.subList(0, i)) {
                Taken later = ports.get(i);
                if (later.collidesWith(earlier)) {
                    throw new ConfigurationException(later.key() + ": '" + later.port() + "' (from "
                            + configuration.source(later.key()) + ") is not allowed; " + earlier.key()
                            + " has that port already, it takes another one");
                }
            }
        }
    }
}
