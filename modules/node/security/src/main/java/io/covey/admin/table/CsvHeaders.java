package io.covey.admin.table;

import io.covey.config.ConfigurationException;
import java.io.StringReader;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/** Finds the header of an imported CSV file. The command line repeats it in each part of a large file. */
public final class CsvHeaders {
    public static final String SEPARATORS = ",;\t|";
    /** The names of the column with client ids, without case, spaces and punctuation. */
    public static final String CLIENT_ID = "clientids?|clientidentifier|deviceids?|客户端id";

    /** How far the header is searched for, below titles and empty rows. */
    private static final int LINE_MAX = 50;

    private static final Pattern CLIENT_ID_COLUMN = Pattern.compile(CLIENT_ID, Pattern.CASE_INSENSITIVE);
    private static final Pattern OTHER_ID_COLUMN = Pattern.compile(
            "(device|client|thing|meter|asset)?(serial(number|no|nr)?|sn|id|identifier|name|uuid|imei|iccid|vin"
                    + "|mac(address)?|(dev)?eui)s?|devices|clients|seriennummer|序列号|设备(id|编号|名称)",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern NOT_A_LETTER = Pattern.compile("[^\\p{L}\\p{N}]");

    private CsvHeaders() {}

    /**
     * The header of a file.
     *
     * @param index the number of lines above it
     */
    public record Header(int index, char separator) {}

    /** Returns the header of a file with users, or null if it has none. */
    public static @Nullable Header ofUsers(List<String> lines) {
        return find(lines, UserTable::isHeader);
    }

    /** Returns the header of a file with sessions, or null if it has none. */
    public static @Nullable Header ofSessions(List<String> lines) {
        return find(lines, cells -> cells.stream()
                .anyMatch(name -> matches(CLIENT_ID_COLUMN, name) && StringUtils.containsNone(name, SEPARATORS)));
    }

    private static @Nullable Header find(List<String> lines, Predicate<List<String>> isHeader) {
        for (int i = 0; i < Math.min(lines.size(), LINE_MAX); i++) {
            for (int candidate = 0; candidate < SEPARATORS.length(); candidate++) {
                char separator = SEPARATORS.charAt(candidate);
                if (isHeader.test(cells(lines.get(i), separator))) {
                    return new Header(i, separator);
                }
            }
        }
        return null;
    }

    /** Returns the cells of a line, or none if its quotes are malformed. */
    public static List<String> cells(String line, char separator) {
        try {
            CsvRecords.Line record = new CsvRecords(new StringReader(line), separator, 0).next();
            return record == null ? List.of() : record.cells();
        } catch (ConfigurationException malformed) {
            return List.of(); // a title with quotes, or a header with another separator
        }
    }

    /** Returns whether a text is a usual title of a column that identifies devices, such as {@code serial}. */
    public static boolean namesDevices(String text) {
        return matches(OTHER_ID_COLUMN, text);
    }

    private static boolean matches(Pattern column, String name) {
        return column.matcher(NOT_A_LETTER.matcher(name).replaceAll("")).matches();
    }
}
