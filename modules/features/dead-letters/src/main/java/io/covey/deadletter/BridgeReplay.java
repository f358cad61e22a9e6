package io.covey.deadletter;

import io.covey.broker.Node;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.SessionKind;
import java.util.function.LongConsumer;

/**
 * Moves a bridge's dead letters back to its session.  Confined to the event loop of the node's operator requests.
 */
final class BridgeReplay extends DeadLetterReplay {
    private static final int STEP_MESSAGES = 100;

    private final Node node;
    private final String bridge;

    BridgeReplay(Node node, String bridge, long max) {
        super(node.operatorLoop(), max);
        this.node = node;
        this.bridge = bridge;
    }

    private static String queueId(String bridge) {
        return SessionKind.BRIDGE_DEAD_LETTERS.clientId(bridge);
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
