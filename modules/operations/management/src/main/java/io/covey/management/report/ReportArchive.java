package io.covey.management.report;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Builds a ZIP file in memory. */
final class ReportArchive {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final ZipOutputStream zip = new ZipOutputStream(bytes);
    private final Set<String> directories = new HashSet<>();

    void add(String name, String text) {
        try {
            zip.putNextEntry(new ZipEntry(name));
            zip.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Copies the files of a node's archive into a directory of its own. */
    void addNode(String node, byte[] archive) {
        String directory = "nodes/" + safe(node);
        while (!directories.add(directory)) {
            directory += "_";
        }
        try (ZipInputStream files = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                zip.putNextEntry(new ZipEntry(directory + "/" + safe(file.getName())));
                files.transferTo(zip);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Returns a name that stays in its directory on any system. */
    private static String safe(String name) {
        return name.replaceAll("^\\.|[^\\p{L}\\p{N}._-]", "_");
    }

    byte[] finish() {
        try {
            zip.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return bytes.toByteArray();
    }
}
