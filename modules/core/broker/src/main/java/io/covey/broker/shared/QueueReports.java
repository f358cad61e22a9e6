package io.covey.broker.shared;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.MergedCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.QueueName;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Merges the reports of this shard's connections to one queue of a group into one command per batch. */
final class QueueReports implements MergedCommand {
    final QueueName queue;
    final Lane lane;
    private final ShardAddress self;
    private List<LoanFeed> pending = new ArrayList<>();

    /** The number of open feeds. */
    int feeds;

    QueueReports(QueueName queue, ShardAddress self, Lane lane) {
        this.queue = queue;
        this.self = self;
        this.lane = lane;
    }

    /** Includes a feed's report in the next batch. Must not be called again until that batch has taken it. */
    void add(LoanFeed feed) {
        pending.add(feed);
        if (pending.size() == 1) {
            lane.submit(this);
        }
    }

    @Override
    public boolean take(List<Command> commands, List<Consumer<? super Result>> handlers) {
        List<LoanFeed> taken = pending;
        pending = new ArrayList<>();
        List<LoanReport> reports = new ArrayList<>(taken.size());
        taken.forEach(feed -> reports.add(feed.takeReport()));
        commands.add(new GroupCommand.Settle(queue, self, reports));
        handlers.add(result -> settled(taken, reports, ((Result.Settled) result).outcomes()));
        return reports.stream().anyMatch(LoanReport::awaitsOutcome);
    }

    private static void settled(List<LoanFeed> taken, List<LoanReport> reports, List<Result.Settled.Outcome> outcomes) {
        int next = 0;
        for (int i = 0; i < taken.size(); i++) {
            LoanFeed feed = taken.get(i);
            boolean hasOutcome = next < outcomes.size() && outcomes.get(next).feed() == feed.id;
            feed.settled(reports.get(i), hasOutcome ? outcomes.get(next++) : null);
        }
    }
}
