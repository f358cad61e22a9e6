package io.covey.reload;

import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ListenerKeys;
import io.covey.config.OptionSection;
import io.covey.config.TenantKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Divides a changed configuration into what a running node can apply, and what needs a restart.
 *
 * @param applicable the changed configuration, with the running values of the keys that need a restart
 * @param restartRequired those keys, sorted
 */
public record ReloadScope(Configuration applicable, List<String> restartRequired) {
    private static final String LISTENERS = "listeners.";

    /** @param running the configuration at startup, or the result of the previous reload */
    public static ReloadScope of(Configuration running, Configuration wanted) {
        Set<String> open = listenersOf(running);
        Set<String> wantedOpen = listenersOf(wanted);
        Set<String> keys = new TreeSet<>(running.keys());
        keys.addAll(wanted.keys());
        keys.removeIf(key -> {
            String entry = Configuration.entryOf(key);
            if (key.startsWith(LISTENERS) && !(open.contains(entry) && wantedOpen.contains(entry))) {
                return !wantedOpen.contains(entry) || hasTenants(running) || !hasTenant(wanted, entry);
            }
            return isApplicable(key, running, wanted);
        });
        if (keys.stream().anyMatch(key -> open.contains(Configuration.entryOf(key)) && differs(key, running, wanted))) {
            keys.addAll(authenticationKeys(running, wanted, wantedOpen));
        }
        Configuration applicable = wanted.withValuesOf(running, keys);
        keys.removeIf(key -> !differs(key, running, wanted));
        return new ReloadScope(applicable, List.copyOf(keys));
    }

    /** Returns whether two configurations have different values for a key. */
    public static boolean differs(String key, Configuration running, Configuration wanted) {
        return !running.keys().contains(key)
                || !wanted.keys().contains(key)
                || !running.fingerprint(key).equals(wanted.fingerprint(key));
    }

    /**
     * Returns the keys that must wait for the restart of a changed listener. The new authentication may be safe only
     * with its new address, client certificates or ACL file, and a new listener only with the new authentication.
     */
    private static List<String> authenticationKeys(Configuration running, Configuration wanted, Set<String> listeners) {
        return wanted.keys().stream()
                .filter(key -> key.startsWith("auth.") || listeners.contains(Configuration.entryOf(key)))
                .filter(key -> !isSameSecretFile(running, wanted, key))
                .toList();
    }

    private static Set<String> listenersOf(Configuration configuration) {
        return configuration.listeners().stream()
                .map(listener -> LISTENERS + listener.name())
                .collect(Collectors.toSet());
    }

    /** A node that has started without tenants does not measure or isolate them. */
    private static boolean hasTenants(Configuration running) {
        return !running.get(TenantKeys.ATTRIBUTE).isEmpty()
                || listenersOf(running).stream().anyMatch(entry -> hasTenant(running, entry));
    }

    private static boolean hasTenant(Configuration configuration, String entry) {
        return !configuration
                .get(ListenerKeys.TENANT.named(entry.substring(LISTENERS.length())))
                .isEmpty();
    }

    private static boolean isApplicable(String key, Configuration running, Configuration wanted) {
        if (key.equals(ClusterKeys.SECRET.name()) || key.equals(ClusterKeys.FORMER_SECRET.name())) {
            return isRotation(running, wanted);
        }
        if (key.equals(ClusterKeys.FORMAT_VERSION.name())) { // the other nodes may already rely on the higher limit
            return formatLimit(wanted) >= formatLimit(running);
        }
        return Configuration.isReloadable(key) || isSameSecretFile(running, wanted, key);
    }

    /** Returns whether nodes with the two configurations have a secret in common, so that they can change in turn. */
    private static boolean isRotation(Configuration running, Configuration wanted) {
        String before = running.text(ClusterKeys.SECRET);
        String after = wanted.text(ClusterKeys.SECRET);
        return !before.isEmpty()
                && !after.isEmpty()
                && (after.equals(before)
                        || after.equals(running.text(ClusterKeys.FORMER_SECRET))
                        || before.equals(wanted.text(ClusterKeys.FORMER_SECRET)));
    }

    private static int formatLimit(Configuration configuration) {
        String limit = configuration.get(ClusterKeys.FORMAT_VERSION);
        return limit.equals("auto") ? Integer.MAX_VALUE : Integer.parseInt(limit);
    }

    /** The component that uses a secret watches its file. A plugin reads its options only once. */
    private static boolean isSameSecretFile(Configuration running, Configuration wanted, String key) {
        Path file = running.secretFile(key);
        return file != null && file.equals(wanted.secretFile(key)) && !OptionSection.isOption(key);
    }
}
