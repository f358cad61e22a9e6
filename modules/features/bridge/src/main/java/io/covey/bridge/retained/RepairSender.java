package io.covey.bridge.retained;

import io.covey.protocol.Message;

/** Sends the repairs of a reconciliation in order with the bridge's outgoing messages. */
public interface RepairSender {
    /** Sends a retained message or deletion that reconciliation has found missing at the remote broker. */
    void repair(Message message);

    /** Runs a task once all repairs have been accepted or have failed. Only one task may wait. */
    void afterRepairs(Runnable task);

    /** Returns whether all known messages published before this time have been sent. */
    boolean hasCaughtUp(long publishedAtMillis);

    /** Returns whether this retained message is known to make the remote broker close the connection. */
    boolean isRetainedPoison(Message message);
}
