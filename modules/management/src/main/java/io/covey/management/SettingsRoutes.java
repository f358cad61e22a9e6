package io.covey.management;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.RpcResult;
import io.covey.rpc.ExpectedNodes;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes that show and reload a node's configuration. While an older release is a member, they also change settings
 * and users, on each running node separately.
 */
public final class SettingsRoutes implements Routes {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsRoutes.class);
    private static final int NOT_FOUND = 404;
    private static final String CHANGES = "changes";
    private static final String USER = "user";
    private static final String CHANGE_SETTINGS = "change-settings";
    private static final String RELOAD = "reload";
    private static final String ORIGIN = "origin";
    private static final String UNKNOWN_USER = "unknownUser";
    private static final String RESTART_REQUIRED = "restartRequired";

    private final Vertx vertx;
    private final String nodeName;
    private final ClusterRpc clusterRpc;
    private final ExpectedNodes roster;
    private final RunningSettings settings;

    /** Marks this node's own broadcasts. Names are not guaranteed to be unique. */
    private final String origin = UUID.randomUUID().toString();

    /** @param vertx provides the management event loop */
    public SettingsRoutes(
            Vertx vertx, String nodeName, ClusterRpc clusterRpc, ExpectedNodes roster, RunningSettings settings) {
        this.vertx = vertx;
        this.nodeName = nodeName;
        this.clusterRpc = clusterRpc;
        this.roster = roster;
        this.settings = settings;
        clusterRpc.on("configuration", (asked, answer) -> answer.accept(describe()));
        onChange(CHANGE_SETTINGS, asked -> {
            settings.change(texts(asked.getJsonObject(CHANGES)));
            return new JsonObject();
        });
        onChange(RELOAD, asked -> reloadHere());
        onChange("set-user", asked -> {
            settings.setUser(asked.getString(USER), asked.getString("hash"));
            return new JsonObject();
        });
        onChange("delete-user", asked -> new JsonObject()
                .put(UNKNOWN_USER, !settings.deleteUser(asked.getString(USER))));
    }

    private void onChange(String kind, UnaryOperator<JsonObject> change) {
        clusterRpc.on(kind, (asked, answer) -> {
            if (origin.equals(asked.getString(ORIGIN))) {
                answer.accept(new JsonObject().put(ORIGIN, origin)); // applied before the broadcast
            } else {
                apply(() -> change.apply(asked), answer);
            }
        });
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/configuration").handler(this::show);
        router.patch("/api/v1/configuration").handler(context -> change(context, changesIn(context)));
        router.post("/api/v1/reload").handler(this::reload);
        router.put("/api/v1/users/:user").handler(this::setUser);
        router.delete("/api/v1/users/:user").handler(this::deleteUser);
    }

    /** Applies a change that may block, and replies with its result or its error. */
    private void apply(Callable<JsonObject> change, Consumer<JsonObject> reply) {
        vertx.executeBlocking(change).onComplete(done -> {
            if (done.failed() && !(done.cause() instanceof ConfigurationException)) {
                LOG.error("a change failed with an internal error", done.cause());
            }
            reply.accept(roster.describe(
                    done.failed()
                            ? new JsonObject()
                                    .put(
                                            ChangeResult.ERROR,
                                            String.valueOf(done.cause().getMessage()))
                            : done.result()));
        });
    }

    private ChangeResult result(RpcResult answers) {
        return ChangeResult.of(answers, roster.down(answers));
    }

    /** Broadcasts a change that this node has applied with the result {@code own}, even if it is isolated. */
    private void applyOnOthers(String kind, JsonObject request, JsonObject own, Consumer<ChangeResult> done) {
        clusterRpc.ask(kind, request.put(ORIGIN, origin), answers -> {
            List<JsonObject> all = new ArrayList<>(answers.all());
            List<String> silent = new ArrayList<>(answers.silent());
            if (!all.removeIf(reply -> reply.containsKey(ORIGIN))) {
                silent.remove(nodeName);
            }
            all.add(0, own.put(ChangeResult.NODE, nodeName));
            done.accept(result(new RpcResult(all, silent)));
        });
    }

    /** Runs a blocking action on a worker thread. A configuration error becomes a 400 response. */
    private <T> void after(RoutingContext context, Callable<T> action, Consumer<T> then) {
        vertx.executeBlocking(action).onComplete(done -> {
            if (done.succeeded()) {
                then.accept(done.result());
            } else if (done.cause() instanceof ConfigurationException mistake) {
                context.fail(new ApiException(String.valueOf(mistake.getMessage())));
            } else {
                context.fail(done.cause());
            }
        });
    }

    private JsonObject describe() {
        JsonArray all = new JsonArray();
        for (Configuration.Entry entry : settings.effective().entries()) {
            all.add(new JsonObject()
                    .put("key", entry.key())
                    .put("value", entry.value())
                    .put("source", entry.source())
                    .put("overridden", Configuration.RUNTIME_OVERRIDE.equals(entry.source()))
                    .put("default", entry.defaultValue())
                    .put("changeable", entry.changeable())
                    .put("meaning", entry.meaning())
                    .put("unit", entry.unit())
                    .put("choices", new JsonArray(entry.choices())));
        }
        return new JsonObject().put("settings", all);
    }

    private void show(RoutingContext context) {
        String wanted = Parameters.of(context).text("node");
        if (wanted == null || wanted.equals(nodeName)) {
            Responses.json(context, describe().put("node", nodeName));
            return;
        }
        clusterRpc.ask("configuration", new JsonObject(), answers -> answers.all().stream()
                .filter(answer -> wanted.equals(answer.getString("node")))
                .findFirst()
                .ifPresentOrElse(
                        answer -> Responses.json(context, answer),
                        () -> Responses.error(
                                context,
                                NOT_FOUND,
                                "no response from a node named '" + wanted + "'; see /api/v1/nodes")));
    }

    private static Map<String, String> texts(JsonObject changes) {
        Map<String, String> texts = new TreeMap<>();
        changes.forEach(change -> texts.put(change.getKey(), String.valueOf(change.getValue())));
        return texts;
    }

    /** Returns the keys and values in a request's body. */
    static Map<String, String> changesIn(RoutingContext context) {
        JsonObject body = context.body().asJsonObject();
        if (body == null || body.isEmpty()) {
            throw new ApiException(
                    "the body must be a JSON object of keys and values, such as {\"log.level\": \"debug\"}");
        }
        return texts(body);
    }

    /** Overrides keys on all nodes, and responds with the nodes that did not apply them. */
    void change(RoutingContext context, Map<String, String> changes) {
        AuditLog.setWhat(context, "changes " + String.join(", ", changes.keySet()));
        // Apply locally first, so that an invalid value is rejected before any node changes.
        after(
                context,
                () -> {
                    settings.change(changes);
                    return changes;
                },
                done -> applyOnOthers(
                        CHANGE_SETTINGS,
                        new JsonObject().put(CHANGES, new JsonObject(Map.copyOf(changes))),
                        roster.describe(new JsonObject()),
                        result -> result.send(
                                context,
                                new JsonObject().put("changed", new JsonArray(List.copyOf(changes.keySet()))))));
    }

    private JsonObject reloadHere() {
        return new JsonObject().put(RESTART_REQUIRED, new JsonArray(settings.reload()));
    }

    private void reload(RoutingContext context) {
        boolean local = Parameters.of(context).flag("local");
        apply(this::reloadHere, own -> {
            if (local) {
                RpcResult alone = new RpcResult(List.of(own.put(ChangeResult.NODE, nodeName)), List.of());
                sendReloaded(context, ChangeResult.of(alone, List.of()));
            } else {
                applyOnOthers(RELOAD, new JsonObject(), own, result -> sendReloaded(context, result));
            }
        });
    }

    private static void sendReloaded(RoutingContext context, ChangeResult result) {
        JsonArray reloaded = new JsonArray();
        for (JsonObject reply : result.applied()) {
            reloaded.add(new JsonObject()
                    .put(ChangeResult.NODE, reply.getString(ChangeResult.NODE))
                    .put(RESTART_REQUIRED, reply.getJsonArray(RESTART_REQUIRED)));
        }
        result.send(context, new JsonObject().put("reloaded", reloaded));
    }

    private static String user(RoutingContext context) {
        return Objects.requireNonNull(context.pathParam(USER), "the path has it");
    }

    private void setUser(RoutingContext context) {
        String user = user(context);
        JsonObject body = context.body().asJsonObject();
        String password = body == null ? "" : MessageJson.text(body, "password", "");
        if (password.isEmpty()) {
            throw new ApiException("the body must be a JSON object with the password, such as {\"password\": \"...\"}");
        }
        // Send only the hash to other nodes, since cluster traffic may be unencrypted.
        after(
                context,
                () -> settings.hash(user, password),
                hash -> clusterRpc.ask(
                        "set-user", new JsonObject().put(USER, user).put("hash", hash), answers -> result(answers)
                                .send(context, new JsonObject())));
    }

    private void deleteUser(RoutingContext context) {
        String user = user(context);
        clusterRpc.ask("delete-user", new JsonObject().put(USER, user), answers -> {
            // An unknown user is an error only if no node knew it: this may be a retry, or nodes may share the file.
            if (result(answers).applied().stream().allMatch(reply -> reply.getBoolean(UNKNOWN_USER, false))) {
                answers.all().stream()
                        .filter(reply -> reply.containsKey(UNKNOWN_USER))
                        .forEach(
                                reply -> reply.put(ChangeResult.ERROR, "the password file has no user '" + user + "'"));
            }
            result(answers).send(context, new JsonObject());
        });
    }
}
