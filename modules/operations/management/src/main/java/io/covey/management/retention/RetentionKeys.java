package io.covey.management.retention;

import io.covey.config.Configuration;
import io.covey.config.MqttKeys;
import io.covey.connection.settings.SessionSettings;
import io.covey.management.confirm.Counts;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings that decide how long stored messages are kept, and where a sink or a bridge sends them. */
public final class RetentionKeys {
    private static final Pattern LIMITS = Pattern.compile("mqtt\\.queue\\.(messages|bytes|overflow)"
            + "|mqtt\\.session\\.expiry\\.max|storage\\.max-size|(tenancy|tenants\\.[^.]+)\\.(queued-bytes|overflow)"
            + "|groups\\.[^.]+\\.(filter|history|history-bytes|max-age|max-messages|max-bytes|overflow)"
            + "|bridges\\.[^.]+\\.queue-(messages|bytes|expiry)");

    private static final Pattern TARGETS =
            Pattern.compile("sinks\\.[^.]+\\.(type|url|servers|topic|plugin)|bridges\\.[^.]+\\.address");

    /** Another password does not make another target. */
    private static final Pattern CREDENTIALS = Pattern.compile("(?i)(?<=//)[^/@]*@|(?<=[?&;]password=)[^&;]*");

    private static final String EXPIRY = MqttKeys.SESSION_EXPIRY_MAX.name();

    private RetentionKeys() {}

    /** Returns whether a change of this key can affect stored messages. */
    public static boolean contains(String key) {
        return LIMITS.matcher(key).matches() || TARGETS.matcher(key).matches();
    }

    /** Returns the values of these keys. They are not masked, because a URL's path and query also identify a target. */
    private static SortedMap<String, String> values(Configuration configuration) {
        SortedMap<String, String> values = new TreeMap<>();
        configuration.keys().stream()
                .filter(RetentionKeys::contains)
                .forEach(key -> values.put(
                        key, CREDENTIALS.matcher(configuration.text(key)).replaceAll("")));
        return values;
    }

    /** Returns a text that is equal for two configurations if they keep and send stored messages alike. */
    public static String fingerprint(Configuration configuration) {
        return Long.toHexString(Counts.hash(values(configuration).toString()));
    }

    /** Returns the keys that differ, with their new values, masked. That of a removed key is empty. */
    public static SortedMap<String, String> changes(Configuration before, Configuration after) {
        Map<String, String> old = values(before);
        SortedMap<String, String> changes = values(after);
        old.keySet().forEach(key -> changes.putIfAbsent(key, ""));
        changes.entrySet().removeIf(each -> each.getValue().equals(old.get(each.getKey())));
        changes.replaceAll((key, _) -> Objects.requireNonNullElse(after.shown(key), ""));
        return changes;
    }

    /** Returns a digest of the target of each sink and bridge, by its section, such as {@code sinks.archive}. */
    public static SortedMap<String, String> targets(Configuration configuration) {
        SortedMap<String, String> targets = new TreeMap<>();
        values(configuration).forEach((key, value) -> {
            if (TARGETS.matcher(key).matches()) {
                targets.merge(Configuration.entryOf(key), value, (first, next) -> first + "\n" + next);
            }
        });
        targets.replaceAll((_, text) -> Long.toHexString(Counts.hash(text)));
        return targets;
    }

    /**
     * Returns the limits at which the messages of sessions, bridges and tenants are deleted, by key. A limit that only
     * rejects publishes is negative. Those of groups are stored with their declarations.
     */
    public static SortedMap<String, Long> deletingLimits(Configuration configuration) {
        SortedMap<String, Long> limits = new TreeMap<>();
        for (String key : values(configuration).keySet()) {
            Map.Entry<String, String> policy = rejectingPolicy(key);
            if ((policy != null || key.equals(EXPIRY) || key.endsWith(".queue-expiry"))
                    && configuration.number(key) != unlimited(key)) {
                boolean rejects =
                        policy != null && configuration.text(policy.getKey()).equals(policy.getValue());
                limits.put(key, rejects ? -configuration.number(key) : configuration.number(key));
            }
        }
        return limits;
    }

    /** Returns the key and the value of the policy under which a limit only rejects publishes, or null. */
    private static Map.@Nullable Entry<String, String> rejectingPolicy(String limit) {
        if (limit.endsWith(".queued-bytes")) {
            return Map.entry(limit.replaceFirst("queued-bytes$", "overflow"), "reject");
        }
        return limit.matches(".*\\.queue[.-](messages|bytes)")
                ? Map.entry(MqttKeys.QUEUE_OVERFLOW.name(), "refuse")
                : null;
    }

    /** Compares two results of {@link #deletingLimits}, and returns the former values of those that delete more now. */
    public static Map<String, String> lowered(Map<String, Long> before, Map<String, Long> after) {
        Map<String, String> former = new TreeMap<>();
        after.forEach((key, limit) -> {
            long old = before.getOrDefault(key, Long.MAX_VALUE);
            if (limit >= 0 && old < 0) {
                Map.Entry<String, String> policy = Objects.requireNonNull(rejectingPolicy(key));
                former.put(policy.getKey(), policy.getValue());
            } else if (limit >= 0 && limit < old) {
                former.put(key, Long.toString(before.getOrDefault(key, unlimited(key))));
            }
        });
        return former;
    }

    private static long unlimited(String key) {
        return key.equals(EXPIRY) ? SessionSettings.NEVER_EXPIRES_SECONDS : 0;
    }
}
