package io.covey.config;

import java.util.List;

/** Who may connect, and what clients may do. */
final class AccessKeys {
    static final List<Setting> ALL = List.of(
            Setting.onOff(
                            "auth.allow-anonymous",
                            true,
                            "whether clients may connect without credentials; by default false if there is a way to log in")
                    .knownAs("listeners.tcp.*.enable_authn", "", "allow_anonymous")
                    .inVerneMq("allow_anonymous"),
            Setting.path(
                            "auth.password-file",
                            "",
                            "users and the hashes of their passwords, written by scripts/covey passwd or mosquitto_passwd; read again when it changes")
                    .knownAs("authentication (password_based:built_in_database)", "", "password_file")
                    .inVerneMq("vmq_passwd.password_file"),
            Setting.onOff(
                    "auth.bind-sessions",
                    false,
                    "whether a session belongs to the user who created it, so that other users cannot take over its client id"),
            Setting.number(
                    "auth.password-threads",
                    0L,
                    0,
                    64,
                    "",
                    "threads that compare passwords and check tokens; 0: half the processors"),
            Setting.number(
                    "auth.password-waiting",
                    100_000L,
                    1,
                    1_000_000,
                    "",
                    "clients that may wait, for up to 9 s, for their password or token to be checked; others are told that the"
                            + " server is busy"),
            Setting.list(
                            "auth.chain",
                            "",
                            "in which order the log-in methods are asked, until one knows the client: certificate, signature, jwt,"
                                    + " password-file, sql, http; empty: those that are set, in this order")
                    .knownAs("authentication", "", ""),
            Setting.path(
                    "auth.signature-file",
                    "",
                    "access keys with their secret keys, as access-key:secret-key lines, for clients that sign their client id as those"
                            + " of Aliyun's MQ for IoT do; read again when it changes"),
            Setting.path(
                            "auth.jwt.key-file",
                            "",
                            "keys with which JSON Web Tokens are signed: public keys or certificates as PEM, a JSON Web Key Set, or the"
                                    + " secret of HMAC signatures; read again when it changes")
                    .knownAs("authentication (jwt): public_key, secret", "", ""),
            Setting.text(
                            "auth.jwt.jwks-url",
                            "",
                            "address from which the JSON Web Key Set of an identity provider comes; asked again every 5 minutes")
                    .knownAs("authentication (jwt): endpoint", "", ""),
            Setting.number(
                    "auth.jwt.timeout",
                    5_000L,
                    10,
                    9_000,
                    "milliseconds",
                    "deadline for fetching auth.jwt.jwks-url, including redirects and the body"),
            caFile("auth.jwt"),
            proxy("auth.jwt"),
            Setting.list(
                    "auth.jwt.audience",
                    "",
                    "accepted values of the claim aud; empty: not checked. Set it with auth.jwt.jwks-url, or tokens for other applications are accepted"),
            Setting.list("auth.jwt.issuer", "", "accepted values of the claim iss; empty: not checked"),
            Setting.choice(
                            "auth.jwt.from",
                            "password",
                            List.of("password", "user-name"),
                            "where in CONNECT the token stands")
                    .knownAs("authentication (jwt): from", "", ""),
            Setting.text("auth.jwt.user-claim", "sub", "the claim that names the user for access rules"),
            Setting.list(
                            "auth.jwt.claims",
                            "",
                            "what claims have to be, such as sub=%u, clientid=%c, site=north; %u is the user name of CONNECT, %c the"
                                    + " client id")
                    .knownAs("authentication (jwt): verify_claims", "", ""),
            Setting.text(
                            "auth.sql.url",
                            "",
                            "database that has the users: jdbc:postgresql://HOST/DATABASE, jdbc:mariadb://HOST/DATABASE or"
                                    + " jdbc:mysql://HOST/DATABASE; docs/log-in.md")
                    .knownAs(
                            "authentication (mysql or postgresql): server", "", "auth_opt_pg_host, auth_opt_mysql_host")
                    .inVerneMq("vmq_diversity.*.host"),
            Setting.text("auth.sql.user", "", "the node's user at that database")
                    .knownAs(
                            "authentication (mysql or postgresql): username",
                            "",
                            "auth_opt_pg_user, auth_opt_mysql_user")
                    .inVerneMq("vmq_diversity.*.user"),
            Setting.secret("auth.sql.password", "", "the password of that user")
                    .knownAs(
                            "authentication (mysql or postgresql): password",
                            "",
                            "auth_opt_pg_password, auth_opt_mysql_password")
                    .inVerneMq("vmq_diversity.*.password"),
            Setting.text(
                            "auth.sql.query",
                            "SELECT * FROM mqtt_user WHERE username = %u",
                            "finds the password or its hash, in the column password_hash or password; %u is the user name, %c the client"
                                    + " id, %P the password, %a the IP address, %{cn} a part of the client certificate's subject")
                    .knownAs(
                            "authentication (mysql or postgresql): query",
                            "",
                            "auth_opt_pg_userquery, auth_opt_mysql_userquery"),
            Setting.text(
                            "auth.sql.rules-query",
                            "",
                            "finds the access rules of a user at log-in, in columns permission, action and topic, such as SELECT * FROM"
                                    + " mqtt_acl WHERE username = %u; docs/access-rules.md")
                    .knownAs(
                            "authorization.sources (mysql or postgresql): query",
                            "",
                            "auth_opt_pg_aclquery, auth_opt_mysql_aclquery"),
            Setting.number(
                            "auth.sql.connections",
                            8L,
                            1,
                            256,
                            "",
                            "connections of a node to the database at most; further clients wait for their turn")
                    .knownAs("authentication (mysql or postgresql): pool_size", "", "")
                    .inVerneMq("vmq_diversity.*.pool_size"),
            Setting.number(
                    "auth.sql.timeout",
                    5_000L,
                    10,
                    9_000,
                    "milliseconds",
                    "how long the database may take to answer; clients are refused when it does not"),
            Setting.number(
                    "auth.sql.cache",
                    10L,
                    0,
                    86_400,
                    "seconds",
                    "how long the same client is let in again without asking; 0: never"),
            Setting.text(
                            "auth.http.url",
                            "",
                            "address that is asked by POST who may connect, with clientid, username, password, peerhost and listener as"
                                    + " JSON")
                    .knownAs("authentication (http): url", "", "")
                    .inVerneMq("vmq_webhooks.*.endpoint"),
            Setting.choice(
                    "auth.http.request",
                    "covey",
                    List.of("covey", "emqx", "vernemq"),
                    "the protocol of the service; emqx: like covey, but status 200 without a body does not authenticate; vernemq: the webhook auth_on_register of VerneMQ"),
            Setting.secret("auth.http.authorization", "", "value of the header Authorization for that address")
                    .knownAs("authentication (http): headers", "", ""),
            Setting.number(
                            "auth.http.timeout",
                            5_000L,
                            10,
                            9_000,
                            "milliseconds",
                            "how long the answer may take; clients are refused when none comes")
                    .knownAs("authentication (http): request_timeout", "", ""),
            connections("auth.http").knownAs("authentication (http): pool_size", "", ""),
            caFile("auth.http"),
            proxy("auth.http"),
            Setting.number(
                    "auth.http.cache",
                    10L,
                    0,
                    86_400,
                    "seconds",
                    "how long the same client is let in again without asking; 0: never"),
            Setting.lines(
                            "access.rules",
                            "what clients may publish and subscribe to, such as `allow user ann subscribe news/#`; the first rule that"
                                    + " applies decides; docs/access-rules.md")
                    .knownAs("authorization.sources", "", ""),
            Setting.path(
                            "access.file",
                            "",
                            "further rules, one a line, or Mosquitto's acl_file or EMQX's acl.conf as it is; read again when it changes")
                    .knownAs("authorization.sources (file)", "", "acl_file")
                    .inVerneMq("vmq_acl.acl_file"),
            Setting.text(
                            "access.http.url",
                            "",
                            "address that is asked by POST for the rules of each client that logs in, with clientid, username, peerhost and"
                                    + " client_attrs as JSON; docs/access-rules.md")
                    .knownAs("authorization.sources (http)", "", ""),
            Setting.secret("access.http.authorization", "", "value of the header Authorization for that address"),
            Setting.number(
                    "access.http.timeout",
                    5_000L,
                    10,
                    9_000,
                    "milliseconds",
                    "how long the answer may take; clients cannot connect when none comes"),
            connections("access.http"),
            caFile("access.http"),
            proxy("access.http"),
            Setting.number(
                            "access.http.cache",
                            60L,
                            0,
                            86_400,
                            "seconds",
                            "how long an answer is used again when the same client logs in; 0: never")
                    .knownAs("authorization.cache.ttl", "", ""),
            Setting.choice(
                            "access.refused-publish",
                            "drop",
                            List.of("drop", "disconnect"),
                            "what happens when a client publishes what it may not; drop: MQTT 5 clients are told, and the connection goes on")
                    .knownAs("authorization.deny_action", "", ""));

    private AccessKeys() {}

    private static Setting connections(String section) {
        return Setting.number(
                section + ".connections",
                256L,
                1,
                10_000,
                "",
                "maximum concurrent requests of a node to that service; further clients wait for up to the timeout");
    }

    private static Setting caFile(String section) {
        return Setting.path(
                section + ".ca-file",
                "",
                "CA certificates as PEM that verify that https:// server; reloaded when it changes; empty: the Java runtime's");
    }

    private static Setting proxy(String section) {
        return Setting.text(
                section + ".proxy",
                "",
                "HTTP proxy for that server, as http://[USER:PASSWORD@]HOST:PORT; empty: the JVM's proxy settings, by default none");
    }
}
