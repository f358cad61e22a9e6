package io.covey.cli.mosquitto;

import io.covey.config.ConfigurationLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates a mosquitto.conf: the broker-wide options here, and listeners and bridges through their own classes. */
final class BrokerImport {
    private static final Pattern DURATION = Pattern.compile("(?<count>\\d{1,10})(?<unit>[shdwmy])");
    private static final long DAY_SECONDS = 86_400;

    /** The directories of Mosquitto's packages, which belong to its user and are deleted with the package. */
    private static final List<Path> PACKAGE_DIRECTORIES =
            List.of(Path.of("/var/lib/mosquitto"), Path.of("/var/log/mosquitto"));

    private final ImportResult result;
    private final MosquittoFile source;
    private final MosquittoSection global;
    private final SecurityImport security;

    /** @param outputDirectory the directory for generated files, or null if the operator has named none */
    BrokerImport(ImportResult result, DockerSetup docker, @Nullable Path outputDirectory) {
        this.result = result;
        source = new MosquittoFile(result, docker);
        global = source.global;
        security = new SecurityImport(source, result, outputDirectory);
    }

    void translate(Path file) {
        List<String> lines = MosquittoFile.lines(file);
        if (String.join("", lines).stripLeading().startsWith("{")) {
            security.translateDynamicSecurity(file);
        } else {
            source.read(file, lines);
            new ListenerImport(source, security, result).translate();
            limits();
            packetSize();
            persistence();
            log();
            new BridgeImport(result).translate(source.bridges);
            UntranslatedOptions.report(global, result);
        }
        result.set("mqtt.copy-per-subscription-clients", "*");
    }

    private static long minimum(String key) {
        return ConfigurationLoader.rangeOf(key).get(0);
    }

    private static long maximum(String key) {
        return ConfigurationLoader.rangeOf(key).get(1);
    }

    /** Sets a limit. Mosquitto's 0 and -1 mean no limit, which becomes the key's maximum. */
    private void limit(MosquittoOption option, String key) {
        result.set(key, option.number() <= 0 ? maximum(key) : Math.min(option.number(), maximum(key)));
    }

    private void limits() {
        global.take("max_inflight_messages").ifPresent(option -> limit(option, "mqtt.max-inflight"));
        global.take("max_queued_messages").ifPresent(option -> queueLimit(option, "messages"));
        global.take("max_queued_bytes").ifPresent(option -> queueLimit(option, "bytes"));
        global.takeIfTrue("queue_qos0_messages").ifPresent(option -> result.set("mqtt.queue.qos0", true));
        global.take("max_keepalive")
                .filter(option -> option.number() > 0 && option.number() < maximum("mqtt.keep-alive-max"))
                .ifPresent(option -> {
                    result.set("mqtt.keep-alive-max", option.number());
                    result.warn(option, "MQTT 3 clients keep a longer Keep Alive, because they cannot be notified");
                });
        global.take("memory_limit").filter(option -> option.number() > 0).ifPresent(option -> {
            result.set("mqtt.memory-limit", option.number());
            result.warn(option, "limits sessions, queues and retained messages, not the Java heap");
        });
        global.take("sys_interval")
                .ifPresent(option -> result.set(
                        "mqtt.sys-topics.interval", Math.min(option.number(), maximum("mqtt.sys-topics.interval"))));
        global.take("persistent_client_expiration").ifPresent(this::sessionExpiry);
        global.takeIfFalse("retain_available")
                .ifPresent(
                        option -> result.reject(
                                option,
                                "Covey would accept retained messages; put 'deny publish retain true #' into access.rules, followed by 'allow #' if there is no acl_file"));
    }

    private void queueLimit(MosquittoOption option, String unit) {
        result.set("mqtt.queue." + unit, Math.max(0, Math.min(option.number(), maximum("mqtt.queue." + unit))));
        if (option.number() > 0) {
            limit(option, "mqtt.queue.transient-" + unit);
            result.set("mqtt.queue.overflow", "drop-newest");
        }
    }

    private void sessionExpiry(MosquittoOption option) {
        Matcher duration = DURATION.matcher(option.word());
        if (!duration.matches()) {
            throw option.invalid("a number followed by h, d, w, m (months) or y");
        }
        long unitSeconds = switch (duration.group("unit")) {
            case "s" -> 1;
            case "h" -> 3_600;
            case "d" -> DAY_SECONDS;
            case "w" -> 7 * DAY_SECONDS;
            case "m" -> 30 * DAY_SECONDS;
            default -> 365 * DAY_SECONDS;
        };
        long seconds = Long.parseLong(duration.group("count")) * unitSeconds;
        if (seconds > 0 && seconds < maximum("mqtt.session.expiry.max")) {
            result.set(
                    "mqtt.session.expiry.max",
                    seconds % DAY_SECONDS == 0 ? seconds / DAY_SECONDS + "d" : seconds + "s");
        }
    }

    private void packetSize() {
        String key = "mqtt.max-packet-size";
        List<MosquittoOption> limits = List.of("max_packet_size", "message_size_limit").stream()
                .flatMap(name -> global.take(name).stream())
                .toList();
        if (limits.isEmpty()) {
            result.warnings.add("Covey accepts packets of up to 1 MiB; raise " + key + " if clients send larger ones");
            return;
        }
        MosquittoOption lowest = limits.stream()
                .reduce((one, other) ->
                        one.number() <= 0 || (other.number() > 0 && other.number() < one.number()) ? other : one)
                .orElseThrow();
        limit(lowest, key);
        if (lowest.number() <= 0 || lowest.number() > maximum(key)) {
            result.warn(
                    lowest, "Covey accepts packets of up to " + maximum(key) + " bytes, if its heap is large enough");
        } else if (lowest.number() < minimum(key)) {
            result.reject(lowest, "Covey would accept larger packets; its lowest limit is " + minimum(key) + " bytes");
        } else if (lowest.name().equals("message_size_limit")) {
            result.warn(lowest, "the limit includes the topic and headers, and a larger packet closes the connection");
        }
    }

    private void persistence() {
        // Never storage.durability=memory: a deleted user would return at the next start.
        global.take("persistence", "retained_persistence")
                .filter(MosquittoOption::isTrue)
                .ifPresentOrElse(
                        option -> result.warn(
                                option, "the sessions and retained messages in mosquitto.db are not imported"),
                        () -> result.warnings.add(
                                "even without 'persistence true', Covey keeps users, bans, sessions and retained messages"
                                        + " in storage.directory"));
        global.take("persistence_location").ifPresent(option -> {
            if (isUsable(option.path())) {
                result.set("storage.directory", option.path().resolve("covey"));
            } else {
                result.warn(option, "Covey cannot share this directory, and uses its default storage.directory");
            }
        });
    }

    private static boolean isUsable(Path directory) {
        return Files.isDirectory(directory)
                && Files.isWritable(directory)
                && PACKAGE_DIRECTORIES.stream().noneMatch(directory::startsWith);
    }

    private void log() {
        List<String> types =
                global.takeAll("log_type").stream().map(MosquittoOption::word).toList();
        String level = logLevel(types);
        for (MosquittoOption destination : global.takeAll("log_dest")) {
            switch (destination.word()) {
                case "stderr" -> {}
                case "none" -> level = "off";
                case "file" -> logFile(destination);
                default -> result.warn(destination, "Covey logs to standard error or to a file only");
            }
        }
        if (!level.equals("info")) {
            result.set("log.level", level);
        }
        result.set("log.connections", global.takeIfFalse("connection_messages").isEmpty());
    }

    /** Maps Mosquitto's debug to info, because Covey's debug level is about its internals, not about packets. */
    private static String logLevel(List<String> types) {
        if (types.isEmpty() || !List.of("none", "error", "warning").containsAll(types)) {
            return "info";
        }
        return types.contains("warning") ? "warn" : types.contains("error") ? "error" : "off";
    }

    private void logFile(MosquittoOption option) {
        String name = option.value().substring("file".length()).strip();
        if (name.isEmpty()) {
            throw option.invalid("a path after 'file'");
        }
        Path path = option.outputPath(name);
        Path directory = path.getParent();
        if (directory != null
                && isUsable(directory)
                && (!Files.exists(path) || Files.isRegularFile(path))
                && !path.startsWith("/dev")) {
            result.set("log.file", directory.resolve("covey.log"));
        } else {
            result.warn(option, "Covey cannot share this directory, and logs to standard error; set log.file");
        }
    }
}
