package io.covey.bridge.relay;

import io.covey.bridge.retained.RetainedReadConnection;
import io.covey.bridge.retained.SyncState;
import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.Credentials;

/** What a bridge keeps from one connection to the remote broker to the next. Owned by the event loop. */
public record RelayState(
        SendThrottle throttle,
        PoisonMessageDetector suspects,
        DeadLetters deadLetters,
        SyncState syncState,
        SubscriptionHistory subscriptionHistory,
        OverlapFilter overlaps,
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
                new RetainedReadConnection.History());
    }
}
