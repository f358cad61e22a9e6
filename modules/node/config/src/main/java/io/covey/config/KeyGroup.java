package io.covey.config;

import io.covey.config.Setting.EquivalentNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Collects the keys that one class declares, in declaration order. Modified only while that class is initialized. */
final class KeyGroup {
    private static final int PORT_MAX = 65_535;

    private final List<Setting> settings = new ArrayList<>();

    /** Starts the declaration of a key. In the name, {@code *} stands for the name of a listener or bridge. */
    Builder define(String name) {
        return new Builder(name);
    }

    List<Setting> settings() {
        return List.copyOf(settings);
    }

    /** Declares one key. The last call in a chain sets the type and default, registers the key and returns it. */
    final class Builder {
        private final String name;
        private String description = "";
        private EquivalentNames peers = EquivalentNames.NONE;
        private String remedy = "";
        private boolean tuning;
        private Setting.Reloading reloading = Setting.Reloading.NONE;
        private List<String> allowed = List.of();
        private Setting.Range range = Setting.Range.NONE;

        private Builder(String name) {
            this.name = name;
        }

        /** Sets the one-line description for the reference and the REST API. */
        Builder describe(String text) {
            description = text;
            return this;
        }

        /** Sets the names of the equivalent settings in other brokers. An empty string means that there is none. */
        Builder knownAs(String emqx, String hivemq, String mosquitto) {
            peers = new EquivalentNames(emqx, hivemq, mosquitto, peers.verneMq());
            return this;
        }

        /** Sets what the error for an invalid value adds to the allowed values. */
        Builder remedy(String text) {
            remedy = text;
            return this;
        }

        /** Sets the name of the equivalent setting in VerneMQ. */
        Builder inVerneMq(String verneMq) {
            peers = new EquivalentNames(peers.emqx(), peers.hivemq(), peers.mosquitto(), verneMq);
            return this;
        }

        /** Lists the key among the tuning keys of the reference, which most installations never change. */
        Builder tuning() {
            tuning = true;
            return this;
        }

        /** Marks the key as one that a running node applies without a restart, also as a runtime override. */
        Builder reloadable() {
            reloading = Setting.Reloading.FILE_OR_OVERRIDE;
            return this;
        }

        /**
         * Marks the key as one that only a reload of the file applies. An override could redirect credentials, concern
         * one machine only, or be rejected by the previous release after a rollback.
         */
        Builder reloadableFromFile() {
            reloading = Setting.Reloading.FILE;
            return this;
        }

        Key<String> text(String defaultValue) {
            return register(Setting.Type.TEXT, defaultValue, Configuration::text);
        }

        Key<String> host(String defaultValue) {
            return register(Setting.Type.HOST, defaultValue, Configuration::text);
        }

        /** Declares a path. The value is the empty string if no path is set. */
        Key<String> path(String defaultValue) {
            return register(Setting.Type.PATH, defaultValue, Configuration::text);
        }

        /** Declares a value that is masked in all output and can be read from a separate file. */
        Key<Secret> secret() {
            return register(Setting.Type.SECRET, "", Configuration::secret);
        }

        /** Declares a comma-separated list. */
        Key<List<String>> list(String defaultValue) {
            return register(Setting.Type.LIST, defaultValue, Configuration::list);
        }

        /**
         * Declares a list whose items may contain commas.
         *
         * @param fields the field names, in order, if an item may also be written as a YAML mapping
         */
        Key<List<String>> lines(String... fields) {
            allowed = List.of(fields);
            return register(Setting.Type.LINES, "", Configuration::lines);
        }

        Key<Boolean> bool(boolean defaultValue) {
            return register(Setting.Type.SWITCH, Boolean.toString(defaultValue), Configuration::isOn);
        }

        Key<String> choice(String defaultValue, List<String> values) {
            allowed = values;
            return register(Setting.Type.CHOICE, defaultValue, Configuration::text);
        }

        Key<Integer> port(int defaultValue) {
            return integer(defaultValue, 0, PORT_MAX);
        }

        /** Declares a port that has no default. */
        Key<Integer> requiredPort() {
            range = new Setting.Range(0, PORT_MAX, Unit.NONE);
            return register(Setting.Type.NUMBER, null, Configuration::integer);
        }

        Key<Integer> integer(int defaultValue, int min, int max) {
            return integer(Unit.NONE, defaultValue, min, max);
        }

        /** Declares a rate, a length, or a size that fits into an int. */
        Key<Integer> integer(Unit unit, int defaultValue, int min, int max) {
            range = new Setting.Range(min, max, unit);
            return register(Setting.Type.NUMBER, Integer.toString(defaultValue), Configuration::integer);
        }

        /** Declares a size in bytes. */
        Key<Long> size(long defaultValue, long min, long max) {
            range = new Setting.Range(min, max, Unit.BYTES);
            return register(Setting.Type.NUMBER, Long.toString(defaultValue), Configuration::number);
        }

        /** Declares a duration. The default, the bounds and values without a suffix are in the given unit. */
        Key<Duration> duration(Unit unit, long defaultValue, long min, long max) {
            range = new Setting.Range(min, max, unit);
            return register(
                    Setting.Type.NUMBER,
                    Long.toString(defaultValue),
                    (configuration, key) -> unit.toDuration(configuration.number(key)));
        }

        private <T> Key<T> register(
                Setting.Type type, @Nullable String defaultValue, BiFunction<Configuration, String, T> reader) {
            settings.add(new Setting(
                    name, type, defaultValue, allowed, range, description, peers, tuning, reloading, remedy));
            return new Key<>(name, reader);
        }
    }
}
