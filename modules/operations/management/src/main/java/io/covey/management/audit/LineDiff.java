package io.covey.management.audit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.text.diff.CommandVisitor;
import org.apache.commons.text.diff.StringsComparator;

/** Lists the removed and added lines of a text, with their numbers. A moved line is both, because order matters in an ACL. */
final class LineDiff implements CommandVisitor<Character> {
    /** The comparison is quadratic at worst, so a larger changed region is listed as replaced. */
    private static final int COMPARED_LINES_MAX = 10_000;

    private final List<String> before;
    private final List<String> after;
    private final List<String> lines = new ArrayList<>();
    private int oldIndex;
    private int newIndex;

    private LineDiff(List<String> before, List<String> after) {
        this.before = before;
        this.after = after;
    }

    static List<String> of(List<String> before, List<String> after) {
        return new LineDiff(before, after).compare();
    }

    private List<String> compare() {
        int oldEnd = before.size();
        int newEnd = after.size();
        while (oldIndex < Math.min(oldEnd, newEnd) && before.get(oldIndex).equals(after.get(newIndex))) {
            visitKeepCommand(' ');
        }
        while (oldIndex < Math.min(oldEnd, newEnd) && before.get(oldEnd - 1).equals(after.get(newEnd - 1))) {
            oldEnd--;
            newEnd--;
        }
        List<String> oldPart = before.subList(oldIndex, oldEnd);
        List<String> newPart = after.subList(newIndex, newEnd);
        if (oldPart.size() + newPart.size() > COMPARED_LINES_MAX) {
            oldPart.forEach(line -> visitDeleteCommand(' '));
            newPart.forEach(line -> visitInsertCommand(' '));
        } else {
            Map<String, Character> codes = new HashMap<>();
            new StringsComparator(encode(oldPart, codes), encode(newPart, codes))
                    .getScript()
                    .visit(this);
        }
        return lines;
    }

    /** Maps each distinct line to a character, which is what the library compares. */
    private static String encode(List<String> part, Map<String, Character> codes) {
        StringBuilder text = new StringBuilder();
        part.forEach(line -> text.append(codes.computeIfAbsent(line, unknown -> (char) codes.size())));
        return text.toString();
    }

    @Override
    public void visitKeepCommand(Character code) {
        oldIndex++;
        newIndex++;
    }

    @Override
    public void visitDeleteCommand(Character code) {
        lines.add("-" + (oldIndex + 1) + " " + before.get(oldIndex++));
    }

    @Override
    public void visitInsertCommand(Character code) {
        lines.add("+" + (newIndex + 1) + " " + after.get(newIndex++));
    }
}
