package io.covey.server.reload;

import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.cluster.ClusterSettings;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.reload.FileChecksum;
import io.covey.reload.PreparedChange;
import io.covey.server.backend.Backend;
import io.covey.server.settings.ClusterReader;
import io.covey.server.settings.ServerSettings;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Applies a raised format version, a rotated cluster secret and a renewed event bus certificate. Thread-safe. */
public final class ActiveCluster {
    private final ServerSettings started;
    private final Backend backend;
    private final VerifiedPasswordCache passwords;
    private final Function<ClusterSettings, List<byte[]>> passwordKeys;
    private volatile @Nullable ClusterSettings settings;
    private volatile List<String> inputs;

    /** @param passwordKeys derives the keys of the password cache from the cluster secret */
    public ActiveCluster(
            ServerSettings started,
            Backend backend,
            VerifiedPasswordCache passwords,
            Function<ClusterSettings, List<byte[]>> passwordKeys) {
        this.started = started;
        this.backend = backend;
        this.passwords = passwords;
        this.passwordKeys = passwordKeys;
        this.settings = started.cluster();
        this.inputs = inputsOf(started.configuration());
    }

    private static List<String> inputsOf(Configuration configuration) {
        return List.of(
                configuration.text(ClusterKeys.FORMAT_VERSION),
                configuration.text(ClusterKeys.SECRET),
                configuration.text(ClusterKeys.FORMER_SECRET),
                FileChecksum.of(configuration.get(ClusterKeys.EVENT_BUS_CERTIFICATE_FILE)),
                FileChecksum.of(configuration.get(ClusterKeys.EVENT_BUS_KEY_FILE)),
                FileChecksum.of(configuration.get(ClusterKeys.EVENT_BUS_CA_FILE)));
    }

    /** Returns the active cluster settings, or null for a standalone node. */
    public @Nullable ClusterSettings settings() {
        return settings;
    }

    /** Throws a {@link ConfigurationException} for a format version below the data's, with which no start succeeds. */
    public void checkFormat(Configuration wanted) {
        int version = backend.format().version();
        if (ClusterReader.formatLimit(wanted) < version) {
            throw wanted.notAllowed(
                    ClusterKeys.FORMAT_VERSION,
                    wanted.get(ClusterKeys.FORMAT_VERSION),
                    "auto or " + version + ", because the data has that version, which cannot be lowered");
        }
    }

    /** Validates the settings, or throws a {@link ConfigurationException}. Blocks on disk I/O. */
    public PreparedChange prepare(Configuration now) {
        List<String> read = inputsOf(now);
        if (read.equals(inputs)) {
            return PreparedChange.NONE;
        }
        ClusterSettings next = started.clusterOf(now);
        return () -> {
            backend.reconfigure(ClusterReader.formatLimit(now), next);
            if (next != null && passwords.areShared()) {
                passwords.useKeys(passwordKeys.apply(next));
            }
            settings = next;
            inputs = read;
        };
    }
}
