package io.covey.management.preview;

import io.covey.admin.Administration;
import io.covey.admin.Overrides;
import io.covey.admin.Users;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.ProposedRole;
import io.covey.api.ConfigurationApi.ProposedUser;
import io.covey.auth.AccessPreview;
import io.covey.auth.AccessWidening;
import io.covey.auth.AuthenticatorChain;
import io.covey.config.AccessKeys;
import io.covey.config.Configuration;
import io.covey.management.admin.RunningSettings;
import io.covey.reload.ReloadScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A change as it would apply to this node.
 *
 * @param changed the keys that would change at once
 * @param access evaluates clients
 * @param affectsClients whether the change can disconnect or deny a client
 * @param mayDeny whether the change can deny a subscription
 * @param mayGrant whether it can allow a subscription further topics
 */
record Proposal(
        Configuration before,
        ReloadScope after,
        List<String> changed,
        AccessPreview access,
        boolean affectsClients,
        boolean mayDeny,
        boolean mayGrant,
        List<String> warnings)
        implements AutoCloseable {

    /** The keys that can change which rules apply to a client. {@link AccessPreview} finds their effect. */
    private static final Pattern ACCESS_KEYS = Pattern.compile(
            "access\\.(rules|file|open-events|allow-without-rules)|auth\\.allow-anonymous|tenancy\\.backends"
                    + "|listeners\\..+\\.(access-file|allow-anonymous|password-file|auth-plugins|certificate-identity|tenant)");

    /** The keys that can affect connected clients, but deny no queued message. */
    private static final Pattern CONNECTION_KEYS = Pattern.compile("listeners\\..+|tenants\\..+\\.suspended");

    /** The other keys that can disconnect a client or drop a message that is stored already. */
    private static final Pattern NOT_EVALUATED = Pattern.compile(
            "auth\\.(?!allow-anonymous|.*\\.(timeout|connections|cache)$).+|access\\.http\\.url|listeners\\..+\\.(auth-plugins|password-file)");

    /** Likewise, unless their section is added or removed. */
    private static final Pattern NOT_EVALUATED_EDITS = Pattern.compile(
            "groups\\..+\\.(filter|share|tenant|max-deliveries|dead-letter-bytes)|(bridges|sinks)\\..+\\.enabled|sinks\\..+\\.queue-bytes");

    /**
     * Prepares a change without applying it. Blocks on disk I/O.
     *
     * @throws io.covey.config.ConfigurationException if the change is invalid
     */
    static Proposal of(
            ProposedChange change, RunningSettings settings, Administration state, AuthenticatorChain chain) {
        Configuration before = settings.effective();
        String reset = change.reset();
        Overrides.Edit edit = new Overrides.Edit(
                before.withoutMaskedValues(Objects.requireNonNullElse(change.settings(), Map.of())),
                reset == null ? Set.of() : state.overrides().storedKeys(reset));
        state.overrides().requireCapacity(edit);
        ReloadScope scope = settings.preview(edit, change.reload() != null);
        Configuration next = scope.applicable();
        // The other keys have been waiting since an earlier reload.
        ReloadScope after = new ReloadScope(
                next,
                scope.restartRequired().stream()
                        .filter(key -> change.reload() != null || edit.keys().contains(key))
                        .toList());
        List<String> changed = Stream.concat(before.keys().stream(), next.keys().stream())
                .distinct()
                .filter(key -> ReloadScope.differs(key, before, next))
                .sorted()
                .toList();

        ProposedRole role = change.role();
        ProposedUser user = change.user();
        var users = state.users()
                .preview(
                        role == null ? Map.of() : Map.of(role.name(), role.rules()),
                        user == null
                                ? Map.of()
                                : Map.of(
                                        user.name(), new Users.Profile(user.rules(), user.roles(), user.attributes())));
        List<String> roleBefore =
                role == null ? List.of() : state.users().roles().getOrDefault(role.name(), List.of());
        // A reload reads access.file at once, which the node otherwise does when the file has been stable for a while.
        boolean changesAcl = (change.reload() != null
                        && !next.get(AccessKeys.FILE).isEmpty())
                || changed.stream()
                        .anyMatch(key -> ACCESS_KEYS.matcher(key).matches()
                                && !(key.equals(AccessKeys.RULES.name())
                                        && onlyGrants(before.get(AccessKeys.RULES), next.get(AccessKeys.RULES))));
        boolean addsRules = role != null
                || (user != null
                        && Stream.of(user.rules(), user.roles()).anyMatch(list -> list != null && !list.isEmpty()));
        AccessPreview access = chain.preview(next, users, addsRules, changesAcl); // also validates the rules
        boolean mayDeny = changesAcl
                || user != null
                || (role != null && !roleBefore.isEmpty() && !onlyGrants(roleBefore, role.rules()));
        boolean examinesClients = mayDeny
                || (role != null && roleBefore.isEmpty())
                || changed.stream().anyMatch(CONNECTION_KEYS.asMatchPredicate());
        boolean mayGrant = mayDeny || role != null || changed.contains(AccessKeys.RULES.name());

        List<String> warnings = new ArrayList<>(AccessWidening.ofSettings(before, next));
        if (role != null) {
            warnings.addAll(AccessWidening.ofRules("the role '" + role.name() + "'", roleBefore, role.rules()));
        }
        return new Proposal(before, after, changed, access, examinesClients, mayDeny, mayGrant, warnings);
    }

    /** Returns whether the second list is the first with more allow rules. The first rule of a list denies everything else. */
    private static boolean onlyGrants(List<String> before, List<String> after) {
        int kept = 0;
        for (String rule : after) {
            if (kept < before.size() && rule.strip().equals(before.get(kept))) {
                kept++;
            } else if (!rule.strip().startsWith("allow")) {
                return false;
            }
        }
        return kept > 0 && kept == before.size();
    }

    List<String> notEvaluated() {
        return changed.stream()
                .filter(key -> NOT_EVALUATED.matcher(key).matches()
                        || (NOT_EVALUATED_EDITS.matcher(key).matches()
                                && before.keys().contains(key)
                                && after.applicable().keys().contains(key)))
                .toList();
    }

    @Override
    public void close() {
        access.close();
    }
}
