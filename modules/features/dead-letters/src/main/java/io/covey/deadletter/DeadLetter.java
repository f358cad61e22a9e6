package io.covey.deadletter;

import org.jspecify.annotations.Nullable;

/**
 * A row or message that the target of a sink, the remote broker of a bridge or the members of a group did not accept.
 *
 * @param failedAtMillis when it became a dead letter, in cluster time, or {@link #UNKNOWN_TIME}
 * @param content null if this release cannot read it
 */
public record DeadLetter(long failedAtMillis, String reason, @Nullable Content content) {
    /** A bridge stores its messages unchanged, so only its log has the time and the reason. */
    public static final long UNKNOWN_TIME = -1;

    /**
     * What was rejected.
     *
     * @param clientId the publisher or, in a group, the member of the last delivery; the empty string if it is unknown
     * @param timestamp when the broker received the message, in milliseconds since 1970
     * @param original whether the body is the payload of the message, and not the output of a rule
     */
    @SuppressWarnings("ArrayRecordComponent") // the body is never changed or compared
    public record Content(String clientId, String topic, long timestamp, byte[] body, boolean original) {}
}
