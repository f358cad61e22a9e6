package io.covey.access;

import io.covey.access.RulePermissions.Fallback;
import io.covey.config.AccessKeys;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.config.TextFile;
import io.covey.config.UnusableFileException;
import io.covey.config.WatchedFile;
import io.covey.connection.spi.DenialPolicy;
import io.covey.connection.spi.Permissions;
import io.covey.outbound.HttpSettings;
import io.covey.protocol.QoS;
import io.covey.reload.PreparedChange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configured ACL: the rules in {@code access.rules}, followed by those in {@code access.file}. Changes take effect
 * immediately, also for connected clients.
 */
public final class AccessRules implements AccessControl {
    private static final Logger LOG = LoggerFactory.getLogger(AccessRules.class);

    /** The maximum size of the ACL file, which is enough for more than a million rules. */
    private static final int BYTES_MAX = 64 << 20;

    private static final String FILE_KIND = "ACL file";

    private volatile RuleSource source;
    private volatile @Nullable HttpAclService service;

    /** A source without rules, which takes effect together with the service that the same reload adds. */
    private volatile @Nullable RuleSource awaitingService;

    private final DenialPolicy denialPolicy;
    private final AclHistory history;
    private final AtomicInteger revision = new AtomicInteger();
    private volatile Runnable fileChanged = () -> {};
    private final Function<ClientIdentity, Fallback> fallbacks = this::fallback;
    private final DenialListener denials;

    /** The ACLs of the listeners that have their own file, by listener name. */
    private volatile Map<String, ListenerAcl> listeners = Map.of();

    /**
     * The source of the rules that apply to all clients.
     *
     * @param file the watched ACL file, or null if none is configured
     */
    private record RuleSource(Rules configured, @Nullable WatchedFile<Rules> file, boolean isOverridden) {
        /** Reads the rules. Blocks. */
        static RuleSource of(Configuration configuration) {
            List<Rule> configured = AccessRules.configured(configuration);
            String path = configuration.get(AccessKeys.FILE);
            boolean isOverridden =
                    isOverride(configuration, AccessKeys.RULES) || isOverride(configuration, AccessKeys.FILE);
            if (path.isEmpty()) {
                return new RuleSource(Rules.configured(configured, WithoutRules.of(configuration)), null, isOverridden);
            }
            return new RuleSource(Rules.NONE, watch(configuration, AccessKeys.FILE, configured), isOverridden);
        }

        Rules rules() {
            return file == null ? configured : file.content();
        }
    }

    private AccessRules(RuleSource source, Configuration configuration, DenialListener denials, AclHistory history) {
        this.history = history;
        recordRules(configuration);
        this.source = source;
        this.denialPolicy = new DenialPolicy(
                DenialPolicy.Publish.valueOf(configuration
                        .get(AccessKeys.REFUSED_PUBLISH)
                        .toUpperCase(Locale.ROOT)
                        .replace('-', '_')),
                configuration.get(AccessKeys.DENIED_DELIVERY).equals("withhold"));

        this.denials = denials;
        prepareSources(configuration).apply();
    }

    @Override
    public PreparedChange prepareSources(Configuration configuration) {
        Map<String, ListenerAcl> acls = new HashMap<>();
        for (String listener : listenersWithFile(configuration)) {
            ListenerAcl acl = listeners.get(listener); // a listener keeps its file while it is open
            if (acl == null) {
                WatchedFile<Rules> file = watch(configuration, ListenerKeys.ACCESS_FILE.named(listener), List.of());
                acl = new ListenerAcl(file, denials, denialPolicy);
            }
            acls.put(listener, acl);
        }
        boolean queriesRules = !configuration.get(AuthKeys.SQL_RULES_QUERY).isEmpty();
        HttpAclService before = service;
        if (before != null && before.hasSettingsOf(configuration)) {
            return () -> use(acls, before, queriesRules);
        }
        // Last, so that an invalid file leaves no connection pool behind.
        HttpAclService next =
                configuration.get(AccessKeys.HTTP_URL).isEmpty() ? null : new HttpAclService(configuration);
        return PreparedChange.of(
                () -> {
                    use(acls, next, queriesRules);
                    if (before != null) {
                        before.closeAfterPendingRequests();
                    }
                    if (before != null && next == null) {
                        LOG.info("access.http.url was removed; its rules no longer apply to new connections");
                    }
                },
                next == null ? () -> {} : next::close);
    }

    private void use(Map<String, ListenerAcl> acls, @Nullable HttpAclService current, boolean queriesRules) {
        service = current; // before the history, which alone would disconnect the clients
        source = Objects.requireNonNullElse(awaitingService, source);
        awaitingService = null;
        if (current != null) {
            history.recordRules(AclHistory.ALL_CLIENTS);
        }
        if (queriesRules) {
            history.recordRules(AclHistory.SUPPLIED);
        }
        for (String listener : acls.keySet()) {
            history.recordRules(AclHistory.AUTHENTICATED);
            history.recordRules(AclHistory.ofListener(listener));
        }
        listeners = acls;
        revision.incrementAndGet();
    }

    /** Rules that exist only as a runtime override have their own scope, so that {@code covey acl reset} undoes them. */
    private void recordRules(Configuration configuration) {
        if (isConfigured(configuration, AccessKeys.RULES)
                || (isConfigured(configuration, AccessKeys.FILE)
                        && !configuration.get(AccessKeys.FILE).isEmpty())) {
            history.recordRules(AclHistory.ALL_CLIENTS);
        } else if (!configuration.get(AccessKeys.RULES).isEmpty()
                || !configuration.get(AccessKeys.FILE).isEmpty()) {
            history.recordRules(AclHistory.WHILE_OVERRIDDEN);
        }
    }

    /** Returns whether a key is set in the file, the environment or the command line, even to an empty value. */
    private static boolean isConfigured(Configuration configuration, Key<?> key) {
        return configuration.isSet(key) && !isOverride(configuration, key);
    }

    private static boolean isOverride(Configuration configuration, Key<?> key) {
        return Configuration.RUNTIME_OVERRIDE.equals(configuration.source(key));
    }

    @Override
    public CompletableFuture<?> recordSuppliedRules(ClientIdentity client, String method) {
        // A backend can mark its superusers without restricting anybody.
        if (!client.hasSuppliedRules()
                || ClientIdentity.SUPERUSER_ACL.equals(client.attributes().get(ClientIdentity.ACL))) {
            return CompletableFuture.completedFuture(true);
        }
        if (!history.hasHadRules(AclHistory.SUPPLIED) && !admitsWithoutRules()) {
            LOG.warn(
                    "authentication supplied ACL rules, so clients without rules are refused from now on; method={}; give their"
                            + " users a role, or set access.allow-without-rules=true",
                    method);
        }
        history.recordRules(method); // read by nodes of release 0.6
        history.recordRules(AclHistory.SUPPLIED);
        return admitsWithoutRules()
                ? CompletableFuture.completedFuture(true)
                : history.whenApplied(AclHistory.SUPPLIED);
    }

    @Override
    public @Nullable String refusal(ClientIdentity client, String listener, String method) {
        String reason = isCovered(client) ? null : refusalWithoutRules(listener, method);
        // A reload may have added the first rules, and their history, since the first check.
        return reason == null || isCovered(client) ? null : reason;
    }

    private boolean isCovered(ClientIdentity client) {
        return admitsWithoutRules()
                || client.hasSuppliedRules()
                || client.attributes().containsKey(ClientIdentity.RULES);
    }

    /** Returns whether the configuration decides about clients without rules of their own, regardless of the history. */
    private boolean admitsWithoutRules() {
        WithoutRules fallback = source.rules().unconfigured;
        return fallback == null || fallback.alwaysAllowed() || service != null;
    }

    private @Nullable String refusalWithoutRules(String listener, String method) {
        if (history.hasHadRules(AclHistory.ALL_CLIENTS)
                || history.hasHadRules(AclHistory.ofListener(listener))
                || (!method.isEmpty() && history.hasHadRules(AclHistory.AUTHENTICATED))
                || (method.isEmpty() && history.hasHadRules(AclHistory.SUPPLIED))
                || (source.isOverridden && history.hasHadRules(AclHistory.WHILE_OVERRIDDEN))) {
            return "no ACL rule applies to the client";
        }
        return history.hasHadRules(AclHistory.SUPPLIED)
                ? "the credentials have no ACL rules, but those of others do"
                : null;
    }

    private Fallback fallback(ClientIdentity client) {
        boolean hadService = service != null;
        boolean isAccepted = refusal(client, "", "") == null;
        if (hadService || service != null) { // a reload may add or remove it during the check
            return Fallback.DENIED;
        }
        return isAccepted ? Fallback.UNRESTRICTED : Fallback.DISCONNECTED;
    }

    @Override
    public int revision() {
        return revision.get();
    }

    @Override
    public boolean hasNodeWideRules() {
        return source.rules().unconfigured == null || service != null;
    }

    private static List<String> listenersWithFile(Configuration configuration) {
        return configuration.listeners().stream()
                .map(Configuration.Listener::name)
                .filter(name ->
                        !configuration.get(ListenerKeys.ACCESS_FILE.named(name)).isEmpty())
                .toList();
    }

    /** Loads the ACL file that a key names, behind the given rules, for hot reload. Blocks. */
    private static WatchedFile<Rules> watch(Configuration configuration, Key<String> key, List<Rule> first) {
        try {
            return WatchedFile.open(
                    Path.of(configuration.get(key)), FILE_KIND, BYTES_MAX, (lines, file) -> read(first, lines, file));
        } catch (UnusableFileException error) {
            throw configuration.unusable(key, error);
        }
    }

    @Override
    public AccessControl ofListener(String name) {
        AccessControl own = listeners.get(name);
        return own == null ? this : own;
    }

    /**
     * Loads the rules. Blocks.
     *
     * @throws ConfigurationException if a rule is invalid
     */
    public static AccessControl open(Configuration configuration, DenialListener denials, AclHistory history) {
        return new AccessRules(RuleSource.of(configuration), configuration, denials, history);
    }

    /** Like {@link #open(Configuration, DenialListener, AclHistory)}, for a process that stores nothing. */
    public static AccessControl open(Configuration configuration, DenialListener denials) {
        return open(configuration, denials, AclHistory.inMemory());
    }

    @Override
    public void change(Configuration configuration) {
        RuleSource next = RuleSource.of(configuration);
        awaitingService = null;
        WithoutRules without = next.rules().unconfigured;
        boolean addsService =
                service == null && !configuration.get(AccessKeys.HTTP_URL).isEmpty();
        if (without != null && addsService) {
            awaitingService = next;
        } else if (without == null || without.alwaysAllowed()) {
            source = next; // before the history, which alone would disconnect the clients
            recordRules(configuration);
        } else {
            recordRules(configuration); // before the source, which alone would leave the clients unrestricted
            source = next;
        }
        revision.incrementAndGet();
    }

    /**
     * The result of an ACL check.
     *
     * @param rule the deciding rule and its location, or the empty string if no rule matches
     */
    public record CheckResult(boolean allowed, String rule) {}

    /** Loads the node-wide rules and tests an operation, without a running node. Throws like {@link #open}. */
    public static CheckResult testConfigured(
            Configuration configuration,
            ClientIdentity client,
            boolean publishes,
            String topic,
            QoS qos,
            boolean retain) {
        Rules rules = rulesOf(configuration);

        boolean needsRules = !configuration.get(AccessKeys.HTTP_URL).isEmpty()
                || (configuration.isSet(AccessKeys.RULES) && !configuration.get(AccessKeys.ALLOW_WITHOUT_RULES));
        return new RulePermissions(
                        () -> rules,
                        client,
                        List.of(),
                        any -> needsRules ? Fallback.DENIED : Fallback.UNRESTRICTED,
                        DenialListener.NONE,
                        DenialPolicy.DEFAULT)
                .test(publishes, topic, qos, retain);
    }

    /**
     * Validates one rule.
     *
     * @param origin where the rule comes from, for the error message
     * @throws ConfigurationException if the rule is invalid
     */
    public static void checkRule(String rule, String origin) {
        RuleParser.parse(rule, new RuleLocation(origin, 0, ""));
    }

    @Override
    public CheckResult test(ClientIdentity client, boolean publishes, String topic, QoS qos, boolean retain) {
        return permissions(client, suppliedRules(client), DenialListener.NONE).test(publishes, topic, qos, retain);
    }

    @Override
    public @Nullable AclFileListing listing() {
        return source.rules().listing;
    }

    /** Validates the rules. Throws like {@link #open}. */
    public static void check(Configuration configuration) {
        rulesOf(configuration);
        checkListeners(configuration);
    }

    /** Validates the ACL files of the listeners. Throws like {@link #open}. */
    public static void checkListeners(Configuration configuration) {
        for (String listener : listenersWithFile(configuration)) {
            readOnce(configuration, ListenerKeys.ACCESS_FILE.named(listener), List.of());
        }
    }

    private static Rules rulesOf(Configuration configuration) {
        List<Rule> configured = configured(configuration);
        if (!configuration.get(AccessKeys.HTTP_URL).isEmpty()) {
            HttpSettings.read(configuration, AccessKeys.HTTP);
        }
        return readOnce(configuration, AccessKeys.FILE, configured);
    }

    private static Rules readOnce(Configuration configuration, Key<String> key, List<Rule> first) {
        String path = configuration.get(key);
        try {
            return path.isEmpty()
                    ? Rules.configured(first, WithoutRules.of(configuration))
                    : WatchedFile.read(Path.of(path), FILE_KIND, BYTES_MAX, (lines, file) -> read(first, lines, file));
        } catch (UnusableFileException error) {
            throw configuration.unusable(key, error);
        }
    }

    private static List<Rule> configured(Configuration configuration) {
        List<Rule> rules = new ArrayList<>();
        RuleLocation begin =
                new RuleLocation("rule ", 0, " of access.rules (" + configuration.source(AccessKeys.RULES) + ")");
        for (String text : configuration.get(AccessKeys.RULES)) {
            rules.add(RuleParser.parse(text, begin.at(rules.size() + 1)));
        }
        return rules;
    }

    private static Rules read(List<Rule> configured, List<String> lines, String file) throws UnusableFileException {
        List<Rule> all = new ArrayList<>(configured);
        try {
            all.addAll(rulesOf(lines, file));
        } catch (ConfigurationException error) {
            throw new UnusableFileException(String.valueOf(error.getMessage()));
        }
        return new Rules(all, AclSyntax.of(lines) == AclSyntax.MOSQUITTO, AclFileListing.of(file, lines));
    }

    /**
     * Parses a file in Covey's format, Mosquitto's {@code acl_file} format or EMQX's {@code acl.conf} format. The first
     * rule determines the format.
     */
    static List<Rule> rulesOf(List<String> lines, String file) {
        AclSyntax syntax = AclSyntax.of(lines);
        if (syntax != AclSyntax.COVEY) {
            return syntax == AclSyntax.MOSQUITTO ? MosquittoRules.read(lines, file) : EmqxRules.read(lines, file);
        }
        List<Rule> own = new ArrayList<>();
        RuleLocation begin = RuleLocation.line(file, 0);
        for (int i = 0; i < lines.size(); i++) {
            String line = TextFile.strip(lines.get(i));
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (!RuleParser.isLine(
                    line)) { // do not quote the line: the key may point to a file with secrets by mistake
                throw new ConfigurationException(begin.at(i + 1) + ": not an ACL rule; expected " + RuleParser.FORM);
            }
            own.add(RuleParser.parse(line, begin.at(i + 1)));
        }
        return own;
    }

    @Override
    public boolean asksService(ClientIdentity client) {
        return service != null && !client.attributes().containsKey(ClientIdentity.ACL);
    }

    @Override
    public void permit(ClientIdentity client, Consumer<@Nullable Permissions> answer) {
        HttpAclService current = service;
        if (current == null || client.attributes().containsKey(ClientIdentity.ACL)) {
            answer.accept(permissions(client, suppliedRules(client), denials));
        } else {
            current.find(
                    client, found -> answer.accept(found == null ? null : permissions(client, found.rules(), denials)));
        }
    }

    @Override
    public AccessControl preview(Configuration configuration, boolean addsRules) {
        AclHistory added = AclHistory.inMemory();
        if (addsRules) {
            added.recordRules(AclHistory.ALL_CLIENTS);
        }
        return open(configuration, DenialListener.NONE, new AclHistory() {
            @Override
            public boolean hasHadRules(String scope) {
                return added.hasHadRules(scope) || history.hasHadRules(scope);
            }

            @Override
            public void recordRules(String scope) {
                added.recordRules(scope);
            }
        });
    }

    @Override
    public Permissions simulate(ClientIdentity client, Permissions active) {
        return permissions(
                client, active instanceof RulePermissions rules ? rules.supplied() : null, DenialListener.NONE);
    }

    /** Returns the rules that came with the client's authentication, or null. */
    private static @Nullable RuleTree suppliedRules(ClientIdentity client) {
        String acl = client.attributes().get(ClientIdentity.ACL);
        return acl == null || acl.equals(ClientIdentity.EMPTY_ACL) ? null : ClientAclParser.of(acl, client);
    }

    private RulePermissions permissions(ClientIdentity client, @Nullable RuleTree supplied, DenialListener listener) {
        List<RuleTree> own = new ArrayList<>();
        String stored = client.attributes().get(ClientIdentity.RULES);
        if (stored != null) {
            own.add(ClientAclParser.ofStored(AclHistory.isGrantOverruled(client) ? "" : stored, client));
        }
        if (supplied != null) {
            own.add(supplied);
        }
        // Never Permissions.ALL: the first rule may be added while the client is connected.

        return new RulePermissions(() -> source.rules(), client, List.copyOf(own), fallbacks, listener, denialPolicy);
    }

    @Override
    public void onFileChanged(Runnable listener) {
        fileChanged = listener;
    }

    @Override
    public void refresh() {
        Runnable apply = () -> {
            revision.incrementAndGet();
            fileChanged.run();
        };
        WatchedFile<Rules> file = source.file();
        if (file != null) {
            file.refreshWhenStable(apply);
        }
        listeners.values().forEach(acl -> acl.reload(apply));
        HttpAclService current = service;
        if (current != null) {
            current.refresh();
        }
    }

    @Override
    public @Nullable String outage() {
        HttpAclService current = service;
        return current == null ? null : current.outage();
    }

    @Override
    public void close() {
        HttpAclService current = service;
        if (current != null) {
            current.close();
        }
    }
}
