package io.covey.broker.publish;

import io.covey.bucket.model.SelfTestClient;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.topic.SparkplugMetrics;
import java.util.List;

/**
 * A publish as the rules of sinks see it.
 *
 * @param identity {@link Identity#NONE} for a republished message
 * @param peerAddress the address and port; empty for a republished message
 * @param republishedBy the sinks through which the message has been republished, in order; an entry that starts
 *     with {@link #SOURCE_PREFIX} stands for a source
 * @param sparkplugMetrics what the birth of a Sparkplug message has declared
 */
public record SinkInput(
        Message message,
        String clientId,
        Identity identity,
        String peerAddress,
        List<String> republishedBy,
        SparkplugMetrics sparkplugMetrics) {
    /** The start of the client id under which a source publishes. No name of a sink starts like this. */
    public static final String SOURCE_PREFIX = "$source/";
    /** The first entry of {@link #republishedBy} for a delivery receipt, and for what rules make of one. */
    public static final String RECEIPT = "$receipt";
    /** Replaces the ids of the REST API's in-process clients, which contain U+0000 and differ for each request. */
    public static final String OPERATOR = "$operator";

    /** The {@link StageHook} of a publication that knows its Sparkplug birth. */
    public interface Declarations {
        SparkplugMetrics sparkplugMetrics();
    }

    /** Creates the input for a message without a Sparkplug birth. */
    public SinkInput(
            Message message, String clientId, Identity identity, String peerAddress, List<String> republishedBy) {
        this(message, clientId, identity, peerAddress, republishedBy, SparkplugMetrics.NONE);
    }

    /** Returns a client id as rules, events and responses show it: {@link #OPERATOR} for a client of the REST API. */
    public static String publicId(String clientId) {
        return SelfTestClient.matches(clientId) ? OPERATOR : clientId;
    }

    /** Returns the input for another message of the same publisher. */
    public SinkInput with(Message other) {
        return new SinkInput(other, clientId, identity, peerAddress, republishedBy, sparkplugMetrics);
    }
}
