package io.covey.cli.imports;

import io.covey.cli.terminal.Terminal;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A text file that can be read several times, also if it is a pipe. */
public final class ImportFile {
    /** The maximum size of a pipe, and of a file that is sent in one request. */
    private static final int IN_MEMORY_BYTES_MAX = 32 << 20;

    private static final int HEAD_LINES = 1_000;
    private static final Pattern ASCII = Pattern.compile("\\p{ASCII}+");
    private static final String EXAMPLES = "such as windows-1252, UTF-16 or GBK";

    private final Path path;
    /** The content of a pipe, or null for a regular file. */
    private final byte @Nullable [] piped;

    private final Charset charset;
    private final List<String> head = new ArrayList<>();
    private int lines;
    private long chars;
    /** The first line that the encoding affects, and its number, which is 0 for ASCII and for UTF-8. */
    private String nonAsciiLine = "";

    private int nonAsciiNumber;

    private ImportFile(Path path, Charset charset) throws IOException {
        this.path = path;
        this.charset = charset;
        this.piped = Files.isRegularFile(path) ? null : readPipe(path);
    }

    /** Opens a file, and checks that all of it is text in the encoding of {@code --encoding}, or else in UTF-8. */
    public static ImportFile open(Path path, @Nullable String encoding) throws IOException {
        Charset charset;
        try {
            charset = encoding == null ? StandardCharsets.UTF_8 : Charset.forName(encoding);
        } catch (IllegalArgumentException unknown) {
            throw new IOException("unknown --encoding '" + encoding + "'; expected a name " + EXAMPLES, unknown);
        }
        ImportFile file = new ImportFile(path, charset);
        try (BufferedReader in = file.reader()) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                file.chars += line.length() + 1;
                if (file.lines++ < HEAD_LINES) {
                    file.head.add(TextFile.withoutMarks(line));
                }
                if (!charset.equals(StandardCharsets.UTF_8)
                        && file.nonAsciiNumber == 0
                        && !nonAscii(TextFile.withoutMarks(line)).isEmpty()) {
                    file.nonAsciiLine = TextFile.withoutMarks(line);
                    file.nonAsciiNumber = file.lines;
                }
                if (!TextFile.isDecoded(line)) {
                    throw new IOException(
                            file.head.get(0).startsWith("PK\3")
                                    ? "it is a workbook or a ZIP file; save the sheet as CSV"
                                    : "line " + file.lines + " is not " + charset + " text; save the file as UTF-8, or"
                                            + " name its encoding with --encoding, " + EXAMPLES);
                }
            }
        }
        return file;
    }

    /**
     * Has the operator check an encoding other than UTF-8. Most such encodings accept any bytes, so a wrong one would
     * silently change names and passwords.
     *
     * @param confirmed whether to only show the result, for {@code --yes} or a dry run
     * @throws ConfigurationException if the operator declines, or cannot be asked
     */
    public ImportFile confirmEncoding(boolean confirmed) {
        if (nonAsciiNumber == 0) {
            return this;
        }
        // The line may have a password, and the output of a script is often logged.
        String reading =
                Terminal.isInteractive() ? "reads: " + nonAsciiLine : "has the characters " + nonAscii(nonAsciiLine);
        System.err.println(Terminal.printable("covey: in " + charset + ", line " + nonAsciiNumber + " " + reading));
        if (!confirmed && !(Terminal.isInteractive() && Terminal.confirm("Is that correct?"))) {
            throw new ConfigurationException(
                    "nothing was imported; if these characters are correct, add --yes; otherwise change --encoding, or omit it for UTF-8");
        }
        return this;
    }

    private static String nonAscii(String line) {
        return ASCII.matcher(line).replaceAll("");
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

    BufferedReader reader() throws IOException {
        return TextFile.reader(piped == null ? Files.newInputStream(path) : new ByteArrayInputStream(piped), charset);
    }

    int lines() {
        return lines;
    }

    long chars() {
        return chars;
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
            return in.lines().collect(Collectors.joining("\n"));
        }
    }
}
