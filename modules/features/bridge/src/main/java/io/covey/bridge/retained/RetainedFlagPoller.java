package io.covey.bridge.retained;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.Digests;
import io.covey.bridge.runtime.RemoteLink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out which new messages are retained, at a remote broker that clears RETAIN for existing subscriptions
 * [MQTT311-3.3.1-9]. It reads the retained message of each topic that has had a message. Owned by the event loop.
 */
public final class RetainedFlagPoller {
    private static final long POLL_MICROS = 200_000;

    private final BridgeContext context;
    private final SyncState syncState;
    private final RemoteLink link;
    private final RetainedTraffic traffic;
    private final RetainedRepairs repairs;
    private final RetainedReadConnection second;

    public RetainedFlagPoller(
            BridgeContext context,
            SyncState syncState,
            RemoteLink link,
            RetainedTraffic traffic,
            RetainedRepairs repairs,
            RetainedReadConnection second) {
        this.syncState = syncState;
        this.context = context;
        this.link = link;
        this.traffic = traffic;
        this.repairs = repairs;
        this.second = second;
    }

    public void start() {
        RetainedReader reader = second.reader();
        if (reader != null) {
            poll(reader);
        } else if (second.mayOpen()) {
            link.after(context.settings.remote().retrySecondsMax() * 1_000_000L, () -> second.open(opened -> start()));
        }
    }

    private void poll(RetainedReader reader) {
        Map<String, Long> digests = traffic.takeUnflagged(second.batchSize());
        if (digests.isEmpty()) {
            link.after(POLL_MICROS, this::start);
            return;
        }
        Map<String, byte[]> found = new HashMap<>();
        reader.read(
                List.copyOf(digests.keySet()),
                message -> found.put(message.topic(), message.payload()),
                complete -> link.after(0, () -> {
                    if (complete) {
                        digests.forEach((topic, digest) -> keep(topic, digest, found.getOrDefault(topic, new byte[0])));
                    }
                    start();
                }));
    }

    /**
     * Stores the retained message only if it matches the message that just arrived. A deletion therefore requires an
     * empty message.
     */
    private void keep(String remoteTopic, long arrivedDigest, byte[] retained) {
        String topic = context.names.toLocal(remoteTopic);
        if (topic != null
                && Digests.of(retained) == arrivedDigest
                && (arrivedDigest != syncState.digest(topic) || syncState.isUnverified(topic))) {
            repairs.store(topic, remoteTopic, retained);
        }
    }
}
