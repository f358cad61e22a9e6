package io.covey.source;

import io.covey.broker.publish.SinkInput;
import io.covey.broker.tenant.Remainder;
import io.covey.source.log.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * What remains to be done for a record: publishing one of its messages, or storing a dead letter.
 *
 * @param number identifies the step within its generation, and is the same whenever the record is read again
 * @param row the index of the rule's row, or {@link #WHOLE_RECORD} if it is the only one or the rule has failed
 * @param input null if the step has failed
 * @param failure why the step becomes a dead letter, or empty
 * @param missing the only receivers that lack the message, or null for all
 */
record Step(
        long number,
        SourceRecord record,
        int row,
        @Nullable SinkInput input,
        String failure,
        @Nullable Receivers missing) {

    static final int WHOLE_RECORD = -1;

    /** The low bits of a number count the rows of a record. A rule has at most 10,000. */
    static final int ROW_BITS = 14;

    /** The queues that have rejected a message on this topic. */
    record Receivers(String topic, Remainder queues) {}

    Step(long number, SourceRecord record, int row, @Nullable SinkInput input, String failure) {
        this(number, record, row, input, failure, null);
    }

    Step failed(String reason) {
        return new Step(number, record, row, null, reason, missing);
    }

    Step onlyFor(@Nullable Receivers receivers) {
        return new Step(number, record, row, input, failure, receivers);
    }
}
