package io.covey.protocol.topic;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The topics of Sparkplug 3.0: {@code spBv1.0/GROUP/TYPE/NODE[/DEVICE]}, and the certificates of births. */
public final class SparkplugTopics {
    /** The prefix of a certificate, which the birth's topic follows. */
    public static final String CERTIFICATES = "$sparkplug/certificates/";

    private static final String NAMESPACE = "spBv1.0/";
    private static final int NODE_LEVELS = 4;
    private static final int TOPIC_BYTES_MAX = 65_535;

    private SparkplugTopics() {}

    /** Returns whether this is the topic of an NBIRTH or DBIRTH, and short enough for a certificate. */
    public static boolean isBirth(String topic) {
        if (!topic.startsWith(NAMESPACE)) {
            return false;
        }
        int type = topic.indexOf('/', NAMESPACE.length()) + 1;
        boolean node = topic.startsWith("NBIRTH/", type);
        return (node || topic.startsWith("DBIRTH/", type))
                && TopicFilters.levels(topic) == (node ? NODE_LEVELS : NODE_LEVELS + 1)
                && topic.getBytes(StandardCharsets.UTF_8).length <= TOPIC_BYTES_MAX - CERTIFICATES.length();
    }

    /** Returns whether messages on this topic have a Protocol Buffers payload. Those of STATE have JSON. */
    public static boolean hasProtobufPayload(String scoped) {
        String topic = Namespace.local(scoped);
        int start = topic.startsWith(CERTIFICATES) ? CERTIFICATES.length() : 0;
        return topic.startsWith(NAMESPACE, start) && !topic.startsWith("STATE/", start + NAMESPACE.length());
    }

    /** Returns the topic of the certificate that declares the metrics of a birth, data or command topic, or null. */
    public static @Nullable String certificateOf(String scoped) {
        String topic = Namespace.local(scoped);
        int type = topic.startsWith(NAMESPACE) ? topic.indexOf('/', NAMESPACE.length()) + 1 : 0;
        if (type == 0
                || !(topic.startsWith("DATA/", type + 1) || topic.startsWith("CMD/", type + 1) || isBirth(topic))) {
            return null;
        }
        String birth = topic.substring(0, type + 1) + "BIRTH" + topic.substring(topic.indexOf('/', type + 1));
        return isBirth(birth) ? Namespace.containing(scoped).topic(CERTIFICATES + birth) : null;
    }

    /** Returns whether a topic that has a certificate is that of an NCMD or DCMD. */
    public static boolean isCommand(String topic) {
        return topic.startsWith("CMD/", topic.indexOf('/', NAMESPACE.length()) + 2);
    }
}
