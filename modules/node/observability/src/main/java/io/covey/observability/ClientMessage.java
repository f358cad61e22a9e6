package io.covey.observability;

/**
 * The causes and remedies of connection events, in English. The lower-case name of a constant is its message id in the
 * REST API, by which the dashboard translates it. A cause can have one placeholder, in braces.
 */
public enum ClientMessage {
    CONNECTED("the client connected", ""),
    DISCONNECTED("the client disconnected", ""),
    DISCONNECTED_WITH_WILL("the client disconnected and requested its Will Message", ""),
    CONNECTION_LOST("the connection was lost without a DISCONNECT", "If this recurs, check the client's network"),
    KEEP_ALIVE_TIMEOUT(
            "no packet arrived within 1.5 times the Keep Alive", "Check the client's network, or raise its Keep Alive"),
    TAKEN_OVER(
            "a new connection with the same client id took over the session",
            "Give each device a unique client id, unless the same device reconnected"),
    NODE_STOPPED("the node shut down", ""),
    NODE_LOST("the node failed", ""),
    REBALANCED("a rebalance closed the connection", ""),
    NODE_ISOLATED("the node lost contact with the cluster", "Check /health/ready"),
    MEMORY_FULL(
            "the node's memory is full, and this client held the most",
            "Make the client read and acknowledge its messages; see `covey status`"),
    TRANSIENT_QUEUE_FULL(
            "the client consumed too slowly, and the queue of its transient session is full",
            "Make it consume faster, or use a persistent session. Raise mqtt.queue.transient-messages, mqtt.queue.transient-bytes or its tenant's queued-bytes, if set"),
    KICKED("an operator disconnected the client", ""),
    CREDENTIALS_EXPIRED("the client's credentials expired", "Reconnect with a new token"),
    CLOSED("the connection closed with reason code {code}", ""),
    UNKNOWN_CAUSE("cause unknown", ""),
    USER_DELETED(
            "the user was deleted",
            "`covey users reset` restores the user with the password in its file; `covey users add` stores a new one"),
    SESSION_OF_OTHER_USER(
            "the session of this client id belongs to another user",
            "Use another client id, or run `covey client CLIENT-ID --owner USER`. If user names rotate, set auth.session-owner"),
    NO_RULES(
            "no ACL rule applies to the client",
            "Give the client a user with a role (`covey users change USER --role ROLE`, or `covey users add` for a new one), run `covey acl add RULE`, or set access.allow-without-rules=true"),
    UNKNOWN_USER(
            "the user is unknown, and no ACL rule applies to anonymous clients",
            "User names are case-sensitive. Correct the name in the client, or run `covey users add USER --role ROLE`"),
    BANNED("the client was banned", "`covey ban` lists the bans, and its option --lift removes one"),
    ACCESS_REVOKED("a change of users or rules revoked the client's access, or the ACL denied its publish", ""),
    NO_SUPPLIED_RULES(
            "the credentials have no ACL rules, but those of others do",
            "Supply rules with its token or account, give its user a role, or set access.allow-without-rules=true"),
    BAD_CREDENTIALS(
            "wrong user name or password",
            "User names are case-sensitive. Check the plugin or backend, if any, or run `covey users add`"),
    NO_CREDENTIALS(
            "the client sent no user name and password",
            "Configure credentials in the client, or set listeners.NAME.allow-anonymous=true"),
    WILL_DENIED(
            "the ACL denies the topic of the client's Will Message",
            "Allow the client to publish to that topic, or remove the Will Message"),
    AUTHENTICATION_TIMEOUT(
            "authentication did not complete in time",
            "Check that the client responds to AUTH within mqtt.connect-timeout"),
    BAD_AUTHENTICATION_METHOD("the Authentication Method is not supported", "Use a user name and password"),
    INVALID_CLIENT_ID(
            "the client id is not valid",
            "Keep it within mqtt.client-id-length. In MQTT 3.1.1, an empty client id requires Clean Session"),
    SESSION_QUOTA(
            "there is no capacity for a new session",
            "Raise mqtt.memory-limit, or mqtt.sessions if set, or delete abandoned sessions with `covey sessions`"),
    NODE_BUSY("the node is overloaded", "Retry later, or add nodes"),
    NODE_UNAVAILABLE("the node is not ready", "Check /health/ready"),
    NODE_STOPPING("the node is shutting down", ""),
    CONNECT_TIMEOUT("no CONNECT arrived in time", "Check the client, or raise mqtt.connect-timeout"),
    CONNECT_REFUSED("the CONNECT was refused with reason code {code}", ""),
    CONNECTION_LIMIT("the limit {limit} is reached", "See docs/reference/limits.md for its configuration key"),
    INVALID_FILTER(
            "the Topic Filter {filter} is invalid",
            "Use + and # only as whole levels, and # only last. A Shared Subscription is $share/NAME/FILTER"),
    FILTER_TOO_LONG(
            "the Topic Filter {filter} is too long", "Shorten it, or raise mqtt.topic-length or mqtt.topic-levels"),
    SUBSCRIBE_DENIED(
            "the ACL denies the Topic Filter {filter}", "Allow it in the ACL, then make the client subscribe again"),
    GROUP_DENIED(
            "the ACL denies the Shared Subscription {filter}",
            "Allow its topics. If the group is declared or belongs to another user, also allow $share/NAME/#"),
    SUBSCRIPTION_QUOTA(
            "the subscription to {filter} exceeds the subscription limit or the node's memory",
            "Raise mqtt.subscriptions-per-client or mqtt.subscription-bytes if set, or see `covey status`"),
    PUBLISH_DENIED(
            "the client is not authorized to publish to the topic",
            "Allow the topic in the ACL, or set access.refused-publish=dead-letter to keep such clients connected"),
    PUBLISH_RATE(
            "the client exceeded its publish rate limit", "Raise mqtt.client.message-rate or mqtt.client.byte-rate"),
    RECEIVE_MAXIMUM(
            "the client exceeded the Receive Maximum",
            "Limit the client's in-flight publishes, or raise mqtt.receive-maximum"),
    PACKET_TOO_LARGE(
            "the client sent a packet that is too large",
            "Raise mqtt.max-packet-size, or mqtt.max-connect-size for CONNECT"),
    SLOW_PACKET("a large packet arrived too slowly while the input buffers were full", "Raise mqtt.input-bytes"),
    TOO_MANY_FILTERS(
            "one packet had too many Topic Filters for the heap", "Send fewer filters per packet, or raise the heap"),
    UNPROCESSED_INPUT(
            "dropped the last packets of a closed connection, after 30 s or for lack of memory",
            "Make the client wait for a PUBACK before it closes, or raise its rate limit or mqtt.input-bytes"),
    UNSUPPORTED_VERSION("the protocol version is not supported", "Use MQTT 3.1, 3.1.1 or 5.0"),
    UNEXPECTED_TLS(
            "the client sent TLS to a plaintext listener",
            "Disable TLS in the client, or connect to a listener of type tls"),
    UNEXPECTED_HTTP(
            "the client sent HTTP to a TCP listener",
            "For MQTT over WebSocket, connect to a listener of type websocket"),
    PROTOCOL_VIOLATION("protocol violation: {detail}", "Report this to the client's developers");

    private final String cause;
    private final String remedy;

    ClientMessage(String cause, String remedy) {
        this.cause = cause;
        this.remedy = remedy;
    }

    /** Returns the cause, with its placeholder not filled in. */
    public String cause() {
        return cause;
    }

    /** Returns the suggested fix, or the empty string. */
    public String remedy() {
        return remedy;
    }

    Refusal refusal() {
        return new Refusal(cause, remedy);
    }

    Refusal refusal(String value) {
        return new Refusal(
                cause.substring(0, cause.indexOf('{')) + value + cause.substring(cause.indexOf('}') + 1), remedy);
    }
}
