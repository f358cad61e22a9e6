package io.covey.cli.operator;

import io.covey.api.AclApi;
import io.covey.api.AclApi.Acl;
import io.covey.api.AclApi.AclDecision;
import io.covey.api.AclApi.AclFile;
import io.covey.api.AclApi.AclLine;
import io.covey.api.AclApi.AclQuery;
import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.ConfigurationApi.SettingsPatch;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ChangePreview;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey acl}. */
@Command(
        name = "acl",
        description = {
            "Lists, changes or tests the ACL rules of a running cluster. A test exits with status 1 if it is denied.",
            "Example: covey acl publish meters/7 --user meter-7"
        })
public final class AclCommand extends AdminCommand {
    private static final String KEY = "access.rules";
    private static final int DENIED = 1;
    private static final int ATTEMPTS_MAX = 100;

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
            description = "the rule to add, the number or text of the rule to remove, or the topic to test")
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

    @Option(names = "--listener", paramLabel = "NAME", description = "the listener to test, if it has an access-file")
    @Nullable
    String listener;

    @Mixin
    ChangePreview preview = new ChangePreview();

    @Override
    public Integer call() throws InterruptedException {
        boolean tests = action == Action.PUBLISH || action == Action.SUBSCRIBE;
        if (!tests && (client != null || user != null || address != null || listener != null)) {
            throw new ConfigurationException("--listener, --client, --user and --address require the action publish or"
                    + " subscribe; to restrict a rule, write 'allow user NAME ...'");
        }
        if (tests || action == Action.LIST) {
            preview.requireUnused("the action add, remove or reset");
        }
        return switch (action) {
            case LIST -> list();
            case ADD, REMOVE -> change();
            case RESET ->
                preview.run(
                        client(),
                        json(),
                        ProposedChange.ofReset(KEY),
                        confirmation -> resetOverride(KEY, confirmation));
            case PUBLISH, SUBSCRIBE -> test();
        };
    }

    private int list() throws InterruptedException {
        ApiResponse<Acl> response = client().send(AclApi.SHOW);
        if (json()) {
            System.out.println(response.text());
            return 0;
        }
        List<String> rules = response.value().rules();
        if (!rules.isEmpty() || response.value().files().isEmpty()) {
            new Table<>(IntStream.range(0, rules.size()).boxed().toList())
                    .column("NUMBER", index -> index + 1)
                    .column("RULE", rules::get)
                    .print();
        }
        String file = response.value().file();
        System.out.println(
                "source: " + response.value().source() + (file.isEmpty() ? "" : "; followed by the rules in " + file));
        response.value().files().forEach(AclCommand::printFile);
        if (response.value().refusesWithoutRules()) {
            System.out.println(
                    "clients without a role or rules of their own are refused; see access.allow-without-rules");
        }
        return 0;
    }

    private static void printFile(AclFile file) {
        System.out.println();
        System.out.println(file.path()
                + (file.listener() == null ? "" : ", the only rules of the listener '" + file.listener() + "'") + ":");
        new Table<>(file.lines())
                .column("LINE", AclLine::number)
                .column("RULE", AclLine::text)
                .print();
        if (file.total() > file.lines().size()) {
            System.out.println((file.total() - file.lines().size()) + " more lines are not shown");
        }
    }

    private int change() throws InterruptedException {
        String given = required(argument, action == Action.ADD ? "a rule" : "the number of a rule");
        Acl first = client().send(AclApi.SHOW).value();
        return preview.run(
                client(),
                json(),
                ProposedChange.ofSettings(Map.of(KEY, String.join("; ", edited(given, first, first)))),
                confirmation -> save(given, first, confirmation));
    }

    private List<String> edited(String given, Acl first, Acl current) {
        List<String> rules = new ArrayList<>(current.rules());
        if (action == Action.ADD) {
            rules.add(given);
        } else {
            rules.remove(indexToRemove(given, first.rules(), rules));
        }
        return rules;
    }

    /** Edits the list of rules, and starts again if another operator has changed it meanwhile. */
    private int save(String given, Acl first, ChangeConfirmation confirmation) throws InterruptedException {
        String rejected = "";
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Acl before = attempt == 0 ? first : client().send(AclApi.SHOW).value();
            if (confirmation.confirm() != null
                    && before.version().equals(rejected)) { // then status 412 was about the preview
                throw new ConfigurationException(
                        "the change would now affect more than its preview; nothing was changed; repeat the command");
            }
            rejected = before.version();
            List<String> rules = edited(given, first, before);
            Optional<ApiResponse<SettingsChanged>> saved = client().sendIfMatch(
                            ConfigurationApi.OVERRIDE,
                            new SettingsPatch(Map.of(KEY, String.join("; ", rules)), confirmation),
                            before.version());
            if (saved.isPresent()) {
                if (before.file().isEmpty() && before.rules().isEmpty() && !before.refusesWithoutRules()) {
                    System.err.println(
                            "covey: this is the first rule, so everything that no rule allows is now denied");
                }
                return report(saved.get(), saved.get().value().status(), "saved " + KEY + "; rules: " + rules.size());
            }
        }
        throw new ConfigurationException("the configuration keeps changing, so nothing was saved; retry");
    }

    /** Finds a rule by its number in the list as it was first read. */
    private static int indexToRemove(String given, List<String> first, List<String> current) {
        int number = given.matches("[0-9]{1,9}") ? Integer.parseInt(given) : first.indexOf(given.strip()) + 1;
        if (number < 1 || number > first.size()) {
            throw new ConfigurationException("there is no rule '" + given + "'; `covey acl` lists the numbers");
        }
        int index = current.equals(first) ? number - 1 : current.indexOf(first.get(number - 1));
        if (index < 0) {
            throw new ConfigurationException("another operator has just removed or changed rule " + number);
        }
        return index;
    }

    private int test() throws InterruptedException {
        AclQuery query = new AclQuery(
                required(argument, "a topic"),
                action.name().toLowerCase(Locale.ROOT),
                client,
                user,
                address,
                listener,
                0,
                false);
        ApiResponse<AclDecision> response = client().send(AclApi.TEST, query);
        String ban = response.value().ban();
        String rule = response.value().rule();
        boolean allowed = response.value().allowed();
        String reason = rule.isEmpty() ? (allowed ? ": there are no rules" : ": no rule matches") : " by " + rule;
        String verdict = ban == null ? (allowed ? "allowed" : "denied") + reason : "denied: " + ban;
        print(response, verdict);
        switch (response.value().cannotConnect()) {
            case "anonymous" -> System.err.println("covey: anonymous clients cannot connect; name a user with --user");
            case "unknown_user" ->
                System.err.println("covey: the user does not exist, so no client can authenticate as it");
            case "no_rules" -> System.err.println("covey: the user has no role or rules, so its clients are refused");
            case null, default -> {}
        }
        response.value()
                .oppositeOn()
                .forEach(name -> System.err.println("covey: " + (allowed ? "denied" : "allowed") + " on the listener '"
                        + name + "', which has its own access-file"));
        if (allowed && query.topic().startsWith("$share/")) {
            System.err.println(
                    "covey: the group's owner was not tested; without a rule for the group, only its user and roles may join");
        }
        response.value()
                .notEvaluated()
                .forEach(key -> System.err.println(
                        "covey: per-client rules from " + key + " were not evaluated, and may change the result"));
        return allowed && ban == null ? 0 : DENIED;
    }
}
