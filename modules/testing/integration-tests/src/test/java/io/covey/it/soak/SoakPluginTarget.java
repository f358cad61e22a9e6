package io.covey.it.soak;

import io.covey.it.plugin.PluginJar;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Installs {@link SoakPlugin}, and reads the rows that its sink has written. */
@NullMarked
final class SoakPluginTarget {
    private static final Pattern ROW = Pattern.compile("<(\\w+)>");

    private final Path directory;
    private long readBytes;

    SoakPluginTarget(Path directory) throws IOException {
        this.directory = directory;
        Files.createFile(directory.resolve(SoakPlugin.ROWS));
    }

    /** Packages the plugin, and returns the settings that use it. */
    List<String> install() throws IOException {
        Path home = Files.createDirectory(directory.resolve("plugin"));
        PluginJar.write(home.resolve("soak.jar"), SoakPlugin.class, "soak");
        return List.of(
                "plugins.soak.directory=" + home,
                "plugins.soak.options.target=" + directory,
                "sinks.file.type=plugin",
                "sinks.file.plugin=soak/file",
                "sinks.file.topics=sinks/#",
                "validations.numbered.topics=sinks/#,timers/#,wills/#,in/#,jobs/#",
                "validations.numbered.condition=is_numbered(payload)");
    }

    void start() throws IOException {
        Files.writeString(directory.resolve(SoakPlugin.UP), "");
    }

    void stop() throws IOException {
        Files.deleteIfExists(directory.resolve(SoakPlugin.UP));
    }

    /** Returns the complete rows that were appended since the last call. */
    List<String> takeRows() throws IOException {
        try (InputStream in = Files.newInputStream(directory.resolve(SoakPlugin.ROWS))) {
            in.skipNBytes(readBytes);
            String added = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
            readBytes += added.lastIndexOf('>') + 1;
            return ROW.matcher(added).results().map(row -> row.group(1)).toList();
        }
    }
}
