package io.covey.broker.receipt;

import io.covey.broker.publish.Publication;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.publish.Violation;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.model.SelfTestClient;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.connection.settings.SessionSettings;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.Sender;
import io.covey.protocol.UserProperty;
import io.covey.protocol.Utf8;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;

/** Adds the id for delivery receipts, and the sender, to a message's User Properties. Confined to the shard's loop. */
final class MessageStamps {
    private static final String CLIENT_ID = "sender-client-id";
    private static final String USER = "sender-username";
    private static final String RECEIVED_AT = "received-at";
    private static final Set<String> OF_SENDER = Set.of(CLIENT_ID, USER, RECEIVED_AT);
    private static final String ESCAPE = "$client/";
    private static final List<String> RESERVED =
            List.of(SinkInput.OPERATOR, SinkInput.SOURCE_PREFIX, SessionKind.SINK_QUEUE.clientId(""), ESCAPE);
    private static final Violation INVALID_ID = new Violation(
            ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
            "the User Property " + Message.ID_PROPERTY + " must have 1 to " + TrackedMessage.ID_CHARS_MAX
                    + " characters");

    private final EventLoop loop;
    private String idPrefix = "";
    private long lastId;

    MessageStamps(EventLoop loop) {
        this.loop = loop;
    }

    /** Returns the publication, or one with the stamped message. It may have a violation or a rejection. */
    Publication apply(Publication original, SessionSettings.Extensions settings) {
        MessageSource source = original.source;
        Message message = original.message;
        boolean namesSender = matches(settings.senderFilters(), message.topic());
        boolean tracks = message.qos() != QoS.AT_MOST_ONCE
                && (matches(settings.receiptFilters(), message.topic())
                        || (source == MessageSource.REST && original.owner.awaitsOutcomes()));
        if ((!namesSender && !tracks)
                || source == MessageSource.EVENT
                || source == MessageSource.CERTIFICATE
                || (source == MessageSource.CLIENT && SelfTestClient.matches(original.publisher))) {
            return original;
        }
        SinkInput sender = original.owner.sinkInput(original);
        List<Properties.Entry> entries = new ArrayList<>(message.properties().entries());
        String senderId = senderId(original);
        if (namesSender) {
            nameSender(entries, senderId, sender);
        }
        tracks &= !sender.republishedBy().contains(SinkInput.RECEIPT); // a rule must not make receipts of receipts
        String id = Message.idOf(message.properties());
        if (tracks && id == null) {
            DeduplicationId origin = original.origin();
            entries.add(entry(Message.ID_PROPERTY, origin == null ? nextId() : idOf(origin)));
        }
        Message stamped =
                message.withTopic(message.topic(), Properties.of(entries)).withTracking(tracks);
        if (stamped.isTracked()) {
            String clientId = withTenant(senderId, original.publisher);
            stamped = stamped.trackedFrom(new Sender(clientId, sender.identity().user()));
        }
        Publication publication = original.withMessage(stamped);
        // Wills and delayed messages were accepted earlier, so they must not be dropped now.
        if (tracks && source != MessageSource.WILL && source != MessageSource.DELAYED) {
            if (id != null && (id.isEmpty() || id.length() > TrackedMessage.ID_CHARS_MAX)) {
                publication.reject(INVALID_ID);
            }
        }
        return publication;
    }

    /** Returns whether a filter matches the topic, as its tenant or as a backend knows it. */
    static boolean matches(List<String> filters, String topic) {
        for (int i = 0; i < filters.size(); i++) {
            if (TopicFilters.matches(filters.get(i), topic)
                    || (Namespace.isScoped(topic) && TopicFilters.matches(filters.get(i), Namespace.local(topic)))) {
                return true;
            }
        }
        return false;
    }

    /** Escapes the id of a client that could pass for the REST API, a sink or a source. */
    private static String senderId(Publication publication) {
        if (SelfTestClient.matches(publication.publisher)) {
            return SinkInput.OPERATOR;
        }
        String id = Namespace.local(publication.publisher);
        boolean ofClient = publication.source != MessageSource.REPUBLISH && publication.source != MessageSource.KAFKA;
        return ofClient && RESERVED.stream().anyMatch(id::startsWith) ? ESCAPE + id : id;
    }

    /** Prefixes a result of {@link #senderId} with the tenant of the publisher's full client id. */
    private static String withTenant(String id, String full) {
        if (id.startsWith(ESCAPE)) {
            return full.substring(0, full.length() - Namespace.local(full).length()) + id;
        }
        return id.equals(SinkInput.OPERATOR) ? id : full;
    }

    private void nameSender(List<Properties.Entry> entries, String clientId, SinkInput sender) {
        // Some libraries expose User Properties as case-insensitive headers.
        entries.removeIf(entry -> entry.value() instanceof UserProperty pair
                && OF_SENDER.contains(pair.name().toLowerCase(Locale.ROOT)));
        entries.add(entry(CLIENT_ID, clientId));
        String user = sender.identity().verifiedUser();
        if (!user.isEmpty() && Utf8.fits(user) && Utf8.isSendable(user)) {
            entries.add(entry(USER, user));
        }
        entries.add(entry(
                RECEIVED_AT, Long.toString(loop.wallMillis(sender.message().publishedAtMillis()))));
    }

    private static Properties.Entry entry(String name, String value) {
        return new Properties.Entry(Property.USER_PROPERTY, new UserProperty(name, value));
    }

    /** A retry after a failover gets the same id, because some receivers and sinks keep its first attempt. */
    private static String idOf(DeduplicationId origin) {
        String issuer = origin.incarnation() + "/" + origin.source();
        return Long.toHexString(UUID.nameUUIDFromBytes(issuer.getBytes(StandardCharsets.UTF_8))
                        .getLeastSignificantBits())
                + "-" + origin.number();
    }

    private String nextId() {
        if (idPrefix.isEmpty()) {
            idPrefix = Long.toHexString(loop.uniqueLong()) + "-";
        }
        return idPrefix + ++lastId;
    }
}
