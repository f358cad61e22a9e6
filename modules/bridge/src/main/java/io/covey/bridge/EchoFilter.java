package io.covey.bridge;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The messages that a remote broker is about to send back. Without the option No Local of MQTT 5.0, and without the bridge bit, a client that publishes to a topic to
 * which it is subscribed gets its own message. Owned by the event loop.
 */
final class EchoFilter {
    /** An equal message that comes later counts as somebody else's. */
    private static final int MILLIS_MAX = 10_000;

    private static final int AWAITED_MAX = 65_536;

    private static final class Awaited {
        int copies;
        long untilMillis;
    }

    private final Map<Long, Awaited> awaited = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Awaited> eldest) {
            return size() > AWAITED_MAX;
        }
    };

    /** The bridge has sent this message. */
    void sent(String topic, byte[] payload, long nowMillis) {
        Awaited echo = awaited.computeIfAbsent(Digests.of(topic, payload), first -> new Awaited());
        echo.copies++;
        echo.untilMillis = nowMillis + MILLIS_MAX;
    }

    /** Whether a message that the remote broker sends is one of the bridge's own. Each copy is recognised once. */
    boolean isOne(String topic, byte[] payload, long nowMillis) {
        if (awaited.isEmpty()) {
            return false;
        }
        long digest = Digests.of(topic, payload);
        Awaited echo = awaited.get(digest);
        if (echo == null) {
            return false;
        }
        echo.copies--;
        if (echo.copies == 0 || nowMillis >= echo.untilMillis) {
            awaited.remove(digest);
        }
        return nowMillis < echo.untilMillis;
    }
}
