package io.covey.server.settings;

import io.covey.config.AddressRange;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.wire.settings.ForwardedHeader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the proxies that a listener trusts to pass the addresses of clients. */
final class ProxyAddresses {
    private ProxyAddresses() {}

    /** Returns the trusted proxy addresses, or an empty list if the listener does not use the PROXY protocol. */
    static List<AddressRange> of(Configuration configuration, Configuration.Listener listener) {
        List<AddressRange> ranges = ranges(configuration, listener);
        Key<Boolean> enabled = ListenerKeys.PROXY_PROTOCOL.named(listener.name());
        return configuration.get(enabled) ? required(ranges, configuration, listener, enabled) : List.of();
    }

    /** Returns the header that carries the addresses of WebSocket clients, or null if none is configured. */
    static @Nullable ForwardedHeader forwardedHeader(Configuration configuration, Configuration.Listener listener) {
        Key<String> key = ListenerKeys.FORWARDED_HEADER.named(listener.name());
        String header = configuration.get(key);
        if (header.equals("none")) {
            return null;
        }
        if (!listener.type().endsWith("websocket")) {
            throw configuration.notAllowed(key, header, "none, because the listener's type is " + listener.type());
        }
        if (configuration.get(ListenerKeys.PROXY_PROTOCOL.named(listener.name()))) {
            throw configuration.notAllowed(key, header, "none, because the listener uses the PROXY protocol");
        }
        return new ForwardedHeader(header, required(ranges(configuration, listener), configuration, listener, key));
    }

    static List<AddressRange> ranges(Configuration configuration, Configuration.Listener listener) {
        Key<List<String>> key = ListenerKeys.PROXY_ADDRESSES.named(listener.name());
        List<AddressRange> ranges = new ArrayList<>();
        for (String written : configuration.get(key)) {
            try {
                ranges.add(AddressRange.of(written));
            } catch (IllegalArgumentException error) {
                throw new ConfigurationException(key + ": '" + written + "' (from " + configuration.source(key)
                        + ") is not allowed; expected addresses, such as 10.0.0.7, or CIDR ranges, such as"
                        + " 10.0.0.0/8,"
                        + " separated by commas");
            }
        }
        return ranges;
    }

    private static List<AddressRange> required(
            List<AddressRange> ranges, Configuration configuration, Configuration.Listener listener, Key<?> cause) {
        if (ranges.isEmpty()) {
            // Without a list of trusted proxies, any client could spoof its address.
            throw new ConfigurationException(ListenerKeys.PROXY_ADDRESSES.named(listener.name()) + ": missing while "
                    + cause + " is " + configuration.text(cause) + " (from " + configuration.source(cause)
                    + "); expected the addresses of the proxies, such as 10.0.0.7 or 10.0.0.0/8, separated by commas");
        }
        return ranges;
    }
}
