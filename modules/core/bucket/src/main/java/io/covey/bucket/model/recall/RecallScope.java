package io.covey.bucket.model.recall;

/** Which of its selected messages a recall removes. The ordinals are serialized, so do not reorder the constants. */
public enum RecallScope {
    /** The unsent messages of sessions, each only when the recall reaches it. Format version 15 has no other scope. */
    SWEPT,
    /** The unsent messages of sessions and groups. */
    UNSENT,
    /** Also the messages that a client may have, so that they are not redelivered. */
    WITH_SENT
}
