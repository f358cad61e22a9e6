package io.covey.broker.operator;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.SessionKind;
import io.covey.protocol.Utf8;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves an offline session without a tenant into one, with its subscriptions and its queue. The old session is deleted last,
 * so an interrupted move can be retried. Confined to the shard's event loop.
 */
final class SessionAdoption {
    private static final int PACKET_IDS = 65_535;

    private final OperatorChanges changes;
    private final ClientSearch clients;
    private final Lanes lanes;
    private final String from;
    private final String to;
    private final Namespace tenant;
    private final Consumer<String> done;

    /** @param done receives why the move has failed, or the empty string */
    SessionAdoption(
            OperatorChanges changes,
            ClientSearch clients,
            Lanes lanes,
            String clientId,
            Namespace tenant,
            Consumer<String> done) {
        this.changes = changes;
        this.clients = clients;
        this.lanes = lanes;
        this.from = clientId;
        this.to = tenant.id(clientId);
        this.tenant = tenant;
        this.done = done;
    }

    void begin() {
        describe(from, old -> {
            if (old.queue().withheld() > 0) { // the newer messages would overtake them [message ordering]
                done.accept(
                        "it has withheld messages; allow their topics and let the client receive them, or purge the queue "
                                + SessionKind.withheldFrom(from));
            } else if (old.subscriptions().stream().map(Subscription::filter).allMatch(this::isMovable)) {
                readFlows(old);
            } else {
                done.accept(
                        "it has a Shared Subscription, or a filter that does not fit into a tenant; unsubscribe it first");
            }
        });
    }

    private boolean isMovable(String filter) {
        String scoped = tenant.topic(filter);
        return !TopicFilters.isShared(filter)
                && !Namespace.isScoped(filter)
                && Utf8.fits(scoped)
                && TopicFilters.levels(scoped) <= Command.Subscribe.LEVELS_MAX;
    }

    private void readFlows(Result.SessionDescription old) {
        send(from, new MaintenanceCommand.ReadFlows(from), result -> {
            Result.UnfinishedFlows flows = (Result.UnfinishedFlows) result;
            if (flows.toSequence() - flows.fromSequence() > PACKET_IDS) {
                done.accept(
                        "a message has stayed unacknowledged during 65,535 later ones; let the client finish it first");
            } else {
                create(old, flows);
            }
        });
    }

    private void create(Result.SessionDescription old, Result.UnfinishedFlows flows) {
        List<Subscription> scoped = old.subscriptions().stream()
                .map(each -> new Subscription(
                        tenant.topic(each.filter()),
                        each.qos(),
                        each.noLocal(),
                        each.retainAsPublished(),
                        each.retainHandling(),
                        each.subscriptionId(),
                        each.separateCopy(),
                        each.queuesQos0()))
                .toList();
        String user = Objects.requireNonNullElse(old.user(), Command.OpenSession.ANONYMOUS);
        send(to, new Command.PrepareSession(to, Math.max(1, old.expirySeconds()), user, scoped), result -> {
            if (!(result instanceof Result.SessionPrepared prepared)) {
                done.accept("the cluster has no capacity for another session");
            } else if (!prepared.subscribed()) {
                done.accept("the tenant has a session with this client id and other subscriptions");
            } else { // [routes active before SUBACK]
                lanes.lane(lanes.partitionOfClient(to))
                        .submit(
                                new Command.DescribeSession(to),
                                true,
                                new Lane.RouteWaiter(described -> {}, () -> continueFlows(old, flows)));
            }
        });
    }

    /** Reserves the Packet Identifiers by which the client recognizes a redelivery [exactly once]. */
    private void continueFlows(Result.SessionDescription old, Result.UnfinishedFlows flows) {
        if (flows.equals(Result.UnfinishedFlows.NONE)) {
            move(old);
        } else {
            send(
                    to,
                    new MaintenanceCommand.ContinueFlows(to, flows.fromSequence(), flows.toSequence()),
                    result -> move(old));
        }
    }

    /** Moves the messages in flight too. They stay in flight if the client has acknowledged a later one. */
    private void move(Result.SessionDescription old) {
        changes.move(new MaintenanceCommand.StartMove(from, to, Integer.MAX_VALUE, true), moved -> moved(old, moved));
    }

    private void moved(Result.SessionDescription old, QueueMove.Outcome outcome) {
        if (outcome.failure().isEmpty()) {
            describe(from, now -> delete(old, now));
        } else {
            done.accept(outcome.failure());
        }
    }

    private void delete(Result.SessionDescription old, Result.SessionDescription now) {
        if (now.epoch() != old.epoch() || now.queue().messages() > now.queue().inFlight()) {
            done.accept("it is still in use; stop its publishers, and retry");
            return;
        }
        send(
                from,
                new MaintenanceCommand.DeleteSessions(new SessionSelection(from, false, 0)),
                deleted -> send(
                        from,
                        new Command.DescribeSession(from),
                        left -> done.accept(
                                ((Result.SessionDescribed) left).session() == null
                                        ? ""
                                        : "the client has connected meanwhile")));
    }

    private void describe(String clientId, Consumer<Result.SessionDescription> offline) {
        send(clientId, new Command.DescribeSession(clientId), result -> {
            Result.SessionDescription session = ((Result.SessionDescribed) result).session();
            if (session == null || session.owner() != null) {
                done.accept(session == null ? "the session no longer exists" : "the client is connected");
            } else {
                offline.accept(session);
            }
        });
    }

    private void send(String clientId, Command command, Consumer<Result> next) {
        clients.command(clientId, command, (@Nullable Result result) -> {
            if (result == null) {
                done.accept("a partition did not respond in time");
            } else {
                next.accept(result);
            }
        });
    }
}
