package io.covey.management.admin;

import io.covey.api.ChangeStatus;
import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.NodeQuery;
import io.covey.api.ConfigurationApi.NodeSettings;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.ReloadRequest;
import io.covey.api.ConfigurationApi.ReloadResult;
import io.covey.api.ConfigurationApi.Setting;
import io.covey.api.ConfigurationApi.SettingsChanged;
import io.covey.api.Missing;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.management.access.AccessGuard;
import io.covey.management.admin.ChangeResult.NodeOutcome;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.retention.RetentionKeys;
import io.covey.redaction.SettingMask;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ExpectedNodes;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcMethod.Empty;
import io.covey.rpc.RpcResult;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes that show and reload a node's configuration, and the changes that each node applies by itself. */
public final class SettingsRoutes implements Routes {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.SettingsRoutes");
    private static final int NOT_FOUND = 404;
    private static final String RETENTION = "retention";

    /** A reload may derive keys from the cluster secret or parse a million users, which takes seconds of CPU time. */
    private static final int RELOAD_TIMEOUT_MILLIS = 25_000;

    private static final RpcMethod<Empty, NodeSettings> CONFIGURATION =
            new RpcMethod<>("configuration", Empty.class, NodeSettings.class);
    private static final RpcMethod<Change, NodeOutcome> CHANGE_SETTINGS =
            new RpcMethod<>("change-settings", Change.class, NodeOutcome.class);
    private static final RpcMethod<Change, NodeOutcome> RELOAD =
            new RpcMethod<>("reload", Change.class, NodeOutcome.class);

    private final Vertx vertx;
    private final String nodeName;
    private final ClusterRpc clusterRpc;
    private final ExpectedNodes roster;
    private final RunningSettings settings;
    private final ChangeGuard guard;

    /** Marks this node's own broadcasts. Names are not guaranteed to be unique. */
    private final String origin = UUID.randomUUID().toString();

    /** @param changes for a reload, the retention that the origin has accepted, under {@link #RETENTION} */
    private record Change(String origin, Map<String, String> changes) {}

    /** @param vertx provides the management event loop */
    public SettingsRoutes(
            Vertx vertx,
            String nodeName,
            ClusterRpc clusterRpc,
            ExpectedNodes roster,
            RunningSettings settings,
            ChangeGuard guard) {
        this.guard = guard;
        this.vertx = vertx;
        this.nodeName = nodeName;
        this.clusterRpc = clusterRpc;
        this.roster = roster;
        this.settings = settings;
        clusterRpc.on(CONFIGURATION, (asked, answer) -> answer.accept(describe()));
        onChange(CHANGE_SETTINGS, asked -> {
            settings.change(new TreeMap<>(asked.changes()));
            return NodeOutcome.APPLIED;
        });
        onChange(RELOAD, asked -> reloadHere(asked.changes().getOrDefault(RETENTION, ChangeGuard.UNCONFIRMED)));
    }

    private void onChange(RpcMethod<Change, NodeOutcome> method, Function<Change, NodeOutcome> change) {
        clusterRpc.on(method, (asked, answer) -> {
            if (origin.equals(asked.origin())) {
                answer.accept(new NodeOutcome(null, origin, List.of(), null)); // applied before the broadcast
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
    private void apply(Callable<NodeOutcome> change, Consumer<NodeOutcome> reply) {
        vertx.executeBlocking(change).onComplete(done -> {
            if (done.failed() && !(done.cause() instanceof ConfigurationException)) {
                LOG.error("a change failed with an internal error", done.cause());
            }
            reply.accept(
                    done.failed()
                            ? NodeOutcome.failed(String.valueOf(done.cause().getMessage()))
                            : done.result());
        });
    }

    /** Broadcasts a change that this node has applied with the result {@code own}, even if it is isolated. */
    private void applyOnOthers(
            RpcMethod<Change, NodeOutcome> method,
            Map<String, String> changes,
            NodeOutcome own,
            int timeoutMillis,
            Consumer<ChangeResult> done) {
        clusterRpc.ask(method, new Change(origin, changes), timeoutMillis, answers -> {
            List<RpcResult.Response<NodeOutcome>> all = new ArrayList<>(answers.responses());
            List<String> silent = new ArrayList<>(answers.silent());
            if (!all.removeIf(response -> response.body().origin() != null)) {
                silent.remove(nodeName);
            }
            all.add(0, ownResponse(own));
            RpcResult<NodeOutcome> complete = new RpcResult<>(all, silent);
            done.accept(ChangeResult.of(complete, roster.down(complete)));
        });
    }

    private RpcResult.Response<NodeOutcome> ownResponse(NodeOutcome outcome) {
        return new RpcResult.Response<>(roster.describe(nodeName), outcome);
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

    /** Masks on the node that knows the caller's role. */
    private static void send(Reply<NodeSettings> reply, NodeSettings found) {
        reply.send(
                AccessGuard.mayOperate(reply.context())
                        ? found
                        : new NodeSettings(
                                found.node(),
                                found.settings().stream()
                                        .map(SettingsRoutes::masked)
                                        .toList()));
    }

    private static Setting masked(Setting setting) {
        return new Setting(
                setting.key(),
                SettingMask.secrets(setting.key(), setting.value()),
                setting.source(),
                setting.defaultValue(),
                setting.changeable(),
                setting.meaning(),
                setting.overridden(),
                setting.unit(),
                setting.choices());
    }

    private void show(NodeQuery query, Reply<NodeSettings> reply) {
        String wanted = query.node();
        if (wanted == null || wanted.equals(nodeName)) {
            send(reply, describe());
            return;
        }
        clusterRpc.ask(
                CONFIGURATION,
                RpcMethod.EMPTY,
                answers -> answers.all().stream()
                        .filter(answer -> wanted.equals(answer.node()))
                        .findFirst()
                        .ifPresentOrElse(
                                found -> send(reply, found),
                                () -> reply.error(
                                        NOT_FOUND,
                                        "no response from a node named '" + wanted + "'; see /api/v1/nodes")));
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
                        changes,
                        NodeOutcome.APPLIED,
                        ClusterRpc.TIMEOUT_MILLIS,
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

    private NodeOutcome reloadHere(String confirmed) {
        List<String> restartRequired = settings.reload(confirmed);
        List<String> hidden = settings.hiddenKeys();
        return new NodeOutcome(null, null, restartRequired, hidden.isEmpty() ? null : hidden);
    }

    private void reload(ReloadRequest request, Reply<ReloadResult> reply) {
        guard.check(ProposedChange.ofReload(request.local()), false, request.confirmation())
                .onComplete(confirmed -> reload(request.local(), confirmed, reply), reply::fail);
    }

    private void reload(boolean local, String confirmed, Reply<ReloadResult> reply) {
        apply(() -> reloadHere(confirmed), own -> {
            if (local) {
                RpcResult<NodeOutcome> alone = new RpcResult<>(List.of(ownResponse(own)), List.of());
                sendReloaded(reply, ChangeResult.of(alone, List.of()));
            } else {
                // A node whose file has another retention checks that by itself.
                Map<String, String> accepted = Map.of(RETENTION, RetentionKeys.fingerprint(settings.effective()));
                applyOnOthers(RELOAD, accepted, own, RELOAD_TIMEOUT_MILLIS, result -> sendReloaded(reply, result));
            }
        });
    }

    private static void sendReloaded(Reply<ReloadResult> reply, ChangeResult result) {
        result.send(reply, new ReloadResult(result.applied(), Missing.ofNodes(result.missing()), result.failed()));
    }
}
