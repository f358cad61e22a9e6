package io.covey.cli.report;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.BugReportIndex;
import io.covey.api.binding.ApiJson;
import io.covey.cli.operator.OperatorCommand;
import io.covey.cli.rest.Download;
import io.covey.cli.rest.ManagementAddress;
import io.covey.cli.terminal.TimeArgument;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code covey bug-report}. */
@Command(
        name = "bug-report",
        description = {
            "Writes the versions, settings, findings, metrics, logs and threads of all nodes into one file.",
            "It has no secrets or payloads, but has client ids, user names, topics and addresses."
        })
public final class BugReportCommand implements Callable<Integer> {
    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Mixin
    ManagementAddress node = new ManagementAddress();

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "the new ZIP file, or - for standard output (default: covey-bug-report-TIME.zip)")
    @Nullable
    Path file;

    @Option(names = "--timeout", paramLabel = "TIME", description = "how long to wait for the node (default: 30s)")
    String timeout = "30s";

    @Override
    public Integer call() throws IOException {
        Path target = file == null ? Path.of("covey-bug-report-" + FILE_TIME.format(Instant.now()) + ".zip") : file;
        long seconds = Math.clamp(TimeArgument.seconds("--timeout", timeout), 1, 86_400);
        byte[] archive;
        try (Download download = node.download(ClusterApi.BUG_REPORT.path(), Duration.ofSeconds(seconds))) {
            archive = download.readAllBytes();
        }
        BugReportIndex index = indexOf(archive);
        String summary = " with the files of " + printable(String.join(", ", index.nodes()))
                + "; it has client ids, user names, topics and addresses, so review it before you publish it";
        if (target.toString().equals("-")) {
            System.out.writeBytes(archive);
            if (System.out.checkError()) {
                throw new ConfigurationException("cannot write to standard output");
            }
            System.err.println("covey: wrote a bug report" + summary);
        } else {
            write(target, archive);
            System.out.println("wrote " + target + summary);
        }
        index.silent()
                .forEach(
                        name -> System.err.println(
                                "covey: node " + printable(name)
                                        + " is down or did not respond; if it runs, repeat this command on that node, or add `jcmd PID Thread.print`"));
        index.gaps().forEach(gap -> System.err.println("covey: incomplete: " + printable(gap)));
        return index.silent().isEmpty() && index.gaps().isEmpty() ? 0 : OperatorCommand.INCOMPLETE;
    }

    private BugReportIndex indexOf(byte[] archive) {
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            ZipEntry entry = zip.getNextEntry();
            if (entry == null || !entry.getName().equals(ClusterApi.BUG_REPORT_INDEX)) {
                throw new IOException("it has no " + ClusterApi.BUG_REPORT_INDEX);
            }
            return ApiJson.read(
                    new JsonObject(new String(zip.readAllBytes(), StandardCharsets.UTF_8)), BugReportIndex.class);
        } catch (IOException | DecodeException invalid) {
            throw new ConfigurationException(
                    "the response of " + node.base() + " is no bug report: " + invalid.getMessage());
        }
    }

    private static void write(Path target, byte[] archive) {
        try {
            Files.write(target, archive, StandardOpenOption.CREATE_NEW);
        } catch (FileAlreadyExistsException exists) {
            throw new ConfigurationException("--to: " + target + " exists; choose another name");
        } catch (IOException failure) {
            throw new ConfigurationException(
                    "cannot write " + target + ": " + TextFile.reason(failure) + "; choose another file with --to");
        }
    }
}
