package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The configuration keys for the node itself and its log. */
public final class NodeKeys {
    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<String> NAME = KEYS.define("node.name")
            .describe("name of this node in logs and metrics; empty: cluster.host:cluster.port")
            .knownAs("node.name", "", "")
            .inVerneMq("nodename")
            .text("");

    public static final Key<Integer> EVENT_LOOPS = KEYS.define("node.event-loops")
            .describe("number of event loops that serve clients; 0: half the CPU cores, and in a cluster"
                    + " at most four or a quarter of them, whichever is more")
            .tuning()
            .integer(0, 0, 64);

    public static final Key<String> CONFIG_SOURCE = KEYS.define("node.config-source")
            .describe("file with updates of the configuration file; a version that passes `covey check` is copied over"
                    + " that file and reloaded within 30 s; empty: none")
            .path("");

    public static final Key<Boolean> DRILL = KEYS.define("node.drill")
            .describe("run a restored copy that cannot affect the original: sinks are paused, and sources, bridges and"
                    + " online backups are disabled; must be equal on all nodes")
            .bool(false);

    public static final Key<Duration> STOP_TIMEOUT = KEYS.define("node.stop-timeout")
            .describe("grace period between SIGTERM and SIGKILL, within which a node disconnects its clients and hands"
                    + " over its partitions; under systemd, the node extends the unit's timeout, and the default is"
                    + " 15 minutes")
            .duration(Unit.SECONDS, 30, 30, 86_400);

    public static final Key<String> LOG_LEVEL = KEYS.define("log.level")
            .describe("minimum severity of log messages")
            .knownAs("log.console.level", "", "log_type")
            .inVerneMq("log.console.level")
            .reloadable()
            .choice("info", List.of("off", "error", "warn", "info", "debug", "trace", "all"));

    public static final Key<String> LOG_FORMAT = KEYS.define("log.format")
            .describe("format of the log; json: one JSON object per line")
            .knownAs("log.console.formatter", "", "")
            .reloadableFromFile()
            .choice("text", List.of("text", "json"));

    public static final Key<String> LOG_FILE = KEYS.define("log.file")
            .describe("file that the log is written to; reopened on SIGHUP; empty: standard error")
            .knownAs("log.file.path", "", "log_dest")
            .reloadableFromFile()
            .path("");

    public static final Key<Long> LOG_FILE_SIZE = KEYS.define("log.file-size")
            .describe("size at which the log file is rotated")
            .knownAs("log.file.rotation_size", "", "")
            .reloadableFromFile()
            .size(50L << 20, 1024, 1L << 40);

    public static final Key<Integer> LOG_ROTATED_FILES = KEYS.define("log.rotated-files")
            .describe("number of rotated log files that are kept")
            .knownAs("log.file.rotation_count", "", "")
            .reloadableFromFile()
            .integer(10, 1, 20);

    public static final Key<Boolean> LOG_CONNECTIONS = KEYS.define("log.connections")
            .describe("log a line for each client that connects or disconnects")
            .knownAs("", "", "connection_messages")
            .reloadableFromFile()
            .bool(false);

    public static final Key<Boolean> LOG_HIDE_USER_NAMES = KEYS.define("log.hide-user-names")
            .describe("redact all MQTT user names in the log, the management API and the dashboard, for"
                    + " clients that send an opaque token as user name; a JWT is always redacted")
            .reloadableFromFile()
            .bool(false);

    private NodeKeys() {}
}
