package io.covey.server;

import io.covey.config.AccessKeys;
import io.covey.config.AuthKeys;
import io.covey.config.BridgeKeys;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.config.ManagementKeys;
import io.covey.config.MqttKeys;
import io.covey.config.OidcKeys;
import io.covey.config.SharedSubscriptionKeys.Declared;
import io.covey.config.SinkKeys;
import io.covey.config.SourceKeys;
import io.covey.config.StorageKeys;
import io.covey.config.TargetKeys;
import io.covey.config.TenantKeys;
import io.covey.config.ValidationKeys;
import io.covey.server.management.ClientRestrictions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the settings whose default has changed since the previous release, if the change can affect a configuration.
 * {@code covey check} prints them before an upgrade. Each note ends with the step of the changelog.
 */
public final class UpgradeNotes {
    public static final String PREFIX = "Upgrading from 0.5: ";
    private static final Pattern SINGLE_LEVEL = Pattern.compile("\\$\\{(?!topic})[^}]*(?<!/#)}");
    private static final Pattern JSON_TEMPLATE = Pattern.compile("(?s)^\\s*[\\[{].*\\$\\{");

    /** A direction, which the long form of a rule quotes and may leave empty, followed by a QoS. */
    private static final Pattern RULE_WITH_QOS = Pattern.compile("(?i)\\s(out|in|both|\"\\w*\")\\s+\"?[0-2]");

    /** The PROXY protocol, TLS and WebSocket each had a timeout of 10 s. */
    private static final int FORMER_HANDSHAKE_SECONDS = 30;

    private final Configuration configuration;
    private final Stored stored;

    /**
     * What a running cluster stores besides its overrides.
     *
     * @param hasUsers whether it has MQTT users or roles
     * @param hasTokens whether it has API tokens
     */
    public record Stored(boolean hasUsers, boolean hasTokens) {
        public static final Stored NOTHING = new Stored(false, false);
    }

    private record Note(boolean applies, String text) {}

    private UpgradeNotes(Configuration configuration, Stored stored) {
        this.configuration = configuration;
        this.stored = stored;
    }

    /** Returns the notes that apply to a configuration and the stored records. */
    public static List<String> of(Configuration configuration, Stored stored) {
        return new UpgradeNotes(configuration, stored)
                .all()
                .filter(Note::applies)
                .map(note -> PREFIX + note.text)
                .toList();
    }

    private Stream<Note> all() {
        return Stream.of(
                new Note(
                        configuration.isSet(StorageKeys.SYNC_INTERVAL) && !configuration.isSet(StorageKeys.DURABILITY),
                        "storage.durability now defaults to fsync, which syncs every message regardless of storage.sync-interval; on an SD card or another slow disk, set storage.durability=os"),
                new Note(
                        (configuration.isSet(StorageKeys.MAX_SIZE)
                                        || configuration.isSet(StorageKeys.SPILL)
                                        || configuration
                                                .text(StorageKeys.DURABILITY)
                                                .equals("memory"))
                                && !configuration.isSet(MqttKeys.MEMORY_OVERFLOW),
                        "mqtt.memory-overflow now defaults to refuse, so from 75 % of the space, the largest queues block their topics; to evict messages instead, set mqtt.memory-overflow=drop-longest-absent"),
                new Note(
                        limitsQueues() && !configuration.isSet(MqttKeys.QUEUE_OVERFLOW),
                        "mqtt.queue.overflow now defaults to refuse, so a full queue blocks its topics; to drop its messages instead, set mqtt.queue.overflow=drop-newest"),
                new Note(
                        disconnectsAtTransientLimit(),
                        "a subscriber whose transient session reaches mqtt.queue.transient-messages or mqtt.queue.transient-bytes is now disconnected, and 0 means no limit; to drop its messages instead, set mqtt.queue.overflow=drop-newest"),
                new Note(
                        identifiesClients() && !configuration.isSet(AuthKeys.BIND_SESSIONS),
                        "auth.bind-sessions now defaults to true, so a session belongs to the first user who opens it; if user"
                                + " names rotate, set auth.session-owner"),
                new Note(
                        !hasNodeWideRules()
                                && (identifiesClients() || configuration.isSet(AccessKeys.RULES))
                                && !configuration.isSet(AccessKeys.ALLOW_WITHOUT_RULES),
                        "once any role or rule exists, or access.rules is empty, clients without rules are refused; stored users"
                                + " get the role unrestricted, but others need a role or access.allow-without-rules=true"),
                new Note(
                        !hasNodeWideRules()
                                && !configuration.get(AccessKeys.OPEN_EVENTS)
                                && !configuration.isSet(AccessKeys.OPEN_EVENTS),
                        "access.open-events now defaults to false here; a client that reads client events or delivery receipts needs a rule for $events/# before it reconnects, or its queued events can be dropped; access.open-events=true helps only while no role or rule exists"),
                new Note(
                        mayHaveRules(),
                        "with any ACL rule or role, a $share group admits only the user of its first member and that user's roles; other workers, and those of a declared group, need the rule 'allow user WORKER subscribe $share/NAME/#'"),
                new Note(
                        identifiesClients()
                                && configuration.get(ClusterKeys.FORMAT_VERSION).equals("14"),
                        "while cluster.format-version is 14, groups have no owners, so every reader of their topics can take their messages; reserve each with the rules 'allow user WORKER subscribe $share/NAME/#' and 'deny subscribe $share/NAME/#'"),
                new Note(
                        !configuration.get(TenantKeys.ATTRIBUTE).isEmpty() && !configuration.isSet(TenantKeys.REQUIRED),
                        "tenancy.required now defaults to true with tenancy.attribute, so a client without a tenant is refused; add its user to"
                                + " tenancy.backends, or set tenancy.required=false"),
                new Note(
                        (!configuration.get(TenantKeys.ATTRIBUTE).isEmpty()
                                        || !configuration
                                                .names(TenantKeys.SECTION)
                                                .isEmpty())
                                && !configuration.isSet(TenantKeys.METRICS_TENANTS),
                        "only 100 tenants now have their own traffic counters; to bill more by these metrics, raise tenancy.metrics-tenants"),
                new Note(
                        hasJwt() && !configuration.isSet(AuthKeys.JWT_REQUIRE_EXPIRY),
                        "a JWT without the claim exp is now rejected; if devices have such tokens, set auth.jwt.require-expiry=false"),
                new Note(
                        hasJwt() && !configuration.isSet(AuthKeys.JWT_ALLOW_SUPERUSER),
                        "the JWT claim is_superuser no longer bypasses the ACL; if clients rely on it, set auth.jwt.allow-superuser=true"),
                new Note(
                        configuration.isSet(AuthKeys.HTTP_URL)
                                || configuration.isSet(AccessKeys.HTTP_URL)
                                || configuration.isSet(AuthKeys.SQL_URL),
                        "JSON from HTTP services and in ACL columns is now parsed strictly, so a missing or trailing comma refuses or denies the client; correct such JSON"),
                new Note(
                        configuration.isSet(MqttKeys.CONNECT_TIMEOUT)
                                && configuration.seconds(MqttKeys.CONNECT_TIMEOUT) < FORMER_HANDSHAKE_SECONDS
                                && configuration.listeners().stream()
                                        .anyMatch(listener -> !listener.type().matches("tcp|unix")),
                        "mqtt.connect-timeout now includes the TLS and WebSocket handshakes, which had 10 s each; raise or remove it"),
                new Note(
                        configuration.names("bridges").stream()
                                .flatMap(name -> configuration.get(BridgeKeys.TOPICS.named(name)).stream())
                                .anyMatch(RULE_WITH_QOS.asPredicate().negate()),
                        "a bridge rule without a QoS now forwards each message with its own QoS, and queues it during an outage; to keep QoS 0, write it in the rule, as in 'sensors/# out 0'"),
                new Note(
                        configuration.names(ValidationKeys.SECTION).stream()
                                .anyMatch(name -> !configuration.isSet(ValidationKeys.MQTT3_ACTION.named(name))),
                        "validations now keep invalid MQTT 3 messages as dead letters, and disconnect their publishers when those are full; to discard them, set validations.NAME.mqtt3-action=drop"),
                new Note(
                        losesLocalTrust(),
                        "management.trust-local now defaults to auto, so local requests need credentials here; run covey as the node's user or root, give scripts a token from `covey tokens create`, and sign in with `covey dashboard`"),
                new Note(
                        configuration.get(ClusterKeys.BACKUP_COUNT).equals("2"),
                        "a write now needs only two of three replicas, so after a loss of quorum, five nodes may wait for a fourth; if any three must be able to resume, stop all nodes and set cluster.backup-count=3"),
                new Note(
                        ofAnyListener(ListenerKeys.CLIENT_CA_FILE),
                        "a listener with client-ca-file now rejects every certificate that `openssl verify -purpose sslclient` rejects; test a device's certificate that way, and put all partitions of a CRL into crl-file"),
                new Note(
                        configuration.listeners().stream()
                                .anyMatch(listener -> configuration
                                        .get(ListenerKeys.CERTIFICATE_IDENTITY_FIELD.named(listener.name()))
                                        .equals("subject")),
                        "certificate-identity-field=subject now has OpenSSL's form, which renames clients whose subjects have non-ASCII letters, =, # or attributes such as postalCode; if they have ACL rules or sessions under the names that 0.5 gave them, set it to unicode-subject"),
                new Note(
                        configuration.listeners().stream()
                                .anyMatch(listener -> listener.type().endsWith("websocket")
                                        && configuration.get(ListenerKeys.ALLOW_ANONYMOUS.named(listener.name()))
                                        && configuration
                                                .get(ListenerKeys.ALLOWED_ORIGINS.named(listener.name()))
                                                .isEmpty()),
                        "a WebSocket listener now refuses anonymous clients in web pages of other origins; list those in listeners.NAME.allowed-origins, and let a proxy forward the Host header"),
                new Note(
                        templates(TargetKeys.TOPIC, SourceKeys.TOPIC).anyMatch(SINGLE_LEVEL.asPredicate()),
                        "in the topic of a republish sink or a source, a value with / now makes its row a dead letter; to allow levels, write the placeholder as ${NAME/#}"),
                new Note(
                        templates(SinkKeys.PAYLOAD, SourceKeys.PAYLOAD).anyMatch(JSON_TEMPLATE.asPredicate()),
                        "in the JSON payload of a republish sink or a source, values are now escaped, and text outside quotes becomes a JSON string; convert it in the rule with float, int or json_decode"));
    }

    private boolean limitsQueues() {
        return configuration.isSet(MqttKeys.QUEUE_MESSAGES)
                || configuration.isSet(MqttKeys.QUEUE_BYTES)
                || configuration.names("bridges").stream()
                        .anyMatch(name -> configuration.isSet(BridgeKeys.QUEUE_MESSAGES.named(name))
                                || configuration.isSet(BridgeKeys.QUEUE_BYTES.named(name)))
                || configuration.names("groups").stream()
                        .filter(name ->
                                configuration.get(Declared.OVERFLOW.named(name)).equals("default"))
                        .anyMatch(name -> configuration.isSet(Declared.MAX_MESSAGES.named(name))
                                || configuration.isSet(Declared.MAX_BYTES.named(name)));
    }

    private boolean disconnectsAtTransientLimit() {
        return (configuration.isSet(MqttKeys.QUEUE_TRANSIENT_MESSAGES)
                        || configuration.isSet(MqttKeys.QUEUE_TRANSIENT_BYTES))
                && (!configuration.isSet(MqttKeys.QUEUE_OVERFLOW)
                        || configuration.get(MqttKeys.QUEUE_OVERFLOW).equals("refuse"));
    }

    private boolean identifiesClients() {
        return stored.hasUsers
                || configuration.listeners().stream()
                        .anyMatch(listener -> !configuration.get(ListenerKeys.ALLOW_ANONYMOUS.named(listener.name())))
                || !configuration.get(AccessKeys.OPEN_EVENTS);
    }

    private boolean mayHaveRules() {
        return identifiesClients() || hasNodeWideRules() || ofAnyListener(ListenerKeys.ACCESS_FILE);
    }

    private boolean hasNodeWideRules() {
        return !configuration.get(AccessKeys.RULES).isEmpty()
                || !configuration.get(AccessKeys.FILE).isEmpty()
                || !configuration.get(AccessKeys.HTTP_URL).isEmpty();
    }

    private boolean ofAnyListener(Key<String> key) {
        return configuration.listeners().stream()
                .anyMatch(listener ->
                        !configuration.get(key.named(listener.name())).isEmpty());
    }

    private boolean hasJwt() {
        return !configuration.get(AuthKeys.JWT_KEY_FILE).isEmpty()
                || !configuration.get(AuthKeys.JWT_JWKS_URL).isEmpty();
    }

    /** Single sign-on has always turned the trust off. */
    private boolean losesLocalTrust() {
        return !configuration.isSet(ManagementKeys.TRUST_LOCAL)
                && configuration.get(OidcKeys.ISSUER).isEmpty()
                && (stored.hasUsers
                        || stored.hasTokens
                        || !ClientRestrictions.configured(configuration).isEmpty()
                        || configuration.isSet(ManagementKeys.USERS_FILE)
                        || configuration.isSet(ManagementKeys.TOKENS_FILE));
    }

    private Stream<String> templates(Key<String> ofSink, Key<String> ofSource) {
        return Stream.concat(
                        configuration.names("sinks").stream()
                                .filter(name -> configuration
                                        .get(SinkKeys.TYPE.named(name))
                                        .equals("republish"))
                                .map(ofSink::named),
                        configuration.names("sources").stream().map(ofSource::named))
                .map(configuration::get);
    }
}
