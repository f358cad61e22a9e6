package io.covey.deadletter;

import io.covey.broker.Node;
import io.covey.broker.sink.SinkPort;
import io.covey.bucket.command.GroupDeadLetter;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.protocol.Message;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongUnaryOperator;

/** Provides the dead-letter queues of declared groups. Thread-safe. */
public final class GroupDeadLetters {

    private final DeadLetterQueue.ServingNode serving;
    private final LongUnaryOperator wallMillis;
    private final Map<String, GroupReplay> replays = new ConcurrentHashMap<>();

    /** @param wallMillis converts a cluster time to milliseconds since 1970 */
    public GroupDeadLetters(DeadLetterQueue.ServingNode serving, LongUnaryOperator wallMillis) {
        this.serving = serving;
        this.wallMillis = wallMillis;
    }

    /** Returns the queue of the group {@code $share/name/filter}. */
    public DeadLetterQueue of(String filter) {
        return new DeadLetterQueue(
                GroupDeclaration.deadLetterQueue(filter),
                serving,
                this::decode,
                (node, max) -> replay(node, filter, max));
    }

    private DeadLetter decode(Message stored) {
        GroupDeadLetter letter = GroupDeadLetter.ofStored(stored);
        Message message = letter.message();
        long publishedAt = wallMillis.applyAsLong(message.publishedAtMillis());
        return new DeadLetter(
                stored.publishedAtMillis(),
                letter.reason(),
                new DeadLetter.Content(letter.member(), message.topic(), publishedAt, message.payload(), true));
    }

    private CompletableFuture<ReplayResult> replay(Node node, String filter, long max) {
        SinkPort port = node.sinkPorts().get(node.operatorShard());
        GroupReplay replay = new GroupReplay(filter, max, port);
        port.loop().submit(() -> {
            replays.values().removeIf(each -> each.result().isDone());
            if (replay.startAfter(replays.get(filter))) {
                replays.put(filter, replay);
            }
        });
        return replay.result();
    }
}
