package io.covey.broker.delivery;

import io.covey.broker.link.ShardMessage;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Forwards queued messages to the shards of their receivers once buckets have confirmed them. Each shard gets one node
 * message per loop iteration, in confirmation order. A hint may be lost: the receiving connection detects the gap in
 * the sequence numbers and fetches the message from the bucket [persist before delivery]. Confined to the shard's event
 * loop.
 */
public final class Hints {
    /** The maximum payload bytes in one node message, unless a single hint is larger. */
    private static final long BYTES_MAX = 256 << 10;

    private final EventLoop loop;
    private final NodeLink link;
    private final Map<ShardAddress, Outgoing> outgoing = new LinkedHashMap<>();
    private boolean flushing;

    /** The hints for one shard that are waiting for the end of the loop iteration. */
    private static final class Outgoing {
        private final List<ShardMessage.Hints.Hint> hints = new ArrayList<>();
        private List<Result.Recipient> lastRecipients = new ArrayList<>();
        private long bytes;
    }

    public Hints(EventLoop loop, NodeLink link) {
        this.loop = loop;
        this.link = link;
    }

    /** Queues a hint for the recipient's shard. It is sent by the end of the loop iteration. */
    void send(Message message, Result.Recipient recipient) {
        Outgoing out = outgoing.get(recipient.shard());
        if (out == null) {
            out = new Outgoing();
            outgoing.put(recipient.shard(), out);
        }
        int last = out.hints.size() - 1;
        if (last < 0 || out.hints.get(last).message() != message) {
            if (out.bytes > BYTES_MAX) {
                flush(recipient.shard(), out);
            }
            out.lastRecipients = new ArrayList<>(4);
            out.hints.add(new ShardMessage.Hints.Hint(message, out.lastRecipients));
            out.bytes += message.sizeBytes();
        }
        out.lastRecipients.add(recipient);
        if (!flushing) {
            flushing = true;
            loop.atEndOfTurn(this::flush);
        }
    }

    void flush() {
        flushing = false;
        outgoing.forEach((shard, out) -> {
            if (!out.hints.isEmpty()) {
                flush(shard, out);
            }
        });
        outgoing.clear(); // avoids keeping entries for shards that have left
    }

    private void flush(ShardAddress shard, Outgoing out) {
        link.send(shard, new ShardMessage.Hints(List.copyOf(out.hints)));
        out.hints.clear();
        out.bytes = 0;
    }
}
