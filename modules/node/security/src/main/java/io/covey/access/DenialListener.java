package io.covey.access;

/**
 * Receives ACL denials for logging. Called on every shard's event loop, possibly once per message, so it must not
 * block.
 */
public interface DenialListener {
    /** Ignores the denials, as a test of the rules must. */
    DenialListener NONE = (client, action, topic, rule) -> {};

    /** A listener that ignores all denials. */
    DenialListener IGNORED = (client, action, topic, rule) -> {};

    /**
     * Reports that an operation was denied.
     *
     * @param action "publish", "subscribe", or "receive" for a message that is withheld
     * @param topic the topic or filter
     * @param rule the deciding rule and its location, or the empty string if no rule matched
     */
    void refused(ClientIdentity client, String action, String topic, String rule);
}
