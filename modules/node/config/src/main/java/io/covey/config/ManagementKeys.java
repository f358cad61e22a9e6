package io.covey.config;

import java.util.List;

/** The configuration keys for the management port. */
public final class ManagementKeys {
    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<String> HOST = KEYS.define("management.host")
            .describe("address of the management port (REST API, dashboard and metrics); localhost and 0.0.0.0"
                    + " have the same meaning as for listeners")
            .knownAs("dashboard.listeners.http.bind", "control-center/listeners/http/bind-address", "")
            .inVerneMq("listener.http.default")
            .host("localhost");

    public static final Key<Integer> PORT = KEYS.define("management.port")
            .describe("port of the REST API, the dashboard and the metrics")
            .knownAs("dashboard.listeners.http.bind", "control-center/listeners/http/port", "")
            .inVerneMq("listener.http.default")
            .port(8080);

    public static final Key<String> CERTIFICATE_FILE = KEYS.define("management.certificate-file")
            .describe("server certificate that enables HTTPS on the management port, as PEM or PKCS#12;"
                    + " reloaded when it changes; empty: plain HTTP")
            .knownAs("dashboard.listeners.https.ssl_options.certfile", "control-center/listeners/https/tls", "")
            .inVerneMq("listener.https.default")
            .path("");

    public static final Key<String> KEY_FILE = KEYS.define("management.key-file")
            .describe("private key of management.certificate-file, as PEM; empty: the key is in the"
                    + " certificate file")
            .knownAs("dashboard.listeners.https.ssl_options.keyfile", "", "")
            .path("");

    public static final Key<Secret> KEY_PASSWORD = KEYS.define("management.key-password")
            .describe("password of an encrypted private key or a PKCS#12 file")
            .secret();

    public static final Key<String> USERS_FILE = KEYS.define("management.users-file")
            .describe("password file of the management users, written by `covey passwd`; these users can read"
                    + " everything, including message payloads; reloaded when it changes")
            .knownAs("dashboard.default_username", "control-center/users", "")
            .path("");

    public static final Key<List<String>> OPERATORS = KEYS.define("management.operators")
            .describe("users in management.users-file who also have write access, for example to delete"
                    + " sessions or drain a node")
            .list("");

    public static final Key<List<String>> MONITORS = KEYS.define("management.monitors")
            .describe("users in management.users-file who see no message payloads")
            .list("");

    public static final Key<List<String>> SUPPORT = KEYS.define("management.support")
            .describe("users in management.users-file who see no message payloads, but can disconnect and ban clients")
            .list("");

    public static final Key<String> TOKENS_FILE = KEYS.define("management.tokens-file")
            .describe("API tokens, one per line as `monitor TOKEN`, `support TOKEN`, `read TOKEN`, `operate TOKEN` or"
                    + " `publish TOKEN FILTER...`; a token can also be given"
                    + " as sha256: followed by its hash; reloaded when it changes")
            .knownAs("api_key.bootstrap_file", "", "")
            .path("");

    public static final Key<String> TRUST_LOCAL = KEYS.define("management.trust-local")
            .describe("whether requests from the node's own host need no credentials; auto: only while the node has no"
                    + " authentication and no ACL; covey commands use a token file in storage.directory")
            .choice("auto", List.of("auto", "true", "false"));

    public static final Key<Boolean> ALLOW_OVERRIDES = KEYS.define("management.allow-overrides")
            .describe("whether the REST API may override settings; false keeps the files authoritative, except for"
                    + " log.level and pausing a sink or a source")
            .bool(true);

    public static final Key<Boolean> METRICS_OPEN = KEYS.define("management.metrics-open")
            .describe("whether the metrics can be read without credentials; false: read access is required")
            .knownAs("prometheus.enable_basic_auth", "", "")
            .bool(true);

    public static final Key<List<String>> ALLOWED_HOSTS = KEYS.define("management.allowed-hosts")
            .describe("additional Host header values accepted in requests without credentials (DNS rebinding"
                    + " protection); localhost, IP addresses and this machine's host name are always accepted")
            .list("");

    private ManagementKeys() {}
}
