package io.covey.management;

import io.covey.connection.SubscriptionChange;
import io.covey.protocol.QoS;
import io.covey.protocol.SubscriptionRequest;
import io.covey.protocol.TopicFilters;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An administrative action on clients, such as a disconnect or a queue purge.
 *
 * @param change the subscription to add or remove; null for other kinds
 * @param to the target client id of {@link Kind#MOVE}, or the empty string
 */
record ClientAction(Kind kind, @Nullable SubscriptionChange change, String to) {
    private static final int RETAIN_HANDLING_MAX = 2;

    /** The type of action. The lower-case names are part of the REST API. */
    enum Kind {
        DISCONNECT,
        END,
        PURGE,
        SUBSCRIBE,
        UNSUBSCRIBE,
        MOVE;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Parses a request body. Throws {@link ApiException} if it is invalid. */
    static ClientAction of(@Nullable JsonObject body) {
        String word = body == null ? "" : MessageJson.text(body, "action", "").toLowerCase(Locale.ROOT);
        List<String> describe = Arrays.stream(Kind.values()).map(Kind::word).toList();
        if (body == null || !describe.contains(word)) {
            throw new ApiException("the body must be a JSON object with one of these actions: "
                    + String.join(", ", describe) + "; not '" + word + "'");
        }
        Kind kind = Kind.values()[describe.indexOf(word)];
        return switch (kind) {
            case SUBSCRIBE -> new ClientAction(kind, new SubscriptionChange(request(body), false), "");
            case UNSUBSCRIBE -> new ClientAction(kind, SubscriptionChange.remove(filter(body)), "");
            case MOVE -> new ClientAction(kind, null, to(body));
            case DISCONNECT, END, PURGE -> new ClientAction(kind, null, "");
        };
    }

    private static String to(JsonObject body) {
        String to = MessageJson.text(body, "to", "");
        if (to.isEmpty()) {
            throw new ApiException("to must be the client id that receives the messages");
        }
        return to;
    }

    private static String filter(JsonObject body) {
        String filter = MessageJson.text(body, "filter", "");
        if (!TopicFilters.isValid(filter)) {
            throw new ApiException(
                    "filter must be a Topic Filter such as plant/+/heat or plant/#, not '" + filter + "'");
        }
        return filter;
    }

    private static SubscriptionRequest request(JsonObject body) {
        String filter = filter(body);
        boolean noLocal = flag(body, "noLocal");
        if (noLocal && TopicFilters.isShared(filter)) {
            throw new ApiException("noLocal is not allowed on a Shared Subscription");
        }
        return new SubscriptionRequest(
                filter,
                QoS.of((int) MessageJson.number(body, "qos", 1, 2)),
                noLocal,
                flag(body, "retainAsPublished"),
                (int) MessageJson.number(body, "retainHandling", 0, RETAIN_HANDLING_MAX));
    }

    private static boolean flag(JsonObject body, String name) {
        Object value = body.getValue(name);
        if (value != null && !(value instanceof Boolean)) {
            throw new ApiException(name + " must be true or false, not " + value);
        }
        return Boolean.TRUE.equals(value);
    }

    /** Serializes the action for another node, which parses it with {@link #of}. */
    JsonObject toJson() {
        JsonObject json = new JsonObject().put("action", kind.word());
        if (change != null) {
            SubscriptionRequest request = change.request();
            json.put("filter", request.filter())
                    .put("qos", request.qos().value())
                    .put("noLocal", request.noLocal())
                    .put("retainAsPublished", request.retainAsPublished())
                    .put("retainHandling", request.retainHandling());
        }
        return json;
    }

    /** Describes the action for the audit log. */
    String describe() {
        return switch (kind) {
            case SUBSCRIBE, UNSUBSCRIBE ->
                kind.word() + " " + Objects.requireNonNull(change).request().filter() + " on behalf";
            case MOVE -> "move to " + to + " the queue";
            case DISCONNECT, END, PURGE -> kind.word();
        };
    }
}
