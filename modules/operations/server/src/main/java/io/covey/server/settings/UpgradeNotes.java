package io.covey.server.settings;

import io.covey.config.AccessKeys;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.config.TenantKeys;
import java.util.List;
import java.util.function.Predicate;

/**
 * Names the settings whose default has changed since the previous release, if the change can affect a configuration.
 * {@code covey check} prints them before an upgrade. Each note ends with the step of the changelog.
 */
public final class UpgradeNotes {
    private static final String PREFIX = "Upgrading from 0.5: ";

    private static final List<Note> NOTES = List.of(
            new Note(
                    configuration -> identifiesClients(configuration) && !configuration.isSet(AuthKeys.BIND_SESSIONS),
                    "auth.bind-sessions now defaults to true, so a session belongs to the first user who opens it; if user"
                            + " names rotate, set auth.session-owner"),
            new Note(
                    configuration -> !hasNodeWideRules(configuration)
                            && (identifiesClients(configuration) || configuration.isSet(AccessKeys.RULES))
                            && !configuration.isSet(AccessKeys.ALLOW_WITHOUT_RULES),
                    "once any role or rule exists, or access.rules is empty, clients without rules are refused; stored users"
                            + " get the role unrestricted, but others need a role or access.allow-without-rules=true"),
            new Note(
                    configuration -> !hasNodeWideRules(configuration)
                            && !configuration.get(AccessKeys.OPEN_EVENTS)
                            && !configuration.isSet(AccessKeys.OPEN_EVENTS),
                    "access.open-events now defaults to false here; clients that read client events or delivery receipts"
                            + " need a rule for $events/#, or access.open-events=true"),
            new Note(
                    configuration ->
                            hasNodeWideRules(configuration) || ofAnyListener(configuration, ListenerKeys.ACCESS_FILE),
                    "with access.rules or another ACL, a $share group admits only the user of its first member and that"
                            + " user's roles; other workers, and those of a newly declared group, need the rule 'allow"
                            + " subscribe $share/NAME/#'"),
            new Note(
                    configuration -> !configuration.get(TenantKeys.ATTRIBUTE).isEmpty()
                            && !configuration.isSet(TenantKeys.REQUIRED),
                    "tenancy.required now defaults to true with tenancy.attribute, so a client without a tenant is refused; add its user to"
                            + " tenancy.backends, or set tenancy.required=false"),
            new Note(
                    configuration ->
                            !(configuration.get(AuthKeys.JWT_KEY_FILE) + configuration.get(AuthKeys.JWT_JWKS_URL))
                                            .isEmpty()
                                    && !configuration.isSet(AuthKeys.JWT_REQUIRE_EXPIRY),
                    "a JWT without the claim exp is now rejected; if devices have such tokens, set auth.jwt.require-expiry=false"));

    private record Note(Predicate<Configuration> applies, String text) {}

    private UpgradeNotes() {}

    /** Returns the notes that apply to a configuration. */
    public static List<String> of(Configuration configuration) {
        return NOTES.stream()
                .filter(note -> note.applies.test(configuration))
                .map(note -> PREFIX + note.text)
                .toList();
    }

    private static boolean identifiesClients(Configuration configuration) {
        return configuration.listeners().stream()
                        .anyMatch(listener -> !configuration.get(ListenerKeys.ALLOW_ANONYMOUS.named(listener.name())))
                || !configuration.get(AccessKeys.OPEN_EVENTS);
    }

    private static boolean hasNodeWideRules(Configuration configuration) {
        return !configuration.get(AccessKeys.RULES).isEmpty()
                || !configuration.get(AccessKeys.FILE).isEmpty()
                || !configuration.get(AccessKeys.HTTP_URL).isEmpty();
    }

    private static boolean ofAnyListener(Configuration configuration, Key<String> key) {
        return configuration.listeners().stream()
                .anyMatch(listener ->
                        !configuration.get(key.named(listener.name())).isEmpty());
    }
}
