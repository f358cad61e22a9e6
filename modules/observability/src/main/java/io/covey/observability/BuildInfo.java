package io.covey.observability;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * What was built: the version, and the commit of its sources, as far as the build knew it.
 *
 * @param version "development" when the classes do not come from a jar file
 * @param commit its first twelve digits, with "-changed" behind them if files differed from it; "unknown" for sources without a history
 */
public record BuildInfo(String version, String commit) {
    private static final int DIGITS = 12;
    private static final BuildInfo RUNNING =
            new BuildInfo(packedVersion(), commit(read("archive.properties"), read("commit")));

    /** The build of this process. */
    public static BuildInfo running() {
        return RUNNING;
    }

    private static String packedVersion() {
        String packed = BuildInfo.class.getPackage().getImplementationVersion();
        return packed == null ? "development" : packed;
    }

    /**
     * The commit by the two files that may name it.
     *
     * @param archive filled in by {@code git archive}, and so by sites that offer the sources for download; a template otherwise
     * @param clone what git told the build; empty without git or a history
     */
    static String commit(String archive, String clone) {
        String archived = archive.lines()
                .filter(line -> line.startsWith("commit=") && !line.contains("$"))
                .map(line -> line.substring("commit=".length()))
                .findFirst()
                .orElse("");
        if (!archived.isEmpty()) {
            return archived.substring(0, Math.min(DIGITS, archived.length()));
        }
        return clone.isBlank() ? "unknown" : clone.strip();
    }

    private static String read(String name) {
        try (InputStream file = BuildInfo.class.getResourceAsStream(name)) {
            return file == null ? "" : new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Version and commit as an operator reads them. */
    @Override
    public String toString() {
        return version + " (commit " + commit + ")";
    }
}
