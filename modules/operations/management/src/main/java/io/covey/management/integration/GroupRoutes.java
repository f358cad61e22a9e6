package io.covey.management.integration;

import io.covey.api.ChangeStatus;
import io.covey.api.GroupsApi;
import io.covey.api.GroupsApi.DeclareRequest;
import io.covey.api.GroupsApi.DeclaredGroupList;
import io.covey.api.GroupsApi.DeclaredGroupView;
import io.covey.api.GroupsApi.GroupDeclared;
import io.covey.api.GroupsApi.GroupPath;
import io.covey.api.GroupsApi.GroupRetries;
import io.covey.api.GroupsApi.GroupSettings;
import io.covey.api.GroupsApi.HistoryLimits;
import io.covey.api.Missing;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.SharedSubscriptionKeys.Declared;
import io.covey.config.TenantKeys;
import io.covey.management.admin.EntityTags;
import io.covey.management.admin.OverrideRoutes;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.Namespace;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The routes that list and declare groups. Confined to the management event loop. */
public final class GroupRoutes implements Routes {

    private static final int CONFLICT = 409;
    private static final int STORE_MILLIS_MAX = 10_000;

    private final RunningBroker broker;
    private final Supplier<Configuration> configuration;
    final GroupDirectory groups;
    private final GroupDeletions deletions;
    private final RewindRoutes rewinds;
    private final GroupOwners owners;
    private final @Nullable OverrideRoutes settings;

    /**
     * @param configured returns this node's declarations by {@code $share/name/filter}
     * @param settings stores declarations; null if this node's settings cannot change at runtime
     */
    public GroupRoutes(
            Vertx vertx,
            RunningBroker broker,
            ClusterRpc clusterRpc,
            Supplier<Configuration> configuration,
            Supplier<Map<String, GroupDeclaration>> configured,
            @Nullable OverrideRoutes settings,
            UnaryOperator<String> redactUserName) {
        this.broker = broker;
        this.configuration = configuration;
        this.settings = settings;
        this.groups = new GroupDirectory(vertx, broker, configured);
        this.rewinds = new RewindRoutes(broker, groups);
        this.owners = new GroupOwners(broker, groups, redactUserName);
        this.deletions = new GroupDeletions(vertx, broker, clusterRpc, configuration, groups, settings);
    }

    @Override
    public void mount(Router router) {
        ApiRouter api = new ApiRouter(router)
                .on(GroupsApi.LIST, this::list)
                .on(GroupsApi.SHOW, this::show)
                .on(GroupsApi.OWNER, owners::show)
                .on(GroupsApi.BIND, owners::bind)
                .on(GroupsApi.REWIND, rewinds::rewind)
                .on(GroupsApi.CANCEL_REWIND, rewinds::cancel)
                .on(GroupsApi.DELETE, deletions::delete);
        OverrideRoutes changeable = settings;
        if (changeable != null) {
            api.on(GroupsApi.DECLARE, (request, reply) -> declare(changeable, request, reply));
        }
    }

    private void list(Reply<DeclaredGroupList> reply) {
        groups.list().map(this::view).onComplete(reply::send, reply::fail);
    }

    private DeclaredGroupList view(QueryPage<DeclaredGroup> page) {
        Set<String> stored = page.first().stream().map(DeclaredGroup::filter).collect(Collectors.toSet());
        return new DeclaredGroupList(
                page.first().stream()
                        .sorted(Comparator.comparing(DeclaredGroup::name))
                        .map(this::view)
                        .toList(),
                groups.configured().entrySet().stream()
                        .filter(each -> page.missing().isEmpty() && !stored.contains(each.getKey()))
                        .map(each -> each.getValue().name())
                        .toList(),
                Missing.ofPartitions(page.missing()));
    }

    private void show(GroupPath path, Reply<DeclaredGroupView> reply) {
        if (settings != null) {
            settings.sendVersion(reply.context());
        }
        groups.find(path.name()).map(this::view).onComplete(reply::send, reply::fail);
    }

    private DeclaredGroupView view(DeclaredGroup group) {
        DeclaredGroupsQuery.Item measured = group.measured();
        String tenant = Namespace.tenantOf(group.filter());
        return new DeclaredGroupView(
                group.name(),
                Namespace.local(group.filter()),
                tenant.isEmpty() ? null : tenant,
                group.configured(),
                view(group.declaration()),
                measured.members(),
                measured.connected(),
                measured.size().messages(),
                measured.size().bytes(),
                measured.size().lent(),
                group.lagMillis(broker.operatorLoop().clusterMillis()) / 1_000,
                measured.deadLetters(),
                group.areDeadLettersFull(),
                RewindRoutes.view(group, broker.operatorLoop().clusterMillis()));
    }

    private static GroupSettings view(GroupDeclaration declaration) {
        GroupDeclaration.Retries retries = declaration.retries();
        GroupDeclaration.History history = declaration.history();
        return new GroupSettings(
                label(declaration.policy().strategy()),
                declaration.limits().messagesMax(),
                declaration.limits().bytesMax(),
                declaration.overflow() == null ? Declared.INHERITED : label(declaration.overflow()),
                declaration.limits().secondsMax(),
                history == null ? new HistoryLimits(0, 0) : new HistoryLimits(history.seconds(), history.bytesMax()),
                retries == null
                        ? new GroupRetries(0, 0, 0, 0)
                        : new GroupRetries(
                                retries.ackTimeoutMillis() / 1_000,
                                retries.deliveriesMax(),
                                retries.delayMillis() / 1_000,
                                retries.delayMillisMax() / 1_000));
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private void declare(OverrideRoutes changeable, DeclareRequest request, Reply<GroupDeclared> reply) {
        String name = request.name();
        if (!Namespace.isValidName(name)) {
            throw new ApiException(
                    "a group's name must have " + Namespace.NAME_SYNTAX + "; set share for another ShareName");
        }
        EntityTags.requireAbsent(
                EntityTags.createsOnly(reply.context()) && groups.configuredFilter(name) != null,
                "the group '" + name + "'");
        Map<String, String> changes = new TreeMap<>();
        request.values().forEach((key, value) -> changes.put(Declared.SECTION + "." + name + "." + key, value));
        checkIdentity(name, changes);
        AuditLog.setWhat(reply.context(), "declares the group " + name);
        changeable
                .check(changes, request.confirmation())
                .compose(_ -> groups.list())
                .andThen(before -> {
                    if (before.succeeded()) {
                        changeable.change(
                                reply.context(),
                                changes,
                                status -> confirm(name, before.result().first(), status, reply));
                    }
                })
                .onFailure(reply::fail);
    }

    private void confirm(String name, List<DeclaredGroup> before, ChangeStatus status, Reply<GroupDeclared> reply) {
        String filter = groups.configuredFilter(name);
        groups.whenStored(STORE_MILLIS_MAX)
                .onComplete(
                        missing -> {
                            GroupDeclaration now =
                                    filter == null ? null : groups.configured().get(filter);
                            if (filter == null || now == null || missing.contains(filter)) {
                                reply.error(
                                        RunningBroker.UNAVAILABLE,
                                        "the group is configured, but its partition has not stored it yet; the nodes keep retrying");
                                return;
                            }
                            List<String> warnings = new ArrayList<>(status.warnings());
                            before.stream()
                                    .filter(each -> each.filter().equals(filter))
                                    .map(each -> now.orderWarning(each.declaration(), each.backlog()))
                                    .filter(Objects::nonNull)
                                    .forEach(warnings::add);
                            before.stream()
                                    .filter(each -> each.filter().equals(filter) && groups.lacksHistory(filter))
                                    .map(each ->
                                            each.measured().history().size().messages())
                                    .filter(messages -> messages > 0)
                                    .forEach(messages ->
                                            warnings.add("the history of " + messages + " messages was deleted"));
                            String advice = settings == null ? null : settings.adviceForGroup(Namespace.local(filter));
                            if (advice != null
                                    && before.stream()
                                            .noneMatch(each -> each.filter().equals(filter))) {
                                warnings.add(
                                        "no ACL rule admits all clients to the group; each worker needs one, besides one for its topics: "
                                                + advice);
                            }
                            reply.send(new GroupDeclared(
                                    Namespace.local(filter),
                                    new ChangeStatus(status.stored(), status.missing(), status.failed(), warnings)));
                        },
                        reply::fail);
    }

    /** Another filter, share or tenant would be another group, and leave the messages of this one behind. */
    private void checkIdentity(String name, Map<String, String> changes) {
        Configuration now = configuration.get();
        if (!changes.getOrDefault(Declared.TENANT.named(name).name(), "").isBlank() && !TenantKeys.isEnabled(now)) {
            throw new ApiException(CONFLICT, "tenants are not enabled; set tenancy.attribute or listeners.NAME.tenant");
        }
        if (groups.configuredFilter(name) == null) {
            if (!changes.containsKey(Declared.FILTER.named(name).name())) {
                throw new ApiException("a new group needs a filter, such as jobs/#");
            }
            return;
        }
        for (Key<String> each : List.of(Declared.FILTER, Declared.SHARE, Declared.TENANT)) {
            Key<String> key = each.named(name);
            String otherwise = each.equals(Declared.SHARE) ? name : "";
            String current = now.get(key).isEmpty() ? otherwise : now.get(key);
            String wanted =
                    Objects.requireNonNullElse(changes.get(key.name()), current).strip();
            if (!current.equals(wanted.isEmpty() ? otherwise : wanted)) {
                throw new ApiException(
                        CONFLICT,
                        key.name() + ": cannot change from '" + current
                                + "'; declare a group with another name, or delete this one first");
            }
        }
    }
}
