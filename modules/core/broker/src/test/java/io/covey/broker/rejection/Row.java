package io.covey.broker.rejection;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** One case: a sender publishes four messages on one topic, while an obstacle is in effect. */
@NullMarked
record Row(Sender sender, Obstacle obstacle, Retain retain, Tenancy tenancy) {
    static final int LARGE_BYTES = 6_000;

    /** The label of the empty payload. */
    static final String DELETION = "-";

    enum Retain {
        OFF,
        /** All messages have RETAIN set. */
        UPDATE,
        /** Like {@link #UPDATE}, but the last message deletes the value. */
        DELETE
    }

    enum Tenancy {
        NONE,
        /** The publisher and the subscriber are clients of a tenant. */
        MEMBER,
        /** The publisher and the subscriber serve all tenants, and use the topic of one. */
        SHARED
    }

    /** Returns the labels of the messages. The even ones are large, so that a small one could overtake them. */
    List<String> labels() {
        return List.of("1", "2", "3", retain == Retain.DELETE ? DELETION : "4");
    }

    static String payloadOf(String label) {
        return switch (label) {
            case DELETION -> "";
            case "2", "4" -> label + "x".repeat(LARGE_BYTES);
            default -> label;
        };
    }

    static String labelOf(String payload) {
        return payload.isEmpty() ? DELETION : payload.substring(0, 1);
    }

    boolean isPossible() {
        return (retain != Retain.OFF || !obstacle.needsRetain())
                && (tenancy != Tenancy.NONE || !obstacle.needsTenant())
                && (tenancy == Tenancy.SHARED || obstacle != Obstacle.TENANT_DELETED)
                && (sender == Sender.DELAYED || obstacle != Obstacle.DELAYED_COUNT)
                && switch (sender) {
                    case BRIDGE, REST, PLUGIN, REPUBLISH, KAFKA -> tenancy != Tenancy.MEMBER;
                    // A deferred queue needs the upgrade, and is deleted with its tenant.
                    case DEFERRED -> tenancy == Tenancy.SHARED && obstacle != Obstacle.TENANT_DELETED;

                    // A full partition rejects the large subscription itself.
                    case EVENT -> retain == Retain.OFF && tenancy != Tenancy.SHARED && obstacle != Obstacle.BUCKET;
                    case CERTIFICATE -> retain == Retain.UPDATE;
                    default -> true;
                };
    }

    @Override
    public String toString() {
        return sender + " " + obstacle + " retain=" + retain + " tenancy=" + tenancy;
    }
}
