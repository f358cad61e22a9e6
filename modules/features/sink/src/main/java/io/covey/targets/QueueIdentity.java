package io.covey.targets;

/**
 * Identifies one queue of a sink, and the worker that consumes it.
 *
 * @param sink the name of the sink
 * @param index the number of the queue within the sink
 * @param id a random id that changes whenever positions may be reused: when the queue is recreated or restored
 * @param epoch the worker's fencing token; for one id, a later worker has a higher epoch
 */
public record QueueIdentity(String sink, int index, String id, long epoch) {
    /** @throws IllegalArgumentException unless the id has 1 to 64 ASCII letters, digits, dashes or underscores */
    public QueueIdentity {
        if (!id.matches("[A-Za-z0-9_-]{1,64}")) {
            throw new IllegalArgumentException("invalid queue id: " + id);
        }
    }
}
