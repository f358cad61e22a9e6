package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The configuration keys for single sign-on at the management port. */
public final class OidcKeys {
    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<String> ISSUER = KEYS.define("management.oidc.issuer")
            .describe("URL of the OpenID Connect provider whose tokens the REST API and the dashboard accept, "
                    + "exactly as in their claim iss; see docs/guides/secure/single-sign-on.md")
            .text("");

    public static final Key<List<String>> AUDIENCE = KEYS.define("management.oidc.audience")
            .describe("accepted values of the claim aud; required with an issuer")
            .list("");

    public static final Key<String> ROLE_CLAIM = KEYS.define("management.oidc.role-claim")
            .describe("claim with the roles or groups of the caller, such as groups or realm_access.roles; required"
                    + " with an issuer")
            .text("");

    public static final Key<List<String>> OPERATE = KEYS.define("management.oidc.operate")
            .describe("values of the role claim that grant the operate role")
            .list("");

    public static final Key<List<String>> READ = KEYS.define("management.oidc.read")
            .describe("values of the role claim that grant the read role")
            .list("");

    public static final Key<List<String>> SUPPORT = KEYS.define("management.oidc.support")
            .describe(
                    "values of the role claim that grant the support role, which sees no payloads, but can disconnect and ban clients")
            .list("");

    public static final Key<List<String>> MONITOR = KEYS.define("management.oidc.monitor")
            .describe("values of the role claim that grant the monitor role, which sees no payloads")
            .list("");

    public static final Key<List<String>> USER_CLAIMS = KEYS.define("management.oidc.user-claims")
            .describe("claims that name the caller in the audit log; the first that a token has is used")
            .list("preferred_username, email, sub");

    public static final Key<String> HEADER = KEYS.define("management.oidc.header")
            .describe("request header in which an authenticating proxy passes the token; Authorization always works"
                    + " too")
            .text("");

    public static final Key<String> CLIENT_ID = KEYS.define("management.oidc.client-id")
            .describe("OAuth client id, which enables signing in to the dashboard; empty: only tokens are accepted")
            .text("");

    public static final Key<Secret> CLIENT_SECRET = KEYS.define("management.oidc.client-secret")
            .describe("OAuth client secret; empty for a public client")
            .secret();

    public static final Key<List<String>> SCOPES = KEYS.define("management.oidc.scopes")
            .describe("scopes that the dashboard requests, in addition to openid")
            .list("profile, email");

    public static final Key<String> REDIRECT_URL = KEYS.define("management.oidc.redirect-url")
            .describe("public URL of the dashboard followed by auth/callback; empty: derived from the Host and "
                    + "X-Forwarded-Proto headers")
            .text("");

    public static final Key<String> JWKS_URL = KEYS.define("management.oidc.jwks-url")
            .describe("URL of the signing keys; empty: read from the discovery document of the issuer")
            .text("");

    public static final Key<String> TOKEN_FILE = KEYS.define("management.oidc.token-file")
            .describe("file with a bearer token for fetching the keys and the discovery document, as the Kubernetes"
                    + " API server requires; read again for each request")
            .path("");

    public static final Key<String> CA_FILE = KEYS.define("management.oidc.ca-file")
            .describe("CA certificates that verify the provider; reloaded when they change; empty: the JVM's trust "
                    + "store")
            .path("");

    public static final Key<String> PROXY = KEYS.define("management.oidc.proxy")
            .describe("HTTP proxy for the provider, as http://[USER:PASSWORD@]HOST:PORT; empty: the JVM's proxy "
                    + "settings")
            .text("");

    public static final Key<Secret> PROXY_PASSWORD = KEYS.define("management.oidc.proxy-password")
            .describe("password for the user in management.oidc.proxy, instead of one in that URL")
            .secret();

    public static final Key<Duration> TIMEOUT = KEYS.define("management.oidc.timeout")
            .describe("deadline of each request to the provider")
            .tuning()
            .duration(Unit.MILLISECONDS, 5000, 10, 9000);

    private OidcKeys() {}
}
