package io.covey.broker;

import java.util.Iterator;

/** Closes those connections of a shard whose credentials have been revoked. Runs on the shard's loop. */
final class RevocationScan implements Runnable {
    /** Checking a certificate can take a millisecond, so the scan lets other work run after this many connections. */
    private static final int CONNECTIONS_PER_STEP = 32;

    private final Shard shard;
    private final Iterator<ShardConnection> remaining;

    RevocationScan(Shard shard, Iterator<ShardConnection> connections) {
        this.shard = shard;
        this.remaining = connections;
    }

    @Override
    public void run() {
        if (!shard.mayServe()) {
            return; // the node has lost its lease and closes all connections
        }
        for (int i = 0; i < CONNECTIONS_PER_STEP && remaining.hasNext(); i++) {
            remaining.next().opening().closeIfRevoked();
        }
        if (remaining.hasNext()) {
            shard.loop.submit(this);
        }
    }
}
