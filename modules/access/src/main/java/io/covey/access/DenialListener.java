package io.covey.access;

/** Hears what clients were refused, for the log. Called on the loops of all shards, perhaps for each message of a client, so it returns at once. */
public interface DenialListener {
    /** Nobody listens. */
    DenialListener IGNORED = (client, action, topic, rule) -> {};

    /**
     * A client was not allowed to do something.
     *
     * @param action publish or subscribe
     * @param topic the topic or filter
     * @param rule the rule that decided, with its place, or the empty string if no rule allows it
     */
    void refused(ClientIdentity client, String action, String topic, String rule);
}
