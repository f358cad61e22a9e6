package io.covey.broker.operator;

/** Whether a session is being sent messages, and if not, why. */
public enum SendState {
    /** The client has no connection. */
    NOT_CONNECTED("not connected"),
    /** The connection is waiting for its session, or has just closed. */
    CONNECTION_CHANGING("the client is connecting or has just disconnected"),
    /** The node that holds the connection timed out. */
    CONNECTION_UNKNOWN("the node that holds the connection did not respond"),
    /** Nothing is queued, and the session has no subscriptions. */
    NO_SUBSCRIPTION("no subscription"),
    /** Nothing is queued, because no matching message was published. */
    QUEUE_EMPTY("queue empty: no messages are waiting"),
    /** The client is not reading from its socket. */
    NOT_WRITABLE("socket not writable: the client is a slow consumer"),
    /** The client has reached its limit of unacknowledged messages. */
    WINDOW_FULL("window full"),
    /** The window has space, and the next message waits for something else. */
    WAITING("the window has space"),
    /** Messages are queued and the window has space, but none has been sent for a long time. */
    STUCK("stuck: messages are queued and the window has space, but none are sent; retrying every few seconds"),
    /** Messages are queued and deliverable. */
    SENDING("messages are being sent");

    private final String description;

    SendState(String description) {
        this.description = description;
    }

    /** Returns a description for the operator. */
    public String description() {
        return description;
    }
}
