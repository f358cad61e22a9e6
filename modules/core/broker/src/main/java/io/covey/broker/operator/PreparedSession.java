package io.covey.broker.operator;

import io.covey.bucket.command.Command;
import io.covey.bucket.model.SessionKind;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.settings.TextLength;
import io.covey.protocol.QoS;
import io.covey.protocol.Utf8;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request to create a session before its client's first connection.
 *
 * @param clientId with the prefix of its tenant, if it has one
 * @param filters Topic Filters, in which <code>${clientid}</code> and {@code %c} stand for the id that the client sends
 * @param expirySeconds the Session Expiry Interval, or null for the longest that is allowed
 * @param user the user that the session is bound to, with the same placeholders; empty for none
 */
public record PreparedSession(
        String clientId,
        List<String> filters,
        QoS qos,
        @Nullable Long expirySeconds,
        String user) {
    /** The maximum number of subscriptions of one prepared session, which a single command creates. */
    public static final int FILTERS_MAX = 100;

    private static final Pattern PLACEHOLDER = Pattern.compile("(?i:\\$\\{client_?id})|%c");

    /** Matches U+0000 and unpaired surrogates [MQTT-1.5.4-1] [MQTT-1.5.4-2]. */
    private static final Pattern NOT_MQTT = Pattern.compile("[\\x00\\p{Cs}]");

    private static final String FILTER_TOO_LONG = "a Topic Filter exceeds mqtt.topic-length or mqtt.topic-levels";

    /** Returns why the session cannot be created under these settings, or null. */
    @Nullable
    String problem(SessionSettings settings) {
        String problem = problemOfClientId(clientId, settings);
        if (problem != null) {
            return problem;
        }
        long expiryMax = settings.expiry().sessionSecondsMax();
        if (expiry(settings) < 1 || expiry(settings) > expiryMax) {
            return "the expiry must be above 0 and at most mqtt.session.expiry.max, which is " + expiryMax + " s";
        }
        if (qos == QoS.AT_MOST_ONCE) {
            return "the QoS must be 1 or 2, so that messages are queued";
        }
        if (isTooLong(user)
                || !Utf8.fits(expand(user))
                || NOT_MQTT.matcher(user).find()
                || hasUnknownPlaceholder(user)) {
            return "the user must be a valid User Name, in which only ${clientid} is replaced";
        }
        return problemOfFilters(settings);
    }

    /** Returns why no session can be created in advance for this client id, or null. */
    public static @Nullable String problemOfClientId(String clientId, SessionSettings settings) {
        String local = Namespace.local(clientId);
        int bytesMax = settings.packets().clientIdBytesMax();
        if (local.isEmpty() || TextLength.exceeds(local, bytesMax)) {
            return "the client id must have 1 to " + bytesMax + " bytes";
        }
        if (NOT_MQTT.matcher(local).find()) {
            return "the client id has a character that MQTT forbids";
        }
        if (SessionKind.of(clientId) != SessionKind.CLIENT || Namespace.isScoped(local)) {
            return "the client id is reserved for sinks, bridges or tenants";
        }
        return clientId.equals(Namespace.containing(clientId).id(local))
                ? null
                : "the client id of a tenant must have the form $tenants/NAME/ID";
    }

    private @Nullable String problemOfFilters(SessionSettings settings) {
        if (filters.isEmpty() || filters.size() > FILTERS_MAX) {
            return "a session needs 1 to " + FILTERS_MAX + " subscriptions, not " + filters.size();
        }
        for (String template : filters) {
            String problem = problemOfFilter(template, settings.packets());
            if (problem != null) {
                return problem;
            }
        }
        int max = settings.subscriptionsMax();
        return max > 0 && scopedFilters().size() > max
                ? "the subscriptions exceed mqtt.subscriptions-per-client, which is " + max
                : null;
    }

    private @Nullable String problemOfFilter(String template, SessionSettings.PacketLimits limits) {
        if (hasUnknownPlaceholder(template)) {
            return "a Topic Filter has an unknown placeholder; only ${clientid} is replaced";
        }
        if (TopicFilters.hasWildcard(clientId) && PLACEHOLDER.matcher(template).find()) {
            return "the client id has + or #, so its Topic Filter would match the topics of other clients";
        }
        if (isTooLong(template)) {
            return FILTER_TOO_LONG;
        }
        String filter = localFilter(template);
        if (!TopicFilters.isValid(filter) || NOT_MQTT.matcher(filter).find()) { // [MQTT-4.7.1-1] [MQTT-4.7.1-2]
            return "invalid Topic Filter; + must be a whole level, and # the whole last level";
        }
        if (TopicFilters.isShared(filter)) {
            return "a Shared Subscription cannot be prepared; declare its group instead";
        }
        if (Namespace.isScoped(clientId) && Namespace.isScoped(filter)) { // [tenant isolation]
            return "a Topic Filter is outside the client's tenant";
        }
        String scoped = Namespace.containing(clientId).topic(filter);
        return TextLength.exceeds(filter, limits.topicBytesMax())
                        || !Utf8.fits(scoped)
                        || TopicFilters.levels(filter) > limits.topicLevelsMax()
                        || TopicFilters.levels(scoped) > Command.Subscribe.LEVELS_MAX
                ? FILTER_TOO_LONG
                : null;
    }

    private static boolean hasUnknownPlaceholder(String template) {
        String rest = PLACEHOLDER.matcher(template).replaceAll("");
        return rest.contains("${") || rest.contains("%{") || rest.contains("%u");
    }

    /** Returns whether a template or its replacements exceed an MQTT string, without allocating the result. */
    private boolean isTooLong(String template) {
        return template.length() > Utf8.BYTES_MAX
                || PLACEHOLDER.matcher(template).results().count()
                                * Namespace.local(clientId).length()
                        > Utf8.BYTES_MAX;
    }

    private String expand(String template) {
        return PLACEHOLDER.matcher(template).replaceAll(Matcher.quoteReplacement(Namespace.local(clientId)));
    }

    /** Returns a filter as the client would send it. An operator may give it with the prefix of the client's tenant. */
    private String localFilter(String template) {
        String filter = expand(template);
        return Namespace.containing(clientId).owns(filter) ? Namespace.local(filter) : filter;
    }

    private List<String> scopedFilters() {
        Namespace namespace = Namespace.containing(clientId);
        return filters.stream()
                .map(template -> namespace.topic(localFilter(template)))
                .distinct()
                .toList();
    }

    private long expiry(SessionSettings settings) {
        return Objects.requireNonNullElse(expirySeconds, settings.expiry().sessionSecondsMax());
    }

    /** Returns the command for a request without a {@link #problem}. */
    Command.PrepareSession command(SessionSettings settings) {
        boolean keepsRetain = settings.retainAsPublished().match(Namespace.local(clientId));
        boolean queuesQos0 = settings.extensions().queuesQos0();
        List<Subscription> subscriptions = scopedFilters().stream()
                .map(filter -> new Subscription(filter, qos, false, keepsRetain, 0, 0, false, queuesQos0))
                .toList();
        return new Command.PrepareSession(clientId, expiry(settings), expand(user), subscriptions);
    }
}
