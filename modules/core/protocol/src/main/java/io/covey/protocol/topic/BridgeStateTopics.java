package io.covey.protocol.topic;

/** The topics {@code $SYS/broker/connection/ID/state}, on which bridges report whether they are connected. */
public final class BridgeStateTopics {
    private static final String PREFIX = "$SYS/broker/connection/";
    private static final String SUFFIX = "/state";

    private BridgeStateTopics() {}

    /** Returns the state topic of the bridge with this client id. */
    public static String of(String clientId) {
        return PREFIX + clientId + SUFFIX;
    }

    /** Returns whether a topic is the state topic of any bridge. */
    public static boolean contains(String topic) {
        return topic.startsWith(PREFIX) && topic.endsWith(SUFFIX) && topic.length() > PREFIX.length() + SUFFIX.length();
    }

    /** Returns false if a Topic Filter cannot match any state topic. */
    public static boolean mayMatch(String filter) {
        String[] levels = filter.split("/", -1);
        String[] prefix = PREFIX.split("/", -1);
        for (int i = 0; i < prefix.length - 1 && i < levels.length; i++) {
            if (i > 0 && levels[i].equals("#")) {
                return true;
            }
            if (!levels[i].equals(prefix[i]) && (i == 0 || !levels[i].equals("+"))) {
                return false;
            }
        }
        return levels.length >= prefix.length;
    }
}
