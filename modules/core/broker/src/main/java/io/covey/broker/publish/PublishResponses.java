package io.covey.broker.publish;

import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.PublishOutcome;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Completes one connection's publishes: chooses the reason code, and acknowledges if the node still holds its lease
 * [durable before ack]. Confined to the shard's event loop.
 */
final class PublishResponses {
    private final SessionHandle session;
    private final Publisher connection;
    private final ShardClock clock;
    private final ShardStatus status;
    private final ClientConnection wire;
    private int pending;

    /** The finished publishes that other nodes have yet to confirm, oldest first. Null while there are none. */
    private @Nullable ArrayDeque<Publication> awaitingShards;

    PublishResponses(
            SessionHandle session, Publisher connection, ShardClock clock, ShardStatus status, ClientConnection wire) {
        this.session = session;
        this.connection = connection;
        this.clock = clock;
        this.status = status;
        this.wire = wire;
    }

    /** Counts PUBLISH packets for the metrics. Each must be passed to {@link #ended} later. */
    void arrived(int count) {
        if (wire.source() == MessageSource.CLIENT) {
            session.events().publishesArrived(count);
            if (status.isOver()) {
                session.events().publishesEnded(PublishOutcome.DROPPED_NODE_UNAVAILABLE, count);
            }
        }
    }

    /** Counts an outcome. A shard that has stopped has already counted all its packets. */
    void ended(PublishOutcome outcome, int count) {
        if (wire.source() == MessageSource.CLIENT && !status.isOver()) {
            session.events().publishesEnded(outcome, count);
        }
    }

    private static PublishOutcome outcome(Publication publication, ReasonCode reason) {
        if (reason.isError()) {
            return PublishOutcome.REJECTED;
        }
        if (publication.dropped) {
            return PublishOutcome.DROPPED_BRIDGE_LOOP;
        }
        return reason == ReasonCode.SUCCESS ? PublishOutcome.ROUTED : PublishOutcome.UNMATCHED;
    }

    /** Counts a publish until it is finished or discarded. */
    void expect(Publication publication) {
        connection.countInFlight(publication.message, true);
        pending++;
    }

    void discard(Publication publication, PublishOutcome outcome) {
        ended(outcome, 1);
        connection.countInFlight(publication.message, false);
        pending--;
    }

    /** Ignores the acknowledgements that wait for other nodes, because a closed connection sends none. */
    boolean isIdle() {
        return pending == (awaitingShards == null ? 0 : awaitingShards.size());
    }

    @Nullable
    Publication oldestAwaitingShards() {
        return awaitingShards == null ? null : awaitingShards.peek();
    }

    /** Acknowledges a publish that has waited for the shards of other nodes. */
    void shardsConfirmed(Publication publication) {
        if (awaitingShards != null && awaitingShards.remove(publication)) {
            awaitingShards = awaitingShards.isEmpty() ? null : awaitingShards;
            finished(publication);
        }
    }

    void finished(Publication publication) {
        boolean rejected = publication.refused != null || publication.violation != null;
        if (status.isAwaitingAgreement()
                && !rejected
                && publication.message.qos() != QoS.AT_MOST_ONCE
                && session.isOpen()) {
            publication.unconfirmedShards++; // [no silent gap]
            status.whenAgreed(publication::shardConfirmed);
        }
        if (publication.unconfirmedShards > 0 && !rejected && session.isOpen()) {
            // [no silent gap] Only this node could resend the message, so the publisher must keep it.
            awaitingShards = awaitingShards == null ? new ArrayDeque<>(2) : awaitingShards;
            awaitingShards.add(publication);
            return;
        }
        ReasonCode rejection =
                publication.violation == null ? ReasonCode.QUOTA_EXCEEDED : publication.violation.reason();
        if (rejected
                && publication.packetId != 0
                && (reachesSender(rejection) || isUnsent(publication))
                && (publication.violation == null || !publication.violation.isSettled())) {
            // [exactly once] After a rejection the client may reuse the Packet Identifier, so the bucket releases it
            // first. A client that is not notified resends this message, and the bucket must then assign the same
            // number, so that buckets that already have the message drop it. An invalid message has a number if an
            // earlier transmission passed the validations of that time.
            session.lane()
                    .submit(
                            new Command.ReleaseQos2(session.clientId(), session.epoch(), publication.packetId),
                            true,
                            released -> answer(publication, rejection));
            return;
        }
        if (rejected) {
            answer(publication, rejection);
        } else {
            // Buckets report no matches for a duplicate, so 0x10 could deny a delivery of the first transmission.
            if (publication.resent && publication.source == MessageSource.REST && session.isOpen()) {
                connection.explainRejection(
                        publication.token, publication.dropped ? ClientConnection.DUPLICATE : ClientConnection.RESUMED);
            }
            boolean unmatched = publication.matched == 0 && !publication.resent; // [MQTT 5.0, 3.5.2.1]
            if (unmatched && !publication.dropped) {
                connection.unrouted(publication.message);
            }
            answer(publication, unmatched ? ReasonCode.NO_MATCHING_SUBSCRIBERS : ReasonCode.SUCCESS);
        }
    }

    /** Returns whether no receiver can have a rejected message. Its number would exempt the resend from the fair shares. */
    private static boolean isUnsent(Publication publication) {
        return publication.refused == QuotaReason.BACKLOG && publication.origin != null && !publication.resent;
    }

    private boolean reachesSender(ReasonCode rejection) {
        return connection.reportsRejections() && !(rejection == ReasonCode.QUOTA_EXCEEDED && reconnectsToRetry());
    }

    /**
     * Returns whether a temporary rejection ends the connection instead of reaching the message's sender. MQTT 3 has no
     * reason codes, and a bridge withholds them so that its remote broker keeps the message.
     */
    boolean reconnectsToRetry() {
        return wire.source() == MessageSource.BRIDGE || session.name().version() != ProtocolVersion.V5;
    }

    private void answer(Publication publication, ReasonCode reason) {
        QuotaReason refused = publication.refused;
        if (publication.message.qos() == QoS.AT_MOST_ONCE) {
            if (refused != null) {
                drop(publication, Cause.of(refused));
            } else if (publication.violation != null) {
                drop(publication, Cause.INVALID);
            }
        } else {
            long nowMicros = clock.monotonicMicros();
            if (!status.mayActAt(nowMicros / 1_000)) {
                // [lease required to serve] The node that confirmed may not belong to the cluster any more.
                return;
            }
            if (reason.isError()) {
                session.events().publishRefused(reason, refused);
            } else {
                session.events().publishAcknowledged(nowMicros - publication.startedMicros);
            }
        }
        Tracer tracer = session.tracer();
        if (tracer != null) {
            tracer.done(session.name(), publication.message, reason);
        }
        discard(publication, outcome(publication, reason));
        if (!reason.isError()) {
            publication.bill();
        }
        if (publication.violation == null) {
            String detail = refused == null || !session.isOpen() ? null : describe(publication, refused);
            if (detail != null) {
                connection.explainRejection(publication.token, detail);
            }
            connection.published(publication.token, reason);
        } else {
            reject(publication, publication.violation);
        }
    }

    private static @Nullable String describe(Publication publication, QuotaReason rejection) {
        String cause = publication.explainRejection();
        return cause != null
                ? cause
                : switch (rejection) {
                    case TENANT ->
                        "the tenant " + Namespace.tenantOf(publication.message.topic())
                                + " has reached its quota of stored bytes, or its share of a full queue";
                    case RECEIPTS -> "delivery receipts are behind; covey explain names a reader that is full";
                    case QUEUE -> "the queue of a subscriber or a sink is full";
                    case QOS2 -> "an earlier QoS 2 message of this session still awaits its PUBREL";
                    case STORAGE -> "the disk of a node is full";
                    case BUCKET, NODE -> "the memory of a node or a partition is full";
                    default -> null;
                };
    }

    private void drop(Publication publication, Cause cause) {
        session.drops().report(cause, wire.source(), session.clientId(), publication.message);
    }

    /** Returns whether an invalid or denied message becomes a dead letter, because its sender cannot learn of the rejection. */
    boolean keeps(Publication publication) {
        Violation violation = publication.violation;
        return violation != null
                && violation.kept()
                && publication.message.qos() != QoS.AT_MOST_ONCE
                && (wire.source() == MessageSource.BRIDGE || (reconnectsToRetry() && !violation.disconnectsV3()));
    }

    private void reject(Publication publication, Violation violation) {
        if (violation.isSettled()) {
            connection.published(publication.token, ReasonCode.SUCCESS);
            return;
        }
        if (session.name().version() == ProtocolVersion.V5 || violation.disconnectsV3()) {
            connection.explainRejection(publication.token, violation.detail());
            connection.published(publication.token, violation.reason());
            return;
        }
        if (publication.message.qos() != QoS.AT_MOST_ONCE) {
            drop(publication, Cause.INVALID);
        }
        connection.published(publication.token, ReasonCode.SUCCESS); // MQTT 3 has no negative acknowledgement
    }
}
