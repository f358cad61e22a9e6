package io.covey.cli.mosquitto;

import io.covey.config.ConfigurationException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Translates the paths and ports of a Mosquitto container to those of its host. Mounts come from {@code --volume}, from
 * a Compose file that mounts the configuration, or from the usual layout of the official image.
 */
final class DockerSetup {
    private static final Path IMAGE_ROOT = Path.of("/mosquitto");
    private static final Path IMAGE_CONFIG = IMAGE_ROOT.resolve("config");
    private static final List<String> COMPOSE_FILES =
            List.of("compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml");
    private static final int COMPOSE_LEVELS_MAX = 4;
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)(?::?-([^}]*))?}|\\$(\\w+)");
    private static final Pattern PORT = Pattern.compile("(?:([\\d.]*|\\[.+]):)?(\\d{1,5}):(\\d{1,5})(?:/tcp)?");

    private final Path configuration;
    private final ImportResult result;

    /** The paths on the host, by their paths in the container. */
    private final Map<Path, Path> mounts = new HashMap<>();

    private final Map<Long, Binding> published = new HashMap<>();
    private boolean hasComposeService;
    private boolean hasOwnNetwork;

    /** An address and port on the host. */
    record Binding(String host, long port) {}

    /** @param volumes mounts of the form HOST:CONTAINER, which take precedence over those of a Compose file */
    DockerSetup(Path configuration, List<String> volumes, ImportResult result) {
        this.configuration = configuration.toAbsolutePath().normalize();
        this.result = result;
        Stream.iterate(
                        this.configuration.resolveSibling(".").normalize(),
                        directory -> directory.resolve("..").normalize())
                .limit(COMPOSE_LEVELS_MAX)
                .flatMap(directory -> COMPOSE_FILES.stream().map(directory::resolve))
                .filter(Files::isRegularFile)
                .forEach(this::readCompose);
        for (String volume : volumes) {
            String[] parts = volume.split(":", -1);
            if (parts.length < 2 || parts[0].isEmpty() || !parts[1].startsWith("/")) {
                throw new ConfigurationException("--volume: '" + volume
                        + "' is not allowed; expected HOST:CONTAINER, such as ./certs:/mosquitto/certs");
            }
            mounts.put(Path.of(parts[1]), Path.of(parts[0]).toAbsolutePath().normalize());
        }
    }

    private void readCompose(Path file) {
        try {
            Object document = new Load(LoadSettings.builder().build())
                    .loadFromString(String.join("\n", MosquittoFile.lines(file)));
            if (document instanceof Map<?, ?> top && top.get("services") instanceof Map<?, ?> services) {
                services.forEach((name, service) -> {
                    if (!hasComposeService && service instanceof Map<?, ?> fields) {
                        readService(file, String.valueOf(name), fields);
                    }
                });
            }
        } catch (YamlEngineException | ConfigurationException unreadable) { // its message may quote a secret
            result.warnings.add(
                    "cannot read " + file + " or its .env; if it runs Mosquitto, name its mounts with --volume");
        }
    }

    private void readService(Path file, String name, Map<?, ?> service) {
        Map<Path, Path> own = new HashMap<>();
        for (String volume : entries(file, service.get("volumes"), "source", "target")) {
            String[] parts = volume.replaceFirst("^~", Matcher.quoteReplacement(System.getProperty("user.home")))
                    .split(":", -1);
            if (parts.length > 1 && parts[0].matches("[./].*")) { // otherwise a named volume
                own.put(Path.of(parts[1]), file.resolveSibling(parts[0]).normalize());
            }
        }
        // Another service, such as a backup job, may mount the configuration too.
        boolean isMosquitto = (name + service.get("image")).contains("mosquitto")
                || own.keySet().stream().anyMatch(target -> target.startsWith(IMAGE_ROOT));
        if (!isMosquitto || own.values().stream().noneMatch(configuration::startsWith)) {
            return;
        }
        result.warnings.add("using the volumes and ports of the service '" + name + "' in " + file
                + "; Covey does not resolve the names of other services, such as in a bridge's address");
        mounts.putAll(own);
        hasComposeService = true;
        hasOwnNetwork = !"host".equals(service.get("network_mode"));
        for (String port : entries(file, service.get("ports"), "host_ip", "published", "target")) {
            Matcher parts = PORT.matcher(port);
            if (parts.matches()) {
                published.putIfAbsent(
                        Long.valueOf(parts.group(3)),
                        new Binding(Objects.toString(parts.group(1), ""), Long.parseLong(parts.group(2))));
            }
        }
    }

    /** Returns the volumes or ports of a service in the short syntax, given the fields of the long one. */
    private static List<String> entries(Path file, @Nullable Object list, String... fields) {
        List<String> entries = new ArrayList<>();
        for (Object entry : list instanceof List<?> given ? given : List.of()) {
            String text = entry instanceof Map<?, ?> map
                    ? Stream.of(fields)
                            .map(field -> Objects.toString(map.get(field), ""))
                            .collect(Collectors.joining(":"))
                    : String.valueOf(entry);
            entries.add(VARIABLE.matcher(text)
                    .replaceAll(found ->
                            Matcher.quoteReplacement(variable(file, Objects.toString(found.group(1), found.group(3)))
                                    .orElse(Objects.toString(found.group(2), found.group())))));
        }
        return entries;
    }

    private static Optional<String> variable(Path file, String name) {
        Path defaults = file.resolveSibling(".env");
        return Optional.ofNullable(name.equals("PWD") ? "." : System.getenv(name))
                .or(() -> (Files.isRegularFile(defaults) ? MosquittoFile.lines(defaults) : List.<String>of())
                        .stream()
                                .filter(line -> line.startsWith(name + "="))
                                .map(line -> line.substring(name.length() + 1)
                                        .replaceAll("[\"']|\\s+#.*", "")
                                        .strip())
                                .reduce((earlier, later) -> later))
                .filter(value -> !value.isEmpty());
    }

    /** Returns the host's path for a path in the container. Keeps symbolic links, which certbot changes at a renewal. */
    Optional<Path> onHost(Path given) {
        Path path = Path.of("/").resolve(given).normalize(); // the working directory of the image
        Optional<Path> found = mounts.entrySet().stream()
                .filter(mount -> path.startsWith(mount.getKey()))
                .max(Comparator.comparingInt(mount -> mount.getKey().getNameCount()))
                .map(mount -> mount.getValue().resolve(mount.getKey().relativize(path)))
                .or(() -> path.startsWith(IMAGE_ROOT) && !Files.exists(given) ? inUsualLayout(path) : Optional.empty());
        if (found.isPresent() && !hasComposeService) {
            result.warnings.add("using " + found.get() + " for the container's " + given);
            result.warnings.add("Covey opens all listeners on this host, also those whose ports Docker has not"
                    + " published; check their host and port");
        }
        return found;
    }

    private Optional<Path> inUsualLayout(Path path) {
        Path below = IMAGE_ROOT.relativize(path);
        Stream<Path> candidates = path.startsWith(IMAGE_CONFIG)
                ? Stream.of(IMAGE_CONFIG.relativize(path), below)
                : Stream.of(below, Path.of("..").resolve(below));
        return candidates
                .map(relative -> configuration.resolveSibling(relative).normalize())
                .filter(Files::exists)
                .findFirst();
    }

    /** Returns where the host must listen to be as reachable as a listener in the container. */
    Binding onHost(Binding listener) {
        if (!hasOwnNetwork || listener.host.matches("localhost|127\\..*|\\[::1]")) {
            return listener;
        }
        Binding binding = published.get(listener.port);
        if (binding == null) {
            result.warnings.add("found no fixed host port for the container's port " + listener.port
                    + ", so Covey listens on localhost only; change its host if other containers need it");
            return new Binding("localhost", listener.port);
        }
        return binding.host.isEmpty() ? new Binding("0.0.0.0", binding.port) : binding;
    }
}
