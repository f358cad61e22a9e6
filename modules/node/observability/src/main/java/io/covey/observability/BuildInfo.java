package io.covey.observability;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * The version and source commit of this build.
 *
 * @param version "development" if the classes were not loaded from a jar
 * @param commit the first twelve digits of the commit hash, followed by "-changed" for a dirty working tree; "unknown"
 *     for sources without git history
 */
public record BuildInfo(String version, String commit) {
    private static final int DIGITS = 12;
    private static final BuildInfo RUNNING =
            new BuildInfo(packedVersion(), commit(read("archive.properties"), read("commit")));

    /** Returns the build of this process. */
    public static BuildInfo running() {
        return RUNNING;
    }

    private static String packedVersion() {
        String packed = BuildInfo.class.getPackage().getImplementationVersion();
        return packed == null ? "development" : packed;
    }

    /**
     * Determines the commit from the two resources that can contain it.
     *
     * @param archive the properties file that {@code git archive} fills in for source downloads; otherwise an
     *     unexpanded template
     * @param clone the commit that git reported during the build; empty without git or git history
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

    /** Formats the version and commit for display. */
    @Override
    public String toString() {
        return version + " (commit " + commit + ")";
    }
}
