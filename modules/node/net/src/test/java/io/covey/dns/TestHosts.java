package io.covey.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Supplier;

/** Gives host names addresses without DNS. */
public final class TestHosts {
    private TestHosts() {}

    public static void define(String host, int port, String... addresses) {
        define(host, port, () -> List.of(addresses));
    }

    /** @param addresses returns the current addresses; none if the name is unknown */
    public static void define(String host, int port, Supplier<List<String>> addresses) {
        HostAddresses.define(host, port, name -> {
            List<String> literals = addresses.get();
            if (literals.isEmpty()) {
                throw new UnknownHostException(name);
            }
            InetAddress[] found = new InetAddress[literals.size()];
            for (int i = 0; i < found.length; i++) {
                found[i] = InetAddress.getByName(literals.get(i));
            }
            return found;
        });
    }
}
