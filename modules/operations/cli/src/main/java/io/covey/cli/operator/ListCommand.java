package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The base class of commands that print a paginated list. */
public abstract class ListCommand extends OperatorCommand {
    @Option(names = "--after", description = "continue after this entry; the previous page prints the value")
    protected @Nullable String after;

    @Option(names = "--limit", description = "maximum number of rows, up to 1000 (default: ${DEFAULT-VALUE})")
    protected int limit = 100;

    /** Prints the option that fetches the next page, if there is one. */
    protected void printCursor(@Nullable String next) {
        if (!json() && next != null) {
            System.out.println("next page: --after '" + printable(next) + "'");
        }
    }
}
