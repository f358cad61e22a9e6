package io.covey.cli.imports;

import io.covey.admin.table.CsvHeaders;
import io.covey.config.TextFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits a file between its rows. Each part is a valid file, because it repeats the header. */
final class FileParts implements AutoCloseable {
    /** Keeps a part below the limits of a request, even if most characters are separators. */
    private static final int CHARS_MAX = 1_500_000;

    /** A quote that is open for more lines is a stray one, and does not delay the split any longer. */
    private static final int QUOTED_LINES_MAX = 2_000;

    private static final Pattern LINE_NUMBER = Pattern.compile("(?<=\\blines? |\\blines \\d{1,9} and )\\d{1,9}\\b");

    private final BufferedReader in;
    private final int rowsMax;
    /** The index of the header's line, or -1. */
    private final int headerIndex;

    private final String header;
    private @Nullable String next;
    private int consumed;
    private int quotedLines;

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

    FileParts(ImportFile file, Predicate<String> isHeader, int rowsMax) throws IOException {
        this.rowsMax = rowsMax;
        header = file.head().stream()
                .limit(CsvHeaders.LINE_MAX)
                .filter(isHeader)
                .findFirst()
                .orElse("");
        headerIndex = header.isEmpty() ? -1 : file.head().indexOf(header);
        in = file.reader();
        next = Objects.requireNonNullElse(in.readLine(), "");
    }

    boolean hasNext() {
        return next != null;
    }

    Part next() throws IOException {
        int before = consumed;
        boolean repeatsHeader = before > 0 && headerIndex >= 0;
        StringBuilder text = new StringBuilder(repeatsHeader ? header + "\n" : "");
        int rows = 0;
        for (; next != null; next = in.readLine()) {
            String line = TextFile.withoutMarks(next);
            if (consumed > headerIndex && quotedLines == 0 && isRow(line)) {
                if (rows == rowsMax || (rows > 0 && text.length() >= CHARS_MAX)) {
                    break;
                }
                rows++;
            }
            boolean isOpen = headerIndex >= 0 && consumed > headerIndex && endsInQuotes(line, quotedLines > 0);
            quotedLines = isOpen && quotedLines < QUOTED_LINES_MAX ? quotedLines + 1 : 0;
            text.append(line).append('\n');
            consumed++;
        }
        return new Part(text.toString(), repeatsHeader ? before - 1 : before, before + 1, consumed);
    }

    private boolean isRow(String line) {
        String text = TextFile.strip(line);
        return !text.startsWith("#")
                && !text.startsWith("```")
                && !line.equals(header)
                && text.chars().anyMatch(Character::isLetterOrDigit);
    }

    /** Returns whether a quoted cell continues in the next line. A quote within an unquoted cell is plain text. */
    private boolean endsInQuotes(String line, boolean startsInQuotes) {
        boolean isOpen = startsInQuotes;
        boolean mayOpen = true;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '"' && (isOpen || mayOpen)) {
                isOpen = !isOpen;
                mayOpen = true; // a doubled quote
            } else if (c != ' ') {
                mayOpen = CsvHeaders.SEPARATORS.indexOf(c) >= 0 && header.indexOf(c) >= 0;
            }
        }
        return isOpen;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
