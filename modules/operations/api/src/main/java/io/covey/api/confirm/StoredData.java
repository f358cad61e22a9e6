package io.covey.api.confirm;

import io.covey.api.binding.Doc;
import io.covey.api.binding.OneOf;

/** Stored messages that a change of settings concerns. */
public record StoredData(
        @Doc("the key, the section such as groups.jobs, or the undeclared group")
        String subject,

        @OneOf({Effect.MESSAGES, Effect.HISTORY, Effect.DEAD_LETTERS})
        String kind,

        @Doc("an upper bound, if they are deleted") long count,

        @Doc("orphaned: kept, but their sink or bridge is removed; redirected: sent to the changed target; inherited:"
                + " left by a removed sink or bridge, and sent to the other target of the new one with its name")
        @OneOf({DELETED, ORPHANED, REDIRECTED, INHERITED})
        String effect) {

    public static final String DELETED = "deleted";
    public static final String ORPHANED = "orphaned";
    public static final String REDIRECTED = "redirected";
    public static final String INHERITED = "inherited";

    /** Returns whether the change is made only with a confirmation. */
    public boolean needsConfirmation() {
        return effect.equals(DELETED) || effect.equals(INHERITED);
    }

    /** Describes the effect in one line. */
    public String describe() {
        String what = Effect.describe(kind, count);
        return subject + ": "
                + switch (effect) {
                    case DELETED -> "up to " + what + " would be deleted";
                    case ORPHANED -> what + " would stay stored, but not be delivered";
                    case REDIRECTED -> what + " would go to the new target";
                    default -> what + " left by a removed one of this name would go to another target";
                };
    }
}
