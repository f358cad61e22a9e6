package io.covey.cli;

import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that prints a long list page by page. */
abstract class ListCommand extends OperatorCommand {
    @Option(names = "--after", description = "goes on after this one, as the page before says")
    @Nullable
    String after;

    @Option(names = "--limit", description = "lines at most, up to 1000 (default: ${DEFAULT-VALUE})")
    int limit = 100;

    /** Prints a page of the list that this path gives, and tells how to go on. The other parameters are those of {@link #printList}. */
    int printPage(String path, String list, String... columns) throws InterruptedException {
        JsonObject answer = node.client().ask("GET", with(with(path, "after", after), "limit", limit));
        int status = printList(answer, list, columns);
        if (!json && answer.getString("next") != null) {
            System.out.println("there are more: --after '" + printable(answer.getString("next")) + "'");
        }
        return status;
    }
}
