package io.covey.admin.table;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.covey.admin.table.CsvHeaders.Header;
import io.covey.config.ConfigurationException;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the records of an imported CSV file. */
public final class CsvRecords {
    private static final CsvFactory CSV =
            CsvFactory.builder().enable(CsvParser.Feature.TRIM_SPACES).build();

    /** How spreadsheets keep the leading zeros of a cell. */
    private static final Pattern TEXT_FORMULA = Pattern.compile("^=\"(.*)\"$");

    private final CsvParser parser;
    private int number;

    /**
     * One record.
     *
     * @param number the line of the file in which the record starts, from 1
     */
    public record Line(int number, List<String> cells) {}

    /** Reads the text that follows the given number of lines of a file. The caller closes it. */
    public CsvRecords(Reader text, char separator, int skippedLines) {
        try {
            parser = CSV.createParser(text);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
        number = skippedLines + 1;
    }

    /** Returns the header and all later records of a file, or throws like {@link #next}. */
    public static List<Line> all(List<String> lines, Header header) {
        String text = String.join("\n", lines.subList(header.index(), lines.size()));
        CsvRecords records = new CsvRecords(new StringReader(text), header.separator(), header.index());
        List<Line> all = new ArrayList<>();
        for (Line line = records.next(); line != null; line = records.next()) {
            all.add(line);
        }
        return all;
    }

    /**
     * Returns the next record, or null at the end.
     *
     * @throws ConfigurationException if the quotes of a cell are malformed
     */
    public @Nullable Line next() {
        List<String> cells = new ArrayList<>();
        try {
            if (parser.nextToken() != JsonToken.START_ARRAY) {
                return null;
            }
            while (parser.nextToken() == JsonToken.VALUE_STRING) {
                cells.add(TEXT_FORMULA.matcher(parser.getText()).replaceFirst("$1"));
            }
        } catch (IOException malformed) { // its message may quote a password
            throw new ConfigurationException(
                    "line " + number + ": a quoted cell is not closed, or has text after its closing quote");
        }
        Line line = new Line(number, cells);
        number += (int) (String.join(",", cells) + ",").lines().count();
        return line;
    }
}
