package io.covey.management;

import io.vertx.core.json.JsonObject;
import java.util.Locale;
import java.util.Map;

/**
 * The possible findings of a client diagnosis, in order of priority: the first that applies is the verdict. The
 * lower-case names and the placeholders are part of the REST API, and the dashboard's message ids depend on them.
 */
enum Finding {
    // Reasons why the client is not connected or keeps being disconnected.
    REFUSED(Result.PROBLEM, "Node {node} refused {client} at {at}: {why}. Refusals so far: {times}.", "{remedy}"),
    BROKE_PROTOCOL(
            Result.PROBLEM,
            "Node {node} closed the connection of {client} at {at}: {why}. So far: {times}.",
            "{remedy}"),
    SESSION_UNKNOWN(
            Result.UNKNOWN,
            "Nobody can tell at the moment whether {client} has a session: {why}.",
            "Ask again in some seconds, and look at the state of the nodes."),
    NEVER_SEEN_ALIKE(
            Result.PROBLEM,
            "No node remembers a client {client}, but there is {near}.",
            "Compare the client ids letter by letter: upper and lower case differ."),
    NEVER_SEEN(
            Result.PROBLEM,
            "No node remembers a client {client}: it has not got as far as a client id here, or it was long ago.",
            "Check the host and port that it uses, and look at the refused connections: those without a client id are listed by address."),
    SESSION_GONE(
            Result.PROBLEM,
            "{client} is not connected since {at} ({why}), and nothing is kept for it: its session has ended with the connection, or has expired since.",
            "Messages are kept only for a client that asks for it: with Clean Session 0 in MQTT 3, with a Session Expiry Interval above 0 in MQTT 5."),
    TAKEN_OVER(
            Result.PROBLEM,
            "Connections with the client id {client} throw each other out, the last time at {at}, when the one from {address} had to go. So far: {times}.",
            "Give each device a client id of its own."),
    // Reasons why the client has no effective subscription to the topic.
    SUBSCRIBE_FORBIDDEN(
            Result.PROBLEM,
            "{client} has no subscription to {topic}, and access rules forbid it one: {rule}.",
            "Allow it in the access rules, and have the client subscribe again."),
    SUBSCRIPTION_REFUSED(
            Result.PROBLEM, "{client} was refused a subscription at {at}: {why}. So far: {times}.", "{remedy}."),
    NOT_SUBSCRIBED(
            Result.PROBLEM,
            "{client} has no subscription at all.",
            "Have the client subscribe after each connection that begins without a session (Session Present 0)."),
    FILTER_CASE(
            Result.PROBLEM,
            "{client} is subscribed to {filter}, which differs from {topic} in upper and lower case.",
            "Write both in the same way."),
    FILTER_SLASH(
            Result.PROBLEM,
            "{client} is subscribed to {filter}, which differs from {topic} by a slash at the beginning or end.",
            "Leave the outer slash out on both sides: with it the topic has one more, empty level."),
    FILTER_ONE_LEVEL(
            Result.PROBLEM,
            "{client} is subscribed to {filter}, where + stands for exactly one level, and {topic} has more.",
            "Subscribe with # at the end instead."),
    FILTER_DOLLAR(
            Result.PROBLEM,
            "{client} is subscribed to {filter}. A wildcard at the beginning does not match {topic}, since that begins with $.",
            "Subscribe to a filter that begins with the same $ word."),
    FILTER_OTHER(
            Result.PROBLEM,
            "{client} has no subscription that matches {topic}. The one spelled most like it is {filter}.",
            "Compare topic and filter level by level, and subscribe to the topic itself if in doubt."),
    RECEIVE_FORBIDDEN(
            Result.PROBLEM,
            "{client} is subscribed, but access rules do not let it have messages of {topic}: {rule}.",
            "Allow it to receive the topic in the access rules."),
    // Reasons why messages are not being delivered now.
    QOS0_AWAY(
            Result.PROBLEM,
            "{client} is away since {at} ({why}), and subscribed to {filter} at QoS 0: such messages are not kept for it.",
            "Subscribe at QoS 1, and publish at QoS 1, too."),
    STUCK(
            Result.PROBLEM,
            "{waiting} messages wait for {client}, and there is room, but none is sent.",
            "The broker asks for them again every few seconds. If this stays, disconnect the client once, and report the defect."),
    NOT_READING(
            Result.PROBLEM,
            "{client} does not read what it is sent; {waiting} messages wait.",
            "Look at the client: it may be blocked in its own work, or its network is too slow."),
    WINDOW_FULL(
            Result.PROBLEM,
            "{client} has not acknowledged {inFlight} messages, and takes no more at a time; {waiting} messages wait.",
            "Look at the client: it must acknowledge what it has handled. A higher Receive Maximum only helps against a slow network."),
    AWAY(
            Result.PROBLEM,
            "{client} is not connected since {at} ({why}). {waiting} messages wait for it.",
            "It gets them when it connects again. Look at why it does not."),
    PUBLISHED_ALIKE(
            Result.PROBLEM,
            "Nothing was published to {topic} lately as far as the nodes remember, but to {near}.",
            "Publish and subscribe to exactly the same topic: letter case and outer slashes count."),
    // Messages dropped since the session or connection started. The drops may be old, so current problems rank higher.
    QUEUE_FULL(
            Result.PROBLEM,
            "So far {dropped} messages for {client} were dropped, because its queue was full.",
            "Let it connect more often or read faster, or raise mqtt.queue.messages and mqtt.queue.bytes."),
    EXPIRED(
            Result.PROBLEM,
            "So far {dropped} messages for {client} expired before they could be sent.",
            "Publish with a longer Message Expiry Interval, or let the client connect more often."),
    TOO_LARGE(
            Result.PROBLEM,
            "So far {dropped} messages for {client} were dropped, because they are larger than it takes.",
            "Raise the Maximum Packet Size of the client, or publish smaller messages."),
    SLOW_READER(
            Result.PROBLEM,
            "So far {dropped} messages of QoS 0 for {client} were dropped, because it did not read fast enough.",
            "Subscribe at QoS 1, or let the client read faster."),
    // Findings that are not errors but may explain the behavior.
    SHARED(
            Result.INFO,
            "{client} shares {filter} with {others} others: each message goes to one of them.",
            "Subscribe without $share to get all messages."),
    NO_LOCAL(
            Result.INFO,
            "{client} has subscribed to {filter} with No Local: it does not get what it publishes itself.",
            "Subscribe without No Local to get these messages, too."),
    TAKEN_OVER_ONCE(
            Result.INFO,
            "At {at} a newer connection with the client id {client} took the place of the one from {address}.",
            "If these are two devices, give each a client id of its own. If the device itself had connected again, all is well."),
    CONNECTING(
            Result.INFO,
            "The connection of {client} is being opened, or has just ended.",
            "Ask again in some seconds."),
    NODE_SILENT(
            Result.UNKNOWN,
            "The node that has the connection of {client} does not answer.",
            "Look at the state of the nodes. The others take over when they agree that it is gone."),
    SENDING(
            Result.INFO,
            "Messages are being sent to {client} at the moment; {waiting} wait.",
            "If it takes long, look at how fast the client acknowledges."),
    UNACKNOWLEDGED(
            Result.INFO,
            "{inFlight} messages were sent to {client}, and it has not acknowledged them.",
            "The broker has sent all it has. Look at what the client does with them."),
    NOT_PUBLISHED(
            Result.UNKNOWN,
            "The nodes remember no publish to {topic} since subscriptions changed last.",
            "Publish something as a test while you follow the topic with a trace."),
    FINE(
            Result.OK,
            "{client} is connected and gets what is published to {topic}.",
            "If something is missing, follow the topic with a trace: it shows each message and what becomes of it."),
    FINE_CLIENT(
            Result.OK,
            "{client} is connected, and nothing waits for it.",
            "Name a topic to learn whether it gets that."),

    // Supporting findings, which are never the verdict.
    CONNECTED(Result.OK, "{client} is connected to node {node}, from {address}."),
    SUBSCRIBED(Result.OK, "It is subscribed to {filter} at QoS {qos}, which matches."),
    MAY_RECEIVE(Result.OK, "Access rules let it have the topic."),
    PUBLISHED(Result.OK, "The nodes remember publishes to {topic}."),
    RETAINED(Result.INFO, "{topic} has a retained message, published at {at}. New subscriptions get it at once."),
    NOT_RETAINED(
            Result.INFO, "{topic} has no retained message: a new subscription gets nothing before the next publish."),
    MISSING(
            Result.UNKNOWN,
            "Not everybody answered. Silent nodes: {nodes}. Partitions of sessions that are missing: {partitions}.");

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

    /** Returns the finding in the OpenAPI schema {@code Step}. */
    JsonObject step(Map<String, String> values) {
        return json(code(), result, text, values);
    }

    /** Returns the advice for this finding in the OpenAPI schema {@code Step}. */
    JsonObject advice(Map<String, String> values) {
        return json("advice_" + code(), Result.INFO, advice, values);
    }

    private static JsonObject json(String code, Result result, String text, Map<String, String> values) {
        JsonObject all = new JsonObject();
        values.forEach(all::put);
        return new JsonObject()
                .put("code", code)
                .put("result", result.name().toLowerCase(Locale.ROOT))
                .put("text", filled(text, values))
                .put("values", all);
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
