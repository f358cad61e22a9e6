package io.covey.pluginhost;

import io.covey.config.OptionSection;
import io.covey.plugin.Options;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** An {@code options} section as a plugin sees it. */
record PluginOptions(OptionSection section) implements Options {
    @Override
    public Set<String> keys() {
        return section.keys();
    }

    @Override
    public String string(String key) {
        return section.string(key);
    }

    @Override
    public String string(String key, String defaultValue) {
        return section.string(key, defaultValue);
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
        return section.list(key);
    }

    @Override
    public String secret(String key) {
        return section.secret(key);
    }

    @Override
    public RuntimeException invalid(String key, String expected) {
        return section.invalid(key, expected);
    }
}
