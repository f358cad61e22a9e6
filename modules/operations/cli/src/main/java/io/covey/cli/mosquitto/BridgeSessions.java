package io.covey.cli.mosquitto;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Recognizes the sessions of Mosquitto's own bridges, which a mosquitto.db does not mark, by its configuration. */
final class BridgeSessions {
    private static final Path PACKAGE_DATA = Path.of("/var/lib/mosquitto");
    private static final Path PACKAGE_CONFIGURATION = Path.of("/etc/mosquitto/mosquitto.conf");
    private static final String PREFIX = "local.";

    private BridgeSessions() {}

    /** Returns the mosquitto.conf beside a mosquitto.db, or where the official image or the Linux packages have it. */
    static Optional<Path> findConfiguration(Path database) {
        Path file = database.toAbsolutePath().normalize();
        return Stream.concat(
                        Stream.of(
                                file.resolveSibling("mosquitto.conf"), file.resolveSibling("../config/mosquitto.conf")),
                        file.startsWith(PACKAGE_DATA) ? Stream.of(PACKAGE_CONFIGURATION) : Stream.empty())
                .map(Path::normalize)
                .filter(Files::isRegularFile)
                .findFirst();
    }

    /** Reads a mosquitto.conf, and returns a test for the local client ids of its bridges. */
    static Predicate<String> of(Path configuration, List<String> volumes) {
        ImportResult unused = new ImportResult(List.of());
        MosquittoFile file = new MosquittoFile(unused, new DockerSetup(configuration, volumes, unused));
        file.read(configuration, MosquittoFile.lines(configuration));
        return file.bridges.stream().map(BridgeSessions::localId).reduce(_ -> false, Predicate::or);
    }

    private static Predicate<String> localId(MosquittoSection bridge) {
        Optional<String> given = bridge.take("local_clientid")
                .map(MosquittoOption::text)
                .or(() -> bridge.take("remote_clientid", "clientid").map(option -> PREFIX + option.text()));
        if (given.isPresent()) {
            return given.get()::equals;
        }
        // The default has the name of Mosquitto's host in between.
        String suffix = "." + bridge.take("connection").orElseThrow().word();
        return clientId -> clientId.startsWith(PREFIX) && clientId.endsWith(suffix);
    }
}
