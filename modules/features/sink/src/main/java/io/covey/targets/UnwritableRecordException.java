package io.covey.targets;

/** A record has a value that the target's format cannot represent. The record becomes a dead letter. */
final class UnwritableRecordException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    UnwritableRecordException(String reason) {
        super(reason);
    }

    /** Returns the result of a write that has delivered all records before this one. */
    WriteResult.Rejected at(int index) {
        return new WriteResult.Rejected(index, true, Reasons.line(String.valueOf(getMessage())));
    }
}
