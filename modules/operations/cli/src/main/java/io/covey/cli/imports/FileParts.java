package io.covey.cli.imports;

import io.covey.admin.table.CsvTable;
import io.covey.admin.table.CsvTable.Header;
import io.covey.admin.table.CsvTable.Row;
import io.covey.config.TextFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits a file between its rows. Each part is a valid file, because it repeats the header. */
final class FileParts implements AutoCloseable {
    /** Keeps a part below the limits of a request, even if most characters are separators. */
    static final int CHARS_MAX = 1_500_000;

    private static final Pattern LINE_NUMBER = Pattern.compile("(?<=\\blines? |\\blines \\d{1,9} and )\\d{1,9}\\b");

    private final int lines;
    private final int rowsMax;
    private final String headerText;

    /** Supplies the text of the parts, which is sent unchanged. */
    private final BufferedReader in;

    /** Runs ahead of {@link #in} to find the end of each row, since a quoted cell may have several lines. */
    private final BufferedReader ahead;

    private final CsvTable table;
    private @Nullable Row next;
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

    FileParts(ImportFile file, Predicate<List<String>> isHeader, int rowsMax) throws IOException {
        Header header = CsvTable.header(file.head(), isHeader);
        this.rowsMax = rowsMax;
        lines = file.lines();
        headerText = header.equals(Header.NONE) ? "" : file.head().get(header.number() - 1) + "\n";
        in = file.reader();
        ahead = file.reader();
        for (int i = 0; i < header.number(); i++) {
            ahead.readLine();
        }
        table = new CsvTable(ahead, header);
        next = new Row(header.number(), List.of());
    }

    boolean hasNext() {
        return next != null;
    }

    /** Returns the next part, or throws like {@link CsvTable#next}. */
    Part next() throws IOException {
        int before = consumed;
        boolean repeatsHeader = before > 0 && !headerText.isEmpty();
        StringBuilder text = new StringBuilder(repeatsHeader ? headerText : "");
        int rows = 0;
        while (next != null) {
            String cells = TextFile.strip(String.join("", next.cells()));
            if (!cells.startsWith("#") && cells.chars().anyMatch(Character::isLetterOrDigit)) {
                if (rows == rowsMax || (rows > 0 && text.length() >= CHARS_MAX)) {
                    break;
                }
                rows++;
            }
            next = table.next();
            for (int end = next == null ? lines : next.number() - 1; consumed < end; consumed++) {
                text.append(in.readLine()).append('\n');
            }
        }
        return new Part(text.toString(), repeatsHeader ? before - 1 : before, before + 1, consumed);
    }

    @Override
    public void close() throws IOException {
        in.close();
        ahead.close();
    }
}
