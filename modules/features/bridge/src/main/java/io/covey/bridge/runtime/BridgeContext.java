package io.covey.bridge.runtime;

import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.TopicMapper;
import io.covey.control.EventLoop;

/** The settings, environment and log that all parts of one bridge share. Owned by the event loop. */
public final class BridgeContext {
    public final BridgeSettings settings;
    public final BridgeEnvironment environment;
    public final EventLoop loop;
    public final BridgeEvents events;
    public final TopicMapper names;
    public final BridgeLog log;
    public final LinkSpeed speed = new LinkSpeed();

    public BridgeContext(BridgeSettings settings, BridgeEnvironment environment) {
        this.settings = settings;
        this.environment = environment;
        loop = environment.loop();
        events = environment.events();
        names = new TopicMapper(settings.topics());
        log = new BridgeLog(settings.name(), loop, events);
    }

    /** Returns the full configuration key of one of this bridge's settings. */
    public String key(String property) {
        return "bridges." + settings.name() + "." + property;
    }

    public long ackTimeoutMillis() {
        return settings.limits().ackTimeoutSeconds() * 1_000L;
    }

    /** Returns the pause between two SUBSCRIBE or UNSUBSCRIBE packets. Azure Event Grid allows five a second. */
    public long requestPauseMicros() {
        return settings.limits().messagesPerSecond() == 0 ? 0 : 250_000;
    }
}
