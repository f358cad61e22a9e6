package io.covey.config;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The configuration keys of tenants. Bind those of one tenant with {@link Key#named}. */
public final class TenantKeys {
    /** The section that contains the settings of single tenants by name. */
    public static final String SECTION = "tenants";

    /** The section that contains the settings of all tenants. */
    static final String COMMON = "tenancy";

    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<String> ATTRIBUTE = KEYS.define("tenancy.attribute")
            .describe(
                    "the client attribute, such as a JWT claim, that names a client's tenant; see docs/guides/secure/tenants.md")
            .knownAs("mqtt.client_attrs_init", "", "")
            .text("");

    public static final Key<Boolean> REQUIRED = KEYS.define("tenancy.required")
            .describe("whether clients without a tenant are refused, except for tenancy.backends; true by default if"
                    + " tenancy.attribute is set")
            .bool(false);

    public static final Key<List<String>> BACKENDS = KEYS.define("tenancy.backends")
            .describe("the users without a tenant who may use the topics of all tenants, under $tenants/NAME/")
            .reloadable()
            .list("");

    public static final Key<Integer> METRICS_TENANTS = KEYS.define("tenancy.metrics-tenants")
            .describe(
                    "how many tenants have their own metrics: the gauges of those nearest to a quota, and the counters of the first ones with traffic")
            .reloadable()
            .integer(100, 0, 10_000);

    /** The quotas of tenants that have none of their own. */
    public static final Quotas DEFAULTS = Quotas.define(COMMON + ".", "each tenant's", "");

    /** The quotas of one tenant. */
    public static final Quotas OWN = Quotas.define(SECTION + ".*.", "this tenant's", "; default: the value in tenancy");

    public static final Key<Boolean> SUSPENDED = KEYS.define("tenants.*.suspended")
            .describe("whether the tenant's clients are disconnected and refused; its data stays")
            .reloadable()
            .bool(false);

    public static final Key<Boolean> DELETED = KEYS.define("tenants.*.deleted")
            .describe("set by a deletion: while the tenant is suspended, its topics accept no messages")
            .reloadable()
            .bool(false);

    private TenantKeys() {}

    /**
     * The keys of a set of quotas.
     *
     * @param limits the keys with numbers, whose last levels are the names of the quotas
     */
    public record Quotas(List<Key<?>> limits, Key<String> overflow) {
        private static Quotas define(String prefix, String whose, String suffix) {
            String before = whose + " quota of ";
            String after = " in the whole cluster; 0: no limit" + suffix;
            int max = Integer.MAX_VALUE;
            return new Quotas(
                    List.of(
                            limit(prefix + "connections", before + "connections" + after)
                                    .integer(0, 0, max),
                            limit(prefix + "sessions", before + "persistent sessions" + after)
                                    .integer(0, 0, max),
                            limit(prefix + "subscriptions", before + "subscriptions" + after)
                                    .integer(0, 0, max),
                            limit(prefix + "retained-bytes", before + "retained messages" + after)
                                    .size(0, 0, 1L << 50),
                            limit(prefix + "queued-bytes", before + "queued and delayed messages" + after)
                                    .size(0, 0, 1L << 50),
                            limit(prefix + "message-rate", before + "published messages" + after)
                                    .integer(Unit.PER_SECOND, 0, 0, 100_000_000),
                            limit(prefix + "byte-rate", before + "published topic and payload bytes" + after)
                                    .integer(Unit.BYTES_PER_SECOND, 0, 0, 2_000_000_000)),
                    limit(
                                    prefix + "overflow",
                                    "above " + whose + " queued-bytes, reject its new messages, or evict its oldest"
                                            + suffix)
                            .choice("reject", List.of("reject", "evict")));
        }

        private static KeyGroup.Builder limit(String name, String description) {
            return KEYS.define(name).describe(description).reloadable();
        }

        /** Returns the key of a quota, such as {@code queued-bytes}. */
        public Key<?> limit(String quota) {
            return limits.stream()
                    .filter(key -> key.name().endsWith("." + quota))
                    .findFirst()
                    .orElseThrow();
        }

        /** Returns these keys for one tenant. */
        public Quotas named(String tenant) {
            return new Quotas(
                    limits.stream().<Key<?>>map(key -> key.named(tenant)).toList(), overflow.named(tenant));
        }
    }

    /** Returns whether clients can have a tenant. */
    public static boolean isEnabled(Configuration configuration) {
        return !configuration.get(ATTRIBUTE).isEmpty()
                || configuration.listeners().stream()
                        .anyMatch(listener -> !configuration
                                .get(ListenerKeys.TENANT.named(listener.name()))
                                .isEmpty());
    }

    /** Returns the tenants for which a key such as {@link #SUSPENDED} is true. */
    public static Set<String> tenantsWith(Key<Boolean> flag, Configuration configuration) {
        return configuration.names(SECTION).stream()
                .filter(name -> configuration.get(flag.named(name)))
                .collect(Collectors.toUnmodifiableSet());
    }
}
