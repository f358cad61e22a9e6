package io.covey.rules;

/** A rule or template is invalid. The message starts with the position. */
public final class RuleSyntaxException extends IllegalArgumentException {
    private final int line;
    private final int column;
    private final String problem;

    RuleSyntaxException(int line, int column, String problem) {
        super("line " + line + ", column " + column + ": " + problem);
        this.line = line;
        this.column = column;
        this.problem = problem;
    }

    /** Creates an exception for the character at {@code index} of {@code source}. */
    static RuleSyntaxException at(String source, int index, String problem) {
        int lineStart = source.lastIndexOf('\n', index - 1) + 1;
        long line = source.chars().limit(lineStart).filter(c -> c == '\n').count() + 1;
        return new RuleSyntaxException((int) line, source.codePointCount(lineStart, index) + 1, problem);
    }

    /** Returns the line within the rule or template, counted from 1. */
    public int line() {
        return line;
    }

    /** Returns the column in code points, counted from 1. */
    public int column() {
        return column;
    }

    /** Returns the message without the position. */
    public String problem() {
        return problem;
    }
}
