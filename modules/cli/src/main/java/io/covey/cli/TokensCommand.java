package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey tokens}. */
@Command(
        name = "tokens",
        description = {
            "Lists, creates or deletes the named tokens of the REST API. A token is printed only once.",
            "Example: covey tokens create deploy --operate"
        })
final class TokensCommand extends AdminCommand {
    private static final String PATH = "/api/v1/tokens";

    /** What to do with the tokens. */
    enum Action {
        LIST,
        CREATE,
        DELETE
    }

    @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "list (default), create or delete")
    Action action = Action.LIST;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "the token's name")
    @Nullable
    String name;

    @Option(names = "--operate", description = "with create: allow changes, not only reads")
    boolean operates;

    @Override
    public Integer call() throws InterruptedException {
        if (operates && action != Action.CREATE) {
            throw new ConfigurationException("--operate requires the action create");
        }
        if (action == Action.LIST) {
            return printList(send("GET", PATH, null), "tokens", "name", "role", "createdAt");
        }
        String token = required(name, "the name of a token");
        if (action == Action.DELETE) {
            return report(send("DELETE", PATH + "/" + encoded(token), null), "deleted the token " + token);
        }
        JsonObject response =
                send("POST", PATH, new JsonObject().put("name", token).put("role", operates ? "operate" : "read"));
        return report(response, response.getString("token"));
    }
}
