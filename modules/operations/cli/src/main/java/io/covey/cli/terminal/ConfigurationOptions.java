package io.covey.cli.terminal;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationFile;
import io.covey.config.ConfigurationLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select and override the configuration. */
public final class ConfigurationOptions {
    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "the YAML configuration file (default: the first covey.yaml in the working directory,"
                    + " the installation directory or /etc/covey)")
    public @Nullable Path file;

    @Option(
            names = "--set",
            paramLabel = "key=value",
            description = "set a configuration key; overrides the file and the environment")
    public List<String> assignments = new ArrayList<>();

    public Configuration load() {
        return load(source().path(), Map.of());
    }

    /** @param changes runtime overrides, which take precedence over all other sources */
    public Configuration load(@Nullable Path path, Map<String, String> changes) {
        return ConfigurationLoader.load(path, System.getenv(), assignments, changes);
    }

    /** Returns the file given by {@code --config}, or else the first one found in a default location. */
    public ConfigurationFile source() {
        if (file != null && file.toString().isEmpty()) { // probably an unset shell variable
            throw new ConfigurationException("--config: '' is not allowed; expected the path of a file");
        }
        return file == null ? ConfigurationFile.find(System.getProperty("covey.home")) : ConfigurationFile.named(file);
    }

    /** Returns whether {@code --config} or {@code --set} was given. */
    public boolean isExplicit() {
        return file != null || !assignments.isEmpty();
    }
}
