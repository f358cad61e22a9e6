package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ClientsApi;
import io.covey.api.ClientsApi.ClientList;
import io.covey.api.ClientsApi.ClientQuery;
import io.covey.api.ClientsApi.ClientSelector;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.ProposedUser;
import io.covey.api.UsersApi;
import io.covey.api.UsersApi.ImportChange;
import io.covey.api.UsersApi.ImportTally;
import io.covey.api.UsersApi.User;
import io.covey.api.UsersApi.UserDeleted;
import io.covey.api.UsersApi.UserDeletion;
import io.covey.api.UsersApi.UserFields;
import io.covey.api.UsersApi.UserImport;
import io.covey.api.UsersApi.UserList;
import io.covey.api.UsersApi.UserPath;
import io.covey.api.UsersApi.UserQuery;
import io.covey.api.UsersApi.UserSaved;
import io.covey.api.UsersApi.UserUpdate;
import io.covey.api.UsersApi.UsersImported;
import io.covey.api.binding.ApiJson;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import io.covey.auth.provider.AttributePairs;
import io.covey.cli.files.PasswordCommand;
import io.covey.cli.imports.ImportFile;
import io.covey.cli.imports.UserUpload;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ChangePreview;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.covey.protocol.topic.Namespace;
import io.covey.redaction.SecretAttributes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey users}. */
@Command(
        name = "users",
        description = {
            "Lists, adds, changes, deletes or imports the MQTT users of the cluster.",
            "Example: covey users add meter-7 --rule 'allow publish meters/%%u/#'"
        })
public final class UsersCommand extends AdminCommand {

    static final int PAGE_USERS = 20_000;
    private static final int PAGE_CLIENTS = 1_000;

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
            description =
                    "list (default); add: set a password, and rules or roles; change: set only rules,"
                            + " roles or attributes; delete: also its sessions and messages; reset: use the password file again; import")
    Action action = Action.LIST;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "the user; with list, a part of the name; with import, a password, CSV, JSON or YAML file")
    @Nullable
    String name;

    @Option(names = "--rule", description = "an ACL rule; repeat it for all rules of the user, or pass '' for none")
    @Nullable
    List<String> rules;

    @Option(
            names = "--role",
            description =
                    "a role; repeat it for all roles of the user, or pass '' for none; with list: only the users who have it")
    @Nullable
    List<String> roles;

    @Option(
            names = "--attribute",
            paramLabel = "NAME=VALUE",
            description = "an attribute; repeat it for all attributes of the user, or pass '' for none")
    @Nullable
    List<String> attributes;

    @Mixin
    ChangePreview preview = new ChangePreview();

    @Option(names = "--replace", description = "with add: replace the rules, roles or attributes of an existing user")
    boolean replace;

    @Option(names = "--prune", description = "with import: delete the stored users and roles that the file lacks")
    boolean prune;

    @Option(names = "--password-stdin", description = "read the password from the first line of standard input")
    boolean fromStandardInput;

    @Option(
            names = "--no-password",
            description = "add a user that authenticates otherwise, such as by certificate or JWT")
    boolean noPassword;

    @Option(
            names = "--hash-algorithm",
            paramLabel = "NAME",
            description =
                    "how an imported password_hash was made: auto (default), plain, pbkdf2-sha1, pbkdf2-sha256 or pbkdf2-sha512")
    @Nullable
    String hashAlgorithm;

    @Option(names = "--iterations", description = "the iteration count of imported PBKDF2 hashes (default: 4096)")
    @Nullable
    Integer iterations;

    @Option(
            names = "--encoding",
            description = "the encoding of an imported file, such as windows-1252, UTF-16 or GBK (default: UTF-8)")
    @Nullable
    String encoding;

    @Override
    protected Duration timeout() {
        return action == Action.IMPORT || action == Action.DELETE || action == Action.RESET
                ? IMPORT_TIMEOUT
                : super.timeout();
    }

    @Override
    public Integer call() throws InterruptedException {
        boolean listsRole =
                action == Action.LIST && roles != null && roles.size() == 1 && rules == null && attributes == null;
        if (hasProfile() && !listsRole && action != Action.ADD && action != Action.CHANGE) {
            throw new ConfigurationException(
                    "--attribute, --rule and --role require the action add or change; list accepts one --role");
        }
        if (fromStandardInput && action != Action.ADD) {
            throw new ConfigurationException("--password-stdin requires the action add");
        }
        if (noPassword && (action != Action.ADD || fromStandardInput)) {
            throw new ConfigurationException("--no-password requires the action add, without --password-stdin");
        }
        if ((hashAlgorithm != null || iterations != null || encoding != null) && action != Action.IMPORT) {
            throw new ConfigurationException("--hash-algorithm, --iterations and --encoding require the action import");
        }
        if (replace && action != Action.ADD) {
            throw new ConfigurationException("--replace requires the action add");
        }
        if (prune && action != Action.IMPORT) {
            throw new ConfigurationException("--prune requires the action import");
        }
        if (action != Action.CHANGE) {
            preview.requireNoDiscard("the action change");
        }
        if (action != Action.IMPORT && action != Action.CHANGE && action != Action.DELETE) {
            preview.requireUnused("the action import, change or delete");
        }
        if (preview.confirmation().confirm() != null && action == Action.IMPORT && !prune) {
            throw new ConfigurationException("--confirm requires --prune, or the action change or delete");
        }
        return switch (action) {
            case LIST -> list();
            case ADD -> add();
            case CHANGE -> change();
            case DELETE -> delete();
            case RESET -> report(client().send(UsersApi.RESET, new UserPath(user())), "reset the user " + name);
            case IMPORT -> importAll(Path.of(required(name, "a password, CSV, JSON or YAML file")));
        };
    }

    private boolean hasProfile() {
        return rules != null || roles != null || attributes != null;
    }

    private String user() {
        return required(name, "the name of a user");
    }

    private int list() throws InterruptedException {
        // Each page of a search scans all users, so its pages are as large as possible.
        String role = roles == null ? null : roles.get(0);
        Integer limit = name == null && role == null && !json() ? PAGE_USERS : null;
        String after = null;
        do {
            ApiResponse<UserList> page = client().send(UsersApi.LIST, new UserQuery(name, limit, after, role));
            printPage(page, after == null);
            after = page.value().next();
        } while (after != null);
        return 0;
    }

    private void printPage(ApiResponse<UserList> response, boolean isFirst) {
        if (json()) {
            System.out.println(response.text());
            return;
        }
        Table<User> table = new Table<>(response.value().entries())
                .column("NAME", User::name)
                .column(
                        "SOURCE",
                        user -> user.deleted()
                                ? "deleted" + (user.deletionIncomplete() == null ? "" : ", incomplete")
                                : user.source() + (user.noPassword() ? ", no password" : ""))
                .column("ROLES", User::roles)
                .column("RULES", User::rules)
                .column(
                        "ATTRIBUTES",
                        user -> user.attributes().entrySet().stream()
                                .map(Object::toString)
                                .toList());
        System.out.println(
                table.lines().stream().skip(isFirst ? 0 : 1).collect(Collectors.joining(System.lineSeparator())));
    }

    private UserFields fields(@Nullable String password) {
        return new UserFields(
                password,
                rules == null ? null : nonEmpty(rules),
                roles == null ? null : nonEmpty(roles),
                noPassword ? true : null,
                attributes == null ? null : AttributePairs.parse(attributes));
    }

    private int add() throws InterruptedException {
        String user = user();
        User existing = client().find(UsersApi.SHOW, new UserPath(user))
                .map(ApiResponse::value)
                .filter(found -> !found.deleted())
                .orElse(null);
        String version = "";
        if (existing != null && !replace) {
            requireNothingReplaced(existing, fields(null));
            version = hasProfile() ? existing.version() : "";
        }
        String password =
                noPassword ? null : new String(PasswordCommand.password(fromStandardInput), StandardCharsets.UTF_8);
        ApiResponse<UserSaved> response = client().sendIfMatch(
                        UsersApi.SAVE, new UserUpdate(user, fields(password), ChangeConfirmation.NONE), version)
                .orElseThrow(() -> new ConfigurationException(
                        "the user " + user + " has just been changed by another request; nothing was saved; retry"));
        if (existing == null) {
            return reportSaved(response, "saved the user " + user);
        }
        boolean replacesPassword = !noPassword && !existing.noPassword();
        return reportSaved(
                response, (replacesPassword ? "replaced the password of" : "changed") + " the existing user " + user);
    }

    private void requireNothingReplaced(User existing, UserFields given) {
        List<String> replaced = new ArrayList<>();
        if (noPassword && !existing.noPassword() && !existing.inFile()) {
            replaced.add("a password");
        }
        if (given.rules() != null
                && !existing.rules().isEmpty()
                && !existing.rules().equals(given.rules())) {
            replaced.add("other rules");
        }
        if (given.roles() != null
                && !existing.roles().isEmpty()
                && !existing.roles().equals(given.roles())) {
            replaced.add("other roles");
        }
        if (given.attributes() != null
                && !existing.attributes().isEmpty()
                && !existing.attributes().equals(given.attributes())) {
            boolean onlySecrets = existing.attributes().equals(SecretAttributes.masked(given.attributes()));
            replaced.add(onlySecrets ? "secret attributes, which may differ" : "other attributes");
        }
        if (!replaced.isEmpty()) {
            throw new ConfigurationException("the user " + existing.name() + " exists and has "
                    + String.join(" and ", replaced) + "; nothing was changed; add --replace to replace them");
        }
    }

    private int change() throws InterruptedException {
        String user = user();
        if (!hasProfile()) {
            throw new ConfigurationException("the action change requires --rule or --role, or --attribute");
        }
        UserFields fields = fields(null);
        ChangePreview.Change save = given -> reportSaved(
                client().send(UsersApi.SAVE, new UserUpdate(user, fields, given)), "saved the user " + user);
        // A script that changes thousands of users would otherwise examine all clients for each of them.
        return preview.isNeeded()
                ? preview.run(
                        client(),
                        json(),
                        ProposedChange.of(new ProposedUser(user, fields.rules(), fields.roles(), fields.attributes())),
                        save)
                : save.make(preview.confirmation());
    }

    private int delete() throws InterruptedException {
        if (preview.confirmation().confirm() != null || !preview.isAwaited()) {
            return delete(preview.confirmation());
        }
        UserDeleted found = send(Confirmation.DRY_RUN, false).value();
        Effect effect = Objects.requireNonNull(found.effect());
        Map<String, Long> counts = new LinkedHashMap<>(Map.of(Effect.CLIENTS, countClients(user())));
        counts.putAll(effect.counts());
        found.status().warnings().forEach(warning -> System.err.println("covey: warning: " + printable(warning)));
        if (!json()) {
            Objects.requireNonNullElse(found.sessions(), List.<String>of())
                    .forEach(clientId -> System.out.println("would delete the session " + printable(clientId)));
        }
        return preview.run(json(), new Effect(counts, effect.confirm(), null), this::delete);
    }

    private int delete(ChangeConfirmation given) throws InterruptedException {
        ApiResponse<UserDeleted> response = send(new Confirmation(false, given.confirm()), given.withNewMessages());
        return report(
                response,
                response.value().status(),
                "deleted the user " + name + describeData(response.value().effect()));
    }

    private ApiResponse<UserDeleted> send(Confirmation step, boolean withNewMessages) throws InterruptedException {
        ApiResponse<UserDeleted> response =
                client().send(UsersApi.DELETE, new UserDeletion(user(), step, withNewMessages));
        String error = response.json().getString("error");
        if (error != null) { // a long request has sent its status before it failed
            throw new ConfigurationException(error);
        }
        return response;
    }

    /** Describes the data of deleted users, or returns the empty string if they have none. */
    private static String describeData(@Nullable Effect effect) {
        Map<String, Long> data = new LinkedHashMap<>(effect == null ? Map.of() : effect.counts());
        data.keySet().removeAll(Set.of(Effect.USERS, Effect.ROLES));
        data.values().removeIf(count -> count == 0);
        return data.isEmpty() ? "" : ", with " + Effect.describe(data);
    }

    /** Counts the connected clients of a user. The search also finds longer names, so its results are compared again. */
    private long countClients(String user) throws InterruptedException {
        String tenant = Namespace.tenantOf(user);
        String local = Namespace.local(user);
        String pattern = local.replaceAll("[\\\\*].*", "") + "*";
        long count = 0;
        String after = null;
        do {
            ClientList page = findConnected(pattern, tenant, PAGE_CLIENTS, after);
            count += page.clients().stream()
                    .filter(each -> local.equals(each.contact().user()))
                    .count();
            after = page.next();
        } while (after != null);
        if (!findConnected("[redacted]", tenant, 1, null).clients().isEmpty()) {
            System.err.println("covey: some clients have redacted user names, and are not counted");
        }
        return count;
    }

    private ClientList findConnected(String user, String tenant, int max, @Nullable String after)
            throws InterruptedException {
        ClientSelector selector = new ClientSelector(
                null,
                user,
                null,
                null,
                null,
                "connected",
                null,
                null,
                null,
                tenant.isEmpty() ? null : tenant,
                null,
                null);
        ClientList page = client().send(ClientsApi.LIST, new ClientQuery(selector, max, after, null, false))
                .value();
        reportMissing(page.missing());
        return page;
    }

    private int reportSaved(ApiResponse<UserSaved> response, String done) {
        if (response.value().anonymousAllowed()) {
            System.err.println("covey: clients can still connect without a password; see auth.allow-anonymous");
        }
        return report(response, response.value().status(), done);
    }

    private int importAll(Path file) throws InterruptedException {
        try {
            ImportFile users =
                    ImportFile.open(file, encoding).confirmEncoding(preview.isDryRun() || preview.isAccepted());
            UsersImported result = new UserUpload(
                            client(),
                            users,
                            text -> new UserImport(text, hashAlgorithm, iterations),
                            preview.confirmation().withNewMessages())
                    .send(
                            new Confirmation(
                                    preview.isDryRun(), preview.confirmation().confirm()),
                            prune);
            Effect pruned = result.effect();
            if (!json() && pruned != null && pruned.confirm() != null) {
                System.err.println(
                        "covey: to delete no more than this, replace --dry-run with --confirm " + pruned.confirm());
            }
            ApiResponse<UsersImported> response = new ApiResponse<>(result, ApiJson.toJson(result));
            if (!json()) {
                response.value()
                        .changes()
                        .forEach(change -> System.out.println(printable(describe(change, preview.isDryRun()))));
                long unlisted = differences(result.users())
                        + differences(result.roles())
                        - result.changes().size();
                if (unlisted > 0) {
                    System.out.println("... and " + unlisted + " more, which are not listed");
                }
            }
            return report(response, response.value().status(), describe(response.value()));
        } catch (IOException e) {
            throw new ConfigurationException("cannot read " + file + ": " + TextFile.reason(e));
        }
    }

    private static long differences(ImportTally tally) {
        return tally.created() + tally.changed() + tally.deleted();
    }

    private static String describe(ImportChange change, boolean isDryRun) {
        String verb = isDryRun ? "would " + change.change().replaceFirst("d$", "") : change.change();
        String fields = change.fields().isEmpty() ? "" : ": " + String.join(", ", change.fields());
        return verb + " " + change.kind() + " " + change.name() + fields;
    }

    private static String describe(UsersImported result) {
        StringBuilder text = new StringBuilder();
        text.append(result.dryRun() ? "dry run, nothing was changed; would import " : "imported ");
        text.append(result.imported()).append(result.imported() == 1 ? " user" : " users");
        return text
                + describe(": ", result.users())
                + describeData(result.effect())
                + describe("; roles: ", result.roles());
    }

    /** Returns the empty string if all counts are 0. */
    private static String describe(String prefix, ImportTally tally) {
        return tally.equals(new ImportTally(0, 0, 0, 0))
                ? ""
                : prefix + tally.created() + " created, " + tally.changed() + " changed, " + tally.unchanged()
                        + " unchanged, " + tally.deleted() + " deleted";
    }
}
