package io.covey.server;

import io.covey.config.AddressRange;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import java.util.ArrayList;
import java.util.List;

/** Reads the addresses from which a listener accepts the PROXY protocol. */
final class ProxyAddresses {
    private ProxyAddresses() {}

    /** Returns the trusted proxy addresses, or an empty list if the listener does not use the PROXY protocol. */
    static List<AddressRange> of(Configuration configuration, Configuration.Listener listener) {
        String name = listener.name();
        Key<List<String>> key = ListenerKeys.PROXY_ADDRESSES.named(name);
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
        if (!configuration.get(ListenerKeys.PROXY_PROTOCOL.named(name))) {
            return List.of();
        }
        if (ranges.isEmpty()) {
            // Without a list of trusted proxies, any client could spoof its address.
            throw new ConfigurationException(
                    key + ": missing while " + ListenerKeys.PROXY_PROTOCOL.named(name) + " is true (from "
                            + configuration.source(ListenerKeys.PROXY_PROTOCOL.named(name))
                            + "); expected the addresses of the proxies, such as 10.0.0.7 or 10.0.0.0/8, separated by"
                            + " commas");
        }
        return ranges;
    }
}
