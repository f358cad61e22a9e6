package io.covey.management.diagnosis;

import io.covey.api.DiagnosisApi.Step;
import java.util.Locale;
import java.util.Map;

/**
 * The possible findings of a client diagnosis, in order of priority: the first that applies is the verdict. The
 * lower-case names and the placeholders are part of the REST API, and the dashboard's message ids depend on them.
 */
public enum Finding {
    // Only together with a denial, whose own advice would be a rule for a user that does not exist.
    UNKNOWN_USER(
            Result.PROBLEM,
            "{client} sent the user name {user}, but Covey knows no such user. The ACL treats it as an anonymous client,"
                    + " and denies it access.",
            "Correct the user name in the client, or create the user with covey users add. Rules for that name apply only"
                    + " after that."),

    // Only if the request has a payload, which is then its subject.
    PUBLISH_FORBIDDEN(
            Result.PROBLEM,
            "The ACL denies {client} publishing to {topic}: {rule}.",
            "Allow the client to publish to the topic in the ACL."),
    VALIDATION_REJECTS(
            Result.PROBLEM,
            "The validation {validation} rejects this payload: {detail}.",
            "Correct the payload, or change validations.{validation}."),

    // Reasons why the client is not connected or keeps being disconnected.
    REFUSED(Result.PROBLEM, "Node {node} refused {client} at {at}: {why}. Occurrences: {times}.", "{remedy}."),
    BROKE_PROTOCOL(
            Result.PROBLEM,
            "Node {node} closed the connection of {client} at {at}: {why}. Occurrences: {times}.",
            "{remedy}."),
    SESSION_UNKNOWN(
            Result.UNKNOWN,
            "The session of {client} cannot be looked up right now: {why}.",
            "Retry in a few seconds, and check the state of the nodes."),
    // A will or a delayed message can wait although its client has no session.
    PUBLISH_STALLED(
            Result.PROBLEM,
            "A message of {client} on {waitTopic} is {millis} ms old, and still waits for {wait}.",
            "{waitRemedy}."),
    PUBLISH_BLOCKED(
            Result.PROBLEM,
            "Covey has rejected a recent publish to {blocked}.",
            "Let that subscriber consume its queue, or delete it with the command that covey status shows."),
    NEVER_SEEN_ALIKE(
            Result.PROBLEM,
            "No node has a record of {client}, but there is a similar client id: {near}.",
            "Check the spelling. Client ids are case-sensitive."),
    NEVER_SEEN(
            Result.PROBLEM,
            "No node has a record of {client}. It has not sent a CONNECT to this cluster, or not recently.",
            "Check the client's host and port, and the refused connections. Connections without a client id"
                    + " are listed there by address."),
    CLEAN_START(
            Result.PROBLEM,
            "{client} connected with Clean Start at {at}, which discarded its session and {dropped} queued messages.",
            "Make the client connect with Clean Start 0 (Clean Session 0 in MQTT 3), and publish the messages again."),
    SESSION_GONE(
            Result.PROBLEM,
            "{client} has been offline since {at} ({why}) and has no session. The session ended with the"
                    + " connection or has expired.",
            "To queue messages while the client is offline, use a persistent session: Clean Session 0 in MQTT"
                    + " 3, or a Session Expiry Interval above 0 in MQTT 5."),
    TAKEN_OVER(
            Result.PROBLEM,
            "Several clients use the client id {client} and keep taking over the session. The latest"
                    + " takeover, at {at}, disconnected {address}. Occurrences: {times}.",
            "Give each device a unique client id."),
    PUBLISHES_INVALID(
            Result.PROBLEM,
            "The validation {validation} rejected a message of {client} on {invalidTopic} at {at}: {detail}. "
                    + "Occurrences: {times}.",
            "Correct the payload of the client, or change validations.{validation}. covey validations shows "
                    + "the payload."),
    // Reasons why the client has no effective subscription to the topic.
    SUBSCRIBE_FORBIDDEN(
            Result.PROBLEM,
            "{client} has no subscription to {topic}, and the ACL denies it: {rule}.",
            "Allow the subscription in the ACL, then make the client subscribe again."),
    SUBSCRIPTION_REFUSED(
            Result.PROBLEM,
            "A subscription of {client} was rejected at {at}: {why}. Occurrences: {times}.",
            "{remedy}."),
    PUBLISH_DENIED(
            Result.PROBLEM,
            "The ACL denied a publish of {client} to {deniedTopic} {seconds} s ago: {rule}.",
            "Allow the client to publish to the topic in the ACL."),
    BRIDGE_DOWN(
            Result.PROBLEM,
            "{client} is a bridge that is not connected to its remote broker. Queued messages: {waiting}.",
            "The list of bridges shows the cause: run covey bridges."),
    NOT_SUBSCRIBED(
            Result.PROBLEM,
            "{client} has no subscriptions.",
            "Make the client subscribe whenever it connects without an existing session (Session Present 0)."),
    FILTER_CASE(
            Result.PROBLEM,
            "{client} is subscribed to {filter}, which differs from {topic} in letter case.",
            "Topics are case-sensitive. Use the same case in both."),
    FILTER_SLASH(
            Result.PROBLEM,
            "{client} is subscribed to {filter}, which differs from {topic} by a leading or trailing slash.",
            "Remove the slash. A leading or trailing slash adds an empty topic level."),
    FILTER_ONE_LEVEL(
            Result.PROBLEM,
            "{client} is subscribed to {filter}, but + matches exactly one level and {topic} has more.",
            "End the filter with # instead."),
    FILTER_DOLLAR(
            Result.PROBLEM,
            "{client} is subscribed to {filter}. A leading wildcard does not match {topic}, because that"
                    + " topic starts with $.",
            "Subscribe to a filter that starts with the same first level as the topic."),
    FILTER_OTHER(
            Result.PROBLEM,
            "{client} has no subscription that matches {topic}. The closest is {filter}.",
            "Compare the topic and the filter level by level, or subscribe to the exact topic."),
    GROUP_FORBIDDEN(
            Result.PROBLEM,
            "The ACL denies {client} messages on {topic}: {rule}. QoS 1 and 2 messages of {filter} go to"
                    + " other members, or wait.",
            "Allow the client to receive the topic in the ACL."),
    RECEIVE_FORBIDDEN(
            Result.PROBLEM,
            "{client} is subscribed, but the ACL denies it messages on {topic}: {rule}.",
            "Allow the client to receive the topic in the ACL."),
    // Reasons why messages are not being delivered now.
    QOS0_AWAY(
            Result.PROBLEM,
            "{client} has been offline since {at} ({why}). Its subscription to {filter} has QoS 0, so"
                    + " messages are not queued.",
            "Subscribe and publish at QoS 1."),
    WAITING(
            Result.PROBLEM,
            "The in-flight window of {client} has capacity, but its next message is waiting for {cause}.",
            "If another client holds up the message, check that it acknowledges, or disconnect it."),
    STUCK(
            Result.PROBLEM,
            "{waiting} messages are queued for {client} and its in-flight window has capacity, but none is"
                    + " being sent.",
            "The broker retries every few seconds. If this persists, check the log for messages that cannot be read"
                    + " from disk. If there are none, disconnect the client and report a bug."),
    NOT_READING(
            Result.PROBLEM,
            "{client} is not reading from its connection. Queued messages: {waiting}.",
            "Check whether the client is blocked or its network is too slow."),
    GROUP_NOT_JOINED(
            Result.PROBLEM,
            "{client} has subscribed to {filter}, which is not the declared group {groups}, so it gets none of"
                    + " that group's backlog.",
            "Subscribe to exactly {groups}."),
    GROUP_QOS0(
            Result.PROBLEM,
            "{client} has joined the declared group {filter} at QoS 0. It cannot acknowledge the group's QoS 1 and 2"
                    + " messages, so it receives none of them.",
            "Subscribe at QoS 1, and acknowledge each message after processing it."),
    GROUP_OVERDUE(
            Result.PROBLEM,
            "{client} has acknowledged no message of {filter} for the stall timeout, so new ones go to"
                    + " other members, or wait. Messages held: {held}.",
            "Check that the client acknowledges each message, or disconnect it to release its QoS 1"
                    + " messages. If processing takes this long, raise mqtt.shared.stall-timeout."),
    GROUP_BUSY(
            Result.PROBLEM,
            "{client} gets no more messages of {filter} until it acknowledges some. Messages held: {held}."
                    + " Waiting in the group: {waiting}.",
            "Make the client acknowledge faster, or add members. A member has at most its Receive Maximum,"
                    + " and at most 256, unacknowledged."),
    WINDOW_FULL(
            Result.PROBLEM,
            "The in-flight window of {client} is full with {inFlight} unacknowledged messages. Queued"
                    + " messages: {waiting}.",
            "Check that the client acknowledges each message. A higher Receive Maximum helps only with"
                    + " network latency."),
    PREPARED(
            Result.INFO,
            "The session of {client} was created in advance at {at}, and has never had a connection. Queued"
                    + " messages: {waiting}.",
            "The client receives them when it connects with Clean Start 0 (Clean Session 0 in MQTT 3). Clean Start"
                    + " discards the session and its messages."),
    AWAY(
            Result.PROBLEM,
            "{client} has been offline since {at} ({why}). Queued messages: {waiting}.",
            "The client receives them when it reconnects. Check why it has not."),
    TENANT_QUOTA(
            Result.PROBLEM,
            "The tenant {tenant} has reached its quota of {quota}, which is {limit}."
                    + " Its clients are rejected or slowed down.",
            "Raise tenants.{tenant}.{quota}, or reduce what the tenant uses."),
    TENANT_SHARE(
            Result.PROBLEM,
            "The tenant {tenant} has more than its fair share of {queue}, which is nearly full. Its new messages are rejected.",
            "Check the consumers of that queue, or raise its limit."),
    TENANT_DEFERRED(
            Result.PROBLEM,
            "{deferred} messages for the tenant {tenant} are deferred until its quotas and its receivers have capacity.",
            "Check covey tenants and covey sinks for the limit that it has reached."),
    INVALID_DROPPED(
            Result.PROBLEM,
            "The validation {validation} rejected a message of {publisher} on {invalidTopic} at {at}, so "
                    + "{client} did not get it: {detail}. Occurrences: {times}.",
            "Correct the payload of {publisher}, or change validations.{validation}. covey validations shows "
                    + "the payload."),
    PUBLISHED_ALIKE(
            Result.PROBLEM,
            "Messages were published to {near}, which differs from {topic} only in letter case or slashes.",
            "Publish and subscribe to exactly the same topic, including letter case and leading or trailing"
                    + " slashes."),
    NO_RECEIVERS(
            Result.PROBLEM,
            "No subscription or sink matches {topic}, so nobody would receive the message.",
            "Compare the topic with the filters of the subscribers, including letter case and slashes."),
    // Messages dropped since the session or connection started. The drops may be old, so current problems rank higher.
    QUEUE_FULL(
            Result.PROBLEM,
            "{dropped} messages for {client} were dropped because its queue was full, or evicted because the broker"
                    + " was out of space.",
            "Make the client connect more often or consume faster, or raise the limit that the log names, such as"
                    + " storage.max-size, mqtt.memory-limit or mqtt.queue.messages."),
    EXPIRED(
            Result.PROBLEM,
            "{dropped} messages for {client} expired before they could be sent.",
            "Raise the Message Expiry Interval, mqtt.message-expiry.max or bridges.NAME.queue-expiry (the log names"
                    + " the one that applied), or make the client connect more often."),
    WITHHELD(
            Result.PROBLEM,
            "{waiting} messages for {client} are withheld, because the ACL denies it their topics.",
            "Allow the topics in the ACL, or narrow the subscription and purge the queue {queue}."),
    GROUP_DENIED(
            Result.PROBLEM,
            "The ACL denies {client} some topics of {filter}. Their QoS 1 and 2 messages go to other"
                    + " members, or wait. Set aside in the group: {setAside}.",
            "Specify a topic to see the rule that denies it."),
    GROUP_SKIPPED(
            Result.PROBLEM,
            "{client} has left messages of {filter} unacknowledged for longer than the stall timeout.",
            "Make the client acknowledge a message even if its handler fails. Disconnect it to redeliver them."),
    GROUP_TOO_LARGE(
            Result.PROBLEM,
            "Some messages of {filter} exceeded the Maximum Packet Size of {client}. At QoS 1 and 2, they"
                    + " go to other members, or wait. Set aside in the group: {setAside}.",
            "Connect a member with a higher Maximum Packet Size."),
    TOO_LARGE(
            Result.PROBLEM,
            "{dropped} messages for {client} were dropped because they exceed its Maximum Packet Size.",
            "Raise the client's Maximum Packet Size, or publish smaller messages."),
    SLOW_READER(
            Result.PROBLEM,
            "{dropped} QoS 0 messages for {client} were dropped because it read too slowly.",
            "Subscribe and publish at QoS 1, or make the client read faster."),
    // Findings that are not errors but may explain the behavior.
    DENIED(
            Result.INFO,
            "{dropped} messages that match the subscriptions of {client} were not sent, because the ACL "
                    + "denies it their topics.",
            "Specify a topic to see the rule that denies it."),
    GROUP_STANDBY(
            Result.INFO,
            "{filter} is sticky, and its QoS 1 and 2 messages go to {owner}. {client} is a standby member.",
            "To use all members, choose another strategy in mqtt.shared.groups."),
    GROUP_OTHER_OWNER(
            Result.INFO,
            "{filter} is hashed by topic, and QoS 1 and 2 messages on {topic} go to {owner}, not to" + " {client}.",
            "Subscribe without $share to receive all messages."),
    GROUP_NO_KEYS(
            Result.INFO,
            "{filter} is hashed, and {client} has received no QoS 1 or 2 message of it. Other members have"
                    + " the keys of the messages so far.",
            "Each publisher or topic goes to one member. If there are few of them and order does not"
                    + " matter, use round-robin."),
    SHARED(
            Result.INFO,
            "{client} shares the subscription {filter} with {others} other clients. Each message goes to only"
                    + " one member.",
            "Subscribe without $share to receive all messages."),
    NO_LOCAL(
            Result.INFO,
            "{client} is subscribed to {filter} with No Local, so it does not receive its own messages.",
            "Subscribe without No Local to receive them."),
    TAKEN_OVER_ONCE(
            Result.INFO,
            "At {at}, a new connection with the client id {client} took over the session from {address}.",
            "If these are two devices, give each a unique client id. If one device reconnected, this is" + " normal."),
    CONNECTING(Result.INFO, "{client} is connecting or has just disconnected.", "Retry in a few seconds."),
    NODE_SILENT(
            Result.UNKNOWN,
            "The node that holds the connection of {client} is not responding.",
            "Check the state of the nodes. The cluster fails over once it detects that the node is down."),
    SENDING(
            Result.INFO,
            "Messages are being sent to {client}. Queued messages: {waiting}.",
            "If the queue does not shrink, check how fast the client acknowledges."),
    UNACKNOWLEDGED(
            Result.INFO,
            "{client} has not acknowledged {inFlight} messages that were sent to it.",
            "The broker has sent all messages. Check how the client processes them."),
    NOT_PUBLISHED(
            Result.UNKNOWN,
            "It is unknown whether messages were published to {topic}, because nodes keep no history of topics.",
            "Trace the topic and publish a test message."),
    RECEIVERS_UNKNOWN(
            Result.UNKNOWN,
            "No subscriber of {topic} was found, but a part of the cluster did not respond.",
            "Retry in a few seconds, and check the state of the nodes."),
    PUBLISH_FINE(
            Result.OK,
            "{client} may publish this payload to {topic}, and it has receivers.",
            "If a subscriber misses the message, diagnose that client with the topic."),
    PAYLOAD_FINE(
            Result.INFO,
            "This payload would be accepted on {topic} and has receivers, if the ACL allows {client} to "
                    + "publish it.",
            "Repeat the diagnosis while the client is connected, or run covey acl publish."),
    RECEIVING(
            Result.OK,
            "{client} is subscribed to {topic}. Messages sent to its connection, on this or other topics: {sent}.",
            "If messages are missing, trace the topic to see what happens to each one."),
    FINE(
            Result.OK,
            "{client} is connected and receives messages published to {topic}.",
            "If messages are missing, trace the topic to see what happens to each one."),
    FINE_CLIENT(
            Result.OK,
            "{client} is connected and has no queued messages.",
            "Specify a topic to check whether the client receives it."),

    // Supporting findings, which are never the verdict.
    GROUP_UNKNOWN(
            Result.UNKNOWN,
            "The state of the group {filter} is unknown: a partition is unavailable, or the group is still being converted after an upgrade from Covey 0.1.",
            ""),
    CONNECTED(Result.OK, "{client} is connected to node {node} from {address}."),
    LAST_CONNECTION(
            Result.INFO,
            "{client} was last seen at {at}. It had connected to node {node} from {address} at {connectedAt}."),
    LAST_USER(Result.INFO, "Its user was {user}."),
    LAST_CERTIFICATE(Result.INFO, "Its certificate had the serial number {serial}, and is valid until {expires}."),
    SUBSCRIBED(Result.OK, "The subscription to {filter} (QoS {qos}) matches the topic."),
    MAY_PUBLISH(Result.OK, "The ACL allows the client to publish to the topic."),
    PUBLISH_ACL_UNKNOWN(Result.UNKNOWN, "{client} is not connected, so its ACL was not checked."),
    ACL_AS_USER(Result.INFO, "{client} is not connected, so the ACL was checked for its last user, {user}."),
    ACL_AS_ANONYMOUS(Result.INFO, "{client} is not connected, so the ACL was checked for an anonymous client."),
    DECIDING_RULE(Result.INFO, "The ACL rule that denied the subscription: {rule}."),
    MAY_RECEIVE(Result.OK, "The ACL allows the client to receive the topic."),
    PUBLISHED(Result.OK, "Messages were published to {topic}."),
    RETAINED(
            Result.INFO,
            "{topic} has a retained message, published at {at}. New subscriptions receive it immediately."),
    NOT_RETAINED(
            Result.INFO,
            "{topic} has no retained message, so a new subscription receives nothing until the next publish."),
    VALIDATION_ENFORCED(Result.INFO, "The validation {validation} rejects invalid messages on {topic}."),
    VALIDATION_REPORTING(
            Result.INFO, "The validation {validation} reports invalid messages on {topic}, but accepts them."),
    VALIDATION_WOULD_REJECT(
            Result.INFO, "The report-only validation {validation} would reject this payload: {detail}."),
    VALIDATION_PASSED(Result.OK, "This payload passes the validation {validation}."),
    VALIDATION_WITHOUT_USER(Result.INFO, "The client is not connected, so conditions were tested without a username."),
    NO_VALIDATION(Result.INFO, "No validation applies to {topic}."),
    RECEIVERS(Result.OK, "These clients are subscribed to {topic}: {receivers}."),
    CLEAN_START_EARLIER(
            Result.INFO,
            "At {at}, a Clean Start of {client} discarded an earlier session and {dropped} queued messages."),
    MEMORY_FULL(
            Result.INFO,
            "The memory of {node} is full, so it rejects more of these kinds: {kinds}. covey status names the remedy."),
    RECENT_DROPS(
            Result.INFO,
            "In the last minute, the cluster dropped {dropped} messages of any client, because {dropCause}. "
                    + "{dropRemedy}."),

    RECEIPT_READER_FULL(
            Result.PROBLEM,
            "{reader} is full of delivery receipts, so messages on mqtt.receipt-topics are slowed down, and"
                    + " rejected after 30 s. Make it consume them, raise its limit, or delete it."),
    WILL_AWAITS_USER(
            Result.INFO,
            "The will or delayed message of {client} on {willTopic} waits until its stored user can be read, to check the ACL."),
    PUBLISHES_PENDING(Result.INFO, "Publishes of {client} that are not complete yet: {pending}."),
    PUBLISH_WAITS(Result.INFO, "A message of {client} on {waitTopic} is {millis} ms old, and waits for {wait}."),
    DECLARED_GROUPS(Result.INFO, "Declared groups keep QoS 1 and 2 messages on {topic} for members of: {groups}."),
    SINKS(Result.INFO, "These sinks select messages on {topic}: {sinks}."),
    MISSING(
            Result.UNKNOWN,
            "The diagnosis is incomplete. Nodes not responding: {nodes}. Unavailable partitions:" + " {partitions}.");

    private final Result result;
    private final String text;
    private final String advice;

    /** The severity of a finding. The lower-case names are part of the REST API. */
    enum Result {
        OK,
        PROBLEM,
        UNKNOWN,
        INFO
    }

    Finding(Result result, String text) {
        this(result, text, "");
    }

    Finding(Result result, String text, String advice) {
        this.result = result;
        this.text = text;
        this.advice = advice;
    }

    /** Returns whether this finding can be the verdict. */
    boolean isVerdict() {
        return !advice.isEmpty();
    }

    private String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the finding with its placeholders filled. */
    public Step step(Map<String, String> values) {
        return new Step(code(), result.name().toLowerCase(Locale.ROOT), filled(text, values), values);
    }

    /** Returns the advice for this finding with its placeholders filled. */
    public Step advice(Map<String, String> values) {
        return new Step("advice_" + code(), "info", filled(advice, values), values);
    }

    /** Substitutes placeholders in a single pass, since a client-supplied value may itself look like a placeholder. */
    private static String filled(String text, Map<String, String> values) {
        StringBuilder filled = new StringBuilder();
        int at = 0;
        int open = text.indexOf('{');
        while (open >= 0) {
            int close = text.indexOf('}', open);
            filled.append(text, at, open).append(values.getOrDefault(text.substring(open + 1, close), "?"));
            at = close + 1;
            open = text.indexOf('{', at);
        }
        return filled.append(text, at, text.length()).toString();
    }
}
