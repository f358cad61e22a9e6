package io.covey.config;

import java.time.Duration;

/** The keys of a plugin. Bind them with {@link Key#named}. {@link OptionSection} reads the plugin's own keys. */
public final class PluginKeys {
    /** The section that contains the plugins by name. */
    public static final String SECTION = "plugins";

    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<String> DIRECTORY = KEYS.define("plugins.*.directory")
            .describe("directory with the jars of the plugin and its libraries; the plugin's own keys go into the"
                    + " section options beside this key")
            .path("");

    public static final Key<Duration> START_TIMEOUT = KEYS.define("plugins.*.start-timeout")
            .describe("time limit for configuring the plugin or one of its sinks, and for starting it")
            .tuning()
            .duration(Unit.MILLISECONDS, 30_000, 100, 600_000);

    public static final Key<Duration> AUTH_TIMEOUT = KEYS.define("plugins.*.auth-timeout")
            .describe("time limit for one call of the plugin's authenticator, and for the wait for a thread")
            .tuning()
            .duration(Unit.MILLISECONDS, 5_000, 10, 9_000);

    public static final Key<Integer> AUTH_THREADS = KEYS.define("plugins.*.auth-threads")
            .describe("maximum number of concurrent calls of the plugin's authenticator")
            .tuning()
            .integer(16, 1, 1_024);

    public static final Key<Integer> AUTH_WAITING = KEYS.define("plugins.*.auth-waiting")
            .describe("maximum number of clients that wait for the plugin's authenticator; more get Server busy")
            .tuning()
            .integer(10_000, 1, 1_000_000);

    public static final Key<Duration> SLOW_FUNCTION = KEYS.define("plugins.*.slow-function")
            .describe("a call of one of the plugin's SQL functions that takes longer is logged and counted")
            .tuning()
            .duration(Unit.MICROSECONDS, 10_000, 1, 1_000_000);

    private PluginKeys() {}
}
