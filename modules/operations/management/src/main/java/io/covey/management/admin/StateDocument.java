package io.covey.management.admin;

import io.covey.admin.Administration;
import io.covey.admin.StateImport;
import io.covey.admin.Users;
import io.covey.api.BansApi;
import io.covey.api.ExportApi;
import io.covey.api.ExportApi.ExportedState;
import io.covey.api.ExportApi.ExportedToken;
import io.covey.api.ExportApi.ExportedUser;
import io.covey.api.ExportApi.ImportRequest;
import io.covey.api.ExportApi.ImportedBan;
import io.covey.api.ExportApi.ImportedToken;
import io.covey.api.UsersApi;
import io.covey.auth.password.PasswordFile;
import io.covey.management.http.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Converts the cluster's administrative state to and from an export. All methods must run in
 * {@link Administration#run}.
 */
final class StateDocument {
    private static final String USE_PAGES = "; use `covey backup`, `covey export`, or limit and after in the REST API";

    /** A validated import. The settings are validated only when a node applies them. */
    record Parsed(Map<String, String> settings, StateImport records) {}

    private StateDocument() {}

    static ExportedState export(Administration state, PasswordFile file, ExportApi.ExportQuery query) {
        Users users = state.users();
        if (query.limit() == null && users.count() > UsersApi.USERS_PER_RESPONSE_MAX) {
            throw new ApiException(
                    "one export holds at most " + UsersApi.USERS_PER_RESPONSE_MAX + " users" + USE_PAGES);
        }
        UserPageLimit budget = new UserPageLimit();
        List<ExportedUser> withRules = new ArrayList<>();
        StringBuilder passwords = new StringBuilder();
        String last = Objects.requireNonNullElse(query.after(), "");
        Iterator<Users.Stored> all = users.scan(last, Collections.emptyNavigableSet());
        for (int left = Objects.requireNonNullElse(query.limit(), Integer.MAX_VALUE);
                left > 0 && all.hasNext() && !budget.isSpent();
                left--) {
            Users.Stored stored = all.next();
            last = stored.name();
            Users.Entry user = stored.describe(file);
            addProfile(withRules, user, budget);
            if (user.hasPassword()) {
                passwords.append(last).append(':').append(stored.hash()).append('\n');
                budget.addText(
                        last.length() + Objects.requireNonNull(stored.hash()).length());
            }
        }
        if (query.limit() == null && all.hasNext()) {
            throw new ApiException("this node's heap is too small to export all users in one response" + USE_PAGES);
        }
        List<ExportedToken> tokens = state.tokens().byDigest().entrySet().stream()
                .map(token -> new ExportedToken(TokenRoutes.view(token.getValue(), null), token.getKey()))
                .sorted(Comparator.comparing(exported -> exported.token().name()))
                .toList();
        return new ExportedState(
                new TreeMap<>(state.overrides().stored()),
                passwords.toString(),
                withRules,
                new LinkedHashMap<>(users.roles()),
                BanRoutes.list(state.bans()),
                tokens,
                all.hasNext() ? last : null);
    }

    /** Adds a user that a line of a password file does not describe completely. */
    private static void addProfile(List<ExportedUser> to, Users.Entry user, UserPageLimit budget) {
        boolean noPassword = user.exists() && !user.hasPassword() && !user.isInFile();
        if (user.isDeleted()
                || user.isRecreated()
                || noPassword
                || !user.rules().isEmpty()
                || !user.roles().isEmpty()
                || !user.attributes().isEmpty()) {
            budget.add(user);
            to.add(new ExportedUser(
                    user.name(),
                    user.isDeleted(),
                    user.isRecreated() ? true : null,
                    noPassword ? true : null,
                    user.roles(),
                    user.rules(),
                    user.attributes().isEmpty() ? null : user.attributes()));
        }
    }

    /**
     * Validates a document, and stores nothing.
     *
     * @param records receives the users, roles, bans and tokens
     * @param file this node's password file
     * @param caller the author of the bans that name none
     */
    static Parsed parse(ImportRequest document, StateImport records, PasswordFile file, String caller) {
        document.roles().forEach(records::addRole);
        List<StateImport.User> users = document.users().stream()
                .map(user -> new StateImport.User(
                        user.name(),
                        user.deleted(),
                        user.recreated(),
                        user.noPassword(),
                        user.rules(),
                        user.roles(),
                        user.attributes()))
                .toList();
        records.addUsers(document.passwordFile(), users, file);
        document.bans().forEach(ban -> addBan(records, ban, caller));
        for (ImportedToken token : document.tokens()) {
            Instant createdAt = Objects.requireNonNullElse(token.createdAt(), Instant.now());
            records.addToken(
                    TokenRoutes.stored(token.name(), token.role(), token.topics(), createdAt, token.expiresAt()),
                    token.sha256());
        }
        return new Parsed(new TreeMap<>(document.settings()), records);
    }

    /** Adds a ban, unless it has expired since the export. */
    private static void addBan(StateImport records, ImportedBan ban, String caller) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        long seconds =
                ban.until() == null ? 0 : Duration.between(now, ban.until()).toSeconds();
        if (ban.until() == null || seconds > 0) {
            records.addBan(
                    BanRoutes.type(ban.type()),
                    ban.value(),
                    ban.reason(),
                    Objects.requireNonNullElse(ban.by(), caller),
                    Math.min(seconds, BansApi.SECONDS_MAX));
        }
    }
}
