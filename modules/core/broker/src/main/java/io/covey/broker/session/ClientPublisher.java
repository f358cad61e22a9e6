package io.covey.broker.session;

import io.covey.broker.event.EventReports;
import io.covey.broker.publish.Publisher;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardStatus;
import io.covey.protocol.Message;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;

/** Passes the outcomes of publishes and back-pressure to the client. Confined to the shard's event loop. */
public final class ClientPublisher implements Publisher, BackPressureSource.Paused {
    private final ShardConnection session;
    private final ShardClock clock;
    private final ShardStatus status;
    private final EventReports eventReports;
    private final WireOutput output;

    public ClientPublisher(
            ShardConnection session,
            ShardClock clock,
            ShardStatus status,
            EventReports eventReports,
            WireOutput output) {
        this.session = session;
        this.clock = clock;
        this.status = status;
        this.eventReports = eventReports;
        this.output = output;
    }

    @Override
    public boolean reportsRejections() {
        return session.isOpen() && session.name().version() == ProtocolVersion.V5;
    }

    @Override
    public void countInFlight(Message message, boolean inFlight) {
        session.memory().countIncoming(message, inFlight);
        byte[] payload = message.payload();
        if (Message.isLarge(payload)) {
            output.addPublishBytes(inFlight ? payload.length : -payload.length);
        }
    }

    @Override
    public void countResentTopics(int addedBytes) {
        session.memory().addTopics(addedBytes);
    }

    @Override
    public boolean continuesWithoutRetaining() {
        return session.name().version() != ProtocolVersion.V5
                && !output.isInProcess()
                && session.memory().prefersDropping();
    }

    @Override
    public void unrouted(Message message) {
        eventReports.unrouted(session, message);
    }

    @Override
    public void explainRejection(long token, String detail) {
        session.protocol().explainRejection(token, detail);
    }

    @Override
    public void published(long token, ReasonCode reason) {
        if (session.isOpen()) {
            session.protocol().published(token, reason, clock.lastMillis());
        }
        session.settle();
    }

    @Override
    public void released(int packetId, boolean found) {
        if (session.isOpen()) {
            session.protocol().released(packetId, found, clock.lastMillis());
            session.settle();
        }
    }

    @Override
    public void pause(BackPressureSource congestion) {
        if (output.pause()) {
            congestion.resumeLater(this);
        }
    }

    @Override
    public void resume() {
        output.resume();
        if (status.mayServe()) {
            clock.nowMillis();
            session.settle();
        }
    }
}
