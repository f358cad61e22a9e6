package io.covey.auth.grant;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The roles of the management port. The lower-case names are part of the REST API and of token files. */
public enum ManagementRole {
    /** Only publishes, to the Topic Filters of its {@link Grant}. */
    PUBLISH,
    /** Reads everything except payloads. */
    MONITOR,

    /** Reads like {@link #MONITOR}, and also disconnects and bans clients. It deletes no data. */
    SUPPORT,
    /** Reads everything except secrets and backups. */
    READ,
    /** Does everything. */
    OPERATE;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the role with this label, ignoring case. */
    public static Optional<ManagementRole> named(String label) {
        return Arrays.stream(values())
                .filter(role -> role.name().equalsIgnoreCase(label))
                .findFirst();
    }
}
