package io.covey.observability;

import io.covey.access.ClientIdentity;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.Redaction;
import io.covey.broker.spi.RevealedName;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.Identity;
import io.covey.protocol.ReasonCode;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Logs refused connections, forced disconnects and ACL denials, with their causes, and optionally every connection. */
final class ClientLog {
    /** Client ids and user names are truncated to this many characters in the log. */
    private static final int SHOWN_MAX = 64;

    private final RefusalLog log;
    private final TakeoverLog takeovers;
    private final Consumer<String> line;
    private volatile boolean connectionsLogged;

    ClientLog(Consumer<String> line) {
        this.line = line;
        this.log = new RefusalLog(
                line, System.nanoTime(), Metric.CONNECTIONS_REFUSED.id() + " and " + Metric.CONNECTION_EVENTS.id());
        this.takeovers = new TakeoverLog(log);
    }

    /** Sets the session lookup that the takeover log uses to find a client's current address. */
    void useSessions(Sessions sessions) {
        takeovers.useSessions(sessions);
    }

    int recentTakeovers(String clientId) {
        return takeovers.recentCount(clientId, System.nanoTime());
    }

    void logConnections(boolean on) {
        connectionsLogged = on;
    }

    void logConnected(ClientName client) {
        if (isConnectionLogged(client)) {
            line.accept("client connected;" + fields(client) + " protocol=" + client.version());
        }
    }

    /** Returns false for in-process clients such as the periodic self-test, whose address is their listener's name. */
    private boolean isConnectionLogged(ClientName client) {
        return connectionsLogged && !client.remoteAddress().equals(client.listener());
    }

    void logEvent(ClientName client, ConnectionEvent event, ReasonCode reason, String detail) {
        if (event == ConnectionEvent.DISCONNECTED && isConnectionLogged(client)) {
            line.accept("client disconnected;" + fields(client) + " reason=" + Refusal.code(reason));
        }
        if (event == ConnectionEvent.DISCONNECTED && reason == ReasonCode.SESSION_TAKEN_OVER) {
            takeovers.takenOver(client.clientId(), client.remoteAddress(), System.nanoTime());
            return;
        }
        if (event == ConnectionEvent.SUBSCRIPTION_REFUSED && reason == ReasonCode.NOT_AUTHORIZED) {
            return; // already logged as an ACL denial, with the rule
        }
        Refusal refusal = Refusal.of(event, reason, detail);
        if (refusal != null) {
            // Omit the Topic Filter from the grouping key, since it can differ for each client.
            String common = event == ConnectionEvent.SUBSCRIPTION_REFUSED
                    ? "rejected a subscription. " + refusal.remedy()
                    : describe(refusal);
            log.log(who(client) + reason, common, text(client, event, reason, refusal), System.nanoTime());
        }
    }

    /** Logs an ACL denial. */
    void notPermitted(ClientIdentity client, boolean userNameHidden, String action, String topic, String rule) {
        long now = System.nanoTime();
        String who = action + " of " + client.clientId();
        if (log.again(who, now)) {
            return; // skip building the text, since every message of the client may be denied
        }
        String user = client.userName() == null
                ? ""
                : " user=" + quoted(Redaction.userName(client.userName(), userNameHidden));
        String denial = action.equals("receive")
                ? "the ACL denied a delivery, which is withheld"
                : "the ACL denied a " + action;
        log.log(
                who,
                denial,
                denial + "; clientId=" + quoted(client.clientId()) + user + " address="
                        + client.address() + " topic=" + quoted(topic) + " rule="
                        + (rule.isEmpty() ? "none" : printable(withRedactedUser(rule, client, userNameHidden))),
                now);
    }

    /** Redacts the client's user name in the description of a rule, whose advice may name it. */
    static String withRedactedUser(String rule, ClientIdentity client, boolean userNameHidden) {
        String user = client.userName();
        String shown = user == null ? "" : Redaction.userName(user, userNameHidden);
        return user == null || user.isEmpty() || shown.equals(user)
                ? rule
                : rule.replaceAll("(?<=[ \"])" + Pattern.quote(user) + "(?=[ \"'])", Matcher.quoteReplacement(shown));
    }

    /** Logs a connection that was closed on accept because a limit was reached. */
    void logLimitReached(String listener, String limit) {
        String text = "refusing connections: a limit is reached; listener=" + listener + " limit=" + limit + ". "
                + ClientMessage.CONNECTION_LIMIT.remedy();
        log.log("listener " + listener, text, text, System.nanoTime());
    }

    /** Describes a connection that was closed on accept because a limit was reached. */
    static Refusal limitReached(String limit) {
        return ClientMessage.CONNECTION_LIMIT.refusal(limit);
    }

    /** Logs a connection that was refused before MQTT started. */
    void refusedBeforeMqtt(String listener, String remoteAddress, RevealedName name, Refusal refusal) {
        String names = (name.clientId().isEmpty() ? "" : " clientId=" + quoted(name.clientId()))
                + (name.user().isEmpty() ? "" : " user=" + quoted(name.user()));
        // The grouping key omits the cause, which can contain a different path each time.
        log.log(
                names
                        + (remoteAddress.isEmpty() ? "listener " + listener : "@" + host(remoteAddress))
                        + refusal.remedy(),
                "refused a connection; listener=" + listener + ". " + refusal.remedy(),
                "refused a connection: " + printable(refusal.why()) + ";" + names
                        + (remoteAddress.isEmpty() ? "" : " address=" + remoteAddress) + " listener=" + listener + ". "
                        + refusal.remedy(),
                System.nanoTime());
    }

    void tick() {
        log.tick(System.nanoTime());
    }

    /**
     * Returns the key by which a client's log lines are rate-limited: the client id, or else user and host. Clients
     * behind a proxy can share a host.
     */
    private static String who(ClientName client) {
        return client.clientId().isEmpty() ? client.userName() + "@" + host(client.remoteAddress()) : client.clientId();
    }

    private static String text(ClientName client, ConnectionEvent event, ReasonCode reason, Refusal refusal) {
        StringBuilder text = new StringBuilder(
                switch (event) {
                    case CONNECT_REFUSED -> "refused a connection: ";
                    case SUBSCRIPTION_REFUSED -> "rejected a subscription: ";
                    default -> "disconnected a client: ";
                });
        text.append(refusal.why()).append(';').append(fields(client));
        text.append(" reason=").append(Refusal.code(reason));
        return refusal.remedy().isEmpty() ? text.toString() : text + ". " + refusal.remedy();
    }

    private static String fields(ClientName client) {
        StringBuilder text = new StringBuilder();
        if (!client.clientId().isEmpty()) {
            text.append(" clientId=").append(quoted(client.clientId()));
        }
        Identity identity = client.identity();
        if (!identity.user().isEmpty()) {
            text.append(" user=").append(quoted(identity.user()));
        }
        if (!identity.claimedUser().isEmpty() && !identity.claimedUser().equals(identity.user())) {
            text.append(" claimedUser=").append(quoted(identity.claimedUser()));
        }
        text.append(" address=").append(client.remoteAddress());
        text.append(" listener=").append(client.listener());
        return text.toString();
    }

    private static String describe(Refusal refusal) {
        return refusal.remedy().isEmpty() ? refusal.why() : refusal.why() + ". " + refusal.remedy();
    }

    static String host(String address) {
        int port = address.lastIndexOf(':');
        return port < 0 ? address : address.substring(0, port);
    }

    /** Quotes and truncates client-supplied text, and replaces control characters to prevent log injection. */
    static String quoted(String given) {
        int end = given.offsetByCodePoints(0, Math.min(SHOWN_MAX, given.codePointCount(0, given.length())));
        return "'" + printable(given.substring(0, end)) + (end < given.length() ? "...'" : "'");
    }

    static String printable(String given) {
        StringBuilder text = new StringBuilder();
        given.codePoints()
                .map(character -> Character.isISOControl(character) ? '?' : character)
                .forEach(text::appendCodePoint);
        return text.toString();
    }
}
