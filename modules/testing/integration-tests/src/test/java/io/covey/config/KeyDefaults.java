package io.covey.config;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Gives the release tests access to the package-private list of keys. */
public final class KeyDefaults {
    private KeyDefaults() {}

    /** Returns every configuration key with its default, which is empty if it has none. */
    public static Map<String, String> all() {
        Map<String, String> defaults = new LinkedHashMap<>();
        Settings.ALL.forEach(
                setting -> defaults.put(setting.key(), Objects.requireNonNullElse(setting.defaultValue(), "")));
        return defaults;
    }
}
