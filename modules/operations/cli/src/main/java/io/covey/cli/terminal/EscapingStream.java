package io.covey.cli.terminal;

import io.covey.redaction.ControlCharacters;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Escapes the control characters of printed text, so that no command has to remember it. Bytes pass unchanged: they are
 * the log, which escapes its own lines, and the colours of the help.
 */
final class EscapingStream extends PrintStream {

    private final PrintStream target;

    EscapingStream(PrintStream target) {
        super(target, true);
        this.target = target;
    }

    /** Also prints the output of {@code printf} and {@code append}. */
    @Override
    public void print(@Nullable String text) {
        target.print(ControlCharacters.escapeInLines(String.valueOf(text)));
    }

    @Override
    public void print(@Nullable Object value) {
        print(String.valueOf(value));
    }

    @Override
    public void print(char character) {
        print(String.valueOf(character));
    }

    @Override
    public void print(char[] characters) {
        print(new String(characters));
    }

    @Override
    public void println(@Nullable String text) {
        target.println(ControlCharacters.escapeInLines(String.valueOf(text)));
    }

    @Override
    public void println(@Nullable Object value) {
        println(String.valueOf(value));
    }
}
