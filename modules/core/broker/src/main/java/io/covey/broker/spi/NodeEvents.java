package io.covey.broker.spi;

import io.covey.control.ControlEvents;

/** Receives a node's events for metrics and logs. Called from any thread; must not block. */
public interface NodeEvents extends ControlEvents {
    /** Returns the receiver for the events of the shard with this index. It is reused by later incarnations. */
    BrokerEvents ofShard(int shard);
}
