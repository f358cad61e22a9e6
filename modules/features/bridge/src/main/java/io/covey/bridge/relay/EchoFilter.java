package io.covey.bridge.relay;

import io.covey.bridge.runtime.Digests;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Filters out the bridge's own messages when the remote broker echoes them. Without No Local (MQTT 5.0) or the bridge
 * bit, a client that publishes to a topic it subscribes to receives its own message. Owned by the event loop.
 */
final class EchoFilter {
    /** How long an echo is expected. An identical message that arrives later is treated as another client's. */
    private static final int MILLIS_MAX = 10_000;

    private static final int AWAITED_MAX = 65_536;

    private static final class ExpectedEcho {
        int copies;
        long untilMillis;
    }

    private final Map<Long, ExpectedEcho> awaited = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, ExpectedEcho> eldest) {
            return size() > AWAITED_MAX;
        }
    };

    /** Records a message that the bridge has sent. */
    void sent(String topic, byte[] payload, long nowMillis) {
        ExpectedEcho echo = awaited.computeIfAbsent(Digests.of(topic, payload), first -> new ExpectedEcho());
        echo.copies++;
        echo.untilMillis = nowMillis + MILLIS_MAX;
    }

    /**
     * Returns whether an incoming message is an echo of one that the bridge sent. Each sent message matches only one
     * echo.
     */
    boolean isEcho(String topic, byte[] payload, long nowMillis) {
        if (awaited.isEmpty()) {
            return false;
        }
        long digest = Digests.of(topic, payload);
        ExpectedEcho echo = awaited.get(digest);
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
