package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The configuration keys for authorization (ACL). */
public final class AccessKeys {
    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<List<String>> RULES = KEYS.define("access.rules")
            .describe("ACL rules for publishing and subscribing, such as `allow user ann subscribe news/#`;"
                    + " the first matching rule applies; see docs/guides/secure/authorization.md")
            .knownAs("authorization.sources", "", "")
            .reloadable()
            .lines();

    public static final Key<String> FILE = KEYS.define("access.file")
            .describe("file with further ACL rules, one per line, or an unmodified Mosquitto acl_file or EMQX"
                    + " acl.conf; reloaded when it changes")
            .knownAs("authorization.sources (file)", "", "acl_file")
            .inVerneMq("vmq_acl.acl_file")
            .reloadable()
            .path("");

    public static final Key<Boolean> OPEN_EVENTS = KEYS.define("access.open-events")
            .describe("whether clients without ACL rules may receive client events ($events/ and $SYS/brokers/);"
                    + " defaults to false if any listener authenticates its clients")
            .reloadable()
            .bool(true);

    public static final Key<Boolean> ALLOW_WITHOUT_RULES = KEYS.define("access.allow-without-rules")
            .describe("whether clients without rules of their own may use all topics while no node-wide rule is"
                    + " configured, although roles or other rules exist or have existed; false: they are refused")
            .knownAs("authorization.no_match", "", "")
            .reloadable()
            .bool(false);

    public static final Key<String> HTTP_URL = KEYS.define("access.http.url")
            .describe("URL of an authorization service that returns the ACL rules of each connecting client;"
                    + " it receives a POST request with clientid, username, peerhost and client_attrs as JSON;"
                    + " see docs/guides/secure/authorization.md")
            .knownAs("authorization.sources (http)", "", "")
            .reloadableFromFile()
            .text("");

    public static final Key<Secret> HTTP_AUTHORIZATION = KEYS.define("access.http.authorization")
            .describe("value of the Authorization header in requests to access.http.url")
            .reloadableFromFile()
            .secret();

    public static final Key<Duration> HTTP_TIMEOUT = KEYS.define("access.http.timeout")
            .describe("request timeout; the client is refused when it expires")
            .tuning()
            .reloadableFromFile()
            .duration(Unit.MILLISECONDS, 5000, 10, 9000);

    public static final Key<Integer> HTTP_CONNECTIONS = KEYS.define("access.http.connections")
            .describe("maximum number of concurrent requests from each node to access.http.url; further"
                    + " clients wait for up to the timeout")
            .tuning()
            .reloadableFromFile()
            .integer(256, 1, 10_000);

    public static final Key<String> HTTP_CA_FILE = KEYS.define("access.http.ca-file")
            .describe("CA certificates (PEM file, directory or Java trust store) that verify the https:// server"
                    + " of access.http.url; reloaded"
                    + " when it changes; empty: the JVM's trust store")
            .reloadableFromFile()
            .path("");

    public static final Key<String> HTTP_PROXY = KEYS.define("access.http.proxy")
            .describe("HTTP proxy for access.http.url, as http://[USER:PASSWORD@]HOST:PORT; empty: the JVM's"
                    + " proxy settings, by default none")
            .reloadableFromFile()
            .text("");

    public static final Key<Duration> HTTP_CACHE = KEYS.define("access.http.cache")
            .describe("how long a client's rules are cached for its next connection; 0: no caching")
            .knownAs("authorization.cache.ttl", "", "")
            .tuning()
            .reloadableFromFile()
            .duration(Unit.SECONDS, 60, 0, 86_400);

    public static final Key<String> REFUSED_PUBLISH = KEYS.define("access.refused-publish")
            .describe("action on a PUBLISH that the ACL denies; MQTT 5 clients get a reason code, and an MQTT 3"
                    + " message at QoS 1 or 2 is acknowledged and kept (dead-letter), acknowledged and discarded (drop), or"
                    + " closes its connection (reject); disconnect: always close the connection")
            .knownAs("authorization.deny_action", "", "")
            .choice("dead-letter", List.of("dead-letter", "reject", "drop", "disconnect"));

    public static final Key<String> DENIED_DELIVERY = KEYS.define("access.denied-delivery")
            .describe(
                    "action on a QoS 1 or 2 message of a persistent session whose topic the ACL denies to the"
                            + " subscriber; withhold: keep it if a change of the ACL has taken the topic away; drop: discard it")
            .choice("withhold", List.of("withhold", "drop"));

    /** The keys of the HTTP client for {@link #HTTP_URL}. */
    public static final HttpKeys HTTP =
            new HttpKeys(HTTP_URL, HTTP_TIMEOUT, HTTP_CA_FILE, HTTP_PROXY, HTTP_AUTHORIZATION);

    private AccessKeys() {}
}
