package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The configuration keys for the data directory and durability. */
public final class StorageKeys {
    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<String> DIRECTORY = KEYS.define("storage.directory")
            .describe("data directory of this node")
            .knownAs("node.data_dir", "", "persistence_location")
            .path("./data");

    public static final Key<String> DURABILITY = KEYS.define("storage.durability")
            .describe("which failures acknowledged messages survive; memory: any failure that leaves one"
                    + " replica running; os: also a crash of all processes; fsync: also a power loss on all"
                    + " machines; see docs/concepts/guarantees.md")
            .knownAs("durable_sessions.enable", "persistence/mode", "persistence")
            .choice("fsync", List.of("memory", "os", "fsync"));

    public static final Key<Duration> SYNC_INTERVAL = KEYS.define("storage.sync-interval")
            .describe("how long written data may wait for fsync with storage.durability=os, which is what a power loss"
                    + " on all machines can lose; a longer interval writes less to flash storage")
            .tuning()
            .duration(Unit.MILLISECONDS, 100, 1, 600_000);

    public static final Key<Boolean> SPILL = KEYS.define("storage.spill")
            .describe("whether long queues move from memory to disk; false: they are limited by mqtt.memory-limit;"
                    + " ignored with storage.durability=memory")
            .bool(true);

    public static final Key<Long> MAX_SIZE = KEYS.define("storage.max-size")
            .describe("maximum size of the queued messages on this node's disk, including backup replicas; their"
                    + " files can take 1.5 times as much; 0: half of the volume, or 60 % of the space that"
                    + " other data leaves if that is less; smaller if snapshots take over an eighth of the volume")
            .reloadable()
            .size(0, 0, 1L << 50);

    public static final Key<Integer> COPY_RATE = KEYS.define("storage.copy-rate")
            .describe("rate limit for copying queued messages to this node after a partition has moved")
            .tuning()
            .integer(Unit.BYTES_PER_SECOND, 64 << 20, 64 << 10, 2_000_000_000);

    public static final Key<Duration> COPY_DELAY = KEYS.define("storage.copy-delay")
            .describe("grace period for a node that was stopped with SIGTERM, before other nodes copy its queued"
                    + " messages; these have one running replica fewer meanwhile; 0: copy immediately")
            .tuning()
            .duration(Unit.SECONDS, 300, 0, 86_400);

    public static final Key<Long> RESERVE = KEYS.define("storage.reserve")
            .describe("minimum free disk space; below it, QoS 1 and 2 messages are rejected; a file of at least half"
                    + " this size reserves space for the writes that are still required then")
            .tuning()
            .size(64L << 20, 0, 1L << 40);

    public static final Key<Duration> SCRUB_INTERVAL = KEYS.define("storage.scrub-interval")
            .describe("time between background scrubs, which verify the log, snapshots and queue files at up to 8 MiB/s"
                    + " and repair damage; 0: no scrub")
            .tuning()
            .duration(Unit.SECONDS, 7 * 86_400, 0, 366 * 86_400);

    public static final Key<Duration> BACKUP_MAX_AGE = KEYS.define("storage.backup-max-age")
            .describe("age of the last online backup above which `covey status` warns and CoveyBackupOverdue fires;"
                    + " 0: no backups are expected")
            .reloadableFromFile()
            .duration(Unit.SECONDS, 0, 0, 366 * 86_400);

    public static final Key<String> RECOVERY = KEYS.define("storage.recovery")
            .describe("strict: do not start with corrupt files unless an intact replica exists; salvage: start"
                    + " with the data that precedes the corruption, and drop queued messages that no node can read")
            .choice("strict", List.of("strict", "salvage"));

    private StorageKeys() {}

    /** Returns whether the configuration lets queues move to disk. */
    public static boolean spills(Configuration configuration) {
        return configuration.get(SPILL) && !configuration.get(DURABILITY).equals("memory");
    }
}
