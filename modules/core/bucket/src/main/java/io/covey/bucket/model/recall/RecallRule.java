package io.covey.bucket.model.recall;

import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;

/**
 * Decides which messages of one queue or broadcast log a recall removes.
 *
 * @param withSent whether it also removes those that a client may have
 * @param orderMax the entries with a higher {@code QueuedMessage.order} have arrived after the recall, and stay
 */
public record RecallRule(RecallSelector selector, boolean withSent, long orderMax) {
    private static final int BYTES = 160;

    /** Judges an entry. It was {@code sent} if it has been dispatched to a connection. */
    public Verdict judge(Message message, boolean sent, long order) {
        Verdict verdict = selector.judge(message, sent);
        return removes(verdict) && (order > orderMax || isNewer(message)) ? Verdict.NEWER : verdict;
    }

    public boolean isNewer(Message message) {
        return message.publishedAtMillis() > selector.untilMillis();
    }

    public boolean removes(Verdict verdict) {
        return verdict == Verdict.RECALLED || (withSent && verdict == Verdict.SENT);
    }

    /** Returns whether the rule removes an entry. */
    public boolean removes(Message message, boolean sent, long order) {
        return removes(judge(message, sent, order));
    }

    /** Returns how many of the counted messages the rule removes. */
    public long removed(RecallCounts counts) {
        return counts.queued() + (withSent ? counts.sent() : 0);
    }

    /** Returns the estimated heap size. */
    public long bytes() {
        return BYTES
                + 2L
                        * (selector.id().length()
                                + selector.filter().length()
                                + selector.tenant().length());
    }

    public static void write(ByteWriter out, RecallRule rule) {
        rule.selector.write(out).bool(rule.withSent).varLong(rule.orderMax);
    }

    public static RecallRule read(ByteReader in) {
        return new RecallRule(RecallSelector.read(in), in.bool(), in.varLong());
    }
}
