package io.covey.bucket.model;

/** How a Shared Subscription group picks a member. The ordinals are serialized, so do not reorder the constants. */
public enum SharedStrategy {
    ROUND_ROBIN,
    /** All messages go to the member that has been connected longest. */
    STICKY,
    HASH_CLIENT_ID,
    HASH_TOPIC;

    /** The number of key slots. Keys with the same slot go to the same member. */
    public static final int SLOTS = 1_024;

    /** Marks the publisher of a client event. No client id contains this character [MQTT-1.5.4-2]. */
    private static final String EVENT_MARK = "\0";

    /** Returns the publisher of the events about a client. It has the client's key, but No Local does not match it. */
    public static String publisherOfEvents(String clientId) {
        return EVENT_MARK + clientId;
    }

    /**
     * Returns the slot under which a group queues a message. Unlike {@link #slot}, it hashes the publisher in a
     * round-robin group, and the client of an event in a hashed one.
     */
    public int queueSlot(String publisher, String topic) {
        if (this != STICKY && publisher.startsWith(EVENT_MARK)) {
            return HASH_CLIENT_ID.slot(publisher.substring(EVENT_MARK.length()), topic);
        }
        return (this == ROUND_ROBIN ? HASH_CLIENT_ID : this).slot(publisher, topic);
    }

    /** Returns whether messages with the same key keep their order. */
    public boolean isOrdered() {
        return this != ROUND_ROBIN;
    }

    /** Returns the slot of a message's key. */
    public int slot(String publisher, String topic) {
        return switch (this) {
            case ROUND_ROBIN, STICKY -> 0;
            case HASH_CLIENT_ID -> Math.floorMod(weight(publisher.hashCode(), 0), SLOTS);
            case HASH_TOPIC -> Math.floorMod(weight(topic.hashCode(), 0), SLOTS);
        };
    }

    /**
     * Returns a candidate's weight for a slot. The highest weight wins (rendezvous hashing), so a candidate that comes
     * or goes moves only its own slots. The constants are those of SplitMix64.
     */
    public static long weight(long candidate, int slot) {
        long mixed = candidate + (slot + 1) * 0x9E37_79B9_7F4A_7C15L;
        mixed = (mixed ^ mixed >>> 30) * 0xBF58_476D_1CE4_E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D0_49BB_1331_11EBL;
        return mixed ^ mixed >>> 31;
    }
}
