package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The configuration keys for client authentication. */
public final class AuthKeys {
    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<Boolean> ALLOW_ANONYMOUS = KEYS.define("auth.allow-anonymous")
            .describe("whether clients may connect without credentials; defaults to false if an authentication"
                    + " method is configured")
            .knownAs("listeners.tcp.*.enable_authn", "", "allow_anonymous")
            .inVerneMq("allow_anonymous")
            .reloadableFromFile()
            .bool(true);

    public static final Key<String> PASSWORD_FILE = KEYS.define("auth.password-file")
            .describe("file with users and password hashes, written by `covey passwd` or mosquitto_passwd;"
                    + " reloaded when it changes")
            .knownAs("authentication (password_based:built_in_database)", "", "password_file")
            .inVerneMq("vmq_passwd.password_file")
            .reloadableFromFile()
            .path("");

    public static final Key<Boolean> BIND_SESSIONS = KEYS.define("auth.bind-sessions")
            .describe("whether a session belongs to the user who created it, so that other users cannot take"
                    + " over its client id")
            .bool(true);

    public static final Key<String> SESSION_OWNER = KEYS.define("auth.session-owner")
            .describe(
                    "client attribute that identifies the owner of a session, such as cn or a JWT claim, for devices whose user"
                            + " names rotate; empty: the user name")
            .text("");

    public static final Key<Integer> PASSWORD_THREADS = KEYS.define("auth.password-threads")
            .describe("number of threads that verify passwords and tokens; 0: half the CPU cores")
            .tuning()
            .integer(0, 0, 64);

    public static final Key<Boolean> REHASH_PASSWORDS = KEYS.define("auth.rehash-passwords")
            .describe("whether bcrypt replaces a stored user's weaker password hash at its first use; turn it off"
                    + " for long random passwords, whose fast hashes shorten a reconnect storm")
            .bool(true);

    public static final Key<Integer> PASSWORD_WAITING = KEYS.define("auth.password-waiting")
            .describe("maximum number of clients that wait (for up to 9 s) for their password or token to be"
                    + " verified; further clients are refused with Server busy")
            .tuning()
            .integer(100_000, 1, 1_000_000);

    public static final Key<List<String>> CHAIN = KEYS.define("auth.chain")
            .describe("order in which the authentication methods are tried until one recognizes the client:"
                    + " certificate, signature, jwt, password-file, sql, http, plugins; empty: all configured methods,"
                    + " in that order")
            .knownAs("authentication", "", "")
            .reloadableFromFile()
            .list("");

    public static final Key<List<String>> PLUGINS = KEYS.define("auth.plugins")
            .describe("plugins whose authenticators are tried, in this order")
            .reloadableFromFile()
            .list("");

    public static final Key<String> SIGNATURE_FILE = KEYS.define("auth.signature-file")
            .describe("file with access-key:secret-key lines, for clients that authenticate by signing their"
                    + " client id, as with Aliyun's MQ for IoT; reloaded when it changes")
            .reloadableFromFile()
            .path("");

    public static final Key<String> JWT_KEY_FILE = KEYS.define("auth.jwt.key-file")
            .describe("keys that verify JSON Web Tokens: public keys or certificates as PEM, a JSON Web Key"
                    + " Set, or an HMAC secret; reloaded when it changes")
            .knownAs("authentication (jwt): public_key, secret", "", "")
            .reloadableFromFile()
            .path("");

    public static final Key<String> JWT_JWKS_URL = KEYS.define("auth.jwt.jwks-url")
            .describe("URL of an identity provider's JSON Web Key Set; fetched again every 5 minutes")
            .knownAs("authentication (jwt): endpoint", "", "")
            .reloadableFromFile()
            .text("");

    public static final Key<Duration> JWT_TIMEOUT = KEYS.define("auth.jwt.timeout")
            .describe("deadline for fetching auth.jwt.jwks-url, including redirects and the body")
            .tuning()
            .reloadableFromFile()
            .duration(Unit.MILLISECONDS, 5000, 10, 9000);

    public static final Key<String> JWT_CA_FILE = KEYS.define("auth.jwt.ca-file")
            .describe("CA certificates (PEM file, directory or Java trust store) that verify the https:// server"
                    + " of auth.jwt.jwks-url; reloaded"
                    + " when it changes; empty: the JVM's trust store")
            .reloadableFromFile()
            .path("");

    public static final Key<String> JWT_PROXY = KEYS.define("auth.jwt.proxy")
            .describe("HTTP proxy for auth.jwt.jwks-url, as http://[USER:PASSWORD@]HOST:PORT; empty: the JVM's"
                    + " proxy settings, by default none")
            .reloadableFromFile()
            .text("");

    public static final Key<List<String>> JWT_AUDIENCE = KEYS.define("auth.jwt.audience")
            .describe("accepted values of the claim aud; required with auth.jwt.jwks-url; empty: not checked")
            .reloadableFromFile()
            .list("");

    public static final Key<Boolean> JWT_REQUIRE_AUDIENCE = KEYS.define("auth.jwt.require-audience")
            .describe("whether auth.jwt.jwks-url needs auth.jwt.audience; turn it off only if its keys sign no"
                    + " tokens for other applications, or auth.jwt.claims rejects those")
            .reloadableFromFile()
            .bool(true);

    public static final Key<Boolean> JWT_REQUIRE_EXPIRY = KEYS.define("auth.jwt.require-expiry")
            .describe("whether a token without the claim exp is rejected; turn it off for devices whose"
                    + " permanent tokens cannot be replaced")
            .reloadableFromFile()
            .bool(true);

    public static final Key<Boolean> JWT_ALLOW_SUPERUSER = KEYS.define("auth.jwt.allow-superuser")
            .describe("whether the claim is_superuser grants access to all topics and groups, as in EMQX")
            .reloadableFromFile()
            .bool(false);

    public static final Key<List<String>> JWT_ISSUER = KEYS.define("auth.jwt.issuer")
            .describe("accepted values of the claim iss; empty: not checked")
            .reloadableFromFile()
            .list("");

    public static final Key<String> JWT_FROM = KEYS.define("auth.jwt.from")
            .describe("CONNECT field that carries the token")
            .knownAs("authentication (jwt): from", "", "")
            .reloadableFromFile()
            .choice("password", List.of("password", "user-name"));

    public static final Key<String> JWT_USER_CLAIM = KEYS.define("auth.jwt.user-claim")
            .describe("claim that provides the user name for ACL rules")
            .reloadableFromFile()
            .text("sub");

    public static final Key<List<String>> JWT_CLAIMS = KEYS.define("auth.jwt.claims")
            .describe("required claim values, such as sub=%u, clientid=%c, site=north; %u is the user name in"
                    + " CONNECT, %c the client id")
            .knownAs("authentication (jwt): verify_claims", "", "")
            .reloadableFromFile()
            .list("");

    public static final Key<String> SQL_URL = KEYS.define("auth.sql.url")
            .describe(
                    "JDBC URL of the user database: jdbc:postgresql://HOST/DATABASE,"
                            + " jdbc:mariadb://HOST/DATABASE or jdbc:mysql://HOST/DATABASE; see docs/guides/secure/auth-backends.md")
            .knownAs("authentication (mysql or postgresql): server", "", "auth_opt_pg_host, auth_opt_mysql_host")
            .inVerneMq("vmq_diversity.*.host")
            .reloadableFromFile()
            .text("");

    public static final Key<String> SQL_USER = KEYS.define("auth.sql.user")
            .describe("database user name")
            .knownAs("authentication (mysql or postgresql): username", "", "auth_opt_pg_user, auth_opt_mysql_user")
            .inVerneMq("vmq_diversity.*.user")
            .reloadableFromFile()
            .text("");

    public static final Key<Secret> SQL_PASSWORD = KEYS.define("auth.sql.password")
            .describe("database password")
            .knownAs(
                    "authentication (mysql or postgresql): password",
                    "",
                    "auth_opt_pg_password, auth_opt_mysql_password")
            .inVerneMq("vmq_diversity.*.password")
            .reloadableFromFile()
            .secret();

    public static final Key<String> SQL_QUERY = KEYS.define("auth.sql.query")
            .describe("query that returns the password or its hash in a column named password_hash or"
                    + " password; %u is the user name, %c the client id, %P the password, %a the IP address,"
                    + " %{cn} a part of the client certificate's subject")
            .knownAs(
                    "authentication (mysql or postgresql): query",
                    "",
                    "auth_opt_pg_userquery, auth_opt_mysql_userquery")
            .reloadableFromFile()
            .text("SELECT * FROM mqtt_user WHERE username = %u");

    public static final Key<String> SQL_RULES_QUERY = KEYS.define("auth.sql.rules-query")
            .describe("query that returns a user's ACL rules at connect time, in the columns permission,"
                    + " action and topic, such as SELECT * FROM mqtt_acl WHERE username = %u; see"
                    + " docs/guides/secure/authorization.md")
            .knownAs(
                    "authorization.sources (mysql or postgresql): query",
                    "",
                    "auth_opt_pg_aclquery, auth_opt_mysql_aclquery")
            .reloadableFromFile()
            .text("");

    public static final Key<Integer> SQL_CONNECTIONS = KEYS.define("auth.sql.connections")
            .describe("size of each node's database connection pool; further clients wait for a free connection")
            .knownAs("authentication (mysql or postgresql): pool_size", "", "")
            .inVerneMq("vmq_diversity.*.pool_size")
            .tuning()
            .reloadableFromFile()
            .integer(8, 1, 256);

    public static final Key<Duration> SQL_TIMEOUT = KEYS.define("auth.sql.timeout")
            .describe("query timeout; the client is refused when it expires")
            .tuning()
            .reloadableFromFile()
            .duration(Unit.MILLISECONDS, 5000, 10, 9000);

    public static final Key<Duration> SQL_CACHE = KEYS.define("auth.sql.cache")
            .describe("how long a successful authentication is cached; 0: no caching")
            .tuning()
            .reloadableFromFile()
            .duration(Unit.SECONDS, 10, 0, 86_400);

    public static final Key<String> HTTP_URL = KEYS.define("auth.http.url")
            .describe("URL of an authentication service, which receives a POST request with clientid,"
                    + " username, password, peerhost and listener as JSON")
            .knownAs("authentication (http): url", "", "")
            .inVerneMq("vmq_webhooks.*.endpoint")
            .reloadableFromFile()
            .text("");

    public static final Key<String> HTTP_REQUEST = KEYS.define("auth.http.request")
            .describe("the protocol of the service; emqx: like covey, but status 200 without a body does not"
                    + " authenticate; vernemq: the webhook auth_on_register of VerneMQ")
            .reloadableFromFile()
            .choice("covey", List.of("covey", "emqx", "vernemq"));

    public static final Key<Secret> HTTP_AUTHORIZATION = KEYS.define("auth.http.authorization")
            .describe("value of the Authorization header in requests to auth.http.url")
            .knownAs("authentication (http): headers", "", "")
            .reloadableFromFile()
            .secret();

    public static final Key<Duration> HTTP_TIMEOUT = KEYS.define("auth.http.timeout")
            .describe("request timeout; the client is refused when it expires")
            .knownAs("authentication (http): request_timeout", "", "")
            .tuning()
            .reloadableFromFile()
            .duration(Unit.MILLISECONDS, 5000, 10, 9000);

    public static final Key<Integer> HTTP_CONNECTIONS = KEYS.define("auth.http.connections")
            .describe("maximum number of concurrent requests from each node to auth.http.url; further clients"
                    + " wait for up to the timeout")
            .knownAs("authentication (http): pool_size", "", "")
            .tuning()
            .reloadableFromFile()
            .integer(256, 1, 10_000);

    public static final Key<String> HTTP_CA_FILE = KEYS.define("auth.http.ca-file")
            .describe("CA certificates (PEM file, directory or Java trust store) that verify the https:// server"
                    + " of auth.http.url; reloaded"
                    + " when it changes; empty: the JVM's trust store")
            .reloadableFromFile()
            .path("");

    public static final Key<String> HTTP_PROXY = KEYS.define("auth.http.proxy")
            .describe("HTTP proxy for auth.http.url, as http://[USER:PASSWORD@]HOST:PORT; empty: the JVM's"
                    + " proxy settings, by default none")
            .reloadableFromFile()
            .text("");

    public static final Key<Duration> HTTP_CACHE = KEYS.define("auth.http.cache")
            .describe("how long a successful authentication is cached; 0: no caching")
            .tuning()
            .reloadableFromFile()
            .duration(Unit.SECONDS, 10, 0, 86_400);

    /** The keys of the HTTP client for {@link #JWT_JWKS_URL}. */
    public static final HttpKeys JWKS = new HttpKeys(JWT_JWKS_URL, JWT_TIMEOUT, JWT_CA_FILE, JWT_PROXY, null);

    /** The keys of the HTTP client for {@link #HTTP_URL}. */
    public static final HttpKeys HTTP =
            new HttpKeys(HTTP_URL, HTTP_TIMEOUT, HTTP_CA_FILE, HTTP_PROXY, HTTP_AUTHORIZATION);

    private AuthKeys() {}
}
