package io.covey.bridge.retained;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.runtime.Digests;
import io.covey.bridge.runtime.LoopDetector;
import io.covey.bridge.runtime.RemoteLink;
import io.covey.bridge.settings.TopicMapper;
import io.covey.broker.spi.InProcessClient;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the decisions of reconciliation to either side, and logs every deletion. Owned by the event loop. */
public final class RetainedRepairs {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.bridge.RetainedSync");
    private static final byte[] DELETION = {};

    private final BridgeContext context;
    private final SyncState syncState;
    private final InProcessClient local;
    private final RepairSender outgoing;
    private int sent;
    private int received;
    private int deletionsSent;
    private int deletedHere;

    public RetainedRepairs(BridgeContext context, SyncState syncState, InProcessClient local, RepairSender outgoing) {
        this.syncState = syncState;
        this.context = context;
        this.local = local;
        this.outgoing = outgoing;
    }

    /** Sends this cluster's message over the bridge's own connection, or a deletion if there is none. */
    void toRemote(TopicMapper.Mapping mapping, @Nullable Message own) {
        Message message = own == null
                ? SyncState.retainedMessage(mapping.topic(), DELETION, context.loop.clusterMillis())
                : new Message(
                        own.topic(),
                        own.payload(),
                        own.qos(),
                        true,
                        LoopDetector.withoutTrail(
                                own.properties()), // it may have come from the broker that has lost it
                        own.publishedAtMillis(),
                        own.expiresAtMillis());
        if (outgoing.isRetainedPoison(message)) {
            return;
        }
        if (own == null) {
            deletionsSent++;
            logDeletion("at the remote broker", mapping.remoteTopic(), "it was deleted in this cluster");
        } else {
            sent++;
        }
        outgoing.repair(message);
    }

    /** Publishes the remote broker's message in this cluster, or a deletion if there is none. */
    void toLocal(TopicMapper.Mapping mapping, @Nullable Publish theirs) {
        byte[] payload = theirs == null ? DELETION : theirs.payload();
        Properties properties = theirs == null
                ? Properties.EMPTY
                : context.environment
                        .loopDetector()
                        .markRestored(
                                context.names.renamed(RemoteLink.forwarded(theirs.properties()), false),
                                mapping.topic(),
                                payload);
        if (theirs == null) {
            deletedHere++;
            logDeletion("in this cluster", mapping.topic(), "it was deleted at the remote broker");
        } else {
            received++;
        }
        syncState.received(mapping.topic(), mapping.remoteTopic(), Digests.of(payload));
        local.packet(new Publish(false, QoS.AT_MOST_ONCE, true, mapping.topic(), 0, properties, payload));
    }

    /** Like {@link #toLocal}, but only stores the message, because subscribers have received it already. */
    void store(String topic, String remoteTopic, byte[] payload) {
        if (payload.length == 0) {
            logDeletion("in this cluster", topic, "it was deleted at the remote broker");
        }
        syncState.received(topic, remoteTopic, Digests.of(payload));
        Message message = SyncState.retainedMessage(topic, payload, context.loop.clusterMillis());
        context.environment.retained().store(message, stored -> {
            if (!stored) {
                context.log.warn(
                        "bridge cannot store a retained message",
                        1,
                        () -> "topic=" + BridgeLog.printable(topic) + "; raise the limits of retained messages");
            }
        });
    }

    private void logDeletion(String where, String topic, String cause) {
        LOG.info(
                "bridge is deleting a retained message {}; name={} topic={}; {}",
                where,
                context.settings.name(),
                BridgeLog.printable(topic),
                cause);
    }

    String counts() {
        return "sent=" + sent + " received=" + received + " deletionsSent=" + deletionsSent + " deletedHere="
                + deletedHere;
    }
}
