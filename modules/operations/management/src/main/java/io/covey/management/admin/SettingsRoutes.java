package io.covey.management.admin;

import io.covey.api.ChangeStatus;
import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.NodeQuery;
import io.covey.api.ConfigurationApi.NodeSettings;
import io.covey.api.ConfigurationApi.ReloadRequest;
import io.covey.api.ConfigurationApi.ReloadResult;
import io.covey.api.ConfigurationApi.ReloadedNode;
import io.covey.api.ConfigurationApi.Setting;
import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.Missing;
import io.covey.api.binding.ApiJson;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.RpcResult;
import io.covey.rpc.ExpectedNodes;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes that show and reload a node's configuration, and the changes that each node applies by itself. */
public final class SettingsRoutes implements Routes {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.SettingsRoutes");
    private static final int NOT_FOUND = 404;
    private static final String CHANGES = "changes";
    private static final String CHANGE_SETTINGS = "change-settings";
    private static final String RELOAD = "reload";
    private static final String ORIGIN = "origin";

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
        clusterRpc.on("configuration", (asked, answer) -> answer.accept(ApiJson.toJson(describe())));
        onChange(CHANGE_SETTINGS, asked -> {
            settings.change(texts(asked.getJsonObject(CHANGES)));
            return new JsonObject();
        });
        onChange(RELOAD, asked -> reloadHere());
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
        new ApiRouter(router).on(ConfigurationApi.SHOW, this::show).on(ConfigurationApi.RELOAD, this::reload);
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

    private NodeSettings describe() {
        return new NodeSettings(
                nodeName,
                settings.effective().entries().stream()
                        .map(SettingsRoutes::view)
                        .toList());
    }

    private static Setting view(Configuration.Entry entry) {
        return new Setting(
                entry.key(),
                entry.value(),
                entry.source(),
                entry.defaultValue(),
                entry.changeable(),
                entry.meaning(),
                Configuration.RUNTIME_OVERRIDE.equals(entry.source()),
                entry.unit(),
                entry.choices());
    }

    private void show(NodeQuery query, Reply<NodeSettings> reply) {
        String wanted = query.node();
        if (wanted == null || wanted.equals(nodeName)) {
            reply.send(describe());
            return;
        }
        clusterRpc.ask("configuration", new JsonObject(), answers -> answers.all().stream()
                .filter(answer -> wanted.equals(answer.getString("node")))
                .findFirst()
                .ifPresentOrElse(
                        answer -> reply.send(ApiJson.read(answer, NodeSettings.class)),
                        () -> reply.error(
                                NOT_FOUND, "no response from a node named '" + wanted + "'; see /api/v1/nodes")));
    }

    private static Map<String, String> texts(JsonObject changes) {
        Map<String, String> texts = new TreeMap<>();
        changes.forEach(change -> texts.put(change.getKey(), String.valueOf(change.getValue())));
        return texts;
    }

    /** Overrides keys on all nodes until they restart, and responds with the nodes that did not apply them. */
    void change(Reply<SettingsChanged> reply, Map<String, String> changes) {
        // Apply locally first, so that an invalid value is rejected before any node changes.
        after(
                reply.context(),
                () -> {
                    settings.change(changes);
                    return changes;
                },
                done -> applyOnOthers(
                        CHANGE_SETTINGS,
                        new JsonObject().put(CHANGES, new JsonObject(Map.copyOf(changes))),
                        roster.describe(new JsonObject()),
                        result -> result.send(
                                reply,
                                new SettingsChanged(
                                        List.copyOf(changes.keySet()),
                                        new ChangeStatus(
                                                null,
                                                Missing.ofNodes(result.missing()),
                                                result.failed(),
                                                List.of())))));
    }

    private JsonObject reloadHere() {
        return ApiJson.toJson(new ReloadedNode(nodeName, settings.reload()));
    }

    private void reload(ReloadRequest request, Reply<ReloadResult> reply) {
        apply(this::reloadHere, own -> {
            if (request.local()) {
                RpcResult alone = new RpcResult(List.of(own.put(ChangeResult.NODE, nodeName)), List.of());
                sendReloaded(reply, ChangeResult.of(alone, List.of()));
            } else {
                applyOnOthers(RELOAD, new JsonObject(), own, result -> sendReloaded(reply, result));
            }
        });
    }

    private static void sendReloaded(Reply<ReloadResult> reply, ChangeResult result) {
        List<ReloadedNode> reloaded = result.applied().stream()
                .map(node -> ApiJson.read(node, ReloadedNode.class))
                .toList();
        result.send(reply, new ReloadResult(reloaded, Missing.ofNodes(result.missing()), result.failed()));
    }
}
