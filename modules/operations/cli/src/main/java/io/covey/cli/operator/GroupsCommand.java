package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.DeadLettersApi;
import io.covey.api.GroupsApi;
import io.covey.api.GroupsApi.DeclareRequest;
import io.covey.api.GroupsApi.DeclaredGroupList;
import io.covey.api.GroupsApi.DeclaredGroupView;
import io.covey.api.GroupsApi.GroupDeclared;
import io.covey.api.GroupsApi.GroupDeleted;
import io.covey.api.GroupsApi.GroupDeletion;
import io.covey.api.GroupsApi.GroupOwner;
import io.covey.api.GroupsApi.GroupPath;
import io.covey.api.binding.ApiJson;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.cli.groups.RewindOptions;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ChangePreview;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import io.covey.protocol.topic.TopicFilters;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey groups}. */
@Command(
        name = "groups",
        description = {
            "Lists, declares, rewinds or deletes the groups that collect messages without members, or handles their dead letters.",
            "Example: covey groups declare jobs --filter 'jobs/#' --ack-timeout 30s --max-deliveries 5",
            "Example: covey groups jobs --rewind 1h --dry-run",
            "Example: covey groups '$$share/billing/orders/#' --owner billing"
        })
public final class GroupsCommand extends AdminCommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description = "declare or delete; omit it to show a group")
    @Nullable
    String first;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "the group; for its owner, also $$share/NAME/FILTER")
    @Nullable
    String second;

    @Option(names = "--force", description = "confirm the deletion of the group's messages, dead letters and history")
    boolean force;

    @Option(names = "--yes", description = "with declare: confirm the deletion of stored messages without being asked")
    boolean yes;

    @Option(
            names = "--owner",
            paramLabel = "USER",
            description = "give the group to this user; its current members stay")
    @Nullable
    String owner;

    @Mixin
    DeadLettersCommand.Options deadLetters = new DeadLettersCommand.Options();

    @Mixin
    RewindOptions rewind = new RewindOptions();

    private final Map<String, String> settings = new LinkedHashMap<>();

    // Reflection lists methods in no fixed order, so these options state theirs.
    @Option(
            names = "--filter",
            order = 1,
            paramLabel = "FILTER",
            description = "the Topic Filter whose messages the group collects, or with --rewind, delivers again")
    void filter(String value) {
        settings.put("filter", value);
    }

    @Option(
            names = "--share",
            order = 2,
            paramLabel = "NAME",
            description = "the ShareName (default: the group's name)")
    void share(String value) {
        settings.put("share", value);
    }

    @Option(
            names = "--tenant",
            order = 3,
            paramLabel = "TENANT",
            description = "the tenant whose clients are the members")
    void tenant(String value) {
        settings.put("tenant", value);
    }

    @Option(
            names = "--strategy",
            order = 4,
            paramLabel = "STRATEGY",
            description = "round-robin, sticky, hash-client-id or hash-topic")
    void strategy(String value) {
        settings.put("strategy", value);
    }

    @Option(names = "--max-messages", order = 5, paramLabel = "COUNT", description = "the most messages that wait")
    void maxMessages(String value) {
        settings.put("max-messages", value);
    }

    @Option(names = "--max-bytes", order = 6, paramLabel = "SIZE", description = "their maximum size, such as 2GB")
    void maxBytes(String value) {
        settings.put("max-bytes", value);
    }

    @Option(names = "--overflow", order = 7, paramLabel = "POLICY", description = "drop-newest, drop-oldest or refuse")
    void overflow(String value) {
        settings.put("overflow", value);
    }

    @Option(
            names = "--max-age",
            order = 8,
            paramLabel = "DURATION",
            description = "drop messages that have waited this long, such as 7d")
    void maxAge(String value) {
        settings.put("max-age", value);
    }

    @Option(
            names = "--ack-timeout",
            order = 9,
            paramLabel = "DURATION",
            description = "how long a member may take for a message")
    void ackTimeout(String value) {
        settings.put("ack-timeout", value);
    }

    @Option(
            names = "--max-deliveries",
            order = 10,
            paramLabel = "COUNT",
            description = "the failed deliveries that make a dead letter")
    void maxDeliveries(String value) {
        settings.put("max-deliveries", value);
    }

    @Option(
            names = "--dead-letter-bytes",
            order = 11,
            paramLabel = "SIZE",
            description = "the maximum size of the dead letters")
    void deadLetterBytes(String value) {
        settings.put("dead-letter-bytes", value);
    }

    @Option(
            names = "--retry-delay",
            order = 12,
            paramLabel = "DURATION",
            description = "how long a failed message waits")
    void retryDelay(String value) {
        settings.put("retry-delay", value);
    }

    @Option(
            names = "--max-retry-delay",
            order = 13,
            paramLabel = "DURATION",
            description = "the limit up to which that doubles")
    void maxRetryDelay(String value) {
        settings.put("max-retry-delay", value);
    }

    @Option(
            names = "--history",
            order = 14,
            paramLabel = "DURATION",
            description = "how long to keep messages for --rewind, such as 7d")
    void history(String value) {
        settings.put("history", value);
    }

    @Option(names = "--history-bytes", order = 15, paramLabel = "SIZE", description = "the maximum size of the history")
    void historyBytes(String value) {
        settings.put("history-bytes", value);
    }

    @Override
    public Integer call() throws InterruptedException {
        String action = second == null ? "" : String.valueOf(first);
        String name = second == null ? first : second;
        long letterActions = deadLetters.countActions(!action.isEmpty() || rewind.rewinds());
        int rewindActions = rewind.countActions();
        String rewoundFilter = rewind.rewinds() ? settings.remove("filter") : null;
        if (!List.of("", "declare", "delete").contains(action)
                || letterActions + rewindActions + (owner == null ? 0 : 1) > (action.isEmpty() && name != null ? 1 : 0)
                || (!settings.isEmpty() && !action.equals("declare"))
                || (yes && !action.equals("declare"))
                || (force && !action.equals("delete"))) {
            throw new ConfigurationException(
                    "expected `declare NAME` with settings, `delete NAME [--force]`, or a"
                            + " NAME with at most one of --owner, --rewind, --cancel-rewind, --dead-letters, --replay and --purge");
        }
        if (name == null) {
            return list(client().send(GroupsApi.LIST));
        }
        if (rewindActions > 0) {
            return rewind.run(client(), deadLetters.confirm, name, rewoundFilter, json());
        }
        if (owner != null) {
            int status = showOwner(
                    client().send(GroupsApi.BIND, new GroupsApi.OwnerChange(name, new GroupsApi.NewOwner(owner))));
            System.err.println(
                    "covey: the current members stay and keep receiving, whichever user they have; remove one with `covey client ID --unsubscribe FILTER`");
            return status;
        }
        if (action.isEmpty() && letterActions == 0 && TopicFilters.isShared(TopicFilters.canonical(name))) {
            return showOwner(client().send(GroupsApi.OWNER, new GroupsApi.OwnerPath(name)));
        }
        return switch (action) {
            case "declare" -> declare(name);
            case "delete" -> delete(name);
            default -> letterActions == 0 ? show(name) : deadLetters.run(this, DeadLettersApi.OF_GROUPS, name);
        };
    }

    private int showOwner(ApiResponse<GroupOwner> response) {
        print(
                response,
                new Table<>(List.of(response.value()))
                        .column("SUBSCRIPTION", GroupOwner::subscription)
                        .column("OWNER", group -> group.user() == null ? "(" + group.kind() + ")" : group.user())
                        .column("ROLES", group -> String.join(", ", group.roles())));
        return 0;
    }

    private int list(ApiResponse<DeclaredGroupList> response) {
        DeclaredGroupList list = response.value();
        print(response, table(list.groups()));
        list.groups().forEach(GroupsCommand::printWarnings);
        list.pending()
                .forEach(name -> System.err.println("covey: group " + name + " collects no messages yet: it needs"
                        + " a partition that is available and not full"));
        return reportMissing(list.missing());
    }

    private static Table<DeclaredGroupView> table(List<DeclaredGroupView> groups) {
        Table<DeclaredGroupView> table = new Table<>(groups).column("NAME", DeclaredGroupView::name);
        if (groups.stream().anyMatch(group -> group.tenant() != null)) {
            table = table.column("TENANT", DeclaredGroupView::tenant);
        }
        table = table.column("SUBSCRIPTION", DeclaredGroupView::subscription)
                .column("CONNECTED", DeclaredGroupView::connected)
                .column("QUEUED", DeclaredGroupView::queued)
                .column("UNACKNOWLEDGED", DeclaredGroupView::leased)
                .column("LAG SECONDS", DeclaredGroupView::lagSeconds)
                .column("DEAD LETTERS", DeclaredGroupView::deadLetters);
        return groups.stream().allMatch(group -> group.history() == null)
                ? table
                : table.column("HISTORY SINCE", GroupsCommand::historySince);
    }

    private static @Nullable Instant historySince(DeclaredGroupView group) {
        Instant oldest = group.history() == null ? null : group.history().oldest();
        return oldest == null ? null : RewindOptions.seconds(oldest);
    }

    private static void printWarnings(DeclaredGroupView group) {
        if (!group.configured()) {
            System.err.println("covey: group " + group.name() + " is not in this node's configuration, and still"
                    + " collects messages; declare it again, or delete it");
        }
        if (group.deadLettersFull()) {
            System.err.println(
                    "covey: the dead letters of group " + group.name() + " are at their limit; replay or purge them");
        }
    }

    private int show(String name) throws InterruptedException {
        ApiResponse<DeclaredGroupView> response = client().send(GroupsApi.SHOW, new GroupPath(name));
        print(response, table(List.of(response.value())));
        if (!json()) {
            System.out.println();
            ApiJson.toJson(response.value().settings())
                    .forEach(field -> System.out.printf("  %-21s %s%n", field.getKey(), field.getValue()));
            if (response.value().history() != null) {
                System.out.println();
                RewindOptions.print(response.value().history());
            }
        }
        printWarnings(response.value());
        return 0;
    }

    private int declare(String name) throws InterruptedException {
        ChangePreview preview = ChangePreview.of(deadLetters.confirm, yes);
        if (settings.isEmpty() && preview.isDryRun()) {
            throw new ConfigurationException("--dry-run requires a setting");
        }
        Map<String, String> keys = new LinkedHashMap<>();
        settings.forEach((key, value) -> keys.put("groups." + name + "." + key, value));
        return !settings.isEmpty() && (preview.isAwaited() || yes)
                ? preview.run(client(), json(), ProposedChange.ofSettings(keys), given -> declare(name, given))
                : declare(name, preview.confirmation());
    }

    private int declare(String name, ChangeConfirmation given) throws InterruptedException {
        ApiResponse<GroupDeclared> response =
                client().send(GroupsApi.DECLARE, new DeclareRequest(name, settings, given));
        return report(
                response,
                response.value().status(),
                "declared " + name + "; workers subscribe to "
                        + printable(response.value().subscription()));
    }

    private int delete(String name) throws InterruptedException {
        Outcome<GroupDeleted> outcome = deadLetters.confirm.send(
                client(), GroupsApi.DELETE, (step, withNew) -> new GroupDeletion(name, force || withNew, step));
        if (outcome.dryRun()) {
            return outcome.printPreview(json());
        }
        ApiResponse<GroupDeleted> response = outcome.last();
        GroupDeleted deleted = response.value();
        print(
                response,
                "deleted " + name + " with " + deleted.deadLetters() + " dead letters"
                        + (deleted.members() == 0
                                ? " and " + deleted.messages() + " messages"
                                : "; its " + deleted.messages() + " messages stay with its members"));
        return reportMissing(deleted.missing());
    }
}
