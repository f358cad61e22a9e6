package io.covey.cli;

import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The base class of commands that print a paginated list. */
abstract class ListCommand extends OperatorCommand {
    @Option(names = "--after", description = "continue after this entry; the previous page prints the value")
    @Nullable
    String after;

    @Option(names = "--limit", description = "maximum number of rows, up to 1000 (default: ${DEFAULT-VALUE})")
    int limit = 100;

    /**
     * Prints one page of the list at this path, and the option that fetches the next page. See {@link #printList} for
     * the other parameters.
     */
    int printPage(String path, String list, String... columns) throws InterruptedException {
        JsonObject response = node.client().send("GET", with(with(path, "after", after), "limit", limit));
        int status = printList(response, list, columns);
        if (!json && response.getString("next") != null) {
            System.out.println("next page: --after '" + printable(response.getString("next")) + "'");
        }
        return status;
    }
}
