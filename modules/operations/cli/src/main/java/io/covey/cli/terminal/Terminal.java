package io.covey.cli.terminal;

import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Gives the commands their output streams, and makes text safe to print. */
public final class Terminal {
    private Terminal() {}

    public static PrintWriter out(@Nullable CommandSpec spec) {
        return commandLine(spec).getOut();
    }

    public static PrintWriter err(@Nullable CommandSpec spec) {
        return commandLine(spec).getErr();
    }

    public static CommandLine commandLine(@Nullable CommandSpec spec) {
        if (spec == null) {
            throw new IllegalStateException("called outside of the command line");
        }
        return spec.commandLine();
    }

    /**
     * Replaces control characters, so that client-supplied ids, topics and payloads cannot inject terminal escape
     * sequences.
     */
    public static String printable(String text) {
        return text.codePoints()
                .map(character -> Character.isISOControl(character) ? '?' : character)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
