package io.covey.broker.publish;

import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import java.util.List;

/**
 * A publish as the rules of sinks see it.
 *
 * @param identity {@link Identity#NONE} for a republished message
 * @param peerAddress the address and port; empty for a republished message
 * @param republishedBy the sinks through which the message has been republished, in order
 */
public record SinkInput(
        Message message, String clientId, Identity identity, String peerAddress, List<String> republishedBy) {
    /** Returns the input for another message of the same publisher. */
    public SinkInput with(Message other) {
        return new SinkInput(other, clientId, identity, peerAddress, republishedBy);
    }
}
