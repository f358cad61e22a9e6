package io.covey.management;

import io.covey.admin.Overrides;
import io.covey.admin.RecordKind;
import io.covey.admin.StateImport;
import io.covey.auth.AuthenticatorChain;
import io.covey.config.Configuration;
import io.covey.config.NodeKeys;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The routes that set and reset runtime overrides of configuration keys, and export and import the administrative state. */
public final class OverrideRoutes implements Routes {
    static final String IMPORT = "/api/v1/import";

    /** The body limit of an import: about 150,000 users with a role each. */
    static final int IMPORT_BYTES_MAX = 32 << 20;

    private static final String PATH = "/api/v1/configuration";

    private final AdminRequests requests;
    private final Overrides overrides;
    private final RunningSettings settings;
    private final SettingsRoutes unreplicated;
    private final AuthenticatorChain chain;

    /** @param unreplicated applies changes while an older release is a member */
    public OverrideRoutes(
            AdminRequests requests, RunningSettings settings, SettingsRoutes unreplicated, AuthenticatorChain chain) {
        this.chain = chain;
        this.requests = requests;
        this.overrides = requests.state.overrides();
        this.settings = settings;
        this.unreplicated = unreplicated;
    }

    @Override
    public void mount(Router router) {
        router.patch(PATH).handler(context -> change(context, SettingsRoutes.changesIn(context)));
        router.delete(PATH).handler(this::reset);
        router.get("/api/v1/export").handler(context -> {
            AccessGuard.requireOperator(context, "an export contains password hashes and secrets");
            requests.read(context, () -> StateDocument.export(requests.state));
        });
        router.post(IMPORT).handler(this::importAll);
    }

    /** Overrides keys on all nodes. */
    void change(RoutingContext context, Map<String, String> changes) {
        // Raising the log level is how an operator diagnoses a node that cannot reach the stored state.
        boolean diagnoses = changes.keySet().equals(Set.of(NodeKeys.LOG_LEVEL.name())) && !requests.state.isReachable();
        if (requests.state.isSupported() && !diagnoses) {
            AuditLog.setWhat(context, "changes " + String.join(", ", changes.keySet()));
            store(context, () -> new Overrides.Edit(changes, Set.of()));
        } else {
            unreplicated.change(context, changes);
        }
    }

    private void reset(RoutingContext context) {
        String name = Parameters.of(context).required("key");
        requests.requireSupported();
        AuditLog.setWhat(context, "resets " + name);
        store(context, () -> {
            Set<String> keys = overrides.stored().keySet().stream()
                    .filter(key -> key.equals(name) || key.startsWith(name + "."))
                    .collect(Collectors.toSet());
            if (keys.isEmpty()) {
                throw new ApiException(AdminRequests.NOT_FOUND, "'" + name + "' has no stored runtime override");
            }
            return new Overrides.Edit(Map.of(), keys);
        });
    }

    /** A stored edit, and the one that reverts it. */
    private record Stored(Overrides.Edit edit, Overrides.Edit undo) {}

    private void store(RoutingContext context, Supplier<Overrides.Edit> wanted) {
        store(
                context,
                wanted,
                (edit, result) -> AdminRequests.send(
                        context, result, new JsonObject().put("changed", new JsonArray(edit.keys()))));
    }

    /** Stores an edit and applies it everywhere. If a node rejects it, reverts it and responds with an error. */
    private void store(
            RoutingContext context,
            Supplier<Overrides.Edit> wanted,
            BiConsumer<Overrides.Edit, ChangeResult> accepted) {
        AuditNotes notes = new AuditNotes();
        requests.run(context, () -> store(wanted.get(), notes), stored -> {
            notes.applyTo(context);
            requests.applyEverywhere(result -> {
                List<JsonObject> rejections = result.failed().stream()
                        .filter(node -> node.getString(ChangeResult.ERROR, "").startsWith(Overrides.REJECTED))
                        .toList();
                if (stored.edit.set().isEmpty() || rejections.isEmpty()) {
                    accepted.accept(stored.edit, result);
                } else {
                    undo(context, stored.undo, rejections);
                }
            });
        });
    }

    private Stored store(Overrides.Edit edit, AuditNotes notes) {
        Configuration before = settings.effective();
        Overrides.Edit undo = overrides.change(edit);
        Configuration after = settings.effective();
        edit.keys().forEach(key -> notes.addValue(key, before.shown(key), after.shown(key)));
        return new Stored(edit, undo);
    }

    /** Reverts a change that a node has rejected, since that node could not start with it. */
    private void undo(RoutingContext context, Overrides.Edit undo, List<JsonObject> failed) {
        String why = failed.get(0).getString(ChangeResult.NODE) + ": "
                + failed.get(0).getString(ChangeResult.ERROR) + "; the change was reverted on all nodes";
        requests.run(
                context,
                () -> overrides.change(undo),
                reverted -> requests.applyEverywhere(result -> {
                    AuditLog.addWhat(context, "reverted");
                    Responses.json(
                            context,
                            AdminRequests.CONFLICT,
                            new JsonObject().put(ChangeResult.ERROR, why).put("failed", new JsonArray(failed)));
                }));
    }

    /** Imports an export. The settings come first, because a node may still reject them. */
    private void importAll(RoutingContext context) {
        JsonObject document = AdminRequests.body(context);
        if (document.isEmpty()) {
            throw new ApiException("the body must be a response of GET /api/v1/export, or some of its fields");
        }
        requests.requireSupported();
        String caller = AuditLog.who(context);
        requests.run(
                context, () -> StateDocument.parse(document, requests.state, chain.passwordFile(), caller), parsed -> {
                    if (parsed.settings().isEmpty()) {
                        storeRecords(context, parsed);
                    } else {
                        store(
                                context,
                                () -> new Overrides.Edit(parsed.settings(), Set.of()),
                                (edit, result) -> storeRecords(context, parsed));
                    }
                });
    }

    private void storeRecords(RoutingContext context, StateDocument.Parsed parsed) {
        StateImport records = parsed.records();
        JsonObject counts = new JsonObject()
                .put("settings", parsed.settings().size())
                .put("roles", records.count(RecordKind.ROLE))
                .put("users", records.count(RecordKind.USER))
                .put("bans", records.count(RecordKind.BAN))
                .put("tokens", records.count(RecordKind.TOKEN));
        AuditLog.setWhat(
                context,
                counts.stream()
                        .map(count -> count.getKey() + "=" + count.getValue())
                        .collect(Collectors.joining(" ", "imports ", "")));
        requests.run(
                context,
                () -> {
                    records.store();
                    return new JsonObject().put("imported", counts);
                },
                json -> requests.applyEverywhere(result -> AdminRequests.send(context, result, json)));
    }
}
