package io.covey.cli.terminal;

import io.covey.redaction.ControlCharacters;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Gives the commands their output streams, and makes text safe to print. */
public final class Terminal {
    private Terminal() {}

    public static PrintWriter out(@Nullable CommandSpec spec) {
        return escaping(commandLine(spec).getOut());
    }

    public static PrintWriter err(@Nullable CommandSpec spec) {
        return escaping(commandLine(spec).getErr());
    }

    /** Makes {@link System#out} and {@link System#err} escape the control characters of all text that they print. */
    public static void escapeStandardStreams() {
        System.setOut(new EscapingStream(System.out));
        System.setErr(new EscapingStream(System.err));
    }

    /** Returns a writer that escapes control characters, and flushes each line. */
    public static PrintWriter escaping(PrintWriter target) {
        return new PrintWriter(target, true) {
            @Override
            public void write(String text) {
                super.write(ControlCharacters.escapeInLines(text));
            }
        };
    }

    /** Writes a control sequence of the command itself. */
    public static void control(PrintStream stream, String sequence) {
        stream.writeBytes(sequence.getBytes(StandardCharsets.US_ASCII));
    }

    /** Prints the content of a file, which must stay unchanged if the output is redirected. */
    @SuppressWarnings("SystemConsoleNull") // escaping is the safe choice if a console is not a terminal
    public static void printFile(@Nullable CommandSpec spec, String content) {
        PrintWriter out = System.console() == null ? commandLine(spec).getOut() : out(spec);
        out.print(content);
        out.flush();
    }

    /** Returns whether an operator can be asked. */
    @SuppressWarnings("SystemConsoleNull") // on JDK 22 and later, null without a terminal if jdk.console is java.base
    public static boolean isInteractive() {
        return System.console() != null;
    }

    /** Asks a question on the terminal, and returns whether the answer is yes. Requires {@link #isInteractive}. */
    public static boolean confirm(String question) {
        return String.valueOf(Objects.requireNonNull(System.console()).readLine("%s [y/N] ", question))
                .strip()
                .matches("(?i)y(es)?");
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
        return ControlCharacters.replace(text);
    }
}
