package io.covey.management.admin;

import io.covey.access.AccessControl;
import io.covey.access.AccessRules;
import io.covey.access.AclHistory;
import io.covey.access.AclSyntax;
import io.covey.access.ClientIdentity;
import io.covey.admin.Overrides;
import io.covey.admin.RecordKind;
import io.covey.admin.StateImport;
import io.covey.api.ChangeStatus;
import io.covey.api.ChangeStatus.NodeError;
import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.ResetRequest;
import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.ConfigurationApi.SettingsPatch;
import io.covey.api.ErrorResponse;
import io.covey.api.ExportApi;
import io.covey.api.ExportApi.ExportedState;
import io.covey.api.ExportApi.ImportCounts;
import io.covey.api.ExportApi.StateImportRequest;
import io.covey.api.ExportApi.StateImported;
import io.covey.api.binding.ApiJson;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.auth.AccessWidening;
import io.covey.auth.AuthenticatorChain;
import io.covey.config.AccessKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ManagementKeys;
import io.covey.config.NodeKeys;
import io.covey.config.TenantKeys;
import io.covey.connection.spi.Permissions;
import io.covey.management.access.AccessGuard;
import io.covey.management.audit.AuditLog;
import io.covey.management.audit.AuditNotes;
import io.covey.management.confirm.Counts;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.RequestBodies;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The routes that set and reset runtime overrides of configuration keys, and export and import the administrative state. */
public final class OverrideRoutes implements Routes {

    /** The body limit of an import: about 150,000 users with a role each. */
    public static final int IMPORT_BYTES_MAX = 32 << 20;

    private static final Pattern NO_FIELDS = Pattern.compile("[\\s{}]*");

    /** The keys that an operator needs during an incident, and may override even if overrides are not allowed. */
    private static final Pattern OPERATIONAL_KEYS =
            Pattern.compile("log\\.level|(sinks|sources)\\.[^.]+\\.paused|tenants\\.[^.]+\\.(suspended|deleted)");

    private final AdminRequests requests;
    private final Overrides overrides;
    private final RunningSettings settings;
    private final SettingsRoutes unreplicated;
    private final AuthenticatorChain chain;
    private final AccessScope scope;
    private final UserDeletions deletions;
    private final ChangeGuard guard;

    /** @param unreplicated changes the log level while the stored state is unreachable */
    public OverrideRoutes(
            AdminRequests requests,
            RunningSettings settings,
            SettingsRoutes unreplicated,
            AuthenticatorChain chain,
            UserDeletions deletions,
            ChangeGuard guard) {
        this.guard = guard;
        this.deletions = deletions;
        this.chain = chain;
        this.scope = new AccessScope(chain, requests.state.users());
        this.requests = requests;
        this.overrides = requests.state.overrides();
        this.settings = settings;
        this.unreplicated = unreplicated;
    }

    @Override
    public void mount(Router router) {
        router.get(ConfigurationApi.SHOW.path()).handler(context -> {
            sendVersion(context);
            context.next();
        });
        new ApiRouter(router)
                .on(ConfigurationApi.OVERRIDE, this::override)
                .on(ConfigurationApi.RESET, this::reset)
                .on(ExportApi.EXPORT, this::export)
                .on(ExportApi.IMPORT, this::importAll);
    }

    /** Sets the ETag of a response to the version of the overrides. */
    public void sendVersion(RoutingContext context) {
        EntityTags.send(context, version());
    }

    /** Fails if overrides would affect more than a confirmation covers, or would delete stored messages without one. */
    public Future<?> check(Map<String, String> changes, ChangeConfirmation given) {
        return guard.check(ProposedChange.ofSettings(changes), false, given);
    }

    private String version() {
        return EntityTags.ofSettings(requests.state, settings.effective());
    }

    private void export(ExportApi.ExportQuery query, Reply<ExportedState> reply) {
        AccessGuard.requireOperator(reply.context(), "an export contains password hashes and secrets");
        requests.read(reply, () -> StateDocument.export(requests.state, chain.passwordFile(), query));
    }

    private void override(SettingsPatch patch, Reply<SettingsChanged> reply) {
        if (patch.values().isEmpty()) {
            throw new ApiException(
                    "the body must be a JSON object of keys and values, such as {\"log.level\": \"debug\"}");
        }
        try {
            Map<String, String> changes = settings.effective().withoutMaskedValues(patch.values());
            // A token names the keys of the request, which may include masked ones.
            check(patch.confirmation().confirm() == null ? changes : patch.values(), patch.confirmation())
                    .map(_ -> {
                        change(reply, changes);
                        return changes;
                    })
                    .onFailure(reply::fail);
        } catch (ConfigurationException masked) {
            throw new ApiException(String.valueOf(masked.getMessage()));
        }
    }

    /** Describes the rule that each worker of a declared group needs, or returns null if none does. */
    public @Nullable String adviceForGroup(String filter) {
        return needsRuleForGroup(filter)
                ? AclSyntax.adviceForGroup(requests.state.access().listing(), "WORKER", "", Namespace.shareName(filter))
                : null;
    }

    /** Returns whether an ACL applies to any client, and no rule admits every client to a declared group. */
    private boolean needsRuleForGroup(String filter) {
        AccessControl access = requests.state.access();
        if (!access.hasNodeWideRules()) {
            return requests.state.aclHistory().hasHadRules(AclHistory.ALL_CLIENTS)
                    || requests.state.aclHistory().hasHadRules(AclHistory.SUPPLIED);
        }
        ClientIdentity anyone = new ClientIdentity("", null, "", Map.of());
        AccessRules.CheckResult check = access.test(anyone, false, filter, QoS.AT_LEAST_ONCE, false);
        return !check.allowed()
                || check.rule().isEmpty()
                || !access.simulate(anyone, Permissions.ALL).mayJoinForeign(filter, QoS.AT_LEAST_ONCE);
    }

    /** Overrides keys on all nodes. */
    public void change(Reply<SettingsChanged> reply, Map<String, String> changes) {
        change(reply, changes, List.of());
    }

    /** Overrides keys on all nodes, and adds warnings to the response and the audit log. */
    public void change(Reply<SettingsChanged> reply, Map<String, String> changes, List<String> warnings) {
        Configuration effective = settings.effective();
        changes.forEach((key, value) -> {
            if (Configuration.DRILL.equals(effective.source(key))
                    && !effective.text(key).equals(value)) {
                throw new ApiException(key + ": must stay " + effective.text(key) + " in a restore drill");
            }
        });
        // Raising the log level is how an operator diagnoses a node that cannot reach the stored state.
        boolean diagnoses = changes.keySet().equals(Set.of(NodeKeys.LOG_LEVEL.name())) && !requests.state.isReachable();
        AuditLog.setWhat(reply.context(), "changes " + String.join(", ", changes.keySet()));
        if (diagnoses) {
            unreplicated.change(reply, changes);
        } else {
            store(reply, warnings, () -> new Overrides.Edit(changes, Set.of()));
        }
    }

    /** Overrides keys on all nodes, and continues unless that has failed the request. */
    public void change(RoutingContext context, Map<String, String> changes, Consumer<ChangeStatus> then) {
        AuditNotes notes = new AuditNotes();
        store(
                context,
                ifMatch(context, () -> new Overrides.Edit(changes, Set.of())),
                notes,
                (edit, result) -> then.accept(requests.status(result, notes)));
    }

    /** Resets the overrides of a section on all nodes, if it has any, and continues unless that has failed the request. */
    public void resetSection(RoutingContext context, String section, Runnable then) {
        store(
                context,
                () -> new Overrides.Edit(Map.of(), overrides.storedKeys(section)),
                new AuditNotes(),
                (edit, result) -> then.run());
    }

    private void reset(ResetRequest request, Reply<SettingsChanged> reply) {
        String name = request.key();
        AuditLog.setWhat(reply.context(), "resets " + name);
        guard.check(ProposedChange.ofReset(name), false, request.confirmation())
                .onComplete(_ -> reset(name, reply), reply::fail);
    }

    private void reset(String name, Reply<SettingsChanged> reply) {
        store(reply, List.of(), () -> {
            Set<String> keys = overrides.storedKeys(name);
            if (keys.isEmpty()) {
                throw new ApiException(AdminRequests.NOT_FOUND, "'" + name + "' has no stored runtime override");
            }
            return new Overrides.Edit(Map.of(), keys);
        });
    }

    /** A stored edit, and the one that reverts it. */
    private record Stored(Overrides.Edit edit, Overrides.Edit undo) {}

    /** Makes an edit depend on the request's If-Match header. */
    private Supplier<Overrides.Edit> ifMatch(RoutingContext context, Supplier<Overrides.Edit> wanted) {
        EntityTags.IfMatch condition = EntityTags.ifMatch(context);
        return () -> {
            condition.require(version(), "the configuration");
            return wanted.get();
        };
    }

    private void store(Reply<SettingsChanged> reply, List<String> warnings, Supplier<Overrides.Edit> wanted) {
        AuditNotes notes = new AuditNotes();
        notes.warn(warnings);
        store(
                reply.context(),
                ifMatch(reply.context(), wanted),
                notes,
                (edit, result) -> reply.send(new SettingsChanged(edit.keys(), requests.status(result, notes))));
    }

    /** Stores an edit and applies it everywhere. If a node rejects it, reverts it and responds with an error. */
    private void store(
            RoutingContext context,
            Supplier<Overrides.Edit> wanted,
            AuditNotes notes,
            BiConsumer<Overrides.Edit, ChangeResult> accepted) {
        requests.runExclusively(context, () -> store(endingDeletions(wanted.get()), notes), stored -> {
            notes.applyTo(context);
            requests.applyEverywhere(result -> {
                List<NodeError> rejections = result.failed().stream()
                        .filter(node -> node.error().startsWith(Overrides.REJECTED))
                        .toList();
                if (stored.edit.set().isEmpty() || rejections.isEmpty()) {
                    accepted.accept(stored.edit, result);
                } else {
                    undo(context, stored.undo, rejections);
                }
            });
        });
    }

    /** Makes an edit that resumes a deleted tenant, or suspends its successor, also reset the mark of the deletion. */
    private Overrides.Edit endingDeletions(Overrides.Edit edit) {
        Configuration now = settings.effective();
        Set<String> reset = new HashSet<>(edit.reset());
        for (String tenant : TenantKeys.tenantsWith(TenantKeys.DELETED, now)) {
            Key<Boolean> suspended = TenantKeys.SUSPENDED.named(tenant);
            String deleted = TenantKeys.DELETED.named(tenant).name();
            boolean staysSuspended =
                    now.get(suspended) && "true".equals(edit.set().get(suspended.name()));
            if (edit.keys().contains(suspended.name())
                    && !staysSuspended
                    && !edit.set().containsKey(deleted)) {
                reset.addAll(overrides.storedKeys(deleted));
            }
        }
        return new Overrides.Edit(edit.set(), reset, edit.restores());
    }

    private Stored store(Overrides.Edit edit, AuditNotes notes) {
        Configuration before = settings.effective();
        if (!before.get(ManagementKeys.ALLOW_OVERRIDES)) {
            rejectOverrides(edit.set().keySet());
        }
        Overrides.Edit undo = requests.withAccessWarning(notes, same -> overrides.change(edit));
        Configuration after = settings.effective();
        for (String key : edit.keys()) {
            if (key.equals(AccessKeys.RULES.name())) {
                notes.addList(key, before.get(AccessKeys.RULES), after.get(AccessKeys.RULES));
            } else {
                notes.addValue(key, before.shown(key), after.shown(key));
            }
        }
        notes.warn(AccessWidening.ofSettings(before, after));
        if (edit.keys().contains(AccessKeys.RULES.name()) || edit.keys().contains(AccessKeys.FILE.name())) {
            notes.warn(scope.ofRules());
        }
        return new Stored(edit, undo);
    }

    private static void rejectOverrides(Set<String> keys) {
        for (String key : keys) {
            if (!OPERATIONAL_KEYS.matcher(key).matches()) {
                throw new ApiException(
                        AdminRequests.CONFLICT,
                        key + ": cannot be overridden, because management.allow-overrides is false; change it in the"
                                + " configuration file or the Helm values");
            }
        }
    }

    /** Reverts a change that a node has rejected, since that node could not start with it. */
    private void undo(RoutingContext context, Overrides.Edit undo, List<NodeError> failed) {
        String why = failed.get(0).node() + ": " + failed.get(0).error() + "; the change was reverted on all nodes";
        requests.runExclusively(
                context,
                () -> overrides.change(undo),
                reverted -> requests.applyEverywhere(result -> {
                    AuditLog.addWhat(context, "reverted");
                    Responses.json(context, AdminRequests.CONFLICT, new ErrorResponse(why, null, failed));
                }));
    }

    /** Imports an export. The settings come first, because a node may still reject them. */
    private void importAll(StateImportRequest request, Reply<StateImported> reply) {
        RoutingContext context = reply.context();
        // The export of an empty cluster is valid, but a body without any field is a mistake.
        if (RequestBodies.of(context).length() == 0
                || NO_FIELDS.matcher(RequestBodies.of(context).toString()).matches()) {
            throw new ApiException("the body must be a response of GET /api/v1/export, or some of its fields");
        }
        String caller = AuditLog.who(context);
        requests.run(
                context,
                () -> StateDocument.parse(
                        request.document(),
                        requests.state.newImport(deletions.policy(scope::isInFile)),
                        chain.passwordFile(),
                        caller),
                parsed -> Future.succeededFuture(ProposedChange.ofSettings(parsed.settings()))
                        .compose(change -> guard.check(change, true, request.confirmation()))
                        .onComplete(_ -> importAll(parsed, reply), reply::fail));
    }

    private void importAll(StateDocument.Parsed parsed, Reply<StateImported> reply) {
        AuditNotes notes = new AuditNotes();
        if (parsed.settings().isEmpty()) {
            storeRecords(reply, parsed, notes.warnings());
        } else {
            store(
                    reply.context(),
                    () -> new Overrides.Edit(parsed.settings(), Set.of(), true),
                    notes,
                    (edit, result) -> storeRecords(reply, parsed, notes.warnings()));
        }
    }

    private void storeRecords(Reply<StateImported> reply, StateDocument.Parsed parsed, List<String> warnings) {
        StateImport records = parsed.records();
        Set<String> effective = settings.effective().keys();
        List<String> ignored = parsed.settings().keySet().stream()
                .filter(key -> !effective.contains(key))
                .toList();
        ImportCounts counts = new ImportCounts(
                parsed.settings().size(),
                records.count(RecordKind.ROLE),
                records.count(RecordKind.USER),
                records.count(RecordKind.BAN),
                records.count(RecordKind.TOKEN));
        AuditLog.setWhat(
                reply.context(),
                ApiJson.toJson(counts).stream()
                        .map(count -> count.getKey() + "=" + count.getValue())
                        .collect(Collectors.joining(" ", "imports ", "")));
        requests.changeThen(
                reply,
                notes -> {
                    List<String> firstPasswords = records.firstPasswords();
                    List<String> widening = records.store();
                    notes.warn(warnings);
                    notes.warn(scope.ofImport(records.userNames()));
                    notes.warn(scope.ofFirstPasswords(firstPasswords));
                    notes.warn(widening);
                    return counts;
                },
                (imported, status) -> deletions
                        .complete(records.deletedUsers(), status, new Counts(List.of()))
                        .onComplete(
                                done -> reply.send(
                                        new StateImported(imported, ignored.isEmpty() ? null : ignored, status)),
                                reply::fail));
    }
}
