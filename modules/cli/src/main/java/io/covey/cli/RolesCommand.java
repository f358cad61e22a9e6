package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey roles}. */
@Command(
        name = "roles",
        description = {
            "Lists, sets or deletes roles, which are named lists of ACL rules for users.",
            "Example: covey roles set meter --rule 'allow publish meters/%%u/#'"
        })
final class RolesCommand extends AdminCommand {
    private static final String PATH = "/api/v1/roles";

    /** What to do with the roles. */
    enum Action {
        LIST,
        SET,
        DELETE
    }

    @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "list (default), set or delete")
    Action action = Action.LIST;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "the role")
    @Nullable
    String name;

    @Option(names = "--rule", description = "an ACL rule; repeat it for all rules of the role")
    List<String> rules = List.of();

    @Override
    public Integer call() throws InterruptedException {
        if (rules.isEmpty() == (action == Action.SET)) {
            throw new ConfigurationException("the action set requires --rule, and no other action takes it");
        }
        if (action == Action.LIST) {
            return printList(send("GET", PATH, null), "roles", "name", "rules");
        }
        String path = PATH + "/" + encoded(required(name, "the name of a role"));
        return action == Action.SET
                ? report(send("PUT", path, new JsonObject().put("rules", nonEmpty(rules))), "saved the role " + name)
                : report(send("DELETE", path, null), "deleted the role " + name);
    }
}
