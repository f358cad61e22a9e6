package io.covey.broker.declared;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.QueryPage;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.control.EventLoop;
import io.covey.control.NodeState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores this node's configured declarations in the buckets: at its start, after a change, and whenever one is missing.
 * It never removes one, or its history, by itself, so a node with an outdated file deletes nothing (ADR 0032). The public
 * methods are thread-safe, and their callbacks run on the shard's event loop.
 */
public final class DeclaredGroups {

    /** The most groups that a node's configuration may declare, and that a listing shows. */
    public static final int GROUPS_MAX = 1_000;

    private static final int POLL_MICROS = 2_000_000;
    private static final int RETRY_MICROS = 50_000;
    private static final int UNDECLARE_TIMEOUT_MICROS = 5_000_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final NodeState state;
    private final Lanes lanes;
    private final BucketQueries queries;
    private final int spreadAfter;
    private final GroupRewinds rewinds;

    private final Set<String> pending = new TreeSet<>();
    private final Set<String> inFlight = new HashSet<>();

    /** The pending groups whose history was removed from the configuration while this node ran. */
    private final Set<String> historyRemoved = new HashSet<>();

    private final List<Waiter> waiters = new ArrayList<>();
    private Map<String, GroupDeclaration> configured = Map.of();
    private Set<String> historyDisabled = Set.of();

    private volatile Consumer<String> warnings = warning -> {};
    private boolean retrying;
    private boolean polling;

    /** Whether a declaration was stored since {@link #latest} was measured. */
    private boolean isStale;

    private volatile List<DeclaredGroup> latest = List.of();

    /** The outcome of {@link #undeclare}. */
    public enum Removal {
        REMOVED,
        HAS_BACKLOG,
        /** The group's partition did not respond in time. The removal may still take effect. */
        UNAVAILABLE
    }

    /** Not a record, because two waiters may have the same callback. */
    private static final class Waiter {
        private final Consumer<List<String>> done;

        Waiter(Consumer<List<String>> done) {
            this.done = done;
        }
    }

    public DeclaredGroups(EventLoop loop, ShardStatus status, NodeState state, Lanes lanes, int spreadAfter) {
        this.loop = loop;
        this.status = status;
        this.state = state;
        this.lanes = lanes;
        this.queries = new BucketQueries(loop, status, lanes);
        this.spreadAfter = spreadAfter;
        this.rewinds = new GroupRewinds(loop, status, state, lanes);
    }

    public GroupRewinds rewinds() {
        return rewinds;
    }

    /** Sets the receiver of warnings about the declarations that this node stores. */
    public void warnWith(Consumer<String> receiver) {
        warnings = receiver;
    }

    /**
     * Sets the declarations by {@code $share/name/filter}, and stores those that are new or changed. A declaration without
     * a history deletes the stored one only if the previous call had it, or if it is disabled.
     *
     * @param disabled the filters of the groups whose history is explicitly set to 0
     */
    public void configure(Map<String, GroupDeclaration> byFilter, Set<String> disabled) {
        loop.submit(() -> {
            pending.retainAll(byFilter.keySet());
            historyRemoved.retainAll(byFilter.keySet());
            byFilter.forEach((filter, declaration) -> {
                GroupDeclaration before = configured.get(filter);
                if (!declaration.equals(before) || (disabled.contains(filter) && !historyDisabled.contains(filter))) {
                    pending.add(filter);
                }
                if (declaration.history() != null) {
                    historyRemoved.remove(filter);
                } else if (before != null && before.history() != null) {
                    historyRemoved.add(filter);
                }
            });
            configured = byFilter;
            historyDisabled = disabled;
            storePending();
            if (!polling) {
                polling = true;
                poll();
            }
        });
    }

    /**
     * Waits until the configured groups collect the messages of all nodes.
     *
     * @param done receives the filters of the groups that do not after {@code millisMax}
     */
    public void whenStored(int millisMax, Consumer<List<String>> done) {
        loop.submit(() -> {
            Waiter waiter = new Waiter(done);
            waiters.add(waiter);
            loop.schedule(1_000L * millisMax, () -> {
                if (waiters.remove(waiter)) {
                    done.accept(List.copyOf(pending));
                }
            });
            storePending();
        });
    }

    /** Returns the groups as of the last measurement, which is about two seconds old. */
    public List<DeclaredGroup> latest() {
        return latest;
    }

    /** Measures the declared groups. */
    public void list(Consumer<QueryPage<DeclaredGroup>> done) {
        queries.submit(
                queries.ranking(new DeclaredGroupsQuery(), GROUPS_MAX),
                queries.allPartitions(),
                BucketQueries.MILLIS_MAX,
                page -> {
                    List<DeclaredGroupsQuery.Item> declared = page.first().stream()
                            .filter(item -> item.declaration() != null)
                            .toList();
                    done.accept(new QueryPage<>(
                            DeclaredGroup.of(declared, configured), declared.size(), null, page.missing()));
                });
    }

    /** Removes a declaration. */
    public void undeclare(String filter, boolean force, Consumer<Removal> done) {
        loop.submit(() -> {
            boolean[] reported = {false};
            Consumer<Removal> once = outcome -> {
                if (!reported[0]) {
                    reported[0] = true;
                    done.accept(outcome);
                }
            };
            loop.schedule(UNDECLARE_TIMEOUT_MICROS, () -> once.accept(Removal.UNAVAILABLE));
            laneOf(filter)
                    .submit(
                            new DeclarationCommand.Undeclare(filter, force),
                            true,
                            result ->
                                    once.accept(result instanceof Result.Done ? Removal.REMOVED : Removal.HAS_BACKLOG));
        });
    }

    private Lane laneOf(String filter) {
        return lanes.lane(lanes.partitionOfShared(filter));
    }

    /** Until the node has the cluster's runtime overrides, its own file could revert them. */
    private boolean maySend() {
        return status.takesClients() && state.isConfigured();
    }

    private void storePending() {
        if (pending.isEmpty() && isStale) {
            list(
                    page -> { // so that diagnostics know of a group as soon as its declaration has succeeded
                        isStale = false;
                        latest = page.first();
                        storePending();
                    });
        } else if (pending.isEmpty()) {
            List<Waiter> done = List.copyOf(waiters);
            waiters.clear();
            done.forEach(waiter -> waiter.done.accept(List.of()));
        } else if (maySend()) {
            List.copyOf(pending).forEach(this::store);
        } else {
            retryLater(RETRY_MICROS);
        }
    }

    private void store(String filter) {
        GroupDeclaration declaration = configured.get(filter);
        if (declaration == null || !inFlight.add(filter)) {
            return;
        }
        boolean deletes = deletesHistory(filter);
        laneOf(filter)
                .submit(
                        new MaintenanceCommand.Rank(new DeclaredGroupsQuery(), GROUPS_MAX),
                        false,
                        before -> warnOfChange(filter, declaration, deletes, (Result.Ranked) before));

        Result[] result = new Result[1];
        laneOf(filter)
                .submit(
                        new DeclarationCommand.Declare(filter, declaration, spreadAfter, deletes),
                        true,
                        new Lane.RouteWaiter(
                                confirmed -> result[0] = confirmed,
                                () -> stored(filter, declaration, deletes, result[0])));
    }

    private boolean deletesHistory(String filter) {
        return historyDisabled.contains(filter) || historyRemoved.contains(filter);
    }

    private void warnOfChange(String filter, GroupDeclaration next, boolean deletesHistory, Result.Ranked before) {
        for (Object each : before.first()) {
            if (each instanceof DeclaredGroupsQuery.Item item
                    && item.filter().equals(filter)
                    && item.declaration() != null) {
                Optional.ofNullable(next.orderWarning(
                                item.declaration(),
                                item.size().messages() + item.size().lent()))
                        .ifPresent(warnings);
                if (item.declaration().history() != null && next.history() == null && !deletesHistory) {
                    warnings.accept("group " + next.name()
                            + " keeps its history, which this node's configuration lacks;" + " set groups."
                            + next.name() + ".history as on the other nodes, or to 0 to delete the history");
                }
            }
        }
    }

    private void stored(String filter, GroupDeclaration sent, boolean deletedHistory, @Nullable Result result) {
        inFlight.remove(filter);
        if (result instanceof Result.Done
                && sent.equals(configured.get(filter))
                && deletedHistory == deletesHistory(filter)) {
            pending.remove(filter);
            historyRemoved.remove(filter);
            isStale = true;
        }
        if (pending.isEmpty()) {
            storePending();
        } else if (pending.contains(filter)) {
            retryLater(result instanceof Result.QuotaExceeded ? POLL_MICROS : RETRY_MICROS);
        }
    }

    private void retryLater(int micros) {
        if (!retrying && !status.isOver()) {
            retrying = true;
            loop.schedule(micros, () -> {
                retrying = false;
                storePending();
            });
        }
    }

    /** Without configured groups, one complete measurement finds those that were removed from the configuration. */
    private void poll() {
        if (status.isOver()) {
            return;
        }
        if (!maySend()) {
            loop.schedule(POLL_MICROS, this::poll);
            return;
        }
        list(page -> {
            measured(page);
            polling = !configured.isEmpty()
                    || !latest.isEmpty()
                    || !page.missing().isEmpty();
            if (polling) {
                loop.schedule(POLL_MICROS, this::poll);
            }
        });
    }

    private void measured(QueryPage<DeclaredGroup> page) {
        latest = page.first();
        Set<String> absent = new TreeSet<>(configured.keySet());
        page.first().forEach(item -> absent.remove(item.filter()));
        absent.removeIf(filter -> page.missing().contains(lanes.partitionOfShared(filter)));
        if (page.first().size() < GROUPS_MAX && pending.addAll(absent)) {
            storePending();
        }
    }
}
