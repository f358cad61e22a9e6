package io.covey.bridge.relay;

import io.covey.bridge.retained.DownloadBudget;
import io.covey.bridge.retained.RetainedReadConnection;
import io.covey.bridge.retained.SyncState;
import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.Credentials;
import java.util.List;

/** What a bridge keeps from one connection to the remote broker to the next. Owned by the event loop. */
public record RelayState(
        SendThrottle throttle,
        PoisonMessageDetector suspects,
        Qos2Fallback fallback,
        DeadLetters deadLetters,
        SyncState syncState,
        SubscriptionHistory subscriptionHistory,
        OverlapFilter overlaps,
        IncomingPacketIds incomingIds,
        RejectionTrial trial,
        ReorderReporter reorderings,
        DownloadBudget downloads,
        RetainedReadConnection.History readHistory) {
    public static RelayState of(BridgeContext context, Credentials credentials) {
        BridgeSettings settings = context.settings;
        return new RelayState(
                new SendThrottle(settings.limits()),
                new PoisonMessageDetector(),
                new Qos2Fallback(context),
                new DeadLetters(settings, credentials, context.environment, context.log),
                new SyncState(settings.name(), context.environment.retained(), context.loop, context.log),
                new SubscriptionHistory(),
                new OverlapFilter(),
                new IncomingPacketIds(),
                new RejectionTrial(context.loop),
                new ReorderReporter(context),
                new DownloadBudget(settings),
                new RetainedReadConnection.History());
    }

    /** Notes that a lost CONNACK may have announced a new remote session. */
    public void connAckMissed(LocalSession local) {
        local.unreleased().forEach(pending -> incomingIds.uncertain.set(pending.packetId()));
        sessionLost();
    }

    /** Notes that the remote session is new, or may be. */
    public void sessionLost() {
        incomingIds.verified = false;
        subscriptionHistory.complete = List.of();
        downloads.reset();
    }
}
