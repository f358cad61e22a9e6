package io.covey.connection.publish;

import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import org.jspecify.annotations.Nullable;

/**
 * A Topic Name of the form {@code $delayed/SECONDS/TOPIC}.
 *
 * @param target the topic on which the message is published after the delay
 */
public record DelayedTopic(int seconds, String target) {
    /** About 497 days, as in EMQX. */
    static final int SECONDS_MAX = 42_949_669;

    /** States the valid form, for logs and Reason Strings. */
    public static final String EXPECTED = "expected $delayed/SECONDS/TOPIC with 0 to " + SECONDS_MAX
            + " seconds, and a topic that is not itself delayed";

    private static final String PREFIX = "$delayed/";

    /** Returns whether a publish to this topic requests a delay, validly or not. */
    public static boolean isDelayed(String topic, SessionSettings settings) {
        return topic.startsWith(PREFIX) && settings.extensions().delayed().enabled();
    }

    /** Parses a topic that starts with {@code $delayed/}. Returns null if it is invalid. */
    public static @Nullable DelayedTopic parse(String topic) {
        int slash = topic.indexOf('/', PREFIX.length());
        if (slash <= PREFIX.length() || slash == topic.length() - 1 || topic.startsWith(PREFIX, slash + 1)) {
            return null;
        }
        int seconds = 0;
        for (int i = PREFIX.length(); i < slash; i++) {
            char digit = topic.charAt(i);
            seconds = seconds * 10 + digit - '0';
            if (digit < '0' || digit > '9' || seconds > SECONDS_MAX) {
                return null;
            }
        }
        return new DelayedTopic(seconds, topic.substring(slash + 1));
    }

    /**
     * Checks that a Will does not request a delay by its topic.
     *
     * @throws ProtocolViolation if it does, with the reason code for CONNACK
     */
    public static void checkWill(Connect.@Nullable Will will, SessionSettings settings) {
        if (will != null && isDelayed(will.topic(), settings)) {
            throw new ProtocolViolation(
                    ReasonCode.TOPIC_NAME_INVALID,
                    "3.1.3",
                    "Will rejected: its topic starts with $delayed/; use the Will Delay Interval of MQTT 5.0");
        }
    }
}
