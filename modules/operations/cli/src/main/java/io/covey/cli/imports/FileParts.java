package io.covey.cli.imports;

import io.covey.admin.table.CsvHeaders;
import io.covey.admin.table.CsvHeaders.Header;
import io.covey.admin.table.CsvRecords;
import io.covey.admin.table.CsvRecords.Line;
import io.covey.admin.table.ImportText;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits a file between its rows. Each part is a valid file, because it repeats the header. */
final class FileParts implements AutoCloseable {
    /** Keeps a part below the limits of a request, even if most characters are separators. */
    static final int CHARS_MAX = 1_500_000;

    private static final Pattern LINE_NUMBER = Pattern.compile("(?<=\\blines? |\\blines \\d{1,9} and )\\d{1,9}\\b");

    private final ImportFile file;
    private final int rowsMax;
    private final String headerText;

    /** Supplies the text of the parts, which is sent unchanged. */
    private final BufferedReader in;

    /** Runs ahead of {@link #in} to find the end of each row, since a quoted cell may have several lines. */
    private final BufferedReader ahead;

    private final @Nullable CsvRecords records;
    private final List<String> headerCells;
    private @Nullable Line next;
    private int consumed;

    /**
     * Consecutive rows of the file.
     *
     * @param offset what turns a line number of the text into one of the file
     */
    record Part(String text, int offset, int firstLine, int lastLine) {
        /** Replaces the line numbers in a node's message about this part with those of the file. */
        String renumber(String message) {
            return offset == 0
                    ? message
                    : LINE_NUMBER
                            .matcher(message)
                            .replaceAll(number -> String.valueOf(Long.parseLong(number.group()) + offset));
        }
    }

    /** Splits a CSV file with this header. Without a header, each line is a row. */
    FileParts(ImportFile file, @Nullable Header header, int rowsMax) throws IOException {
        this.file = file;
        this.rowsMax = rowsMax;
        headerText = header == null ? "" : file.head().get(header.index()) + "\n";
        headerCells = header == null ? List.of() : CsvHeaders.cells(headerText, header.separator());
        in = file.reader();
        ahead = file.reader();
        for (int i = 0; header != null && i <= header.index(); i++) {
            ahead.readLine();
        }
        records = header == null ? null : new CsvRecords(ahead, header.separator(), header.index() + 1);
        next = new Line(header == null ? 0 : header.index() + 1, List.of());
    }

    boolean hasNext() {
        return next != null;
    }

    /** Returns the next part, or throws a {@link ConfigurationException} if the quotes of a cell are malformed. */
    Part next() throws IOException {
        int before = consumed;
        boolean repeatsHeader = before > 0 && records != null;
        StringBuilder text = new StringBuilder(repeatsHeader ? headerText : "");
        int rows = 0;
        for (Line row = next; row != null; row = next) {
            if (isRow(row)) {
                if (rows == rowsMax || (rows > 0 && text.length() >= CHARS_MAX)) {
                    break;
                }
                rows++;
            }
            Line following = after(row);
            for (int end = following == null ? file.lines() : following.number() - 1; consumed < end; consumed++) {
                text.append(in.readLine()).append('\n');
            }
            next = following;
        }
        return new Part(text.toString(), repeatsHeader ? before - 1 : before, before + 1, consumed);
    }

    private @Nullable Line after(Line row) throws IOException {
        if (records == null) {
            String line = ahead.readLine();
            return line == null ? null : new Line(row.number() + 1, List.of(line));
        }
        try {
            return records.next();
        } catch (ConfigurationException malformed) {
            try (BufferedReader all = file.reader()) {
                throw new ConfigurationException(
                        ImportText.explain(malformed, all.lines().iterator()));
            }
        }
    }

    /** Returns whether a record is not empty, a comment or a repeated header. A part must not consist of those alone. */
    private boolean isRow(Line line) {
        String text = TextFile.strip(String.join("", line.cells()));
        return !text.startsWith("#")
                && !line.cells().equals(headerCells)
                && text.chars().anyMatch(Character::isLetterOrDigit);
    }

    @Override
    public void close() throws IOException {
        in.close();
        ahead.close();
    }
}
