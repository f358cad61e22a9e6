package io.covey.cli.mosquitto;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses a mosquitto.conf and the files of its {@code include_dir} options into sections. */
final class MosquittoFile {
    static final int BYTES_MAX = 64 << 20;

    /** Options that belong to the current listener if {@code per_listener_settings} is true. */
    private static final Set<String> SECURITY = names("acl_file allow_anonymous allow_zero_length_clientid"
            + " auth_plugin auth_plugin_deny_special_chars auto_id_prefix password_file plugin psk_file");

    private static final Set<String> LISTENER = names("bind_interface cafile capath certfile ciphers ciphers_tls1.3"
            + " crlfile dhparamfile http_dir keyfile listener_allow_anonymous max_connections max_qos maximum_qos"
            + " max_topic_alias max_topic_alias_broker mount_point protocol psk_hint require_certificate socket_domain"
            + " tls_engine tls_engine_kpass_sha1 tls_keyform tls_version use_identity_as_username"
            + " use_subject_as_username use_username_as_clientid websockets_origin plugin_use listener_auto_id_prefix");

    /** The options of a bridge, besides those that start with {@code bridge_}. */
    private static final Set<String> BRIDGE = names("address addresses cleansession clientid idle_timeout"
            + " keepalive_interval local_cleansession local_clientid local_password local_username notification_topic"
            + " notifications notifications_local_only password remote_clientid remote_password remote_username"
            + " restart_timeout round_robin start_type threshold topic try_private username");

    private static final Set<String> LOADS_PLUGIN = names("plugin auth_plugin global_plugin plugin_load");

    final MosquittoSection global = new MosquittoSection();

    /** The listener options that precede a file's first {@code listener}, with {@code port} and {@code bind_address}. */
    final MosquittoSection defaultListener = new MosquittoSection();

    final List<MosquittoSection> listeners = new ArrayList<>();
    final List<MosquittoSection> bridges = new ArrayList<>();

    final DockerSetup docker;

    /** The {@code plugin_opt_} options of each line that loads a plugin. */
    final Map<MosquittoOption, MosquittoSection> plugins = new LinkedHashMap<>();

    private final ImportResult result;
    private boolean perListener;
    private boolean hasSecurityOption;

    MosquittoFile(ImportResult result, DockerSetup docker) {
        this.docker = docker;
        this.result = result;
    }

    private static Set<String> names(String names) {
        return Set.of(names.split(" "));
    }

    /** Returns the value of {@code per_listener_settings}. */
    boolean isPerListener() {
        return perListener;
    }

    static List<String> lines(Path file) {
        try {
            return TextFile.lines(file, BYTES_MAX);
        } catch (IOException e) {
            throw new ConfigurationException("cannot read " + file + ": " + TextFile.reason(e));
        }
    }

    /** Reads the main file. */
    void read(Path file, List<String> lines) {
        read(file, lines, true);
    }

    /** Reads one file. As in Mosquitto 2.0, each file starts outside any listener or bridge. */
    private void read(Path file, List<String> lines, boolean isMain) {
        MosquittoSection listener = defaultListener;
        MosquittoSection bridge = null;
        MosquittoSection plugin = null;
        List<MosquittoOption> options = options(file, lines);
        if (isMain && options.isEmpty()) {
            result.warnings.add(
                    file + " sets no options, so the result has Mosquitto's defaults; check that it is the right file");
        }
        for (MosquittoOption option : options) {
            if (LOADS_PLUGIN.contains(option.name())) {
                plugin = new MosquittoSection();
                plugins.put(option, plugin);
            }
            if (result.skips(option)) {
                continue;
            }
            if (plugin != null && option.name().matches("(plugin|auth)_opt_.*")) {
                plugin.add(option);
                continue;
            }
            switch (option.name()) {
                case "include_dir" -> include(option, isMain);
                case "per_listener_settings" -> readPerListener(option);
                case "listener" -> listener = begin(option, listeners);
                case "connection" -> bridge = begin(option, bridges);
                case "port", "bind_address" -> defaultListener.add(option);
                default -> sectionOf(option, listener, bridge).add(option);
            }
        }
    }

    private List<MosquittoOption> options(Path file, List<String> lines) {
        List<MosquittoOption> options = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = TextFile.strip(lines.get(i));
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] parts = line.split("\\s+", 2);
            if (!parts[0].matches("[a-z][\\w.-]*")) { // not quoted: this may be a password file
                throw new ConfigurationException(file + " line " + (i + 1)
                        + ": not an option of mosquitto.conf; expected a name, a space and a value");
            }
            options.add(new MosquittoOption(parts[0], parts.length > 1 ? parts[1] : "", file, i + 1, docker));
        }
        return options;
    }

    private static MosquittoSection begin(MosquittoOption option, List<MosquittoSection> sections) {
        MosquittoSection section = new MosquittoSection();
        section.add(option);
        sections.add(section);
        return section;
    }

    private MosquittoSection sectionOf(
            MosquittoOption option, MosquittoSection listener, @Nullable MosquittoSection bridge) {
        String name = option.name();
        if (BRIDGE.contains(name) || name.startsWith("bridge_")) {
            if (bridge == null) {
                throw new ConfigurationException(
                        option.location() + ": belongs to no bridge; expected a 'connection' line before it");
            }
            return bridge;
        }
        if (SECURITY.contains(name) || name.startsWith("plugin_opt_") || name.startsWith("auth_opt_")) {
            hasSecurityOption = true;
            return perListener ? listener : global;
        }
        return LISTENER.contains(name) ? listener : global;
    }

    private void readPerListener(MosquittoOption option) {
        if (hasSecurityOption && option.isTrue() != perListener) {
            throw new ConfigurationException(
                    option.location() + ": must precede all authentication and ACL options, as in Mosquitto");
        }
        perListener = option.isTrue();
    }

    private void include(MosquittoOption option, boolean isMain) {
        if (!isMain) {
            result.warn(option, "ignored in an included file, as in Mosquitto");
            return;
        }
        List<Path> files;
        try (Stream<Path> entries = Files.list(option.path())) {
            files = entries.filter(entry -> entry.toString().endsWith(".conf"))
                    .sorted(Comparator.comparing(
                            Path::toString, String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder())))
                    .toList();
        } catch (IOException e) {
            throw new ConfigurationException(
                    option.location() + ": cannot read " + option.path() + ": " + TextFile.reason(e));
        }
        files.forEach(file -> read(file, lines(file), false));
    }
}
