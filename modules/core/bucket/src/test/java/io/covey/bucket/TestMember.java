package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.QueueName;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** A connection that is attached to the home queue of a group. Its reports cover the messages of the last fetch. */
@NullMarked
public final class TestMember {
    private static final long[] NONE = {};

    private final TestBucket bucket;
    private final QueueName queue;
    private final GroupCommand.Attachment connection;
    private final int window;
    private long received = 1;
    private long[] fetched = NONE;

    /** Attaches a member that has joined. */
    TestMember(TestBucket bucket, SharedCommand.Join join, int window) {
        this.bucket = bucket;
        this.queue = QueueName.ofGroup(join.filter(), QueueName.HOME);
        this.connection = new GroupCommand.Attachment(
                join.shard(), bucket.nextFeed++, join.clientId(), join.incarnation(), join.epoch(), true);
        this.window = window;
        assertThat(bucket.answer(new GroupCommand.Attach(queue, connection, window, 0)))
                .isInstanceOf(Result.Done.class);
    }

    /** Joins a group with a transient session. */
    public static TestMember join(TestBucket bucket, String filter, String clientId, int window) {
        SharedCommand.Join join =
                new SharedCommand.Join(filter, clientId, 1, 1, bucket.sender, false, QoS.EXACTLY_ONCE, window, -1);
        bucket.run(join);
        return new TestMember(bucket, join, window);
    }

    /** Returns the payloads that were lent since the last call. */
    public List<String> fetch() {
        return fetch(window);
    }

    /** Returns at most this many of the payloads that were lent since the last call. */
    public List<String> fetch(int count) {
        report(LoanReport.FETCH, NONE, NONE, NONE);
        LoanGrant grant = bucket.lastResult.loans().stream()
                .filter(each -> each.feed() == connection.feed())
                .findFirst()
                .orElseThrow();
        List<String> texts =
                grant.messages().stream().limit(count).map(TestBucket::text).toList();
        received = grant.firstSequence() + texts.size();
        fetched = LongStream.range(grant.firstSequence(), received).toArray();
        return texts;
    }

    public void complete() {
        report(0, fetched, NONE, NONE);
    }

    public void begin() {
        report(0, NONE, fetched, NONE);
    }

    void transfer() {
        report(0, NONE, NONE, fetched);
    }

    void close() {
        report(LoanReport.CLOSED, NONE, NONE, NONE);
    }

    private void report(int flags, long[] completed, long[] begun, long[] transferred) {
        LoanReport report =
                new LoanReport(connection.feed(), window, flags, received, completed, begun, transferred, NONE, null);
        bucket.runQuietly(new GroupCommand.Settle(queue, connection.shard(), List.of(report)));
    }
}
