package io.covey.broker.subscribe;

import io.covey.broker.lane.Lanes;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.FormatVersion;
import io.covey.control.EventLoop;
import io.covey.routing.ReadScope;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies a change of the ACL to the stored subscriptions that it may grant further topics, also those of offline sessions
 * (ADR 0047). Each node visits all partitions, because the nodes see a change at different times, and a client may have
 * subscribed through the last one meanwhile. Confined to the shard's event loop.
 */
public final class ScopeSweep {
    private static final int START_POLL_MICROS = 100_000;
    private static final int USER_POLL_MICROS = 10_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final BucketQueries queries;
    private final DueMessageAuthorizer authorizer;
    private final Runnable upgraded;

    private final BitSet running = new BitSet();
    /** The partitions that need a pass from their start. */
    private final BitSet due = new BitSet();

    private final List<LongConsumer> waiting = new ArrayList<>();
    private boolean awaitsStart;
    private boolean awaitsUpgrade;
    private long widenedSessions;

    /** @param upgraded runs when the format version has risen to {@link FormatVersion#READ_SCOPES} */
    public ScopeSweep(
            EventLoop loop,
            ShardStatus status,
            Lanes lanes,
            BucketQueries queries,
            DueMessageAuthorizer authorizer,
            Runnable upgraded) {
        this.upgraded = upgraded;
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.queries = queries;
        this.authorizer = authorizer;
    }

    /**
     * Visits all partitions, as soon as the node serves.
     *
     * @param done receives the number of sessions that have gained topics. Requests that overlap report them once
     */
    public void request(LongConsumer done) {
        if (!waiting.contains(done)) {
            waiting.add(done);
        }
        due.set(0, lanes.count());
        if (!awaitsStart) {
            start();
        }
    }

    private void start() {
        awaitsStart = !status.isServing();
        if (awaitsStart) {
            if (!status.isOver()) {
                loop.schedule(START_POLL_MICROS, this::start);
            }
            return;
        }
        if (!status.hasFormat(FormatVersion.READ_SCOPES)) {
            due.clear();
            if (!awaitsUpgrade) {
                awaitsUpgrade = true;
                awaitUpgrade();
            }
        }
        for (int partition : due.stream().filter(each -> !running.get(each)).toArray()) {
            running.set(partition);
            due.clear(partition);
            read(partition, 0);
        }
        if (running.isEmpty()) {
            List<LongConsumer> finished = List.copyOf(waiting);
            waiting.clear();
            for (LongConsumer done : finished) {
                done.accept(widenedSessions);
                widenedSessions = 0;
            }
        }
    }

    private void awaitUpgrade() {
        if (status.hasFormat(FormatVersion.READ_SCOPES)) {
            upgraded.run();
        } else if (!status.isOver()) {
            loop.schedule(START_POLL_MICROS, this::awaitUpgrade);
        }
    }

    private void read(int partition, long after) {
        queries.throttle(responded -> lanes.lane(partition)
                .submit(new AccessCommand.ListRestricted(after, false), true, result -> {
                    responded.run();
                    Result.RestrictedSessions slice = (Result.RestrictedSessions) result;
                    List<BooleanSupplier> users = slice.sessions().stream()
                            .flatMap(session -> session.subscriptions().stream()
                                    .map(ScopeSweep::subjectOf)
                                    .filter(subject -> !subject.isEmpty())
                                    .distinct()
                                    .map(subject -> authorizer.prepare(session.clientId(), subject)))
                            .toList();
                    widenWhenLoaded(partition, slice, users);
                }));
    }

    private static String subjectOf(Subscription partial) {
        return Objects.requireNonNull(partial.scope()).subject();
    }

    private void widenWhenLoaded(int partition, Result.RestrictedSessions slice, List<BooleanSupplier> users) {
        if (status.isOver()) {
            return;
        }
        if (!users.stream().allMatch(BooleanSupplier::getAsBoolean)) {
            loop.schedule(USER_POLL_MICROS, () -> widenWhenLoaded(partition, slice, users));
            return;
        }
        int[] pending = {1};
        Runnable applied = () -> {
            if (--pending[0] == 0) {
                proceed(partition, slice.next());
            }
        };
        for (Result.RestrictedSessions.Session session : slice.sessions()) {
            List<Subscription> changed =
                    ScopeChecks.widened(session.subscriptions(), each -> currentScope(session.clientId(), each));
            if (!changed.isEmpty()) {
                pending[0]++;
                widenedSessions++;
                lanes.lane(partition)
                        .submit(
                                new AccessCommand.WidenScopes(session.clientId(), session.incarnation(), changed),
                                true,
                                result -> applied.run());
            }
        }
        applied.run();
    }

    private @Nullable ReadScope currentScope(String clientId, Subscription partial) {
        String subject = subjectOf(partial);
        ReadScope scope = subject.isEmpty() ? null : authorizer.readScope(clientId, subject, partial.filter());
        return scope == null ? null : scope.withSubject(subject);
    }

    private void proceed(int partition, long next) {
        if (next != 0) {
            read(partition, next);
            return;
        }
        running.clear(partition);
        if (!awaitsStart) {
            start();
        }
    }
}
