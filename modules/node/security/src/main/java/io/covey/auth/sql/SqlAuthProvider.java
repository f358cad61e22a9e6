package io.covey.auth.sql;

import io.covey.access.ClientIdentity;
import io.covey.auth.provider.AuthProvider;
import io.covey.auth.provider.AuthRequest;
import io.covey.auth.provider.AuthResult;
import io.covey.auth.provider.AuthResultCache;
import io.covey.auth.provider.AuthThreadPool;
import io.covey.auth.provider.JsonAttributes;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.protocol.ReasonCode;
import io.covey.redaction.SecretMask;
import io.covey.redaction.SettingMask;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates clients against a SQL database. Concurrent lookups are limited to the size of the connection pool, and
 * further clients are queued. Fails closed while the database is unavailable.
 */
public final class SqlAuthProvider implements AuthProvider {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.auth.SqlAuthProvider");

    /** The queue capacity. */
    private static final int WAITING_MAX = 100_000;

    /** How many rows of the user query are checked, for example one for the client id and one for a wildcard. */
    private static final int USERS_MAX = 16;

    /** The column in which a query with {@code %P} can return the result of its comparison. */
    private static final String AUTHENTICATED = "authenticated";

    private final Database database;
    private final SqlQuery query;
    private final boolean filtersByPassword;
    private final @Nullable SqlQuery rulesQuery;
    private final SecretMask literals;
    private final AuthResultCache answers;
    private final boolean isLast;
    private final AuthThreadPool threads;
    private final Semaphore comparisons;
    private final VerifiedPasswordCache verified;
    private final Set<String> unreadable = ConcurrentHashMap.newKeySet();
    private volatile @Nullable StoredPassword slowest;

    /**
     * The query settings.
     *
     * @param query finds the user
     * @param rulesQuery finds the user's ACL rules, or null
     * @param connections the maximum number of concurrent lookups
     * @param comparisons the maximum number of concurrent verifications of slow hashes
     * @param cacheSeconds how long a successful result is cached
     * @param isLast whether this is the last provider in the chain
     */
    public record Settings(
            SqlQuery query,
            @Nullable SqlQuery rulesQuery,
            int connections,
            int comparisons,
            int cacheSeconds,
            boolean isLast) {}

    public SqlAuthProvider(Database database, VerifiedPasswordCache verified, Settings settings) {
        this.database = database;
        this.verified = verified;
        this.query = settings.query;
        this.literals = SettingMask.forErrors(Map.of(
                "query",
                settings.query.text(),
                "rules-query",
                settings.rulesQuery == null ? "" : settings.rulesQuery.text()));
        this.filtersByPassword = query.filtersByPassword();
        this.rulesQuery = settings.rulesQuery;
        this.answers = new AuthResultCache(settings.cacheSeconds);
        this.isLast = settings.isLast;
        this.threads = new AuthThreadPool(settings.connections, WAITING_MAX);
        this.comparisons = new Semaphore(settings.comparisons);
        threads.find(this::tried, ignored -> {});
    }

    /** Runs the queries with empty values at startup, so that errors are logged before the first client connects. */
    private AuthResult tried() {
        try {
            probe(query);
            if (rulesQuery != null) {
                probe(rulesQuery);
            }
        } catch (SQLException failed) {
            if (!Thread.currentThread().isInterrupted()) { // else the node is stopping
                LOG.warn(
                        "the authentication database is unavailable, refusing its users; setting=auth.sql.url"
                                + " reason={}",
                        reason(failed));
            }
        }
        return AuthResult.unknown();
    }

    private void probe(SqlQuery probed) throws SQLException {
        List<@Nullable String> values =
                Collections.nCopies(probed.placeholders().size(), "");
        try {
            database.ask(probed, values);
        } catch (SQLException failed) {
            if (!Database.isDataError(failed, values)) { // an empty string does not fit every column type
                throw failed;
            }
        }
    }

    @Override
    public String name() {
        return "sql";
    }

    @Override
    public void check(AuthRequest client, Consumer<AuthResult> answer) {
        long now = System.nanoTime();
        AuthResult known = client.isAnonymous() ? AuthResult.unknown() : answers.find(client, now);
        if (known != null) {
            answer.accept(known);
            return;
        }
        boolean isTrial = database.breaker().isOpen();
        if (!database.breaker().allowsRequest(now)) {
            answer.accept(away());
            return;
        }
        threads.find(() -> inTurn(client, isTrial), verdict -> {
            if (verdict instanceof AuthResult.Accepted accepted) {
                answers.add(client, accepted, System.nanoTime());
            }
            answer.accept(verdict);
        });
    }

    private AuthResult inTurn(AuthRequest client, boolean isTrial) {
        if (!isTrial && database.breaker().isOpen()) {
            return away();
        }
        List<@Nullable String> values = query.values(client);
        List<SqlRow> users;
        try {
            users = database.ask(query, values);
        } catch (SQLException failed) {
            if (!Database.isDataError(failed, values)) {
                return unavailable(reason(failed));
            }
            if (!query.hasOnlyUserName()) { // a known user must not reach the next method by making the query fail
                return refused(
                        client, 0, "auth.sql.query failed on a value of this client: SQLSTATE " + failed.getSQLState());
            }
            users = List.of();
        }
        try {
            return verdict(client, users);
        } catch (SQLException failed) {
            return unavailable(reason(failed));
        }
    }

    private AuthResult away() {
        return unavailable(database.breaker().reason());
    }

    private static AuthResult unavailable(String why) {
        return new AuthResult.Refused(
                ReasonCode.SERVER_UNAVAILABLE, "the authentication database (auth.sql.url) is unavailable: " + why);
    }

    private String reason(SQLException failed) {
        return literals.maskIn(String.valueOf(failed.getMessage()));
    }

    private AuthResult verdict(AuthRequest client, List<SqlRow> users) throws SQLException {
        if (users.isEmpty()) {
            return isLast ? refused(client, 0, "auth.sql.query returned no row for the client") : AuthResult.unknown();
        }
        SqlRow first = users.get(0);
        if (query.hasPassword()) {
            return comparedByDatabase(client, first);
        }
        String column = StoredPassword.column(first.names());
        return column == null
                ? unavailable("auth.sql.query returned no column named password_hash or password; its columns are "
                        + String.join(", ", first.names()))
                : compared(client, users.subList(0, Math.min(users.size(), USERS_MAX)), column);
    }

    private AuthResult comparedByDatabase(AuthRequest client, SqlRow user) throws SQLException {
        AuthResult wrong = AuthResult.refused("auth.sql.query rejected the password");
        boolean named = user.names().contains(AUTHENTICATED);
        if (filtersByPassword && !named) {
            return user.isDenied() ? wrong : accepted(client, user);
        }
        String column = named ? AUTHENTICATED : user.names().get(0);
        if (named || user.names().size() == 1) {
            if (user.isTrue(column) || String.valueOf(user.text(column)).matches("[1-9]\\d*")) {
                return accepted(client, user);
            }
            if (user.isFalse(column)) {
                return wrong;
            }
        }
        return unavailable("the result of auth.sql.query does not show whether the password is right; compare %P in"
                + " the WHERE clause, or return true or false in a column named " + AUTHENTICATED);
    }

    private AuthResult compared(AuthRequest client, List<SqlRow> users, String column) throws SQLException {
        long compared = 0;
        String kind = "";
        for (SqlRow user : users) {
            if (client.connect().password() != null && user.values().containsKey(column)) {
                StoredPassword stored = StoredPassword.of(user, column);
                if (stored == null) {
                    kind = StoredPassword.kind(String.valueOf(user.text(column)));
                } else if (isPassword(client.password(), stored)) {
                    return accepted(client, user);
                } else {
                    compared = Math.max(compared, stored.duration());
                }
            }
        }
        return kind.isEmpty()
                ? refused(client, compared, "the password does not match the result of auth.sql.query")
                : unreadable(kind);
    }

    /**
     * Returns a refusal after as much work as the slowest hash, so that its timing does not reveal whether the user
     * exists.
     */
    private AuthResult refused(AuthRequest client, long compared, String why) {
        StoredPassword longest = slowest;
        if (longest != null && compared < longest.duration()) {
            isPassword(client.password(), longest);
        }
        return AuthResult.refused(why);
    }

    private AuthResult unreadable(String kind) {
        String why = "auth.sql.query returned " + kind
                + ", which Covey cannot verify; see docs/guides/secure/auth-backends.md for the supported hashes";
        if (unreadable.add(kind)) {
            LOG.warn("SQL authentication is misconfigured, refusing clients; reason={}", why);
        }
        return new AuthResult.Refused(ReasonCode.SERVER_UNAVAILABLE, why);
    }

    private boolean isPassword(byte[] given, StoredPassword stored) {
        if (stored.duration() == 0) {
            return stored.matches(given);
        }
        if (verified.isKnown(given, stored.name())) {
            return true;
        }
        StoredPassword longest = slowest;
        if (longest == null || longest.duration() < stored.duration()) {
            slowest = stored;
        }
        comparisons.acquireUninterruptibly();
        try {
            if (verified.isKnown(given, stored.name())) {
                return true; // another client with the same credentials was verified meanwhile
            }
            boolean matches = stored.matches(given);
            if (matches) {
                verified.add(given, stored.name());
            }
            return matches;
        } finally {
            comparisons.release();
        }
    }

    /** Accepts the client under the name stored in the database, which may have matched case-insensitively. */
    private AuthResult accepted(AuthRequest client, SqlRow user) throws SQLException {
        String name = user.text("username");
        Map<String, String> attributes = new HashMap<>();
        for (String column : user.values().keySet()) {
            boolean isFact = !StoredPassword.COLUMNS.contains(column)
                    && !SqlRules.COLUMNS.contains(column)
                    && (query.hasPassword() || !column.equals(StoredPassword.column(user.names())));
            if (isFact) {
                attributes.put(
                        column, user.isBinary(column) ? JsonAttributes.UNUSABLE : String.valueOf(user.text(column)));
            }
        }
        String rules = rules(client, user);
        if (rules != null) {
            attributes.put(ClientIdentity.ACL, rules);
        }
        return new AuthResult.Accepted(
                name == null ? client.userName() : name, attributes, AuthenticationStep.NO_EXPIRY);
    }

    private @Nullable String rules(AuthRequest client, SqlRow user) throws SQLException {
        String own = SqlRules.ofUser(user);
        if (own != null || rulesQuery == null) {
            return own;
        }
        // The user table may match names more loosely than the rule table: "ANNA" must not escape the rules of "anna".
        String stored = user.text("username");
        List<@Nullable String> sent = rulesQuery.values(client);
        List<@Nullable String> canonical = stored == null ? sent : rulesQuery.values(client, stored);
        List<SqlRow> rows = new ArrayList<>(database.ask(rulesQuery, canonical));
        if (!canonical.equals(sent)) {
            rows.addAll(database.ask(rulesQuery, sent));
        }
        if (rows.size() >= Database.ROWS_MAX) { // a deny rule may be among the truncated rows
            throw new SQLException("auth.sql.rules-query returned too many rules, " + rows.size() + " or more");
        }
        return SqlRules.ofRows(rows);
    }

    @Override
    public void refresh() {
        if (database.breaker().startsProbe(System.nanoTime())) {
            AuthThreadPool.named("covey-auth-probe").newThread(database::probe).start();
        }
    }

    @Override
    public @Nullable String outage() {
        return database.breaker().outage(System.nanoTime());
    }

    @Override
    public void close() {
        threads.close();
        database.close();
    }
}
