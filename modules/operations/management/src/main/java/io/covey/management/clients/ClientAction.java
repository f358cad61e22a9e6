package io.covey.management.clients;

import io.covey.api.ClientsApi.ActionRequest;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.management.http.ApiException;
import io.covey.protocol.QoS;
import io.covey.protocol.Utf8;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.topic.TopicFilters;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An administrative action on clients, such as a disconnect or a queue purge.
 *
 * @param change the subscription to add or remove; null for other kinds
 * @param to the target client id of {@link Kind#MOVE}, the owner for {@link Kind#BIND}, or the empty string
 */
record ClientAction(Kind kind, @Nullable SubscriptionChange change, String to) {

    /** The type of action. The lower-case names are part of the REST API. */
    enum Kind {
        DISCONNECT,
        END,
        PURGE,
        SUBSCRIBE,
        UNSUBSCRIBE,
        MOVE,
        BIND,
        UNBIND;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Checks the arguments that the action needs. Throws {@link ApiException} if they are invalid. */
    static ClientAction of(ActionRequest body) {
        Kind kind = body.action().equals("delete")
                ? Kind.END
                : Kind.valueOf(body.action().toUpperCase(Locale.ROOT));
        return switch (kind) {
            case SUBSCRIBE -> new ClientAction(kind, new SubscriptionChange(request(body), false), "");
            case UNSUBSCRIBE -> new ClientAction(kind, SubscriptionChange.remove(filter(body)), "");
            case MOVE -> new ClientAction(kind, null, to(body, "the client id that receives the messages"));
            case BIND -> new ClientAction(kind, null, to(body, "the user who gets the session"));
            case DISCONNECT, END, PURGE, UNBIND -> new ClientAction(kind, null, "");
        };
    }

    private static String to(ActionRequest body, String expected) {
        String to = body.to();
        if (to.isEmpty() || !Utf8.isSendable(to) || !Utf8.fits(to)) {
            throw new ApiException("to must be " + expected);
        }
        return to;
    }

    private static String filter(ActionRequest body) {
        String filter = body.filter();
        if (!TopicFilters.isValid(filter)) {
            throw new ApiException(
                    "filter must be a Topic Filter such as plant/+/heat or plant/#, not '" + filter + "'");
        }
        return filter;
    }

    private static SubscriptionRequest request(ActionRequest body) {
        String filter = filter(body);
        boolean noLocal = body.noLocal();
        if (noLocal && TopicFilters.isShared(filter)) {
            throw new ApiException("noLocal is not allowed on a Shared Subscription");
        }
        return new SubscriptionRequest(
                filter, QoS.of(body.qos()), noLocal, body.retainAsPublished(), body.retainHandling());
    }

    /** Returns a subscription change as a request for another node, which reads it with {@link #of}. */
    ActionRequest toRequest() {
        SubscriptionRequest request = Objects.requireNonNull(change).request();
        return new ActionRequest(
                kind.word(),
                request.filter(),
                request.qos().value(),
                request.noLocal(),
                request.retainAsPublished(),
                request.retainHandling(),
                to);
    }

    /** Returns whether the action takes messages out of the clients' queues. */
    boolean takesMessages() {
        return kind == Kind.END || kind == Kind.PURGE || kind == Kind.MOVE;
    }

    /** Returns whether the action can take a client out of a Shared Subscription group. */
    boolean mayEndMemberships() {
        return kind == Kind.END
                || kind == Kind.DISCONNECT
                || (kind == Kind.UNSUBSCRIBE
                        && TopicFilters.isShared(
                                Objects.requireNonNull(change).request().filter()));
    }

    /** Returns whether the action takes a member out of the group with this filter. */
    boolean endsMembership(ClientActions.Target member, String group) {
        return switch (kind) {
            case END -> true;
            case DISCONNECT -> member.isTransient();
            case UNSUBSCRIBE ->
                Objects.requireNonNull(change)
                        .scopedTo(member.clientId())
                        .request()
                        .filter()
                        .equals(group);
            case PURGE, SUBSCRIBE, MOVE, BIND, UNBIND -> false;
        };
    }

    /** Describes the action for the audit log. */
    String describe() {
        return switch (kind) {
            case SUBSCRIBE, UNSUBSCRIBE ->
                kind.word() + " " + Objects.requireNonNull(change).request().filter() + " on behalf";
            case MOVE -> "move to " + to + " the queue";
            case BIND -> "make " + to + " the owner";
            case DISCONNECT, END, PURGE, UNBIND -> kind.word();
        };
    }
}
