package io.covey.bucket.model.event;

import io.covey.bucket.model.DropReport;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.topic.EventKind;

/**
 * How the delivery of a tracked message to one receiver has ended.
 *
 * @param group the filter of the Shared Subscription that has queued the message, or the empty string
 * @param reason one of these constants, or a {@link DropReport.Cause#reason}
 */
public record DeliveryOutcome(TrackedMessage message, String group, String reason) implements ClientEvent.Detail {
    public static final String ACKNOWLEDGED = "";
    /** The receiver has responded with an error. */
    public static final String REJECTED = "rejected";
    /** The message was sent at QoS 0. */
    public static final String QOS_0 = "qos0";
    /** This copy was skipped, because a SUBSCRIBE has read the message from the retained store at the same time. */
    public static final String RETAINED_COPY = "retained_copy";

    /** The message had no subscribers, but is retained. Each later subscription gets its own outcome. */
    public static final String RETAINED = "retained";

    public static final String NO_SUBSCRIBERS = "no_subscribers";
    public static final String DEAD_LETTER = "dead_letter";
    /** An operator has moved the message to another session, which gets its own outcome. */
    public static final String MOVED = "moved";
    /** An operator has recalled the message, or cancelled it before its delay had passed. */
    public static final String CANCELLED = "cancelled";

    @Override
    public EventKind kind() {
        return reason.isEmpty() ? EventKind.ACKED : EventKind.DELIVERY_DROPPED;
    }

    @Override
    public long bytes() {
        return message.bytes() + 2L * group.length();
    }

    /** Returns the value of the JSON field {@code outcome}. */
    public String label() {
        return switch (reason) {
            case ACKNOWLEDGED -> "acknowledged";
            case REJECTED -> REJECTED;
            case QOS_0, RETAINED_COPY, RETAINED -> "unconfirmed";
            case DEAD_LETTER -> "dropped";
            default -> message.sent() ? "unconfirmed" : "dropped";
        };
    }

    public ByteWriter write(ByteWriter out) {
        return TrackedMessage.write(out, message).string(group).string(reason);
    }

    public static DeliveryOutcome read(ByteReader in) {
        return new DeliveryOutcome(TrackedMessage.read(in), in.string(), in.string());
    }
}
