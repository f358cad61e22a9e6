package io.covey.deadletter;

import io.covey.broker.Node;
import io.covey.broker.publish.InvalidMessage;
import io.covey.broker.sink.SinkPort;
import io.covey.protocol.Message;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongUnaryOperator;

/** Provides the dead-letter queues of validations. Thread-safe. */
public final class ValidationDeadLetters {
    private final DeadLetterQueue.ServingNode serving;
    private final LongUnaryOperator wallMillis;
    private final Map<String, ValidationReplay> replays = new ConcurrentHashMap<>();

    /** @param wallMillis converts a cluster time to milliseconds since 1970 */
    public ValidationDeadLetters(DeadLetterQueue.ServingNode serving, LongUnaryOperator wallMillis) {
        this.serving = serving;
        this.wallMillis = wallMillis;
    }

    /** Returns the queue of a validation. It outlasts the validation, whose removal may be what lets a replay succeed. */
    public DeadLetterQueue of(String validation) {
        return new DeadLetterQueue(
                InvalidMessage.queueOf(validation),
                serving,
                this::decode,
                (node, max) -> replay(node, validation, max));
    }

    private DeadLetter decode(Message stored) {
        InvalidMessage letter = InvalidMessage.decode(stored);
        Message message = letter.input().message();
        long publishedAt = wallMillis.applyAsLong(message.publishedAtMillis());
        return new DeadLetter(
                stored.publishedAtMillis(),
                letter.reason(),
                new DeadLetter.Content(
                        letter.input().clientId(), message.topic(), publishedAt, message.payload(), true));
    }

    private CompletableFuture<ReplayResult> replay(Node node, String validation, long max) {
        SinkPort port = node.sinkPorts().get(node.operatorShard());
        ValidationReplay replay = new ValidationReplay(validation, max, port);
        port.loop().submit(() -> {
            replays.values().removeIf(each -> each.result().isDone());
            if (replay.startAfter(replays.get(validation))) {
                replays.put(validation, replay);
            }
        });
        return replay.result();
    }
}
