package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey acl}. */
@Command(
        name = "acl",
        description = {
            "Lists, changes or tests the ACL rules of a running cluster. A test exits with status 1 if it is denied.",
            "Example: covey acl publish meters/7 --user meter-7"
        })
final class AclCommand extends AdminCommand {
    private static final String PATH = "/api/v1/acl";
    private static final String KEY = "access.rules";
    private static final int DENIED = 1;

    /** What to do with the rules. */
    enum Action {
        LIST,
        ADD,
        REMOVE,
        RESET,
        PUBLISH,
        SUBSCRIBE
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description = "list (default); add: append a rule to access.rules; remove; reset: use the configured"
                    + " rules again; publish, subscribe: test that operation")
    Action action = Action.LIST;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ARGUMENT",
            description = "the rule to add, the number of the rule to remove, or the topic to test")
    @Nullable
    String argument;

    @Option(names = "--client", paramLabel = "CLIENT-ID", description = "the client id to test")
    @Nullable
    String client;

    @Option(names = "--user", description = "the user to test (default: an anonymous client)")
    @Nullable
    String user;

    @Option(names = "--address", description = "the IP address to test")
    @Nullable
    String address;

    @Override
    public Integer call() throws InterruptedException {
        boolean tests = action == Action.PUBLISH || action == Action.SUBSCRIBE;
        if (!tests && (client != null || user != null || address != null)) {
            throw new ConfigurationException("--client, --user and --address require the action publish or"
                    + " subscribe; to restrict a rule, write 'allow user NAME ...'");
        }
        return switch (action) {
            case LIST -> list();
            case ADD, REMOVE -> change();
            case RESET -> report(send("DELETE", with(ClusterCommands.CONFIGURATION, "key", KEY), null), "reset " + KEY);
            case PUBLISH, SUBSCRIBE -> test();
        };
    }

    private int list() throws InterruptedException {
        JsonObject response = send("GET", PATH, null);
        if (json) {
            System.out.println(response.encodePrettily());
            return 0;
        }
        JsonArray rows = new JsonArray();
        for (Object rule : response.getJsonArray("rules")) {
            rows.add(new JsonObject().put("number", rows.size() + 1).put("rule", rule));
        }
        table(rows, "number", "rule").forEach(System.out::println);
        String file = response.getString("file");
        System.out.println("source: " + response.getString("source")
                + (file.isEmpty() ? "" : "; followed by the rules in " + file));
        return 0;
    }

    private int change() throws InterruptedException {
        String given = required(argument, action == Action.ADD ? "a rule" : "the number of a rule");
        List<String> rules = new ArrayList<>();
        JsonObject before = send("GET", PATH, null);
        before.getJsonArray("rules").forEach(rule -> rules.add(String.valueOf(rule)));
        int number = given.matches("[0-9]{1,9}") ? Integer.parseInt(given) : 0;
        if (action == Action.ADD) {
            rules.add(given);
        } else if (number < 1 || number > rules.size()) {
            throw new ConfigurationException("there is no rule '" + given + "'; `covey acl` lists the numbers");
        } else {
            rules.remove(number - 1);
        }
        JsonObject response =
                send("PATCH", ClusterCommands.CONFIGURATION, new JsonObject().put(KEY, String.join("; ", rules)));
        if (before.getString("file").isEmpty() && rules.size() == (action == Action.ADD ? 1 : 0)) {
            System.err.println(
                    action == Action.ADD
                            ? "covey: this is the first rule, so everything that no rule allows is now denied"
                            : "covey: no rule is left, so everything is now allowed");
        }
        return report(response, "saved " + KEY + "; rules: " + rules.size());
    }

    private int test() throws InterruptedException {
        String path = with(PATH + "/test", "action", action.name().toLowerCase(Locale.ROOT));
        path = with(with(path, "topic", required(argument, "a topic")), "clientId", client);
        JsonObject response = send("GET", with(with(path, "user", user), "address", address), null);
        String ban = response.getString("ban");
        String rule = response.getString("rule");
        boolean allowed = response.getBoolean("allowed");
        String reason = rule.isEmpty() ? (allowed ? ": there are no rules" : ": no rule matches") : " by " + rule;
        String verdict = ban == null ? (allowed ? "allowed" : "denied") + reason : "denied: " + ban;
        System.out.println(json ? response.encodePrettily() : printable(verdict));
        return allowed && ban == null ? 0 : DENIED;
    }
}
