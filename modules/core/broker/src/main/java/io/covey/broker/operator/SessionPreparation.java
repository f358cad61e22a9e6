package io.covey.broker.operator;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.operator.PreparationOutcome.Kind;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.tenant.LocalTenant;
import io.covey.broker.tenant.ShardTenants;
import io.covey.broker.tenant.TenantResource;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.control.EventLoop;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Creates sessions in advance, one slice at a time. As with a SUBSCRIBE, a session counts as created only when all nodes
 * know its routes [routes active before SUBACK]. Confined to the shard's event loop.
 */
final class SessionPreparation {
    /** The number of subscriptions at which a slice is full. */
    static final int SLICE_FILTERS = 2_000;

    /** The timeout of a slice, which outlasts a failover. */
    static final long SLICE_MICROS_MAX = 30_000_000;

    private static final PreparationOutcome UNCONFIRMED = new PreparationOutcome(
            Kind.UNCONFIRMED, "the cluster is overloaded or did not confirm the session in time; retry the request");

    private final EventLoop loop;
    private final ShardStatus status;
    private final ShardLimits limits;
    private final Lanes lanes;
    private final ShardTenants tenants;
    private final List<PreparedSession> sessions;
    private final boolean dryRun;
    private final Consumer<List<PreparationOutcome>> done;
    private final List<PreparationOutcome> outcomes;
    private final Map<String, Allowance> allowances = new HashMap<>();
    private EventLoop.@Nullable Cancellable timeout;
    private int next;
    private int pending;
    private boolean finished;

    /** What a tenant's quotas leave for this request. The measured usage lags too far behind an import. */
    private static final class Allowance {
        private long sessions;
        private long subscriptions;

        Allowance(LocalTenant tenant) {
            sessions = tenant.remaining(TenantResource.SESSIONS);
            subscriptions = tenant.remaining(TenantResource.SUBSCRIPTIONS);
        }
    }

    SessionPreparation(
            EventLoop loop,
            ShardStatus status,
            ShardLimits limits,
            Lanes lanes,
            ShardTenants tenants,
            List<PreparedSession> sessions,
            boolean dryRun,
            Consumer<List<PreparationOutcome>> done) {
        this.loop = loop;
        this.status = status;
        this.limits = limits;
        this.lanes = lanes;
        this.tenants = tenants;
        this.sessions = sessions;
        this.dryRun = dryRun;
        this.done = done;
        this.outcomes = new ArrayList<>(Collections.nCopies(sessions.size(), UNCONFIRMED));
    }

    void begin() {
        nextSlice();
    }

    private void nextSlice() {
        if (next == sessions.size() || !status.takesClients()) {
            finish();
            return;
        }
        timeout = loop.schedule(SLICE_MICROS_MAX, this::finish);
        pending = 1; // keeps the slice open until all of it is submitted
        for (int filters = 0; filters < SLICE_FILTERS && next < sessions.size(); next++) {
            filters += Math.max(1, sessions.get(next).filters().size());
            pending++;
            prepare(next);
        }
        countCompleted();
    }

    private void prepare(int index) {
        PreparedSession session = sessions.get(index);
        String problem = session.problem(limits.sessionSettings());
        if (problem != null) {
            complete(index, new PreparationOutcome(Kind.INVALID, problem));
            return;
        }
        Command.PrepareSession command = session.command(limits.sessionSettings());
        if (lanes.isFull() || laneOf(command).isFull()) {
            complete(index, UNCONFIRMED);
        } else if (dryRun || Namespace.isScoped(command.clientId())) {
            // An existing session must not count against its tenant's quota again.
            submit(
                    command,
                    new Command.DescribeSession(command.clientId()),
                    result -> described(index, command, result));
        } else {
            create(index, command);
        }
    }

    private void described(int index, Command.PrepareSession command, Result result) {
        Result.SessionDescription existing = ((Result.SessionDescribed) result).session();
        if (existing != null) {
            Set<String> filters =
                    existing.subscriptions().stream().map(Subscription::filter).collect(Collectors.toSet());
            boolean subscribed = command.subscriptions().stream().allMatch(each -> filters.contains(each.filter()));
            complete(index, PreparationOutcome.ofExisting(subscribed));
            return;
        }
        String exceeded = chargeTenant(command);
        if (exceeded != null) {
            complete(index, new PreparationOutcome(Kind.REJECTED, exceeded));
        } else if (dryRun) {
            complete(index, PreparationOutcome.CREATED);
        } else {
            create(index, command);
        }
    }

    /** Counts a new session against the quotas of its tenant, or describes the quota that it would exceed. */
    private @Nullable String chargeTenant(Command.PrepareSession command) {
        LocalTenant tenant = tenants.of(command.clientId());
        if (tenant == null) {
            return null;
        }
        Allowance left =
                allowances.computeIfAbsent(Namespace.tenantOf(command.clientId()), name -> new Allowance(tenant));
        int subscriptions = command.subscriptions().size();
        if (left.sessions < 1 || left.subscriptions < subscriptions) {
            TenantResource exceeded = left.sessions < 1 ? TenantResource.SESSIONS : TenantResource.SUBSCRIPTIONS;
            return dryRun ? tenant.describe(exceeded) : tenant.enforce(exceeded);
        }
        left.sessions--;
        left.subscriptions -= subscriptions;
        if (!dryRun) {
            tenant.prepared(subscriptions);
        }
        return null;
    }

    private void create(int index, Command.PrepareSession command) {
        submit(command, command, result -> complete(index, outcomeOf(result)));
    }

    private static PreparationOutcome outcomeOf(Result result) {
        if (result instanceof Result.QuotaExceeded exceeded) {
            return new PreparationOutcome(Kind.REJECTED, describe(exceeded.quotaReason()));
        }
        Result.SessionPrepared prepared = (Result.SessionPrepared) result;
        return prepared.created() ? PreparationOutcome.CREATED : PreparationOutcome.ofExisting(prepared.subscribed());
    }

    private static String describe(QuotaReason reason) {
        return switch (reason) {
            case SESSIONS -> "the session's partition has reached its share of mqtt.sessions";
            case BUCKET -> "the session's partition has reached mqtt.bucket.bytes";
            default -> "the session's node has reached mqtt.memory-limit";
        };
    }

    private Lane laneOf(Command.PrepareSession session) {
        return lanes.lane(lanes.partitionOfClient(session.clientId()));
    }

    /** Sends a command to a session's bucket, and passes on its result once all nodes know the bucket's routes. */
    private void submit(Command.PrepareSession session, Command command, Consumer<Result> live) {
        List<Result> confirmed = new ArrayList<>(1);
        laneOf(session).submit(command, true, new Lane.RouteWaiter(confirmed::add, () -> {
            if (!finished && status.mayServe()) { // [lease required to serve]
                live.accept(confirmed.get(0));
            }
        }));
    }

    private void complete(int index, PreparationOutcome outcome) {
        outcomes.set(index, outcome);
        countCompleted();
    }

    private void countCompleted() {
        if (--pending == 0 && timeout != null) {
            timeout.cancel();
            loop.submit(this::nextSlice);
        }
    }

    private void finish() {
        finished = true;
        done.accept(outcomes);
    }
}
