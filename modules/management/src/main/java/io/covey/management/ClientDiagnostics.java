package io.covey.management;

import io.covey.broker.SessionReport;
import io.covey.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What the cluster has told of a client, and of a topic that it is to get. Only the management loop uses this. */
final class ClientDiagnostics {
    final String client;
    final @Nullable String topic;

    /** Null where there is no session, or nobody could tell. */
    @Nullable
    SessionReport session;

    /** Why nobody could tell of the session; the empty string where it is known. */
    String sessionTrouble = "";

    /** The newest events of its connections, newest first, as {@code ConnectionEvent}s of the API's document. */
    List<JsonObject> events = List.of();

    /** How often its connection was ended by another one within the last minute. */
    int takeovers;

    /** A client id that differs in a few letters, or the empty string. */
    String near = "";

    /** Null where it is allowed, or the client is not connected; else the rule. */
    @Nullable
    String subscribeForbidden;

    @Nullable
    String receiveForbidden;

    boolean published;
    final Set<String> publishedAlike = new TreeSet<>();

    /** Who gets the topic, as the route for subscriptions tells it. */
    List<JsonObject> receivers = List.of();

    boolean retainedKnown;

    @Nullable
    Message retained;

    final Set<String> silentNodes = new TreeSet<>();
    int partitionsMissing;

    ClientDiagnostics(String client, @Nullable String topic) {
        this.client = client;
        this.topic = topic;
    }
}
