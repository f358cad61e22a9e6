package io.covey.bridge;

import io.covey.broker.Node;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.SessionKind;
import io.covey.deadletter.DeadLetter;
import io.covey.deadletter.DeadLetterQueue;
import io.covey.deadletter.DeadLetterReplay;
import io.covey.protocol.Message;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Moves a bridge's dead letters back to its session.  Confined to the event loop of the node's operator requests.
 */
public final class BridgeReplay extends DeadLetterReplay {
    private static final int STEP_MESSAGES = 100;

    private final Node node;
    private final String bridge;

    private BridgeReplay(Node node, String bridge, long max) {
        super(node.operatorLoop(), max);
        this.node = node;
        this.bridge = bridge;
    }

    /**
     * Returns the dead-letter queue of a bridge. The instance runs one replay at a time.
     *
     * @param wallMillis converts a cluster time to the system's time
     */
    public static DeadLetterQueue queueOf(
            String bridge, DeadLetterQueue.ServingNode serving, LongUnaryOperator wallMillis) {
        AtomicReference<@Nullable BridgeReplay> last = new AtomicReference<>();
        return new DeadLetterQueue(queueId(bridge), serving, letter -> describe(letter, wallMillis), (node, max) -> {
            BridgeReplay replay = new BridgeReplay(node, bridge, max);
            node.operatorLoop().submit(() -> {
                if (replay.startAfter(last.get())) {
                    last.set(replay);
                }
            });
            return replay.result();
        });
    }

    private static String queueId(String bridge) {
        return SessionKind.BRIDGE_DEAD_LETTERS.clientId(bridge);
    }

    private static DeadLetter describe(Message message, LongUnaryOperator wallMillis) {
        return new DeadLetter(
                DeadLetter.UNKNOWN_TIME,
                "see the bridge's log",
                new DeadLetter.Content(
                        "",
                        message.topic(),
                        wallMillis.applyAsLong(message.publishedAtMillis()),
                        message.payload(),
                        true));
    }

    @Override
    protected void count(LongConsumer counted) {
        node.command(queueId(bridge), new Command.DescribeSession(queueId(bridge)), result -> {
            if (result instanceof Result.SessionDescribed found) {
                counted.accept(
                        found.session() == null ? 0 : found.session().queue().messages());
            } else {
                fail("the dead-letter queue did not respond in time");
            }
        });
    }

    @Override
    protected void move(long remaining) {
        node.moveQueue(
                queueId(bridge),
                SessionKind.BRIDGE.clientId(bridge),
                (int) Math.min(STEP_MESSAGES, remaining),
                outcome -> moved(outcome.messages(), outcome.failure()));
    }
}
