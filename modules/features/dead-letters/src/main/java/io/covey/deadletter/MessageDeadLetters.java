package io.covey.deadletter;

import io.covey.broker.Node;
import io.covey.broker.sink.SinkPort;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.protocol.Message;
import java.util.function.LongUnaryOperator;

/** Provides the dead-letter queues that hold MQTT messages, whose replay needs no rule. Thread-safe. */
public final class MessageDeadLetters {
    private final DeadLetterQueue.ServingNode serving;
    private final LongUnaryOperator wallMillis;
    private final DeadLetterReplay.Running replays = new DeadLetterReplay.Running();

    /** @param wallMillis converts a cluster time to milliseconds since 1970 */
    public MessageDeadLetters(DeadLetterQueue.ServingNode serving, LongUnaryOperator wallMillis) {
        this.serving = serving;
        this.wallMillis = wallMillis;
    }

    /** Returns a queue that belongs to neither a sink nor a source. That of a group is named by its filter. */
    public DeadLetterQueue of(DeadLetterQueueId queue) {
        return new DeadLetterQueue(
                queue,
                serving,
                stored -> decode(queue, stored),
                // A replay of an earlier incarnation of the node may never end.
                (node, max) -> replays.start(node.state().node() + queue.clientId(), replay(queue, node, max)));
    }

    private DeadLetter decode(DeadLetterQueueId queue, Message stored) {
        long failedAtMillis = stored.publishedAtMillis();
        if (queue.owner() == DeadLetterQueueId.Owner.GROUPS || queue.owner() == DeadLetterQueueId.Owner.BACKLOGS) {
            GroupDeadLetter letter = GroupDeadLetter.ofStored(stored);
            return DeadLetter.of(failedAtMillis, letter.reason(), letter.member(), letter.message(), wallMillis);
        }
        MessageLetter letter = MessageLetter.decode(stored);
        return letter == null
                ? DeadLetter.of(DeadLetter.UNKNOWN_TIME, "see the bridge's log", "", stored, wallMillis)
                : DeadLetter.of(failedAtMillis, letter.reason(), letter.clientId(), letter.message(), wallMillis);
    }

    private static DeadLetterReplay replay(DeadLetterQueueId queue, Node node, long max) {
        SinkPort port = node.sinkPorts().get(node.operatorShard());
        return switch (queue.owner()) {
            case GROUPS, BACKLOGS -> new GroupReplay(queue, max, port);
            case INVALID, DENIED -> new RejectedReplay(queue, max, port);
            case BRIDGES -> new BridgeReplay(node, queue.name(), max);
            case SINKS, SOURCES -> throw new IllegalArgumentException("the replay of " + queue + " needs its rule");
        };
    }
}
