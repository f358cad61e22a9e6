package io.covey.management.admin;

import io.covey.admin.Overrides;
import io.covey.config.Configuration;
import io.covey.reload.ReloadScope;
import java.util.List;
import java.util.Map;

/**
 * The configuration of a running node. All methods may block, and throw a
 * {@link io.covey.config.ConfigurationException} for an invalid value.
 */
public interface RunningSettings {
    /** Returns the configuration that the node runs with. A key that needs a restart has its value from the start. */
    Configuration effective();

    /** Returns the configuration that these overrides would give, without applying it. */
    Configuration preview(Map<String, String> values);

    /**
     * Returns what the node would run after an edit of the stored overrides, without applying it.
     *
     * @param reloads whether the node also reads its configuration file again
     */
    ReloadScope preview(Overrides.Edit edit, boolean reloads);

    /** Overrides keys until the next restart. If any change is invalid, none is applied. */
    void change(Map<String, String> values);

    /**
     * Reads the configuration and its files again. Returns the changed keys that take effect only after a restart.
     *
     * @param confirmed the fingerprint of a retention that an operator has confirmed. Any other is rejected if it deletes
     *     stored messages
     */
    List<String> reload(String confirmed);

    /** Returns the keys whose configured value a runtime override replaces with another. Does not block. */
    default List<String> hiddenKeys() {
        return List.of();
    }

    /** Returns the keys that the last reload has left for a restart. Does not block. */
    default List<String> restartRequired() {
        return List.of();
    }
}
