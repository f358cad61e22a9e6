package io.covey.broker.publish;

import java.util.function.BooleanSupplier;

/** A PUBLISH, SUBSCRIBE or UNSUBSCRIBE in a {@link PacketQueue}. */
sealed interface QueuedPacket permits Publication, QueuedPacket.Request {
    /**
     * A SUBSCRIBE or UNSUBSCRIBE that is queued.
     *
     * @param followsRetained whether it must wait for the retained messages of earlier SUBSCRIBEs
     */
    record Request(Runnable begin, BooleanSupplier followsRetained) implements QueuedPacket {}
}
