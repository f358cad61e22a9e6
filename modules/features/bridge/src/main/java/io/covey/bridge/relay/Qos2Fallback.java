package io.covey.bridge.relay;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.runtime.RemoteLimits;
import io.covey.protocol.QoS;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds out that an MQTT 3 broker, which cannot announce its limits, does not accept QoS 2 publishes.
 *
 * <p>A QoS 2 message that a {@link RejectionTrial} has shown to be poison is sent once more at QoS 1. If that succeeds,
 * the broker may also just have recovered from an overload. So the bridge continues at QoS 1 only if the next QoS 2
 * message fails and succeeds in the same way. Owned by the event loop.
 */
final class Qos2Fallback {
    private enum Support {
        UNKNOWN,
        /** The remote broker has sent a PUBREC. */
        PRESENT,
        /** One message has been rejected at QoS 2 and accepted at QoS 1. */
        DOUBTED,
        MISSING
    }

    /** QoS 2 messages that were completed at a lower QoS. The bridge itself responds to their PUBREL. */
    final BitSet downgraded = new BitSet();

    private final BridgeContext context;
    private Support support = Support.UNKNOWN;

    /** The Packet Identifier of the message that has caused the doubt. */
    private int doubtedId;

    /**
     * The evidence that PUBREL closes the connection or is ignored. After a restart, the bridge does not know at which
     * QoS it has sent the messages that await their PUBREL.
     */
    private @Nullable Suspect release;

    Qos2Fallback(BridgeContext context) {
        this.context = context;
    }

    /** Returns the highest QoS for a message, with the evidence against it if it is a suspect. */
    QoS qosMax(RemoteLimits limits, @Nullable Suspect suspect) {
        boolean isLowered = (support == Support.MISSING && !limits.isV5()) || (suspect != null && suspect.lowered);
        return isLowered ? limits.qosMax().min(QoS.AT_LEAST_ONCE) : limits.qosMax();
    }

    /** Notes that a connection has ended while the suspect was sent alone at QoS 2, and may lower its QoS. */
    void failedAlone(Suspect suspect) {
        if (support == Support.PRESENT) {
            support = suspect.poison ? Support.UNKNOWN : support; // the broker may have been reconfigured
        } else if (suspect.poison || (support == Support.DOUBTED && suspect.failures > 0)) {
            suspect.lower();
        }
    }

    /** Notes that the remote broker has accepted a message at QoS 1 that it had rejected at QoS 2. */
    void acceptedLowered(int packetId, String topic) {
        if (support == Support.DOUBTED) {
            fallBack();
        } else if (support == Support.UNKNOWN) {
            support = Support.DOUBTED;
            doubtedId = packetId;
            context.log.warn(
                    "bridge sent a message at QoS 1 that the remote broker rejects at QoS 2",
                    1,
                    () -> "topic=" + BridgeLog.printable(topic) + "; " + remedy());
        }
    }

    /** Notes a PUBREC. Returns a Packet Identifier that the remote broker may hold from a failed attempt, or 0. */
    int acceptedAtQos2() {
        int packetId = support == Support.DOUBTED ? doubtedId : 0;
        support = Support.PRESENT;
        return packetId;
    }

    /** Returns the evidence against PUBREL, or null if PUBREL is no suspect. */
    @Nullable
    Suspect releaseSuspect() {
        return release;
    }

    /** Notes that a connection has ended before the response to the PUBREL for an earlier connection. */
    void releaseFailed() {
        if (release != null && release.poison) {
            release = null;
            fallBack(); // a broker with QoS 2 responds to every PUBREL [MQTT-4.3.3-2]
        } else if (release == null && support != Support.PRESENT) {
            release = new Suspect();
        }
    }

    void releaseCompleted() {
        release = null;
    }

    private void fallBack() {
        support = Support.MISSING;
        context.log.warn(
                "bridge continues at QoS 1, because the remote broker does not accept QoS 2",
                1,
                () -> "maxQos=1; messages may arrive twice; " + remedy());
    }

    /** Returns what the operator should know about the QoS of outgoing messages, or the empty string. */
    String problem() {
        return switch (support) {
            case UNKNOWN, PRESENT -> "";
            case DOUBTED -> "the remote broker rejected a message at QoS 2 and accepted it at QoS 1; " + remedy();
            case MISSING -> "the remote broker does not accept QoS 2, so messages are sent at QoS 1; " + remedy();
        };
    }

    private String remedy() {
        return "set " + context.key("max-qos") + "=1 if it has no QoS 2";
    }
}
