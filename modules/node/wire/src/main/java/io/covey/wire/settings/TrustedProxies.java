package io.covey.wire.settings;

import io.covey.config.AddressRange;
import java.net.InetAddress;
import java.util.List;

/** The addresses of a listener's proxies, which a reload can replace. Thread-safe. */
public final class TrustedProxies {
    private volatile List<AddressRange> ranges;

    public TrustedProxies(List<AddressRange> ranges) {
        this.ranges = List.copyOf(ranges);
    }

    public List<AddressRange> ranges() {
        return ranges;
    }

    /** Returns whether the listener has no proxies. That never changes. */
    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public boolean contains(InetAddress address) {
        return ranges.stream().anyMatch(range -> range.contains(address));
    }

    /** Replaces the addresses, unless the listener has no proxies. */
    void replace(List<AddressRange> others) {
        if (!isEmpty()) {
            ranges = List.copyOf(others);
        }
    }
}
