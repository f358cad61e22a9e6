package io.covey.admin.table;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the header of an imported file. The command line repeats it in each part of a large file. */
public final class CsvHeaders {
    /** How far the header is searched for, below titles and empty rows. */
    public static final int LINE_MAX = 50;

    public static final String SEPARATORS = ",;\t|";
    /** The names of the column with client ids, without case, spaces and punctuation. */
    public static final String CLIENT_ID = "clientids?|clientidentifier|deviceids?|客户端id";

    private static final Pattern CLIENT_ID_COLUMN = Pattern.compile(CLIENT_ID, Pattern.CASE_INSENSITIVE);
    private static final Pattern OTHER_ID_COLUMN = Pattern.compile(
            "(device|client|thing|meter|asset)?(serial(number|no|nr)?|sn|id|identifier|name|uuid|imei|iccid|vin"
                    + "|mac(address)?|(dev)?eui)s?|devices|clients|seriennummer|序列号|设备(id|编号|名称)",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern NOT_A_LETTER = Pattern.compile("[^\\p{L}\\p{N}]");

    private CsvHeaders() {}

    /** Returns whether a line is the header of a file with users. */
    public static boolean isOfUsers(String line) {
        return SEPARATORS.chars().anyMatch(separator -> UserTable.isHeader(line, (char) separator));
    }

    /** Returns whether a line is the header of a file with sessions. */
    public static boolean isOfSessions(String line) {
        return SEPARATORS.chars().anyMatch(separator -> isOfSessions(line, (char) separator));
    }

    /** Returns whether a line is the header of a file with sessions that uses this separator. */
    public static boolean isOfSessions(String line, char separator) {
        return Stream.of(line.split(Pattern.quote(String.valueOf(separator)), -1))
                .anyMatch(name -> matches(CLIENT_ID_COLUMN, name)
                        && name.strip().chars().noneMatch(c -> SEPARATORS.indexOf(c) >= 0));
    }

    /** Returns whether a text is a usual title of a column that identifies devices, such as {@code serial}. */
    public static boolean namesDevices(String text) {
        return matches(OTHER_ID_COLUMN, text);
    }

    private static boolean matches(Pattern column, String name) {
        return column.matcher(NOT_A_LETTER.matcher(name).replaceAll("")).matches();
    }
}
