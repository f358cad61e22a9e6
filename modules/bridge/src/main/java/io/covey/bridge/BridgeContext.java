package io.covey.bridge;

import io.covey.control.EventLoop;

/** The state of one bridge that outlives its connections to the remote broker. Owned by the event loop. */
final class BridgeContext {
    final BridgeSettings settings;
    final Bridge.Dependencies environment;
    final EventLoop loop;
    final BridgeEvents events;
    final TopicMapper names;
    final BridgeLog log;
    final SendThrottle throttle;
    final PoisonMessageDetector suspects = new PoisonMessageDetector();
    final DeadLetters deadLetters;
    final SyncState syncState;
    final SubscriptionHistory subscriptionHistory = new SubscriptionHistory();
    final OverlapFilter overlaps = new OverlapFilter();

    /**
     * Whether the second connection once caused a takeover of the bridge's session. If so, it is never opened again.
     */
    boolean secondConnectionTakesOver;

    /** Whether the remote broker has closed the second connection, perhaps because it had too many subscriptions. */
    boolean secondConnectionFailed;

    BridgeContext(BridgeSettings settings, Credentials credentials, Bridge.Dependencies environment) {
        this.settings = settings;
        this.environment = environment;
        loop = environment.loop();
        events = environment.events();
        names = new TopicMapper(settings.topics());
        log = new BridgeLog(settings.name(), loop, events);
        throttle = new SendThrottle(settings.limits().messagesPerSecond());
        deadLetters = new DeadLetters(settings, credentials, environment, log);
        syncState = new SyncState(settings.name(), environment.retained(), loop, log);
    }

    /** Returns the full configuration key of one of this bridge's settings. */
    String key(String property) {
        return "bridges." + settings.name() + "." + property;
    }

    long ackTimeoutMillis() {
        return settings.limits().ackTimeoutSeconds() * 1_000L;
    }

    /** Returns the pause between two SUBSCRIBE or UNSUBSCRIBE packets. Azure Event Grid allows five a second. */
    long requestPauseMicros() {
        return settings.limits().messagesPerSecond() == 0 ? 0 : 250_000;
    }
}
