package io.covey.bridge.relay;

import io.covey.bridge.retained.RetainedReadConnection;
import io.covey.bridge.retained.SyncState;
import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.Credentials;
import java.util.BitSet;

/**
 * What a bridge keeps from one connection to the remote broker to the next. Owned by the event loop.
 *
 * @param uncertainPacketIds incoming QoS 2 identifiers that may belong to a remote session that no longer exists
 */
public record RelayState(
        SendThrottle throttle,
        PoisonMessageDetector suspects,
        DeadLetters deadLetters,
        SyncState syncState,
        SubscriptionHistory subscriptionHistory,
        OverlapFilter overlaps,
        BitSet uncertainPacketIds,
        RetainedReadConnection.History readHistory) {
    public static RelayState of(BridgeContext context, Credentials credentials) {
        BridgeSettings settings = context.settings;
        return new RelayState(
                new SendThrottle(settings.limits()),
                new PoisonMessageDetector(),
                new DeadLetters(settings, credentials, context.environment, context.log),
                new SyncState(settings.name(), context.environment.retained(), context.loop, context.log),
                new SubscriptionHistory(),
                new OverlapFilter(),
                new BitSet(),
                new RetainedReadConnection.History());
    }

    /** Notes that a lost CONNACK may have announced a new remote session. */
    public void connAckMissed(LocalSession local) {
        local.unreleased().forEach(pending -> uncertainPacketIds.set(pending.packetId()));
    }
}
