package io.covey.broker.operator;

import io.covey.broker.runtime.ShardStatus;
import io.covey.control.EventLoop;
import java.util.Iterator;

/** Closes those connections of a shard whose credentials have been revoked. Runs on the shard's loop. */
final class RevocationScan implements Runnable {
    /** Checking a certificate can take a millisecond, so the scan lets other work run after this many connections. */
    private static final int CONNECTIONS_PER_STEP = 32;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Iterator<? extends ManagedClient.Session> remaining;

    RevocationScan(EventLoop loop, ShardStatus status, Iterator<? extends ManagedClient.Session> connections) {
        this.loop = loop;
        this.status = status;
        this.remaining = connections;
    }

    @Override
    public void run() {
        if (!status.mayServe()) {
            return; // the node has lost its lease and closes all connections
        }
        for (int i = 0; i < CONNECTIONS_PER_STEP && remaining.hasNext(); i++) {
            remaining.next().managed().closeIfRevoked();
        }
        if (remaining.hasNext()) {
            loop.submit(this);
        }
    }
}
