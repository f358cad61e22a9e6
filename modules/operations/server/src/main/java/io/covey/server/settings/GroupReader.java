package io.covey.server.settings;

import io.covey.broker.declared.DeclaredGroups;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.SharedSubscriptionKeys.Declared;
import io.covey.config.TenantKeys;
import io.covey.protocol.Utf8;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads and validates the declared groups. */
public final class GroupReader {

    /** The name of the group's dead-letter queue includes the filter, and must stay a valid client id. */
    private static final int FILTER_CHARS_MAX = Utf8.BYTES_MAX / 4;

    private GroupReader() {}

    /** Returns the declarations by {@code $share/name/filter}, in the scoped form for a tenant's group. */
    public static Map<String, GroupDeclaration> declarations(Configuration configuration) {
        SharedPolicies policies = LimitReader.sharedPolicies(configuration);
        Map<String, GroupDeclaration> byFilter = new TreeMap<>();
        for (String name : configuration.names(Declared.SECTION)) {
            String filter = sharedFilter(configuration, name);
            GroupDeclaration other = byFilter.put(filter, declaration(configuration, name, filter, policies));
            Key<String> key = Declared.FILTER.named(name);
            if (other != null) {
                throw configuration.notAllowed(
                        key, configuration.get(key), "a share and filter other than those of groups." + other.name());
            }
            if (byFilter.size() > DeclaredGroups.GROUPS_MAX) {
                throw configuration.notAllowed(
                        key, configuration.get(key), "at most " + DeclaredGroups.GROUPS_MAX + " declared groups");
            }
        }
        return Collections.unmodifiableMap(byFilter);
    }

    /** Returns the filters of the groups whose history is explicitly set to 0. */
    public static Set<String> historyDisabled(Configuration configuration) {
        return configuration.names(Declared.SECTION).stream()
                .filter(name ->
                        configuration.isSet(Declared.HISTORY.named(name)) && history(configuration, name) == null)
                .map(name -> sharedFilter(configuration, name))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static String sharedFilter(Configuration configuration, String name) {
        Key<String> shareKey = Declared.SHARE.named(name);
        String share = configuration.get(shareKey).isEmpty() ? name : configuration.get(shareKey);
        if (!share.matches("[^/+#$\\x00][^/+#\\x00]{0,255}")) { // [MQTT-4.8.2-2]
            throw configuration.notAllowed(
                    shareKey, share, "up to 256 characters without /, + and #, not starting with $");
        }
        Key<String> filterKey = Declared.FILTER.named(name);
        String filter = configuration.get(filterKey);
        if (filter.startsWith("$share/") || filter.startsWith("$queue/")) {
            throw configuration.notAllowed(filterKey, filter, "only the part after $share/NAME/, such as jobs/#");
        }
        String local = "$share/" + share + "/" + filter;
        if (!TopicFilters.isValidShared(local) || filter.length() > FILTER_CHARS_MAX) {
            throw configuration.notAllowed(filterKey, filter, "a Topic Filter, such as jobs/#");
        }
        String scoped = namespace(configuration, name).topic(local);
        if (TopicFilters.levels(scoped) > Command.Subscribe.LEVELS_MAX) {
            throw configuration.notAllowed(filterKey, filter, "a Topic Filter with fewer levels");
        }
        return scoped;
    }

    private static Namespace namespace(Configuration configuration, String name) {
        Key<String> key = Declared.TENANT.named(name);
        String tenant = configuration.get(key);
        if (!tenant.isEmpty() && !Namespace.isValidName(tenant)) {
            throw configuration.notAllowed(key, tenant, Namespace.NAME_SYNTAX);
        }
        // A stored override must not keep a node from starting after tenants were turned off.
        boolean isOverride = Configuration.RUNTIME_OVERRIDE.equals(configuration.source(key));
        if (!tenant.isEmpty() && !isOverride && !TenantKeys.isEnabled(configuration)) {
            throw configuration.notAllowed(
                    key, tenant, "no value, unless tenancy.attribute or listeners.NAME.tenant is set");
        }
        return Namespace.of(tenant);
    }

    private static GroupDeclaration declaration(
            Configuration configuration, String name, String filter, SharedPolicies policies) {
        String strategyName = configuration.get(Declared.STRATEGY.named(name));
        SharedStrategy strategy = strategyName.equals(Declared.INHERITED)
                ? policies.strategy(filter)
                : LimitReader.strategy(strategyName);
        String overflow = configuration.get(Declared.OVERFLOW.named(name));
        return new GroupDeclaration(
                name,
                strategy.isOrdered() ? new SharedPolicy(strategy, policies.stallMillis()) : SharedPolicy.ROUND_ROBIN,
                new QueueLimits(
                        configuration.get(Declared.MAX_MESSAGES.named(name)),
                        configuration.get(Declared.MAX_BYTES.named(name)),
                        configuration.seconds(Declared.MAX_AGE.named(name))),
                overflow.equals(Declared.INHERITED) ? null : LimitReader.overflow(overflow),
                retries(configuration, name),
                history(configuration, name));
    }

    private static GroupDeclaration.@Nullable History history(Configuration configuration, String name) {
        long seconds = configuration.seconds(Declared.HISTORY.named(name));
        return seconds == 0
                ? null
                : new GroupDeclaration.History(seconds, configuration.get(Declared.HISTORY_BYTES.named(name)));
    }

    private static GroupDeclaration.@Nullable Retries retries(Configuration configuration, String name) {
        int timeoutMillis = configuration.millis(Declared.ACK_TIMEOUT.named(name));
        int deliveries = configuration.get(Declared.MAX_DELIVERIES.named(name));
        int delayMillis = configuration.millis(Declared.RETRY_DELAY.named(name));
        return timeoutMillis == 0 && delayMillis == 0 && deliveries == 0
                ? null
                : new GroupDeclaration.Retries(
                        timeoutMillis,
                        deliveries,
                        configuration.get(Declared.DEAD_LETTER_BYTES.named(name)),
                        delayMillis,
                        configuration.millis(Declared.MAX_RETRY_DELAY.named(name)));
    }
}
