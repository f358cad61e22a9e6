package io.covey.config;

import java.util.List;

/** Node, log, listeners and management. */
final class NodeKeys {
    static final List<Setting> ALL = List.of(
            Setting.text("node.name", "", "the node's name in logs and metrics; empty: host name and port")
                    .knownAs("node.name", "", "")
                    .inVerneMq("nodename"),
            Setting.choice(
                            "log.level",
                            "info",
                            List.of("off", "error", "warn", "info", "debug", "trace", "all"),
                            "least severe messages that are logged; read again at SIGHUP")
                    .knownAs("log.console.level", "", "log_type")
                    .inVerneMq("log.console.level"),
            Setting.onOff(
                    "log.hide-user-names",
                    false,
                    "redact all MQTT user names in the log, the management API and the dashboard, for clients that send"
                            + " an opaque token as user name; a JWT is always redacted"),
            Setting.number("node.event-loops", 0L, 0, 64, "", "event loops that serve clients; 0: half the processors"),
            Setting.onOff(
                            "listeners.*.enabled",
                            true,
                            "whether the node opens this listener; false turns off the one named tcp, which is there by default")
                    .knownAs("listeners.tcp.*.enable", "", ""),
            Setting.choice(
                            "listeners.*.type",
                            "tcp",
                            List.of("tcp", "tls", "websocket", "secure-websocket"),
                            "transport of this listener; websocket: with the sub-protocols mqtt and mqttv3.1; tls and secure-websocket:"
                                    + " the same over TLS 1.2 or 1.3")
                    .knownAs("listeners.tcp, listeners.ws", "tcp-listener, websocket-listener", "protocol")
                    .inVerneMq("listener.tcp, listener.ssl, listener.ws, listener.wss"),
            Setting.path(
                            "listeners.*.certificate-file",
                            "",
                            "certificate of a listener with TLS: PEM, with the certificates that lead to the authority, or PKCS#12;"
                                    + " read again when it changes")
                    .knownAs("listeners.ssl.*.ssl_options.certfile", "tls-tcp-listener/tls/keystore/path", "certfile")
                    .inVerneMq("listener.*.certfile"),
            Setting.path(
                            "listeners.*.key-file",
                            "",
                            "private key for the certificate, as PEM; empty: the key is in the file of the certificate")
                    .knownAs("listeners.ssl.*.ssl_options.keyfile", "tls-tcp-listener/tls/keystore/path", "keyfile")
                    .inVerneMq("listener.*.keyfile"),
            Setting.list(
                    "listeners.*.certificates",
                    "",
                    "files with further certificates and their private keys, in any order; a client gets the one for the host name"
                            + " that it connects to (SNI), and that of certificate-file where none is; read again when they change"),
            Setting.path(
                            "listeners.*.client-ca-file",
                            "",
                            "authorities whose certificates a listener with TLS accepts from clients, as PEM; read again when it"
                                    + " changes; empty: it asks clients for none")
                    .knownAs("listeners.ssl.*.ssl_options.cacertfile", "tls-tcp-listener/tls/truststore/path", "cafile")
                    .inVerneMq("listener.*.cafile"),
            Setting.path(
                            "listeners.*.crl-file",
                            "",
                            "with client-ca-file: revocation lists of these authorities, as PEM or DER; read again when it changes;"
                                    + " clients of an authority whose list is missing or has expired are refused")
                    .knownAs("listeners.ssl.*.ssl_options.enable_crl_check", "", "crlfile")
                    .inVerneMq("listener.*.crlfile"),
            Setting.choice(
                            "listeners.*.client-certificates",
                            "required",
                            List.of("required", "optional"),
                            "with client-ca-file or certificate-identity: whether a client without a certificate is refused")
                    .knownAs(
                            "listeners.ssl.*.ssl_options.fail_if_no_peer_cert",
                            "tls-tcp-listener/tls/client-authentication-mode",
                            "require_certificate")
                    .inVerneMq("listener.*.require_certificate"),
            Setting.choice(
                    "listeners.*.tls-library",
                    "auto",
                    List.of("auto", "java"),
                    "auto prefers BoringSSL, whose handshakes are faster; java also accepts Ed25519 and P-521 client certificates from a CA with another key type"),
            Setting.choice(
                            "listeners.*.certificate-identity",
                            "none",
                            List.of("none", "user-name", "client-id", "both"),
                            "with client-ca-file, or behind a proxy that ends TLS: what the client certificate replaces in CONNECT; user-name: it replaces the"
                                    + " password, too; a client without a certificate keeps what it sends")
                    .knownAs(
                            "mqtt.peer_cert_as_username, mqtt.peer_cert_as_clientid",
                            "",
                            "use_identity_as_username, use_subject_as_username")
                    .inVerneMq("listener.*.use_identity_as_username, listener.*.proxy_protocol_use_cn_as_username"),
            Setting.choice(
                            "listeners.*.certificate-identity-field",
                            "common-name",
                            List.of("common-name", "subject", "dns", "email", "uri"),
                            "the part of the certificate that certificate-identity takes; dns, email, uri: the first Subject"
                                    + " Alternative Name of that kind")
                    .knownAs(
                            "mqtt.peer_cert_as_username, mqtt.peer_cert_as_clientid",
                            "",
                            "use_identity_as_username, use_subject_as_username"),
            Setting.secret("listeners.*.key-password", "", "password of an encrypted private key or a PKCS#12 file")
                    .knownAs(
                            "listeners.ssl.*.ssl_options.password",
                            "tls-tcp-listener/tls/keystore/private-key-password",
                            ""),
            Setting.onOff(
                            "listeners.*.proxy-protocol",
                            false,
                            "whether each connection begins with a PROXY protocol header, version 1 or 2, in which a proxy tells the"
                                    + " client's address; connections without one are refused then")
                    .knownAs("listeners.tcp.*.proxy_protocol", "tcp-listener/proxy-protocol", "enable_proxy_protocol")
                    .inVerneMq("listener.*.proxy_protocol"),
            Setting.list(
                    "listeners.*.proxy-addresses",
                    "",
                    "addresses of the proxies, such as 10.0.0.7 or 10.0.0.0/8; with proxy-protocol, connections from others are"
                            + " refused"),
            Setting.list(
                            "listeners.*.paths",
                            "/mqtt, /ws, /",
                            "URL paths of a listener of type websocket or secure-websocket; a slash at the end of a path makes no difference")
                    .knownAs("listeners.ws.*.websocket.mqtt_path", "websocket-listener/path", ""),
            Setting.list(
                            "listeners.*.allowed-origins",
                            "",
                            "web pages that may connect to a listener of type websocket or secure-websocket, such as"
                                    + " https://app.example; empty: all; clients that are no web pages always may")
                    .knownAs("listeners.ws.*.websocket.check_origins", "", "websockets_origin"),
            Setting.host(
                            "listeners.*.host",
                            "localhost",
                            "address to listen on; localhost: this machine only, over IPv4 and IPv6; 0.0.0.0: all addresses, also"
                                    + " those of IPv6")
                    .knownAs("listeners.tcp.*.bind", "tcp-listener/bind-address", "listener")
                    .inVerneMq("listener.tcp.default, listener.ssl.default, listener.ws.default, listener.wss.default"),
            Setting.port("listeners.*.port", null, "port to listen on; 1883 for the listener named tcp")
                    .knownAs("listeners.tcp.*.bind", "tcp-listener/port", "listener")
                    .inVerneMq("listener.tcp.default, listener.ssl.default, listener.ws.default, listener.wss.default"),
            Setting.host(
                            "management.host",
                            "localhost",
                            "address of the management and metrics interface; localhost and 0.0.0.0 as for listeners")
                    .knownAs("dashboard.listeners.http.bind", "control-center/listeners/http/bind-address", "")
                    .inVerneMq("listener.http.default"),
            Setting.port("management.port", 8080L, "port of the management and metrics interface")
                    .knownAs("dashboard.listeners.http.bind", "control-center/listeners/http/port", "")
                    .inVerneMq("listener.http.default"),
            Setting.path(
                            "management.certificate-file",
                            "",
                            "certificate of the management interface, which then speaks HTTPS; PEM or PKCS#12, read again when it"
                                    + " changes; empty: HTTP")
                    .knownAs("dashboard.listeners.https.ssl_options.certfile", "control-center/listeners/https/tls", "")
                    .inVerneMq("listener.https.default"),
            Setting.path(
                            "management.key-file",
                            "",
                            "private key for that certificate, as PEM; empty: the key is in the file of the certificate")
                    .knownAs("dashboard.listeners.https.ssl_options.keyfile", "", ""),
            Setting.secret("management.key-password", "", "password of that key or PKCS#12 file"),
            Setting.path(
                            "management.users-file",
                            "",
                            "users who may see everything at the management interface, message payloads included, and the hashes of their"
                                    + " passwords, written by scripts/covey passwd; read again when it changes")
                    .knownAs("dashboard.default_username", "control-center/users", ""),
            Setting.list(
                    "management.operators",
                    "",
                    "users of management.users-file who may also change something there: end sessions, drain the node"),
            Setting.path(
                            "management.tokens-file",
                            "",
                            "tokens of programs for the management interface, one a line as `read TOKEN` or `operate TOKEN`; sha256: and"
                                    + " the token's hash may stand for it; read again when it changes")
                    .knownAs("api_key.bootstrap_file", "", ""),
            Setting.onOff(
                    "management.trust-local",
                    true,
                    "whether requests from the node's own host need no credentials. Set it to false behind a reverse"
                            + " proxy or sidecar; covey commands then use a token file in storage.directory"),
            Setting.onOff(
                            "management.metrics-open",
                            true,
                            "whether everybody who reaches the management interface may read the metrics; false: only whoever may see"
                                    + " everything there")
                    .knownAs("prometheus.enable_basic_auth", "", ""),
            Setting.list(
                    "management.allowed-hosts",
                    "",
                    "names of this machine in URLs of the management interface, for requests without credentials; localhost, addresses"
                            + " and the machine's own name always work"));

    private NodeKeys() {}
}
