package io.covey.bucket.broadcast;

import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * A recall whose messages are still in a {@link BroadcastLog}. Each selected session drops them when it reaches them.
 *
 * @param end the position from which the log has none of them
 */
record LogRecall(MaintenanceCommand.Recall command, RecallRule rule, long end) {
    long bytes() {
        return 2 * rule.bytes() + 2L * command.sessions().clientIds().length();
    }

    static void write(ByteWriter out, LogRecall recall) {
        recall.command.write(out);
        RecallRule.write(out, recall.rule);
        out.varLong(recall.end);
    }

    static LogRecall read(ByteReader in) {
        return new LogRecall(MaintenanceCommand.Recall.read(in), RecallRule.read(in), in.varLong());
    }
}
