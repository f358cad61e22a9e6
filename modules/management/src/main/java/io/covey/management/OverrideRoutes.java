package io.covey.management;

import io.covey.admin.Overrides;
import io.covey.admin.Users;
import io.covey.auth.PasswordFile;
import io.covey.config.Configuration;
import io.covey.config.NodeKeys;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The routes that set and reset runtime overrides of configuration keys, and export the administrative state. */
public final class OverrideRoutes implements Routes {
    private static final String PATH = "/api/v1/configuration";

    private final AdminRequests requests;
    private final Overrides overrides;
    private final RunningSettings settings;
    private final SettingsRoutes unreplicated;

    /** @param unreplicated applies changes while an older release is a member */
    public OverrideRoutes(AdminRequests requests, RunningSettings settings, SettingsRoutes unreplicated) {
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
            requests.read(context, this::export);
        });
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
        AuditNotes notes = new AuditNotes();
        requests.run(context, () -> store(wanted.get(), notes), stored -> {
            notes.applyTo(context);
            requests.applyEverywhere(result -> respond(context, stored, result));
        });
    }

    private Stored store(Overrides.Edit edit, AuditNotes notes) {
        Configuration before = settings.effective();
        Overrides.Edit undo = overrides.change(edit);
        Configuration after = settings.effective();
        edit.keys().forEach(key -> notes.addValue(key, before.shown(key), after.shown(key)));
        return new Stored(edit, undo);
    }

    private void respond(RoutingContext context, Stored stored, ChangeResult result) {
        List<JsonObject> rejections = result.failed().stream()
                .filter(node -> node.getString(ChangeResult.ERROR, "").startsWith(Overrides.REJECTED))
                .toList();
        if (stored.edit.set().isEmpty() || rejections.isEmpty()) {
            AdminRequests.send(context, result, new JsonObject().put("changed", new JsonArray(stored.edit.keys())));
        } else {
            undo(context, stored.undo, rejections);
        }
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

    private JsonObject export() {
        Users users = requests.state.users();
        JsonArray withRules = new JsonArray();
        PasswordFile none = PasswordFile.empty();
        for (String name : users.names(none)) {
            Users.Entry user = users.describe(name, none);
            if (user.isDeleted() || !user.rules().isEmpty() || !user.roles().isEmpty()) {
                withRules.add(new JsonObject()
                        .put("name", name)
                        .put("deleted", user.isDeleted())
                        .put("roles", new JsonArray(user.roles()))
                        .put("rules", new JsonArray(user.rules())));
            }
        }
        JsonObject roles = new JsonObject();
        users.roles().forEach((name, rules) -> roles.put(name, new JsonArray(rules)));
        return new JsonObject()
                .put("settings", new JsonObject(new TreeMap<String, Object>(overrides.stored())))
                .put("passwordFile", users.exportAll())
                .put("users", withRules)
                .put("roles", roles)
                .mergeIn(BanRoutes.list(requests.state.bans()))
                .mergeIn(TokenRoutes.list(requests.state.tokens()));
    }
}
