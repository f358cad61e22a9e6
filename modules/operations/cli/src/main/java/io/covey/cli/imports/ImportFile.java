package io.covey.cli.imports;

import io.covey.config.TextFile;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A text file that can be read several times. Excel saves it in the system's legacy encoding unless asked for UTF-8. */
public final class ImportFile {
    /** The maximum size of a pipe, and of a file that is sent in one request. */
    private static final int IN_MEMORY_BYTES_MAX = 32 << 20;

    private static final int HEAD_LINES = 1_000;

    private final Path path;
    /** The content of a pipe, or null for a regular file. */
    private final byte @Nullable [] piped;

    private final List<String> head = new ArrayList<>();
    private Charset charset = StandardCharsets.UTF_8;
    private int lines;

    private ImportFile(Path path, byte @Nullable [] piped) {
        this.path = path;
        this.piped = piped;
    }

    /** Opens a file, and checks that all of it can be decoded. A null encoding is detected. */
    public static ImportFile open(Path path, @Nullable String encoding) throws IOException {
        ImportFile file = new ImportFile(path, Files.isRegularFile(path) ? null : readPipe(path));
        byte[] start;
        try (InputStream in = file.bytes()) {
            start = in.readNBytes(3);
        }
        if (Arrays.equals(start, new byte[] {'P', 'K', 3})) {
            throw new IOException("it is a workbook or a ZIP file; save the sheet as CSV");
        }
        if (encoding == null) {
            if (file.decodes(TextFile.charset(start).name())) {
                return file;
            }
            System.err.println("covey: warning: " + path
                    + " is not UTF-8, so it is read as windows-1252; for another encoding, use --encoding");
        }
        String name = Objects.requireNonNullElse(encoding, "windows-1252");
        if (!file.decodes(name)) {
            throw new IOException("it cannot be decoded as '" + name + "'; check --encoding, or save it as UTF-8");
        }
        return file;
    }

    private static byte[] readPipe(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(IN_MEMORY_BYTES_MAX + 1);
            if (bytes.length > IN_MEMORY_BYTES_MAX) {
                throw new IOException("it is larger than " + IN_MEMORY_BYTES_MAX + " bytes; save it as a regular file");
            }
            return bytes;
        }
    }

    private boolean decodes(String encoding) throws IOException {
        head.clear();
        lines = 0;
        try {
            charset = Charset.forName(encoding);
            try (BufferedReader in = reader()) {
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    if (lines++ < HEAD_LINES) {
                        head.add(TextFile.withoutMarks(line));
                    }
                }
            }
            return true;
        } catch (CharacterCodingException | IllegalArgumentException invalid) {
            return false;
        }
    }

    private InputStream bytes() throws IOException {
        return piped == null ? Files.newInputStream(path) : new ByteArrayInputStream(piped);
    }

    BufferedReader reader() throws IOException {
        return new BufferedReader(new InputStreamReader(bytes(), charset.newDecoder()));
    }

    int lines() {
        return lines;
    }

    /** Returns the first lines, from which the format is detected. */
    List<String> head() {
        return head;
    }

    /** Returns the whole text. */
    String text() throws IOException {
        if (piped == null && Files.size(path) > IN_MEMORY_BYTES_MAX) {
            throw new IOException("it is larger than " + IN_MEMORY_BYTES_MAX
                    + " bytes; a larger file must be CSV or a password file, without --prune");
        }
        try (BufferedReader in = reader()) {
            return in.lines().map(TextFile::withoutMarks).collect(Collectors.joining("\n"));
        }
    }
}
