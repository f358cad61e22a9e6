package io.covey.broker.publish;

/** What an {@link InternalPublisher} does with a message that a quota has rejected. */
public enum RejectionPolicy {
    /** Reports the message as dropped. One that cannot be retained is still delivered, and deletes the old value. */
    DROP,
    /** Retries the message while the later ones wait, and drops it when the retries end. */
    RETRY_IN_ORDER,
    /** Like {@link #RETRY_IN_ORDER}, but the later messages continue. */
    RETRY_ASIDE,
    /** Dispatches no further message, because the caller retries from the rejected one. */
    STOP
}
