package io.covey.admin.table;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.dataformat.csv.CsvMapper;
import tools.jackson.dataformat.csv.CsvReadFeature;
import tools.jackson.dataformat.csv.CsvSchema;

/** Reads the header and the rows of an imported CSV file. */
public final class CsvTable {
    public static final String SEPARATORS = ",;\t|";

    /** How far the header is searched for, below titles and empty rows. */
    private static final int LINE_MAX = 50;

    private static final CsvMapper CSV =
            CsvMapper.builder().enable(CsvReadFeature.TRIM_SPACES).build();
    private static final Pattern NOT_A_LETTER = Pattern.compile("[^\\p{L}\\p{N}]");

    /** How spreadsheets keep the leading zeros of a cell. */
    private static final Pattern TEXT_FORMULA = Pattern.compile("^=\"(.*)\"$");

    private final JsonParser parser;
    private final Header header;
    private int number;

    /** A header in the line with this number, from 1. With {@link #NONE}, each line is one cell. */
    public record Header(int number, char separator, List<String> cells) {
        public static final Header NONE = new Header(0, '\0', List.of());
    }

    /** A row that starts in the line with this number, from 1. */
    public record Row(int number, List<String> cells) {}

    /** Reads the text below a header. The caller closes it. */
    public CsvTable(Reader text, Header header) {
        CsvSchema schema = CsvSchema.emptySchema().withColumnSeparator(header.separator);
        parser = CSV.reader(header.equals(Header.NONE) ? schema.withoutQuoteChar() : schema)
                .createParser(text);
        this.header = header;
        number = header.number + 1;
    }

    /** Reads the lines of a file that are below its header. */
    public CsvTable(List<String> lines, Header header) {
        this(new StringReader(String.join("\n", lines.subList(header.number, lines.size()))), header);
    }

    /** Returns the first line whose cells are a header with any of the separators, or {@link Header#NONE}. */
    public static Header header(List<String> lines, Predicate<List<String>> isHeader) {
        for (int i = 0; i < Math.min(lines.size(), LINE_MAX); i++) {
            for (int candidate = 0; candidate < SEPARATORS.length(); candidate++) {
                char separator = SEPARATORS.charAt(candidate);
                List<String> cells = cells(lines.get(i), separator);
                if (isHeader.test(cells)) {
                    return new Header(i + 1, separator, cells);
                }
            }
        }
        return Header.NONE;
    }

    private static List<String> cells(String line, char separator) {
        try {
            Row row = new CsvTable(List.of(line), new Header(0, separator, List.of())).next();
            return row == null ? List.of() : row.cells;
        } catch (ConfigurationException malformed) {
            return List.of(); // a title with quotes, or a header with another separator
        }
    }

    /** Returns the title of a column in lower case, without spaces and punctuation. */
    public static String plain(String title) {
        return NOT_A_LETTER.matcher(title).replaceAll("").toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the next row that is not empty, a comment or a repeated header, or null at the end.
     *
     * @throws ConfigurationException if the quotes of a cell are malformed
     */
    public @Nullable Row next() {
        try {
            while (parser.nextToken() == JsonToken.START_ARRAY) {
                List<String> cells = new ArrayList<>();
                while (parser.nextToken() == JsonToken.VALUE_STRING) {
                    cells.add(TEXT_FORMULA.matcher(parser.getString()).replaceFirst("$1"));
                }
                Row row = new Row(number, cells);
                number += (int) (String.join(",", cells) + ",").lines().count();
                String joined = TextFile.strip(String.join("", cells));
                if (!joined.isEmpty()
                        && !cells.equals(header.cells)
                        && !(cells.size() == 1 && joined.startsWith("#"))) {
                    return row;
                }
            }
            return null;
        } catch (JacksonException malformed) { // its message may quote a password
            throw new ConfigurationException("line " + number
                    + ": a quoted cell is not closed, or has text or a no-break space after its quote");
        }
    }
}
