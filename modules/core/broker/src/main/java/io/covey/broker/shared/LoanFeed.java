package io.covey.broker.shared;

import io.covey.broker.delivery.ScheduledResequencer;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.QueueName;
import io.covey.connection.delivery.LentDeliveries;
import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The attachment of one member's connection to one queue of its group. Restores the order of the loans, fetches
 * missing ones, and collects the next report. Confined to the shard's event loop.
 */
final class LoanFeed {

    private static final long NO_RECALL = Long.MAX_VALUE;
    private static final long[] NONE = {};

    final long id;
    final GroupConsumer consumer;
    private final QueueReports reports;
    private final GroupConsumers shard;
    private final LoanStream stream;
    private State state = State.ATTACHING;

    /** The messages that have arrived and are neither completed, recalled nor skipped. */
    private int held;

    /** The messages that the client has skipped. They are added to the window. */
    private int skipped;

    /** Whether the queue has recently had more messages than the window allowed. */
    boolean backlogged;

    /** Whether a message has arrived since the last tick. */
    private boolean delivering;

    private @Nullable Rejections rejections;

    // The next report.
    private boolean listed;
    private long[] completed = NONE;
    private int completedCount;
    private List<LentMessage> begun = List.of();
    private List<LentMessage> overdue = List.of();
    private List<LoanReport.Failure> failed = List.of();
    private List<LoanReport.Unacknowledged> unacknowledged = List.of();
    private long recallFrom = NO_RECALL;
    private long[] returned = NONE;
    private int recalled;
    private boolean fetch;

    // The last report.
    private int reportedWindow;
    private int reportedFlags;
    private boolean recallInFlight;

    /** A response may wait for a sync, and a second request would only hold the same messages again. */
    private boolean fetchInFlight;

    private List<LentMessage> begunInFlight = List.of();

    private enum State {
        ATTACHING,
        ATTACHED,
        DETACHED
    }

    LoanFeed(long id, GroupConsumer consumer, QueueReports reports, GroupConsumers shard) {
        this.id = id;
        this.consumer = consumer;
        this.reports = reports;
        this.shard = shard;
        this.stream = new LoanStream(shard.loop);
    }

    QueueName queue() {
        return reports.queue;
    }

    boolean isAttached() {
        return state == State.ATTACHED;
    }

    void attach(GroupMember connection, boolean idle) {
        GroupCommand.Attachment attachment = new GroupCommand.Attachment(
                shard.self,
                id,
                connection.clientId(),
                connection.session().incarnation(),
                connection.session().epoch(),
                idle);
        int spreadAfter = shard.policies.spreadAfter();
        // A part learns the member's QoS only from the first report, and must lend it no job before.
        reportedWindow = consumer.isAtMostOnce() ? 0 : consumer.window(this);
        reports.lane.submit(new GroupCommand.Attach(queue(), attachment, reportedWindow, spreadAfter), true, result -> {
            if (result instanceof Result.Done) {
                state = State.ATTACHED;
                consumer.attached();
                report(true);
                advance(stream.nowMillis());
            } else {
                detach();
            }
        });
    }

    private void detach() {
        if (state != State.DETACHED) {
            state = State.DETACHED;
            shard.close(this, reports);
            consumer.detached(this);
        }
    }

    void granted(LoanGrant grant) {
        if (!consumer.isSubscribed()) {
            return;
        }
        if (grant.has(LoanGrant.SPREAD)) {
            consumer.spread();
        }
        if (grant.has(LoanGrant.BACKLOGGED) && !backlogged) {
            consumer.setBacklogged(this, true);
            report(true);
        }
        if (grant.has(LoanGrant.RECALLED)) {
            consumer.recall(this);
        }
        consumer.retries = grant.retries();
        stream.expect(grant.nextSequence());
        if (grant.messages().isEmpty()) {
            reminded(grant);
        }
        long now = stream.nowMillis();
        for (int i = 0; i < grant.messages().size(); i++) {
            stream.offer(grant.firstSequence() + i, grant, now);
        }
        if (grant.firstSequence() + grant.messages().size() < grant.nextSequence()) {
            fetchMissing(); // the grant was too large
        }
        advance(now);
    }

    private void reminded(LoanGrant grant) {
        if (grant.has(LoanGrant.WANTED)) {
            consumer.yieldPrefetched(this);
        }
        if (grant.waitsFor() != null) {
            consumer.waitsFor(grant.waitsFor());
        }
        if (grant.has(LoanGrant.THROTTLED)) {
            consumer.throttled(this);
        }
        if (grant.flags() == 0) {
            report(false);
        }
    }

    /** A recall also returns the loans in transit, and only its response says where the new ones begin. */
    private boolean isReceiving() {
        return isAttached() && recallFrom == NO_RECALL && !recallInFlight && consumer.isSubscribed();
    }

    /** The loans in order. Each is represented by the grant that contains it. */
    private final class LoanStream extends ScheduledResequencer<LoanGrant> {
        LoanStream(EventLoop loop) {
            super(loop, 1);
        }

        @Override
        protected void deliver(long sequence, LoanGrant grant, long nowMillis) {
            int index = (int) (sequence - grant.firstSequence());
            held++;
            delivering = true;
            consumer.arrived(LoanFeed.this, sequence, grant.messages().get(index), grant.tags()[index]);
        }

        @Override
        protected void fetch(long fromSequence) {
            fetchMissing();
        }

        @Override
        protected boolean isPaused() {
            return !isReceiving();
        }
    }

    /** Delivers what has arrived in order, and fetches the rest unless it follows soon. */
    private void advance(long nowMillis) {
        stream.responded(nowMillis);
        consumer.pumpAll();
    }

    private boolean isBehind() {
        return isReceiving() && stream.isBehind();
    }

    private void fetchMissing() {
        if (isBehind() && !fetchInFlight) {
            fetch = true;
            consumer.wake();
            report(true);
        }
    }

    void complete(LentMessage message) {
        if (completedCount == completed.length) {
            completed = Arrays.copyOf(completed, Math.max(4, completedCount * 2));
        }
        completed[completedCount++] = message.sequence;
        if (message.message.isTracked() && !message.isTransferred() && !message.outcome.isEmpty()) {
            unacknowledged = unacknowledged.isEmpty() ? new ArrayList<>() : unacknowledged;
            unacknowledged.add(new LoanReport.Unacknowledged(message.sequence, message.outcome));
        }
        release(message);
        report(2 * completedCount >= reportedWindow || (backlogged && held == 0));
    }

    /** Adds a failed delivery to the next report, which the caller requests. */
    void fail(LentMessage message, LoanReport.Failure failure) {
        failed = failed.isEmpty() ? new ArrayList<>() : failed;
        failed.add(failure);
        release(message);
    }

    private void release(LentMessage message) {
        if (message.state == LentMessage.State.SKIPPED) {
            skipped--;
        } else {
            held--;
        }
    }

    int held() {
        return held;
    }

    /** Frees the key and the window of a message that the client has skipped. */
    void skipped(LentMessage message) {
        held--;
        skipped++;
        overdue(message);
        message.state = LentMessage.State.SKIPPED;
        report(true);
    }

    /** Frees the key of a sent message. */
    void overdue(LentMessage message) {
        if (message.state == LentMessage.State.SENT) {
            message.state = LentMessage.State.UNLOCKED;
            overdue = overdue.isEmpty() ? new ArrayList<>() : overdue;
            overdue.add(message);
            report(true);
        }
    }

    /** Requests that a message be bound to this member. */
    void begin(LentMessage message) {
        begun = begun.isEmpty() ? new ArrayList<>() : begun;
        begun.add(message);
        report(true);
    }

    /** Stops counting a message whose transfer the session has declined. */
    void declined() {
        held--;
    }

    /** Returns the loans in transit, and these unsent ones. */
    void recall(List<LentMessage> unsent) {
        recallFrom = Math.min(recallFrom, stream.nextSequence());
        returned = LongStream.concat(LongStream.of(returned), unsent.stream().mapToLong(each -> each.sequence))
                .sorted()
                .toArray();
        recalled += unsent.size();
        held -= unsent.size();
        report(true);
    }

    /** Returns everything, because the connection has closed. */
    void recallAll() {
        recallFrom = 0;
        recalled += held + skipped;
        held = 0;
        skipped = 0;
        begun = List.of();
        report(true);
    }

    Rejections rejections() {
        rejections = rejections == null ? new Rejections(queue().name()) : rejections;
        return rejections;
    }

    /** Returns whether the client may now read a topic that it has rejected. The caller must then recall. */
    boolean hasRegainedAccess(LentDeliveries client, boolean thorough) {
        return rejections != null && rejections.clearIfAllowed(client, thorough);
    }

    /** Includes this feed in the lane's next batch. */
    void report(boolean urgent) {
        if (!isAttached() || (reportedFlags & LoanReport.CLOSED) != 0) {
            return;
        }
        if (!listed) {
            listed = true;
            reports.add(this);
        }
        if (urgent && listed) {
            reports.lane.expedite();
        }
    }

    LoanReport takeReport() {
        recallInFlight = recallFrom != NO_RECALL;
        reportedWindow = consumer.window(this);
        reportedFlags = consumer.flags(this) | (fetch && stream.isBehind() ? LoanReport.FETCH : 0);
        fetchInFlight |= (reportedFlags & LoanReport.FETCH) != 0;
        begunInFlight = begun;
        LoanReport report = new LoanReport(
                id,
                reportedWindow + skipped,
                reportedFlags,
                stream.nextSequence(),
                Arrays.copyOf(completed, completedCount),
                begunSequences(false),
                begunSequences(true),
                overdue.isEmpty()
                        ? NONE
                        : overdue.stream().mapToLong(each -> each.sequence).toArray(),
                recallInFlight ? rejections().takeRecall(recallFrom, returned, recalled) : null,
                failed,
                unacknowledged);
        unacknowledged = List.of();
        failed = List.of();
        listed = false;
        completedCount = 0;
        overdue = List.of();
        begun = List.of();
        recallFrom = NO_RECALL;
        recalled = 0;
        returned = NONE;
        fetch = false;
        return report;
    }

    private long[] begunSequences(boolean transferred) {
        return begun.isEmpty()
                ? NONE
                : begun.stream()
                        .filter(each -> each.isTransferred() == transferred)
                        .mapToLong(each -> each.sequence)
                        .toArray();
    }

    /** Handles the response to a report. Only the last one can {@linkplain LoanReport#awaitsOutcome await an outcome}. */
    void settled(LoanReport report, Result.Settled.@Nullable Outcome outcome) {
        fetchInFlight &= !report.has(LoanReport.FETCH);
        if (outcome != null && outcome.nextSequence() == Result.Settled.Outcome.DETACHED) {
            detach();
            return;
        }
        if (outcome != null) {
            if (recallInFlight) {
                stream.skipTo(outcome.nextSequence());
            }
            recallInFlight = false;
            List<LentMessage> confirmed = begunInFlight;
            begunInFlight = List.of();
            consumer.begun(confirmed, outcome);
        }
        if (report.has(LoanReport.CLOSED)) {
            detach();
        } else if (outcome != null) {
            advance(stream.nowMillis());
        }
    }

    /**
     * Adapts the window to the queue's traffic. Returns whether the feed needs another tick.
     *
     * @param wantsMore whether the client could take another message now
     */
    boolean tick(GroupMember connection, boolean wantsMore) {
        if (backlogged && !delivering && held == 0) {
            consumer.setBacklogged(this, false);
        } else if (wantsMore && held > 0 && held >= reportedWindow) {
            // The queue reports a backlog only with a loan, so it is silent about one that arises behind a full window.
            consumer.setBacklogged(this, true);
        }
        if (!delivering && reportedWindow != consumer.window(this)) {
            report(false);
        }
        if (isBehind() && !delivering) {
            connection.groupBehind();
            fetchMissing();
        }
        delivering = false;
        return backlogged || isBehind() || (rejections != null && rejections.hasTopics());
    }
}
