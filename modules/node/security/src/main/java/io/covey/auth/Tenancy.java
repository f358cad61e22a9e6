package io.covey.auth;

import io.covey.access.ClientIdentity;
import io.covey.auth.password.ClusterAccounts;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.config.TenantKeys;
import io.covey.protocol.pacing.LogThrottle;
import io.covey.protocol.topic.Namespace;
import io.covey.reload.PreparedChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which tenant an authenticated client belongs to [tenant isolation]. Thread-safe. */
public final class Tenancy {
    /** The attribute in which ACL rules and sinks find a client's tenant. */
    public static final String TENANT = "tenant";

    /** The attribute in which an import stores the namespace that EMQX gives a client as {@code tns}. */
    private static final String IMPORTED = "namespace";

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.auth.Tenancy");

    private final LogThrottle fallbackLog = new LogThrottle(TimeUnit.MINUTES.toNanos(1));
    private final AtomicLong fallbacks = new AtomicLong();
    private final String attribute;
    private final boolean required;
    private final boolean isEnabled;
    private volatile Listeners listeners;
    private final AtomicInteger revision = new AtomicInteger();
    private volatile Reloadable active = new Reloadable(Set.of(), Set.of());

    private record Reloadable(Set<String> backends, Set<String> suspended) {}

    /** A client's namespace, or else the reason to refuse it. */
    record Assignment(Namespace namespace, @Nullable String refusal) {
        private static final Assignment GLOBAL = new Assignment(Namespace.GLOBAL, null);

        private static Assignment refused(String why) {
            return new Assignment(Namespace.GLOBAL, why);
        }
    }

    /** The fixed tenants by listener name, and the listeners that accept only the members of theirs. */
    private record Listeners(Map<String, Namespace> tenants, Set<String> membersOnly) {}

    private Tenancy(String attribute, boolean required, Listeners listeners) {
        this.attribute = attribute;
        this.required = required;
        this.listeners = listeners;
        this.isEnabled = !attribute.isEmpty() || !listeners.tenants.isEmpty();
    }

    /** Reads and validates the settings. */
    static Tenancy of(Configuration configuration) {
        Tenancy tenancy = new Tenancy(
                configuration.get(TenantKeys.ATTRIBUTE),
                configuration.get(TenantKeys.REQUIRED),
                listenersOf(configuration));
        if (!tenancy.isEnabled()) {
            rejectIneffectiveKeys(configuration);
        }
        tenancy.change(configuration);
        return tenancy;
    }

    /** Validates the tenants of the listeners, and returns the change that applies them. */
    PreparedChange prepareListeners(Configuration now) {
        Listeners changed = listenersOf(now);
        return () -> listeners = changed;
    }

    private static Listeners listenersOf(Configuration configuration) {
        Map<String, Namespace> listeners = new HashMap<>();
        Set<String> membersOnly = new HashSet<>();
        for (Configuration.Listener listener : configuration.listeners()) {
            Key<String> key = ListenerKeys.TENANT.named(listener.name());
            String tenant = configuration.get(key);
            Key<Boolean> restricted = ListenerKeys.TENANT_MEMBERS_ONLY.named(listener.name());
            if (configuration.get(restricted)) {
                if (tenant.isEmpty()) {
                    throw configuration.notAllowed(restricted, "true", "no value without " + key);
                }
                membersOnly.add(listener.name());
            }
            if (Namespace.isValidName(tenant)) {
                listeners.put(listener.name(), Namespace.of(tenant));
            } else if (!tenant.isEmpty()) {
                throw configuration.notAllowed(key, tenant, Namespace.NAME_SYNTAX);
            }
        }
        return new Listeners(Map.copyOf(listeners), Set.copyOf(membersOnly));
    }

    private static void rejectIneffectiveKeys(Configuration configuration) {
        List<Key<?>> keys = new ArrayList<>(TenantKeys.DEFAULTS.limits());
        keys.add(TenantKeys.REQUIRED);
        for (String tenant : configuration.names(TenantKeys.SECTION)) {
            keys.addAll(TenantKeys.OWN.named(tenant).limits());
            keys.add(TenantKeys.SUSPENDED.named(tenant));
        }
        for (Key<?> key : keys) {
            // A stored override must not keep a node from starting after tenants were turned off.
            boolean isOverride = configuration.source(key).equals(Configuration.RUNTIME_OVERRIDE);
            if (configuration.isSet(key) && !isOverride && !Set.of("0", "false").contains(configuration.text(key))) {
                throw configuration.notAllowed(
                        key,
                        configuration.text(key),
                        "no value, unless tenancy.attribute or listeners.NAME.tenant is set");
            }
        }
    }

    /** Applies changed backends and suspensions. */
    public void change(Configuration now) {
        Reloadable changed = new Reloadable(
                Set.copyOf(now.get(TenantKeys.BACKENDS)), TenantKeys.tenantsWith(TenantKeys.SUSPENDED, now));
        if (!changed.equals(active)) {
            active = changed;
            revision.incrementAndGet();
        }
    }

    /** Returns whether clients can have a tenant. */
    public boolean isEnabled() {
        return isEnabled;
    }

    /** Returns a number that grows whenever {@link #revocation} may have changed. */
    int revision() {
        return revision.get();
    }

    /** Returns the fixed tenant of a listener, or the global namespace. */
    Namespace ofListener(String listener) {
        return listeners.tenants.getOrDefault(listener, Namespace.GLOBAL);
    }

    /**
     * Returns the namespace of an authenticated client. All sources that name a tenant must agree.
     *
     * @param hasPassword whether the operator has set the user's password, so that its name can have a tenant's prefix
     */
    Assignment assign(ClientIdentity client, String listener, boolean hasPassword, ClusterAccounts accounts) {
        String user = client.userName();
        boolean isScoped = user != null && Namespace.isScoped(user);
        if (isScoped && !(hasPassword && isEnabled())) {
            return Assignment.refused("user names that start with $tenants/ are reserved for the passwords of tenants");
        }
        if (!isEnabled()) {
            return user != null && active.backends.contains(user)
                    ? new Assignment(Namespace.ALL, null)
                    : Assignment.GLOBAL;
        }
        Map<String, String> named = new LinkedHashMap<>();
        if (ofListener(listener).isTenant()) {
            named.put("the listener", ofListener(listener).tenant());
        }
        if (user != null && isScoped) {
            named.put("the user name", Namespace.tenantOf(user));
        }
        String claimed = attribute.isEmpty() ? null : client.attributes().get(attribute);
        if (claimed != null) {
            named.put("the attribute " + attribute, claimed);
        }
        // Other methods may have users of the same name, whom a stored user must not move to its tenant.
        String stored = user != null && (hasPassword || claimed == null) ? tenantOf(accounts.user(user)) : null;
        if (stored != null) {
            named.put("the stored user", stored);
        }
        if (listeners.membersOnly.contains(listener) && named.size() == 1) {
            return Assignment.refused("the listener accepts only members of the tenant "
                    + ofListener(listener).tenant());
        }
        return named.isEmpty() ? withoutTenant(client, listener) : agreed(named);
    }

    /** Returns whether {@link #assign} accepts a client of a listener that has no user and no attributes. */
    boolean admitsAnonymous(String listener) {
        return !isEnabled()
                || (ofListener(listener).isTenant() ? !listeners.membersOnly.contains(listener) : !required);
    }

    /** Returns whether this value of {@code tenancy.attribute} makes the namespaces of imported users their tenants. */
    public static boolean readsImports(String attribute) {
        return attribute.equals("tns") || attribute.equals(IMPORTED);
    }

    /** Returns how many clients have lacked the attribute, and were therefore put into the global namespace. */
    public long fallbacks() {
        return fallbacks.get();
    }

    private synchronized void reportFallback(ClientIdentity client, String listener) {
        long total = fallbacks.incrementAndGet();
        if (fallbackLog.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "a client has no tenant, and shares the global namespace; address={} listener={} tenancy.attribute={}"
                            + " attributes={} total={}; correct the attribute, and remove tenancy.required=false",
                    client.address(),
                    listener,
                    attribute,
                    new TreeSet<>(client.attributes().keySet()),
                    total);
        }
    }

    private Assignment withoutTenant(ClientIdentity client, String listener) {
        String user = client.userName();
        if (user != null && active.backends.contains(user)) {
            return new Assignment(Namespace.ALL, null);
        }
        if (!required && !attribute.isEmpty()) {
            reportFallback(client, listener);
        }
        return required
                ? Assignment.refused("the client has no tenant"
                        + (attribute.isEmpty() ? "" : ", because the attribute " + attribute + " is missing")
                        + "; give it a tenant, add its user to tenancy.backends, or set tenancy.required=false")
                : Assignment.GLOBAL;
    }

    private static Assignment agreed(Map<String, String> named) {
        Map.Entry<String, String> first = named.entrySet().iterator().next();
        for (Map.Entry<String, String> each : named.entrySet()) {
            if (!Namespace.isValidName(each.getValue())) {
                return Assignment.refused(
                        each.getKey() + " has an invalid tenant name; expected " + Namespace.NAME_SYNTAX);
            }
            if (!each.getValue().equals(first.getValue())) {
                return Assignment.refused(first.getKey() + " names the tenant " + first.getValue() + ", but "
                        + each.getKey() + " names " + each.getValue());
            }
        }
        return new Assignment(Namespace.of(first.getValue()), null);
    }

    private @Nullable String tenantOf(ClusterAccounts.@Nullable User stored) {
        return stored == null ? null : tenantIn(stored.attributes(), attribute);
    }

    /** Returns the tenant that a stored user's attributes name under a value of {@code tenancy.attribute}, or null. */
    public static @Nullable String tenantIn(Map<String, String> attributes, String attribute) {
        String own = attribute.isEmpty() ? null : attributes.get(attribute);
        return own == null && readsImports(attribute) ? attributes.get(IMPORTED) : own;
    }

    /** Returns the stored user with the tenant's prefix, or else the one without, unless it is of another tenant. */
    ClusterAccounts.@Nullable User storedUser(
            @Nullable String name, Namespace namespace, Function<String, ClusterAccounts.@Nullable User> users) {
        ClusterAccounts.User own = name == null ? null : users.apply(namespace.id(name));
        if (own != null || name == null || !namespace.isTenant()) {
            return own;
        }
        ClusterAccounts.User common = users.apply(name);
        String tenant = tenantOf(common);
        return tenant == null || tenant.equals(namespace.tenant()) ? common : null;
    }

    /**
     * Returns the namespaces in which the clients of a stored user keep their data: that of its tenant, or else the global
     * one and those of the listeners with a tenant.
     */
    List<Namespace> namespacesOf(String name, Map<String, String> attributes) {
        String tenant = Namespace.isScoped(name) ? Namespace.tenantOf(name) : tenantIn(attributes, attribute);
        if (tenant != null) {
            return Namespace.isValidName(tenant) ? List.of(Namespace.of(tenant)) : List.of();
        }
        return Stream.concat(Stream.of(Namespace.GLOBAL), listeners.tenants.values().stream())
                .distinct()
                .toList();
    }

    /** Returns why a user may no longer use its namespace, or null. */
    @Nullable
    String revocation(Namespace namespace, @Nullable String user) {
        if (namespace.equals(Namespace.ALL)) {
            return user != null && active.backends.contains(user) ? null : "the user is no longer in tenancy.backends";
        }
        return active.suspended.contains(namespace.tenant())
                ? "the tenant " + namespace.tenant() + " is suspended"
                : null;
    }
}
