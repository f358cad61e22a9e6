package io.covey.admin.table;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the text of an imported file for the damage that editors and other programs cause. */
public final class ImportText {
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("[\\u00A0\\u2007\\u202F]");
    private static final Pattern LINE = Pattern.compile("^(?:the import )?line (\\d{1,9})\\b");

    private ImportText() {}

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
    public static String explain(ConfigurationException error, Iterator<String> lines) {
        String message = String.valueOf(error.getMessage());
        Matcher place = LINE.matcher(message);
        int named = place.find() ? Integer.parseInt(place.group(1)) : 0;
        for (int number = 1; lines.hasNext(); number++) {
            Matcher space = NO_BREAK_SPACE.matcher(lines.next());
            if ((named == 0 || named == number) && space.find()) {
                return "%s; line %d has a no-break space (U+%04X), which is not a plain space"
                        .formatted(message, number, (int) space.group().charAt(0));
            }
        }
        return message;
    }
}
