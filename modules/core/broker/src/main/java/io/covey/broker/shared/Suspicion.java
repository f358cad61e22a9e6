package io.covey.broker.shared;

import io.covey.bucket.loan.GroupDeadLetter.Cause;
import io.covey.bucket.loan.LoanReport.Failure;
import io.covey.bucket.loan.LoanTag;
import io.covey.bucket.model.GroupDeclaration.Retries;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an unsuccessful delivery counts (ADR 0041). If its cause may be another message or a redeployment, it
 * only raises the message's suspicion, with which the message gets fewer neighbours, and finally none.
 */
final class Suspicion {
    static final int UNLIMITED = Integer.MAX_VALUE;
    static final int FEW_MESSAGES = 16;

    // The thresholds. A clean disconnect adds 1, and a failure half of the next threshold that would narrow the search.
    private static final int WITH_FEW = 6;
    private static final int ALONE = 8;
    private static final int STOPS_COUNT = 12;

    private Suspicion() {}

    /** Returns how many messages a connection may have in flight, including this one. */
    static int inFlightMax(LentMessage message) {
        Retries retries = message.feed.consumer.retries;
        if (retries == null || !retries.hasDeadLetters()) {
            return UNLIMITED;
        }
        int suspicion = LoanTag.suspicion(message.tag);
        boolean isLast = LoanTag.failures(message.tag) + 1 >= retries.deliveriesMax();
        if (suspicion >= ALONE || (isLast && LoanTag.isSuspect(message.tag))) {
            return 1;
        }
        return suspicion >= WITH_FEW ? FEW_MESSAGES : UNLIMITED;
    }

    /** @param candidates how many messages may have been the cause, including this one */
    static Failure judge(LentMessage message, Cause cause, int candidates) {
        int before = LoanTag.suspicion(message.tag);
        boolean counts = cause == Cause.STOPPED
                ? candidates == 1 && before >= STOPS_COUNT
                : candidates == 1 || !Objects.requireNonNull(message.retries()).hasDeadLetters();
        if (counts || message.isSentAt(QoS.EXACTLY_ONCE)) { // [MQTT-4.8.2-5]
            return new Failure(message.sequence, cause, cause == Cause.DISCONNECT);
        }
        int step = cause == Cause.STOPPED ? 1 : (candidates > FEW_MESSAGES ? WITH_FEW : ALONE) / 2;
        int limit = candidates == 1 ? STOPS_COUNT : Math.max(before, ALONE);
        return new Failure(message.sequence, cause, false, Math.min(limit, before + step));
    }

    /** Returns what a disconnect means for the messages in flight, or null if it cannot be their fault. */
    static @Nullable Cause causeOf(ReasonCode reason) {
        return switch (reason) {
            case SERVER_SHUTTING_DOWN, SERVER_UNAVAILABLE, USE_ANOTHER_SERVER -> null;
            case SUCCESS,
                    DISCONNECT_WITH_WILL,
                    SESSION_TAKEN_OVER,
                    ADMINISTRATIVE_ACTION,
                    MAXIMUM_CONNECT_TIME,
                    NOT_AUTHORIZED,
                    QUOTA_EXCEEDED -> Cause.STOPPED;
            default -> Cause.DISCONNECT;
        };
    }
}
