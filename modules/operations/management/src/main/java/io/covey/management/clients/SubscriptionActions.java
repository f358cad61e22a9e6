package io.covey.management.clients;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.ClientsApi.ActionRequest;
import io.covey.broker.Node;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ShardAddress;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes and unsubscribes clients on their behalf: on the connection's node, or directly in the bucket if the
 * client is offline. Confined to the management event loop.
 */
final class SubscriptionActions {
    private static final RpcMethod<Change, Changed> CHANGE =
            new RpcMethod<>("changeSubscription", Change.class, Changed.class);

    /** The maximum number of attempts. A change is retried if the client connects or disconnects concurrently. */
    private static final int TRIES_MAX = 10;

    private static final long TRY_AGAIN_MILLIS = 100;

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;

    private record Change(@JsonUnwrapped ActionRequest request, String clientId, int shard) {}

    /** @param reason the name of a {@link ReasonCode}, or null if the client is not connected there */
    private record Changed(@Nullable String reason) {}

    SubscriptionActions(Vertx vertx, RunningBroker broker, ClusterRpc clusterRpc) {
        this.vertx = vertx;
        this.broker = broker;
        this.clusterRpc = clusterRpc;
        clusterRpc.on(CHANGE, this::answer);
    }

    /**
     * Changes a client's subscription.
     *
     * @param done receives null on success, or an error message
     */
    void change(String clientId, ClientAction action, Consumer<@Nullable String> done) {
        SubscriptionChange change = Objects.requireNonNull(action.change()).localTo(clientId);
        String filter = TopicFilters.plainFilter(change.request().filter());
        if (Namespace.isScoped(clientId) && Namespace.isScoped(filter) && !change.removes()) { // [tenant isolation]
            vertx.runOnContext(turn -> done.accept("the filter is outside the client's tenant"));
        } else {
            change(clientId, action, 1, done);
        }
    }

    private void change(String clientId, ClientAction action, int tries, Consumer<@Nullable String> done) {
        Node node = broker.serving();
        if (node == null) {
            vertx.runOnContext(turn -> done.accept(ClientActions.NOT_SERVING));
            return;
        }
        Context own = vertx.getOrCreateContext();
        Consumer<@Nullable ReasonCode> changed =
                reason -> own.runOnContext(back -> changed(clientId, action, tries, reason, done));
        node.describe(clientId, new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                own.runOnContext(back -> changeFound(node, report, action, changed));
            }

            @Override
            public void unknown() {
                own.runOnContext(back -> done.accept("no session for this client id"));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> done.accept(reason));
            }
        });
    }

    private void changeFound(
            Node node, SessionReport report, ClientAction action, Consumer<@Nullable ReasonCode> changed) {
        String clientId = report.session().clientId();
        ShardAddress owner = report.session().owner();
        if (owner == null) {
            SubscriptionChange change = Objects.requireNonNull(action.change());
            node.changeOfflineSubscription(
                    clientId, report.session().epoch(), change, reason -> changed.accept(reason));
            return;
        }
        Change asked = new Change(action.toRequest(), clientId, owner.shard());
        clusterRpc.ask(owner.node(), CHANGE, asked, answers -> {
            String reason =
                    answers.all().isEmpty() ? null : answers.all().get(0).reason();
            changed.accept(reason == null ? null : ReasonCode.valueOf(reason));
        });
    }

    /**
     * Completes or retries a change.
     *
     * @param reason null if the client has moved in the meantime or no node responded
     */
    private void changed(
            String clientId,
            ClientAction action,
            int tries,
            @Nullable ReasonCode reason,
            Consumer<@Nullable String> done) {
        if (reason != null) {
            done.accept(reason.isError() || reason == ReasonCode.NO_SUBSCRIPTION_EXISTED ? words(reason) : null);
        } else if (tries == TRIES_MAX) {
            done.accept("the change was not confirmed after repeated attempts; retry later");
        } else {
            SubscriptionChange change = Objects.requireNonNull(action.change()).forRetry();
            ClientAction again = new ClientAction(action.kind(), change, "");
            vertx.setTimer(TRY_AGAIN_MILLIS, timer -> change(clientId, again, tries + 1, done));
        }
    }

    private static String words(ReasonCode reason) {
        return switch (reason) {
            case NO_SUBSCRIPTION_EXISTED -> "the client has no such subscription";
            case QUOTA_EXCEEDED -> "the subscription limit is reached";
            case TOPIC_FILTER_INVALID -> "the Topic Filter exceeds mqtt.topic-length or mqtt.topic-levels";
            default -> "rejected: " + reason;
        };
    }

    private void answer(Change asked, Consumer<Changed> answer) {
        Node node = broker.serving();
        if (node != null) {
            node.changeSubscription(
                    asked.shard(),
                    asked.clientId(),
                    Objects.requireNonNull(ClientAction.of(asked.request()).change()),
                    reason -> answer.accept(new Changed(reason == null ? null : reason.name())));
        }
    }
}
