package io.covey.cluster.membership;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.properties.PropertyDefinition;
import com.hazelcast.logging.ILogger;
import com.hazelcast.spi.discovery.AbstractDiscoveryStrategy;
import com.hazelcast.spi.discovery.DiscoveryNode;
import com.hazelcast.spi.discovery.DiscoveryStrategy;
import com.hazelcast.spi.discovery.DiscoveryStrategyFactory;
import com.hazelcast.spi.discovery.SimpleDiscoveryNode;
import io.covey.grid.HostAndPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Hazelcast discovery strategy. Hazelcast calls it at startup and when searching for the other side of a split
 * brain. Each call resolves the names again and returns all their addresses, so the name of a headless service expands
 * to its current pods. Thread-safe.
 */
public final class MemberAddresses extends AbstractDiscoveryStrategy {
    private static final long LOOKUP_PAUSE_MILLIS = 500;
    private static final long REPORT_MILLIS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.MemberAddresses");

    private final List<HostAndPort> entries;
    private final InetAddress own;

    /**
     * @param members {@code host:port}, or {@code host} for the same port as this member
     * @param own this member's address. Addresses of the other IP family are ignored, since it cannot reach them
     */
    public MemberAddresses(ILogger logger, List<String> members, int defaultPort, InetAddress own) {
        super(logger, Map.of());
        this.entries = members.stream()
                .map(member -> HostAndPort.of(member, defaultPort))
                .toList();
        this.own = own;
    }

    public static DiscoveryStrategyFactory factory(List<String> members, int defaultPort, InetAddress own) {
        return new Factory(members, defaultPort, own);
    }

    private record Factory(List<String> members, int defaultPort, InetAddress own) implements DiscoveryStrategyFactory {
        @Override
        public Class<? extends DiscoveryStrategy> getDiscoveryStrategyType() {
            return MemberAddresses.class;
        }

        @Override
        public DiscoveryStrategy newDiscoveryStrategy(
                @Nullable DiscoveryNode local,
                ILogger logger,
                @SuppressWarnings("rawtypes") Map<String, Comparable> properties) {
            return new MemberAddresses(logger, members, defaultPort, own);
        }

        @Override
        public Collection<PropertyDefinition> getConfigurationProperties() {
            return List.of();
        }
    }

    @Override
    public Iterable<DiscoveryNode> discoverNodes() {
        return addresses().stream().<DiscoveryNode>map(SimpleDiscoveryNode::new).toList();
    }

    /** Resolves all member addresses. */
    Set<Address> addresses() {
        Set<Address> found = new LinkedHashSet<>();
        for (HostAndPort entry : entries) {
            try {
                for (InetAddress address : InetAddress.getAllByName(entry.host())) {
                    if (address.getClass() == own.getClass()) {
                        found.add(new Address(address, entry.port()));
                    }
                }
            } catch (UnknownHostException notYet) {
                LOG.debug("cannot resolve a member's host name; host={}", entry.host());
            }
        }
        return found;
    }

    /**
     * Waits indefinitely until DNS resolves one address, then up to {@code secondsMax} for more, so that members that
     * start together find each other on the first attempt.
     *
     * @throws IllegalStateException when interrupted
     */
    public void await(int enough, int secondsMax) {
        long started = System.nanoTime();
        long reported = started;
        try {
            while (true) {
                int known = addresses().size();
                long now = System.nanoTime();
                if (known >= enough || known > 0 && now - started >= TimeUnit.SECONDS.toNanos(secondsMax)) {
                    return;
                }
                if (now - reported >= TimeUnit.MILLISECONDS.toNanos(REPORT_MILLIS)) {
                    reported = now;
                    LOG.warn("cannot resolve enough host names in cluster.members, retrying; hosts={}", names());
                }
                Thread.sleep(LOOKUP_PAUSE_MILLIS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(
                    "interrupted while resolving the host names in cluster.members", interrupted);
        }
    }

    private List<String> names() {
        return entries.stream().map(HostAndPort::host).distinct().toList();
    }
}
