package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.TenantsApi;
import io.covey.api.TenantsApi.QuotaUsage;
import io.covey.api.TenantsApi.TenantDeleted;
import io.covey.api.TenantsApi.TenantList;
import io.covey.api.TenantsApi.TenantPath;
import io.covey.api.TenantsApi.TenantQuery;
import io.covey.api.TenantsApi.TenantView;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ConfirmOptions;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey tenants}. */
@Command(
        name = "tenants",
        description = {
            "Lists the usage and quotas of the tenants, or suspends, resumes or deletes one.",
            "Example: covey tenants acme --suspend"
        })
public final class TenantsCommand extends AdminCommand {
    /** A suspended tenant's connections close within a few seconds, and only then can its sessions be deleted. */
    private static final int IDLE_ATTEMPTS_MAX = 20;

    private static final long RETRY_MILLIS = 500;

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "show this tenant, or act on it")
    @Nullable
    String name;

    @Option(names = "--suspend", description = "disconnect and refuse the tenant's clients")
    boolean suspend;

    @Option(names = "--resume", description = "let the tenant's clients connect again")
    boolean resume;

    @Option(names = "--delete", description = "delete all sessions and messages of a suspended tenant")
    boolean delete;

    @Option(names = "--purge", description = "with --delete: also delete its users, tokens and groups")
    boolean purge;

    @Option(
            names = "--adopt",
            paramLabel = "PATTERN",
            description = "move the offline sessions with these client ids into the tenant")
    @Nullable
    String adopt;

    @Option(names = "--limit", description = "maximum number of rows (default: ${DEFAULT-VALUE})")
    int limit = 100;

    @Mixin
    ConfirmOptions confirm = new ConfirmOptions();

    @Override
    public Integer call() throws InterruptedException {
        confirm.requireAction(delete, "--delete");
        long actions = Stream.of(suspend, resume, delete, adopt != null)
                .filter(given -> given)
                .count();
        if (actions > 1 || (actions == 1 && name == null)) {
            throw new ConfigurationException(
                    "expected the name of a tenant and one of --adopt, --suspend, --resume and --delete");
        }
        if (purge && !delete) {
            throw new ConfigurationException("--purge needs --delete");
        }
        if (name == null) {
            return list(client().send(TenantsApi.LIST, new TenantQuery(null, limit)));
        }
        TenantPath path = new TenantPath(name);
        if (suspend || resume) {
            if (suspend) {
                warnIfUnknown(name);
            }
            ApiResponse<SettingsChanged> response =
                    client().send(suspend ? TenantsApi.SUSPEND : TenantsApi.RESUME, path);
            return report(response, response.value().status(), (suspend ? "suspended " : "resumed ") + name);
        }
        if (delete) {
            return delete(name);
        }
        if (adopt != null) {
            return adopt(name, adopt);
        }
        ApiResponse<TenantView> response = client().send(TenantsApi.SHOW, path);
        print(response, table(List.of(response.value())));
        return 0;
    }

    /** Tenants need no declaration, so a misspelled name is no error. */
    private void warnIfUnknown(String tenant) throws InterruptedException {
        TenantList similar =
                client().send(TenantsApi.LIST, new TenantQuery(tenant, limit)).value();
        if (similar.enabled()
                && similar.total() <= limit
                && similar.tenants().stream().noneMatch(each -> each.name().equals(tenant))) {
            System.err.println("covey: warning: no tenant of this name has clients, data or settings");
        }
    }

    private int list(ApiResponse<TenantList> response) {
        TenantList list = response.value();
        if (!list.enabled()) {
            print(response, "tenants are not enabled; see docs/guides/secure/tenants.md");
            return 0;
        }
        print(response, table(list.tenants()));
        if (list.total() > list.tenants().size()) {
            System.err.println("covey: " + list.tenants().size() + " of " + list.total() + " tenants; raise --limit");
        }
        return reportMissing(list.missing());
    }

    private static Table<TenantView> table(List<TenantView> tenants) {
        Table<TenantView> table = new Table<>(tenants)
                .column("NAME", TenantView::name)
                .column("STATE", row -> row.suspended() ? "suspended" : "active");
        List<QuotaUsage> quotas = tenants.isEmpty() ? List.of() : tenants.get(0).quotas();
        for (QuotaUsage each : quotas) {
            int index = quotas.indexOf(each);
            table = table.column(
                    each.quota().replace('-', ' ').toUpperCase(Locale.ROOT),
                    row -> usage(row.quotas().get(index)));
        }
        return table.column("DEFERRED", row -> Long.toString(row.deferredMessages()))
                .column("REACHED", TenantsCommand::reached);
    }

    private static String reached(TenantView tenant) {
        return Stream.concat(
                        tenant.quotas().stream().filter(QuotaUsage::reached).map(QuotaUsage::quota),
                        Stream.ofNullable(tenant.aboveShareOf()).map(queue -> "its share of " + queue))
                .collect(Collectors.joining(", "));
    }

    private static String usage(QuotaUsage usage) {
        return usage.used() + (usage.limit() == 0 ? "" : "/" + usage.limit());
    }

    private int delete(String tenant) throws InterruptedException {
        ConfirmOptions.Request<TenantsApi.DeletionRequest> request =
                (step, withNew) -> new TenantsApi.DeletionRequest(tenant, purge, step, withNew);
        Outcome<TenantDeleted> outcome = confirm.send(client(), TenantsApi.DELETE, request);
        ApiResponse<TenantDeleted> response = outcome.last();
        if (outcome.dryRun()) {
            if (response.value().queues().isEmpty()) {
                return outcome.printPreview(json());
            }
            outcome.printCounts(json());
            System.err.println("covey: nothing can be deleted until the tenant's messages have left "
                    + printable(String.join(", ", response.value().queues())));
            return INCOMPLETE;
        }
        boolean deletedAny =
                outcome.slices().stream().anyMatch(slice -> slice.value().deleted() > 0);
        if (!deletedAny && !response.value().queues().isEmpty()) {
            System.err.println("covey: waiting up to " + IDLE_ATTEMPTS_MAX * RETRY_MILLIS / 1_000
                    + " s for the tenant's messages to leave "
                    + printable(String.join(", ", response.value().queues())));
        }
        for (int idle = 0; !response.value().complete() && idle < IDLE_ATTEMPTS_MAX; ) {
            Thread.sleep(RETRY_MILLIS);
            response = confirm.send(client(), TenantsApi.DELETE, request).last();
            deletedAny |= response.value().deleted() > 0;
            idle = response.value().deleted() == 0 ? idle + 1 : 0;
        }
        TenantDeleted result = response.value();
        String accounts = remaining("users", result.users())
                + remaining("tokens", result.tokens())
                + remaining("groups", result.groups());
        if (result.complete()) {
            print(response, "deleted the data of " + name + ", which stays suspended" + accounts);
            if (!accounts.isEmpty()) {
                System.err.println(
                        purge
                                ? "covey: remove these groups from the configuration files, and replace the tokens, which have other topics too"
                                : "covey: add --purge to delete what remains");
            }
            return purge && !accounts.isEmpty() ? INCOMPLETE : 0;
        }
        print(
                response,
                (deletedAny ? "some data of " + name + " is left" : "no data of " + name + " was deleted")
                        + "; retry when "
                        + (result.queues().isEmpty()
                                ? "its clients are disconnected"
                                : "its messages are consumed, and its dead letters are replayed or purged (--purge-tenant)")
                        + remaining("queues", result.queues()));
        reportMissing(response.value().missing());
        return INCOMPLETE;
    }

    private static String remaining(String kind, List<String> names) {
        return names.isEmpty() ? "" : "; remaining " + kind + ": " + printable(String.join(", ", names));
    }

    private int adopt(String tenant, String pattern) throws InterruptedException {
        int moved = 0;
        boolean complete = true;
        String after = null;
        do {
            ApiResponse<TenantsApi.SessionsAdopted> response =
                    client().send(TenantsApi.ADOPT, new TenantsApi.AdoptionRequest(tenant, pattern, after));
            TenantsApi.SessionsAdopted page = response.value();
            moved += page.moved();
            page.failed()
                    .forEach((id, why) -> System.err.println(printable("covey: " + id + " was not moved: " + why)));
            complete &= reportMissing(page.missing()) == 0 && page.failed().isEmpty();
            after = page.next();
            if (after == null || page.moved() > 0 || !page.failed().isEmpty()) {
                print(response, "sessions moved into " + tenant + ": " + moved);
            }
        } while (after != null);
        return complete ? 0 : INCOMPLETE;
    }
}
