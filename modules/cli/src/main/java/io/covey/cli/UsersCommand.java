package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey users}. */
@Command(
        name = "users",
        description = {
            "Lists, adds, changes, deletes or imports the MQTT users of the cluster.",
            "Example: covey users add meter-7 --rule 'allow publish meters/%%u/#'"
        })
final class UsersCommand extends AdminCommand {
    private static final String PATH = "/api/v1/users";
    private static final int FILE_BYTES_MAX = 32 << 20;

    /** What to do with the users. */
    enum Action {
        LIST,
        ADD,
        CHANGE,
        DELETE,
        RESET,
        IMPORT
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description = "list (default); add: set a password, and rules or roles; change: set only rules or"
                    + " roles; delete; reset: use the password file again; import")
    Action action = Action.LIST;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "the user; with list, a part of the name; with import, a password file")
    @Nullable
    String name;

    @Option(names = "--rule", description = "an ACL rule; repeat it for all rules of the user, or pass '' for none")
    @Nullable
    List<String> rules;

    @Option(names = "--role", description = "a role; repeat it for all roles of the user, or pass '' for none")
    @Nullable
    List<String> roles;

    @Option(names = "--password-stdin", description = "read the password from the first line of standard input")
    boolean fromStandardInput;

    @Override
    public Integer call() throws InterruptedException {
        if ((rules != null || roles != null) && action != Action.ADD && action != Action.CHANGE) {
            throw new ConfigurationException("--rule and --role require the action add or change");
        }
        if (fromStandardInput && action != Action.ADD) {
            throw new ConfigurationException("--password-stdin requires the action add");
        }
        return switch (action) {
            case LIST -> list();
            case ADD, CHANGE -> put();
            case DELETE -> report(send("DELETE", path(), null), "deleted the user " + name);
            case RESET -> report(send("DELETE", path() + "/override", null), "reset the user " + name);
            case IMPORT -> importAll(Path.of(required(name, "a password file")));
        };
    }

    private String path() {
        return PATH + "/" + encoded(required(name, "the name of a user"));
    }

    private int list() throws InterruptedException {
        JsonObject response = send("GET", with(PATH, "contains", name), null);
        if (!json) {
            for (Object each : response.getJsonArray("entries")) {
                JsonObject user = (JsonObject) each;
                if (user.getBoolean("deleted")) {
                    user.put("source", "deleted");
                }
            }
        }
        return printList(response, "entries", "name", "source", "roles", "rules");
    }

    private int put() throws InterruptedException {
        String path = path();
        JsonObject body = new JsonObject();
        if (rules != null) {
            body.put("rules", nonEmpty(rules));
        }
        if (roles != null) {
            body.put("roles", nonEmpty(roles));
        }
        if (action == Action.ADD) {
            body.put("password", new String(PasswordCommand.password(fromStandardInput), StandardCharsets.UTF_8));
        } else if (body.isEmpty()) {
            throw new ConfigurationException("the action change requires --rule or --role");
        }
        JsonObject response = send("PUT", path, body);
        if (response.getBoolean("anonymousAllowed", false)) {
            System.err.println("covey: clients can still connect without a password; see auth.allow-anonymous");
        }
        return report(response, "saved the user " + name);
    }

    private int importAll(Path file) throws InterruptedException {
        try {
            JsonObject body =
                    new JsonObject().put("passwordFile", String.join("\n", TextFile.lines(file, FILE_BYTES_MAX)));
            JsonObject response = node.client().send("POST", PATH + "/import", body, IMPORT_TIMEOUT);
            return report(response, "imported " + response.getInteger("imported") + " users");
        } catch (IOException e) {
            throw new ConfigurationException("cannot read " + file + ": " + TextFile.reason(e));
        }
    }
}
