package io.covey.access;

import io.covey.config.TextFile;
import java.util.ArrayList;
import java.util.List;

/**
 * The active version of an ACL file, for display. Comments and empty lines are left out.
 *
 * @param lines the first {@link #LINES_MAX} lines
 * @param total the number of all lines
 */
public record AclFileListing(String path, AclSyntax syntax, List<Line> lines, int total) {
    /** A file may have a million rules, whose text is not kept a second time. */
    public static final int LINES_MAX = 1_000;

    /** A line and its number, starting at 1. */
    public record Line(int number, String text) {}

    static AclFileListing of(String path, List<String> all) {
        List<Line> lines = new ArrayList<>();
        int total = 0;
        for (int i = 0; i < all.size(); i++) {
            String text = TextFile.strip(all.get(i));
            if (!text.isEmpty() && !text.startsWith("#") && !text.startsWith("%") && ++total <= LINES_MAX) {
                lines.add(new Line(i + 1, text));
            }
        }
        return new AclFileListing(path, AclSyntax.of(all), List.copyOf(lines), total);
    }
}
