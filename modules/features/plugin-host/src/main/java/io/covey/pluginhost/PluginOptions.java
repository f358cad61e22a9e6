package io.covey.pluginhost;

import io.covey.config.OptionSection;
import io.covey.plugin.Options;
import io.covey.redaction.SecretMask;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** An {@code options} section as a plugin sees it. */
record PluginOptions(OptionSection section, SecretMask secrets) implements Options {
    @Override
    public Set<String> keys() {
        return section.keys();
    }

    @Override
    public String string(String key) {
        String value = section.string(key);
        secrets.addProperty(key, value);
        return value;
    }

    @Override
    public String string(String key, String defaultValue) {
        return section.string(key, "").isEmpty() ? defaultValue : string(key);
    }

    @Override
    public int integer(String key, int defaultValue, int min, int max) {
        return section.integer(key, defaultValue, min, max);
    }

    @Override
    public boolean bool(String key, boolean defaultValue) {
        return section.bool(key, defaultValue);
    }

    @Override
    public Duration duration(String key, Duration defaultValue) {
        return section.duration(key, defaultValue);
    }

    @Override
    public List<String> list(String key) {
        List<String> values = section.list(key);
        values.forEach(value -> secrets.addProperty(key, value));
        return values;
    }

    @Override
    public String secret(String key) {
        String secret = section.secret(key);
        secrets.add(secret);
        return secret;
    }

    @Override
    public RuntimeException invalid(String key, String expected) {
        return section.invalid(key, expected);
    }
}
