package io.covey.cli.mosquitto;

import io.covey.auth.password.AtomicTextFile;
import io.covey.cli.mosquittodb.DatabaseImport;
import io.covey.cli.terminal.Terminal;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.covey.server.ServerProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey import}. It prints a configuration only if that passes {@code covey check}. */
@Command(
        name = "import",
        description = {
            "Translates a mosquitto.conf to a covey.yaml, or loads a mosquitto.db into a running cluster.",
            "The translation fails if Covey would be more permissive.",
            "Example: covey import /var/lib/mosquitto/mosquitto.db --dry-run"
        })
public final class ImportCommand implements Callable<Integer> {
    private static final String HEADER = "# Imported from Mosquitto by `covey import`.\n";

    @CommandLine.Spec
    CommandLine.Model.@Nullable CommandSpec spec;

    @Parameters(
            paramLabel = "FILE",
            description = "a mosquitto.conf, a mosquitto.db, or the JSON file of the dynamic security plugin")
    Path file = Path.of("");

    @Option(
            names = "--output-directory",
            paramLabel = "DIRECTORY",
            description = "where to write the password file and the ACL file that replace dynamic security")
    @Nullable
    Path outputDirectory;

    @Option(
            names = "--ignore",
            paramLabel = "OPTION",
            description = "leave out this option of mosquitto.conf, even if Covey is then more permissive")
    List<String> ignored = new ArrayList<>();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "write the configuration to this file, and only if the import succeeds")
    @Nullable
    Path output;

    @Option(
            names = {"-v", "--volume"},
            paramLabel = "HOST:CONTAINER",
            description =
                    "a mount of Mosquitto's container, as for docker run (default: those of a nearby Compose file)")
    List<String> volumes = new ArrayList<>();

    @Option(
            names = "--mosquitto-config",
            paramLabel = "FILE",
            description = "for a mosquitto.db: the mosquitto.conf that names its bridges (default: a nearby one)")
    @Nullable
    Path mosquittoConfig;

    @CommandLine.Mixin
    DatabaseImport database = new DatabaseImport();

    @Override
    public Integer call() throws InterruptedException {
        if (DatabaseImport.isDatabase(file)) {
            if (output != null || outputDirectory != null || !ignored.isEmpty()) {
                throw new ConfigurationException(
                        "--output, --output-directory and --ignore do not apply to a mosquitto.db");
            }
            return database.run(file, bridges());
        }
        if (database.hasOptions() || mosquittoConfig != null) {
            throw new ConfigurationException(file + " is not a mosquitto.db, which the given options need");
        }
        try {
            translate();
            return 0;
        } catch (ConfigurationException failure) {
            if (String.valueOf(failure.getMessage()).contains("no such file") && Files.exists(file)) {
                throw new ConfigurationException(
                        failure.getMessage() + "; for a path in a container, add --volume HOST:CONTAINER");
            }
            throw failure;
        }
    }

    private Predicate<String> bridges() {
        Optional<Path> configuration =
                Optional.ofNullable(mosquittoConfig).or(() -> BridgeSessions.findConfiguration(file));
        if (configuration.isEmpty()) {
            Terminal.err(spec)
                    .println("covey: warning: found no mosquitto.conf, so a bridge with local_clientid is imported as"
                            + " a session that nobody reads; name the file with --mosquitto-config");
            return _ -> false;
        }
        try {
            return BridgeSessions.of(configuration.get(), volumes);
        } catch (ConfigurationException unreadable) {
            throw new ConfigurationException("nothing was imported, because Mosquitto's bridges are unknown: "
                    + unreadable.getMessage() + "; add --volume HOST:CONTAINER for a path in a container, or name"
                    + " another file with --mosquitto-config, such as /dev/null if there are no bridges");
        }
    }

    private void translate() {
        CommandLine command = Terminal.commandLine(spec);
        PrintWriter err = Terminal.err(spec);
        ImportResult result = new ImportResult(ignored);
        new BrokerImport(result, new DockerSetup(file, volumes, result), outputDirectory).translate(file);
        result.warnings.forEach(warning -> err.println("covey: warning: " + warning));
        result.errors.forEach(error -> err.println("covey: error: " + error));
        if (!result.errors.isEmpty()) {
            throw new ConfigurationException(
                    "nothing was imported; resolve the errors above, or leave an option out" + " with --ignore OPTION");
        }
        writeAndCheck(result, err);
        if (output != null) {
            return;
        }
        Terminal.printFile(spec, HEADER + result.yaml());
        if (command.getOut().checkError() || System.out.checkError()) {
            throw new ConfigurationException("cannot write the configuration to standard output");
        }
    }

    private void writeAndCheck(ImportResult result, PrintWriter err) {
        List<Path> created = new ArrayList<>();
        try {
            for (Map.Entry<Path, String> generated : result.files.entrySet()) {
                write(generated.getKey(), generated.getValue(), created);
            }
            Configuration configuration = result.configuration("the import of " + file);
            ServerProcess.check(configuration, false);
            configuration.warnings().forEach(warning -> err.println("covey: warning: " + warning));
            BehaviourDifferences.of(configuration)
                    .forEach(difference -> err.println("covey: difference: " + difference));
            err.println("covey: docs/guides/migrate/from-mosquitto.md lists the differences that have no setting");
            if (output != null) {
                writeOutput(output, HEADER + result.yaml());
                created.add(output);
            }
        } catch (ConfigurationException invalid) {
            for (Path path : created) {
                if (!path.toFile().delete()) {
                    err.println("covey: warning: cannot delete " + path);
                }
            }
            throw new ConfigurationException("nothing was imported: " + invalid.getMessage());
        }
        created.forEach(
                path -> err.println("covey: wrote " + path + "; the user that runs Covey must be able to read it"));
    }

    /** Creates a file that only its owner can read. An existing file is never changed. */
    private static void write(Path path, String content, List<Path> created) {
        try {
            if (Files.exists(path)) {
                if (!Files.readString(path).equals(content)) {
                    throw new ConfigurationException(
                            path + " exists with other content; remove it, or choose another --output-directory");
                }
                return;
            }
            Files.createDirectories(path.resolveSibling(".").normalize());
            if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            created.add(path);
            Files.writeString(path, content);
        } catch (IOException e) {
            throw new ConfigurationException("cannot write " + path + ": " + TextFile.reason(e));
        }
    }

    private void writeOutput(Path path, String text) {
        try {
            if (Files.exists(path) && Files.isSameFile(path, file)) {
                throw new ConfigurationException(
                        "--output names the imported file; choose another, such as covey.yaml");
            }
            AtomicTextFile.write(path, text.lines().toList());
        } catch (IOException e) {
            throw new ConfigurationException("cannot write " + path + ": " + TextFile.reason(e));
        }
    }
}
