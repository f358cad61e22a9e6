package io.covey.broker.operator;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.MergedListing;
import io.covey.broker.query.PagedQuery;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists clients, and sends an operator's commands to a client's bucket. Confined to the event loop of the node's first
 * shard.
 */
public final class ClientSearch {
    /** The timeout for a bucket's response. The lane keeps retrying, so the command may still be applied. */
    static final int MILLIS_MAX = 2_000;

    /**
     * The minimum number of sessions read from a bucket at a time. For a page of 100, one bucket in thousands needs a
     * second read.
     */
    private static final int SLICE_MIN = 4;

    /** The pause before a command is retried while the head of its queue is loaded from disk. */
    private static final int LOAD_POLL_MICROS = 10_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final BucketQueries queries;

    public ClientSearch(EventLoop loop, ShardStatus status, Lanes lanes, BucketQueries queries) {
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.queries = queries;
    }

    /**
     * Lists at most {@code max} sessions whose client ids come after this one, sorted by client id.
     *
     * @param millisMax the time after which the results so far are reported
     */
    public void list(
            SessionFilter filter, String after, int max, int millisMax, QueryCallback<Result.SessionSummary> answer) {
        Map<Integer, List<String>> named = new HashMap<>();
        filter.only()
                .forEach(
                        clientId -> named.computeIfAbsent(lanes.partitionOfClient(clientId), first -> new ArrayList<>())
                                .add(clientId));
        int[] partitions = filter.only().isEmpty()
                ? queries.allPartitions()
                : named.keySet().stream().mapToInt(Integer::intValue).toArray();
        int slice = Math.min(MaintenanceCommand.ListSessions.MAX, SLICE_MIN + 4 * max / lanes.count());
        RankedQuery.Sessions byId = new RankedQuery.Sessions(filter, RankedQuery.SessionKey.CLIENT_ID, false);
        PagedQuery.Reader<Result.SessionSummary> reader = byId.scans()
                ? queries.pages(byId, slice)
                : (partition, from, found) -> lanes.ask(
                        partition,
                        new MaintenanceCommand.FindSessions(
                                filter.restrictedTo(named.getOrDefault(partition, List.of())), from, slice),
                        result -> found.accept(slice((Result.SessionList) result, from)));
        queries.run(
                new MergedListing<>(
                        queries.unlessFull(reader),
                        Comparator.naturalOrder(),
                        Result.SessionSummary::clientId,
                        after,
                        max),
                partitions,
                millisMax,
                answer);
    }

    private static PagedQuery.Slice<Result.SessionSummary> slice(Result.SessionList found, String from) {
        List<Result.SessionSummary> lines = found.first();
        String last = lines.isEmpty() ? from : lines.get(lines.size() - 1).clientId();
        return PagedQuery.Slice.upTo(last, lines, found.selected() > lines.size());
    }

    /** Calls its callback at most once. */
    private static final class Order {
        private final Consumer<@Nullable Result> answer;
        private boolean answered;

        Order(Consumer<@Nullable Result> answer) {
            this.answer = answer;
        }

        void report(@Nullable Result result) {
            if (!answered) {
                answered = true;
                answer.accept(result);
            }
        }
    }

    /** Sends a command to the bucket of a client id. The result is null if the bucket times out or is unavailable. */
    public void command(String clientId, Command command, Consumer<@Nullable Result> answer) {
        command(lanes.partitionOfClient(clientId), clientId, command, answer);
    }

    /** Like {@link #command(String, Command, Consumer)}, for the bucket of a partition. */
    public void command(int partition, AccessCommand command, Consumer<@Nullable Result> answer) {
        command(partition, "", command, answer);
    }

    private void command(int partition, String clientId, Command command, Consumer<@Nullable Result> answer) {
        Order order = new Order(answer);
        Lane lane = lanes.lane(partition);
        if (!status.takesClients() || lane.isFull()) {
            order.report(null);
            return;
        }
        loop.schedule(1_000L * MILLIS_MAX, () -> order.report(null));
        if (command instanceof MaintenanceCommand asked) {
            ask(partition, clientId, asked, order);
        } else if (command instanceof Command.DescribeSession) {
            lane.poll(command, true, order::report);
        } else {
            lane.submit(command, true, order::report);
        }
    }

    private void ask(int partition, String clientId, MaintenanceCommand command, Order order) {
        lanes.ask(partition, command, result -> {
            if (!(result instanceof Result.QueueOnDisk)) {
                order.report(result);
            } else if (!order.answered) {
                Runnable retry = () -> ask(partition, clientId, command, order);
                lanes.lane(partition)
                        .submit(
                                new MaintenanceCommand.PinQueue(clientId),
                                true,
                                pinned -> loop.schedule(LOAD_POLL_MICROS, retry));
            }
        });
    }
}
