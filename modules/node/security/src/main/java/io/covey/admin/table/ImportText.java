package io.covey.admin.table;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;

/** The checks of an imported text that the imports of users and sessions, and the command line, have in common. */
public final class ImportText {
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("[\\u00A0\\u2007\\u202F]");
    private static final Pattern LINE = Pattern.compile("^(?:the import )?line (\\d{1,9})\\b");

    /** The names of the column with client ids, as {@link CsvTable#plain} returns them. */
    public static final String CLIENT_ID = "clientids?|clientidentifier|deviceids?|客户端id";

    private ImportText() {}

    /** Returns whether these cells are the header of a file with sessions. */
    public static boolean isSessionHeader(List<String> cells) {
        return cells.stream()
                .anyMatch(name ->
                        CsvTable.plain(name).matches(CLIENT_ID) && StringUtils.containsNone(name, CsvTable.SEPARATORS));
    }

    /** Returns the lines of a text. Rejects U+FFFD, which a program has put in place of bytes that it could not decode. */
    public static List<String> lines(String text) {
        List<String> lines = text.lines().map(TextFile::withoutMarks).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (!TextFile.isDecoded(lines.get(i)) || lines.get(i).contains("\uFFFD")) {
                throw new ConfigurationException("line " + (i + 1) + " has U+FFFD or NUL, because the file was read in"
                        + " a wrong encoding; convert the original to UTF-8, or import it with --encoding");
            }
        }
        return lines;
    }

    /** Extends an error message if its line has a no-break space, or if it starts with no line and the file has one. */
    public static String explain(ConfigurationException error, String text) {
        List<String> lines = text.lines().toList();
        String message = String.valueOf(error.getMessage());
        Matcher place = LINE.matcher(message);
        int named = place.find() ? Integer.parseInt(place.group(1)) : 0;
        for (int number = 1; number <= lines.size(); number++) {
            Matcher space = NO_BREAK_SPACE.matcher(lines.get(number - 1));
            if ((named == 0 || named == number) && space.find()) {
                return "%s; line %d has a no-break space (U+%04X), which is not a plain space"
                        .formatted(message, number, (int) space.group().charAt(0));
            }
        }
        return message;
    }
}
