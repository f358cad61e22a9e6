package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.testkit.scenario.WorkerScenario;
import io.covey.testkit.scenario.WorkerScenario.Disruption;

/** A group member that is subject to the disruptions of a {@link WorkerScenario}. */
final class SimulatedWorker extends SimulatedSubscriber {
    /** The Packet Identifier of a SUBSCRIBE that is sent before CONNACK. No other request uses it. */
    private static final int EARLY_REQUEST_ID = 1_000;

    private final WorkerScenario scenario;
    private final WorkerScenario.Worker settings;
    private final boolean unsubscribes;
    /** Whether the group must deliver its backlog without this member. */
    private final boolean dispensable;

    private QoS requested;
    private Properties properties = Properties.EMPTY;

    SimulatedWorker(
            Environment world, WorkerScenario scenario, WorkerScenario.Group group, WorkerScenario.Worker settings) {
        // The checker gets the QoS at which this member may lose most.
        super(
                world,
                settings.id(),
                group.filter(),
                QoS.of(settings.qosMin() == 0 ? 0 : settings.qosMax()),
                settings.persistent() ? SessionOptions.PERSISTENT : SessionOptions.TRANSIENT,
                true);
        this.scenario = scenario;
        this.settings = settings;
        this.requested = QoS.of(settings.qosMax());
        // A group owes messages only while one member stays subscribed, so the first one rarely unsubscribes.
        boolean first = group.workers().get(0).equals(settings);
        this.unsubscribes = scenario.has(Disruption.UNSUBSCRIBES) && (!first || events.chance(0.3));
        // A session keeps its QoS 2 messages.
        this.dispensable = !first && settings.qosMax() == 1;
    }

    /** Starts the disruptions. */
    void run() {
        if (scenario.has(Disruption.PAUSES)) {
            sometimes(12_000_000, this::pause);
        }
        if (scenario.has(Disruption.RESUBSCRIBES)) {
            sometimes(5_000_000, this::resubscribe);
        }
        if (scenario.has(Disruption.REVOCATIONS)) {
            sometimes(10_000_000, () -> setMayRead(!history.mayRead(id)));
        }
        if (unsubscribes) {
            toggle();
            sometimes(8_000_000, () -> {
                unsubscribe();
                subscribe();
            });
        }
    }

    private void sometimes(long intervalMicrosMax, Runnable action) {
        events.after(events.between(10_000, intervalMicrosMax), () -> {
            if (!isStopped()) {
                if (isConnected() && isSubscribed()) {
                    action.run();
                }
                sometimes(intervalMicrosMax, action);
            }
        });
    }

    private void pause() {
        long millis = events.between(500, 4_000);
        nodes.traceClient(id, "pauses for " + millis + " ms");
        pauseFor(millis * 1000);
    }

    /** Sends one SUBSCRIBE, or several without waiting for SUBACK. Each may change the options. */
    private void resubscribe() {
        do {
            if (events.chance(0.5)) {
                requested = QoS.of((int) events.between(settings.qosMin(), settings.qosMax()));
            }
            if (events.chance(0.3)) {
                long identifier = events.between(0, 3);
                properties = identifier == 0
                        ? Properties.EMPTY
                        : Properties.builder()
                                .add(Property.SUBSCRIPTION_IDENTIFIER, identifier)
                                .build();
            }
            subscribe();
        } while (events.chance(0.3));
    }

    void setMayRead(boolean allowed) {
        if (allowed != history.mayRead(id)) {
            nodes.traceClient(id, allowed ? "regains its read right" : "loses its read right");
            history.setMayRead(id, allowed);
        }
    }

    @Override
    protected int receiveMaximum() {
        return settings.receiveMaximum();
    }

    @Override
    protected void sendSubscribe(int requestId) {
        sendSubscribe(requestId, requested, properties);
    }

    @Override
    protected void connecting() {
        // If the client abandons this connection, the request could undo a later UNSUBSCRIBE.
        if (scenario.has(Disruption.RESUBSCRIBES) && !unsubscribes && events.chance(0.3)) {
            sendSubscribe(EARLY_REQUEST_ID);
        }
    }

    @Override
    protected void connected(boolean sessionPresent) {
        super.connected(sessionPresent);
        if (scenario.has(Disruption.RESUBSCRIBES) && isSubscribed() && events.chance(0.5)) {
            resubscribe();
        }
    }

    /** Ends the disruptions. A dispensable member stays without its read right, or may go offline permanently. */
    @Override
    public void stop() {
        super.stop();
        if (!dispensable) {
            setMayRead(true);
        } else if (isConnected() && events.chance(0.3)) {
            nodes.traceClient(id, "goes offline permanently");
            disconnectPermanently();
        }
    }

    @Override
    boolean isSettled() {
        return isGone() || super.isSettled();
    }
}
