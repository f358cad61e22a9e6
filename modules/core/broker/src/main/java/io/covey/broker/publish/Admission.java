package io.covey.broker.publish;

import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.ActiveTracer;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.Tracer;
import io.covey.broker.tenant.Remainder;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Derivation;
import io.covey.connection.publish.DelayedTopic;
import io.covey.connection.publish.PublishChecks;
import io.covey.connection.settings.SessionSettings;
import io.covey.control.NodeState;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.UserProperty;
import io.covey.protocol.Utf8;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The one step by which every message enters the broker, before it is numbered, retained or queued. Only this class
 * creates a {@link Publication}. It validates the message, caps its expiry, attaches the {@link PublishFeatures}, and
 * reports it to metrics and traces. A new rule belongs in {@link #validate}. Confined to the shard's event loop.
 */
public final class Admission {
    private static final Violation DROPPED =
            new Violation(ReasonCode.NOT_AUTHORIZED, "its publisher is not authorized");

    /** The publisher of client events in the traffic statistics. */
    private static final String EVENTS = "$events";

    private final NodeState state;
    private final ShardLimits limits;
    private final TenantAdmission tenants;
    private final BrokerEvents events;
    private final DropReporter drops;
    private final ActiveTracer tracing;
    private final PublishFeatures features;
    private final PublishFeatures.Capacity capacity;
    private volatile DueMessageAuthorizer dueMessages = (clientId, subject, message) -> true;
    private volatile @Nullable MessageValidator validator;

    public Admission(
            NodeState state,
            ShardLimits limits,
            TenantAdmission tenants,
            BrokerEvents events,
            DropReporter drops,
            ActiveTracer tracing,
            PublishFeatures features) {
        this.features = features;
        this.capacity = features.capacity();
        this.tenants = tenants;
        this.state = state;
        this.limits = limits;
        this.events = events;
        this.drops = drops;
        this.tracing = tracing;
    }

    /** Sets the ACL for wills and delayed messages that are due. Thread-safe. */
    public void authorizeDueMessages(DueMessageAuthorizer authorizer) {
        dueMessages = authorizer;
    }

    /** Sets the validator of message content. Thread-safe. */
    public void validateWith(MessageValidator content) {
        validator = content;
    }

    /**
     * Admits a connection's publish, whose expiry the connection has capped.
     *
     * @param delaySeconds -1 unless the message is delayed
     */
    Publication admit(
            MessageSource source,
            SessionHandle connection,
            PublicationOwner owner,
            Message message,
            long token,
            int packetId,
            int delaySeconds) {
        Publication publication = prepare(
                new Publication(source, owner, message, connection.clientId(), token, packetId, delaySeconds),
                connection);
        if (publication.violation != null) {
            return publication;
        }
        connection.events().publishReceived(publication.publisher, message);
        Tracer tracer = connection.tracer();
        if (tracer != null) {
            tracer.received(connection.name(), publication.message);
        }
        tenants.admit(publication, connection);
        if (!source.isApi() && state.isBridgeLoop(message)) {
            publication.dropped = true;
            drops.report(Cause.BRIDGE_LOOP, source, publication.publisher, message);
        } else if (message.qos() != QoS.AT_MOST_ONCE && state.storageFull()) {
            publication.refused = QuotaReason.STORAGE;
        } else if (!publication.isDelayed() && publication.refused == null && publication.violation == null) {
            // The connections of the REST API and of the self-test report nothing themselves.
            (source.isApi() ? events : connection.events()).admitted(source, publication.publisher, message);
        }
        if (source == MessageSource.REST && packetId == 0 && publication.isAccepted()) {
            features.receipts().deduplicate(publication);
        }
        capacity.attach(publication);
        return publication;
    }

    /**
     * Admits a connection's publish that the ACL denies, as a dead letter. It is validated when it is replayed.
     *
     * @param delaySeconds -1 unless the message is delayed
     */
    Publication admitDenied(
            MessageSource source,
            SessionHandle connection,
            PublicationOwner owner,
            Message message,
            long token,
            int packetId,
            int delaySeconds) {
        Publication publication =
                new Publication(source, owner, message, connection.clientId(), token, packetId, delaySeconds);
        publication.violation = Violation.DENIED;
        if (state.storageFull()) {
            publication.refused = QuotaReason.STORAGE;
        }
        return publication;
    }

    /** Returns the command that keeps a denied message in its user's queue. */
    DeclarationCommand.AppendDeadLetter deniedLetter(Publication denied, MessageLetter letter) {
        // A due message was accepted, and only moves. It is measured like the others, so the budget learns of it.
        long share = state.deadLetterBudget()
                .limitForDenied(Namespace.tenantOf(denied.publisher), tenants.queuedBytesMax(denied.publisher));
        boolean moves = denied.source == MessageSource.WILL || denied.source == MessageSource.DELAYED;
        DeduplicationId origin = denied.origin;
        return new DeclarationCommand.AppendDeadLetter(
                DeniedQueue.of(denied.publisher, dueMessages.userOf(letter.subject())),
                letter.encode(QoS.AT_LEAST_ONCE, Message.NEVER),
                origin == null ? null : origin.derive(Derivation.STORED_AS_INVALID),
                moves ? Long.MAX_VALUE : Math.min(share, Long.MAX_VALUE - 1));
    }

    /** Returns the ACL for messages whose client may be offline. Thread-safe. */
    public DueMessageAuthorizer authorizer() {
        return dueMessages;
    }

    /** Applies its tenant's rules to an invalid or denied message that is to become a dead letter. */
    void admitDeadLetter(Publication invalid) {
        tenants.admitDeadLetter(invalid);
    }

    void rejectedByQueue(Publication publication) {
        capacity.rejectedByQueue(publication);
    }

    /** Returns the limit for the dead letter of an invalid message, which is 0 while the disk is full. */
    long deadLetterLimit(Publication invalid) {
        String tenant = Namespace.tenantOf(invalid.message.topic());
        String publisher = tenant.isEmpty() ? invalid.publisher : tenant;
        return state.storageFull()
                ? 0
                : state.deadLetterBudget().limitForInvalid(publisher, invalid.message.sizeBytes());
    }

    /** Stamps and validates a message, and attaches the features that depend on its topic. */
    private Publication prepare(Publication received, @Nullable SessionHandle connection) {
        SessionSettings.Extensions settings = limits.sessionSettings().extensions();
        Publication publication = features.receipts().stamp(received, settings);
        // Retaining and numbering begin before the birth is known. Sparkplug allows neither for data and commands.
        boolean validatesLate =
                attach(publication, connection, settings) && !publication.message.retain() && publication.packetId == 0;
        if (publication.violation == null) {
            publication.violation = validate(publication, validatesLate);
        }
        return publication;
    }

    /** Returns whether the message's Sparkplug birth will be looked up. */
    private boolean attach(
            Publication publication, @Nullable SessionHandle connection, SessionSettings.Extensions settings) {
        if (publication.message.isTracked()) {
            features.receipts().attach(publication);
        }
        return settings.sparkplugAware()
                && !publication.isDelayed()
                && features.sparkplug().attach(publication, connection, this);
    }

    /**
     * Admits a message from a tenant's deferred queue. It was validated, stamped and counted before it went there.
     *
     * @param only the only receivers that lack the message, or null for all
     */
    public Publication admitDeferred(
            PublicationOwner owner,
            Message message,
            String publisher,
            long token,
            DeduplicationId origin,
            @Nullable Remainder only,
            long nowMillis) {
        Publication publication = create(MessageSource.REPUBLISH, owner, message, publisher, token, origin);
        if (only != null) {
            publication.skipRetaining();
        }
        if (only == null || !features.deferral().attachRemainder(publication, only)) {
            attach(publication, null, limits.sessionSettings().extensions());
        }
        tenants.admitDeferred(publication, nowMillis);
        if (only == null && !message.isExpired(nowMillis)) {
            capacity.attach(publication);
        }
        return publication;
    }

    /** Sends an admitted message only to these queues, because the retained store and all other receivers have it. */
    public void restrict(Publication publication, Remainder only) {
        publication.skipRetaining();
        features.deferral().attachRemainder(publication, only);
    }

    private static Publication create(
            MessageSource source,
            PublicationOwner owner,
            Message message,
            String publisher,
            long token,
            @Nullable DeduplicationId origin) {
        Publication publication = new Publication(source, owner, message, publisher, token, 0, -1);
        publication.origin = origin;
        return publication;
    }

    /** Rejects a connection's publish without validating it. */
    static Publication reject(
            MessageSource source,
            SessionHandle connection,
            PublicationOwner owner,
            Message message,
            long token,
            int packetId,
            Violation violation) {
        Publication publication = new Publication(source, owner, message, connection.clientId(), token, packetId, -1);
        publication.violation = violation;
        return publication;
    }

    /** Admits a message that the broker publishes by itself. The caller must not start it if it has a violation. */
    public Publication admit(
            MessageSource source,
            PublicationOwner owner,
            Message message,
            String publisher,
            long token,
            @Nullable DeduplicationId origin) {
        Publication publication = admit(create(source, owner, capExpiry(message), publisher, token, origin));
        if (owner.isRejectable() || owner.skipsBlockedQueues(publication)) { // a will always passes
            capacity.attach(publication);
        }
        return publication;
    }

    /** Returns a test of whether {@link #admitDue} can decide; see {@link DueMessageAuthorizer#prepare}. */
    public BooleanSupplier prepareDue(String clientId, String subject) {
        return subject.isEmpty() ? () -> true : dueMessages.prepare(clientId, subject);
    }

    /**
     * Admits the will or the delayed message of an outbox entry, if the current ACL allows it. If it has a violation,
     * the caller must pass it to {@link DueDenials} instead of starting it.
     *
     * @param subject the client's {@code Credential.subject}, or the empty string
     */
    public Publication admitDue(
            MessageSource source,
            PublicationOwner owner,
            Message message,
            String clientId,
            String subject,
            DeduplicationId origin) {
        Publication publication = create(source, owner, capExpiry(message), clientId, origin.number(), origin);
        boolean deleted = !subject.isEmpty() && dueMessages.isDeleted(clientId, subject);
        if (subject.isEmpty() || (!deleted && dueMessages.mayPublish(clientId, subject, message))) {
            return admit(publication);
        }
        // A dead letter would outlast the deletion of its user or tenant.
        boolean kept = !deleted
                && !tenants.isDeleted(message.topic())
                && state.members().formatVersion() >= FormatVersion.DENIED_LETTERS;
        if (!kept) {
            Cause denial = source == MessageSource.WILL ? Cause.WILL_DENIED : Cause.DELAYED_DENIED;
            drops.report(deleted ? Cause.USER_DELETED : denial, source, clientId, publication.message);
        }
        Publication denied =
                features.receipts().stamp(publication, limits.sessionSettings().extensions());
        denied.violation = kept ? Violation.DENIED : DROPPED;
        return denied;
    }

    /** Returns whether the ACL has denied a result of {@link #admitDue}. */
    public static boolean isDenied(Publication publication) {
        return Violation.DENIED.equals(publication.violation) || DROPPED.equals(publication.violation);
    }

    private Publication admit(Publication received) {
        MessageSource source = received.source;
        Publication publication = prepare(received, null);
        if (publication.violation == null) {
            tenants.admit(publication);
        }
        if (publication.refused == QuotaReason.TENANT || publication.dropped) {
            return publication;
        }
        if (publication.violation == null) {
            if (source != MessageSource.REPUBLISH && source != MessageSource.KAFKA) { // see countAccepted
                events.admitted(
                        source, source == MessageSource.EVENT ? EVENTS : publication.publisher, publication.message);
            }
            Tracer tracer = tracing.get();
            if (tracer != null) {
                tracer.published(
                        source, publication.owner.sinkInput(publication).clientId(), publication.message);
            }
        } else if (source != MessageSource.REPUBLISH && source != MessageSource.KAFKA) { // these keep a dead letter
            // The broker derives topics from valid names, so they can only be too long.
            boolean tooLong = publication.violation.reason() == ReasonCode.TOPIC_NAME_INVALID;
            Cause other =
                    TenantAdmission.DELETED.equals(publication.violation) ? Cause.REJECTED_BY_TENANT : Cause.INVALID;
            drops.report(tooLong ? Cause.TOPIC_TOO_LONG : other, source, publication.publisher, publication.message);
        }
        return publication;
    }

    /** Counts a message of a republish sink or a source once it needs no retry, which would pass admission again. */
    public void countAccepted(Publication publication) {
        if (!publication.dropped) {
            events.admitted(publication.source, publication.publisher, publication.message);
        }
    }

    private Message capExpiry(Message message) {
        long secondsMax = limits.sessionSettings().expiry().messageSecondsMax();
        return secondsMax == SessionSettings.NEVER_EXPIRES_SECONDS
                ? message
                : message.expiringBy(message.publishedAtMillis() + 1_000 * secondsMax);
    }

    /** Returns why a publish through the REST API would be rejected regardless of its content, or null. */
    public @Nullable Violation preview(Publish packet) {
        String topic = packet.topic();
        if (DelayedTopic.isDelayed(topic, limits.sessionSettings())) {
            DelayedTopic delayed = DelayedTopic.parse(topic);
            if (delayed == null) {
                return new Violation(ReasonCode.TOPIC_NAME_INVALID, DelayedTopic.EXPECTED);
            }
            topic = delayed.target();
        }
        return checkProtocol(
                MessageSource.REST,
                new Message(
                        topic, packet.payload(), packet.qos(), packet.retain(), packet.properties(), 0, Message.NEVER));
    }

    /** Applies the rules that the message has not passed yet, except those from which its source is exempt. */
    private @Nullable Violation validate(Publication publication, boolean late) {
        Message message = publication.message;
        Violation violation = checkProtocol(publication.source, message);
        violation = violation != null ? violation : TenantAdmission.checkResponseTopic(message);
        if (violation != null || validator == null || !hasNewContent(publication.source)) {
            return violation;
        }
        if (late) {
            publication.attach(new LateValidation(publication));
            return null;
        }
        return validateContent(publication);
    }

    private @Nullable Violation validateContent(Publication publication) {
        MessageValidator content = validatorOf(publication.message);
        return content == null ? null : content.validate(publication.owner.sinkInput(publication), tracing.get());
    }

    /** Validates the content once, after the earlier hook has found the message's Sparkplug birth. */
    private final class LateValidation implements StageHook {
        private final Publication publication;
        private boolean done;

        LateValidation(Publication publication) {
            this.publication = publication;
        }

        @Override
        public @Nullable PublishWait beforeRetaining() {
            if (!done && publication.violation == null) {
                publication.violation = validateContent(publication);
            }
            done = true;
            return null;
        }
    }

    /** Returns whether a validation applies to the content of this message. */
    public boolean validates(Message message) {
        return validatorOf(message) != null;
    }

    private static boolean hasNewContent(MessageSource source) {
        return switch (source) {
            case CLIENT, BRIDGE, REST, PLUGIN, REPUBLISH, KAFKA -> true;
            // Validated when they were accepted. A validation that has changed since must not drop them.
            case WILL, DELAYED -> false;
            case EVENT, CERTIFICATE -> false;
        };
    }

    /** Validates the content of a Will Message at CONNECT. */
    @Nullable
    Violation validateWill(String clientId, ClientName client, Message will) {
        Violation foreign = TenantAdmission.checkResponseTopic(will);
        MessageValidator content = validatorOf(will);
        return content == null || foreign != null
                ? foreign
                : content.validate(
                        new SinkInput(will, clientId, client.identity(), client.remoteAddress(), List.of()),
                        tracing.get());
    }

    private @Nullable MessageValidator validatorOf(Message message) {
        MessageValidator content = validator;
        return content != null && content.matches(message.topic()) && !isDeletion(message) ? content : null;
    }

    private @Nullable Violation checkProtocol(MessageSource source, Message message) {
        return switch (source) {
            // The decoder and PublishChecks have applied the same rules to the packet, and cache the result per topic.
            case CLIENT, WILL, DELAYED -> null;
            // Limits are for clients. These messages have no publisher that could correct them.
            case BRIDGE, EVENT, CERTIFICATE -> checkSyntax(message);
            case REST, PLUGIN -> isDeletion(message) ? checkDeletion(message) : checkAll(message);
            case REPUBLISH, KAFKA -> checkAll(message);
        };
    }

    private static boolean isDeletion(Message message) {
        return message.retain() && message.payload().length == 0;
    }

    /** An operator may delete whatever a bridge, or a client under earlier limits, has retained. */
    private @Nullable Violation checkDeletion(Message message) {
        Violation syntax = checkSyntax(message);
        return syntax != null || message.topic().startsWith(PublishChecks.BRIDGE_DATA)
                ? syntax
                : checkLimits(message, limits.sessionSettings().forInternalClient());
    }

    private @Nullable Violation checkAll(Message message) {
        Violation syntax = checkSyntax(message);
        return syntax != null ? syntax : checkLimits(message, limits.sessionSettings());
    }

    private static @Nullable Violation checkLimits(Message message, SessionSettings settings) {
        ReasonCode reason = PublishChecks.rejection(message, settings);
        if (reason != null) {
            return new Violation(reason, PublishChecks.describe(reason, message.topic(), settings));
        }
        int bytesMax = settings.packets().bytesMax();
        return message.packetBytesMax() <= bytesMax
                ? null
                : new Violation(
                        ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                        "the message exceeds mqtt.max-packet-size, which is " + bytesMax + " bytes");
    }

    /** Rejects what would be a malformed packet for the subscribers. */
    private static @Nullable Violation checkSyntax(Message message) {
        if (!TopicFilters.isValidName(message.topic())) {
            return invalidTopic("Topic Name");
        }
        if (Namespace.isScoped(message.topic()) && !Namespace.isWellFormed(message.topic())) {
            return new Violation(ReasonCode.TOPIC_NAME_INVALID, PublishChecks.EXPECTED_OF_TENANT);
        }
        List<Properties.Entry> entries = message.properties().entries();
        for (int i = 0; i < entries.size(); i++) {
            Properties.Entry entry = entries.get(i);
            if (entry.property() == Property.RESPONSE_TOPIC && !TopicFilters.isValidName((String) entry.value())) {
                return invalidTopic("Response Topic");
            }
            if (!isSendable(entry.value())) {
                return new Violation(
                        ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                        entry.property() + " contains U+0000 or an unpaired surrogate");
            }
        }
        return null;
    }

    private static Violation invalidTopic(String field) {
        return new Violation(
                ReasonCode.TOPIC_NAME_INVALID, field + " must have 1 to 65535 bytes without +, # or U+0000");
    }

    private static boolean isSendable(Object value) {
        if (value instanceof UserProperty pair) {
            return Utf8.isSendable(pair.name()) && Utf8.isSendable(pair.value());
        }
        return !(value instanceof String text) || Utf8.isSendable(text);
    }
}
