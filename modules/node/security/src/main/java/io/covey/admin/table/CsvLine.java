package io.covey.admin.table;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.covey.config.ConfigurationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One record of an imported CSV file.
 *
 * @param number the line of the file in which the record starts, from 1
 */
public record CsvLine(int number, List<String> cells) {
    private static final CsvFactory CSV =
            CsvFactory.builder().enable(CsvParser.Feature.TRIM_SPACES).build();

    /** How spreadsheets keep the leading zeros of a cell. */
    private static final Pattern TEXT_FORMULA = Pattern.compile("^=\"(.*)\"$");

    /**
     * Parses the text that follows the given number of lines of a file.
     *
     * @throws ConfigurationException if the quotes of a cell are malformed
     */
    public static List<CsvLine> parse(String text, char separator, int skippedLines) {
        List<CsvLine> lines = new ArrayList<>();
        int number = skippedLines + 1;
        try (CsvParser parser = CSV.createParser(text)) {
            parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
            while (parser.nextToken() == JsonToken.START_ARRAY) {
                List<String> cells = new ArrayList<>();
                while (parser.nextToken() == JsonToken.VALUE_STRING) {
                    cells.add(TEXT_FORMULA.matcher(parser.getText()).replaceFirst("$1"));
                }
                lines.add(new CsvLine(number, cells));
                number += 1
                        + (int) String.join("", cells)
                                .chars()
                                .filter(c -> c == '\n')
                                .count();
            }
        } catch (IOException malformed) {
            throw new ConfigurationException(
                    "line " + number + ": a quoted cell is not closed, or has text after its closing quote");
        }
        return lines;
    }
}
