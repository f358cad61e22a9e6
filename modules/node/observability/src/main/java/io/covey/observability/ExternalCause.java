package io.covey.observability;

/**
 * The causes that authenticators and listeners report as plain text, so that {@link MessageId} can give them an id. A
 * test checks that each text still occurs in the module that reports it.
 */
public enum ExternalCause {
    ADDRESS_CONNECTIONS("the client's address has reached its connection limit"),
    ADDRESS_RATE("the client's address has exceeded its connection rate limit"),
    ADDRESS_BLOCKED("the client's address is blocked after authentication failures"),
    TLS_PLAINTEXT("the client sent plaintext to a TLS listener"),
    TLS_UNTRUSTED_LISTENER("the client does not trust the listener's certificate"),
    TLS_REVOKED("the client certificate has been revoked; its serial number is {serial}"),
    TLS_CA_EXPIRED("the client's CA or pinned certificate has expired"),
    TLS_CRL("the client certificate cannot be verified because {detail}"),
    TLS_TIMEOUT("the TLS handshake timed out"),
    TLS_NO_CERTIFICATE("the client sent no certificate, but the listener requires one"),
    TLS_CLOSED("the client closed the connection during the TLS handshake"),
    TLS_INVALID_CHAIN("the client's certificate chain is invalid: {detail}"),
    TLS_CLIENT_EXPIRED("the client certificate expired at {time}"),
    TLS_CLIENT_NOT_YET_VALID("the client certificate is not valid before {time}"),
    TLS_UNTRUSTED_CLIENT("the client certificate is not signed by a trusted CA; its issuer is {issuer}"),
    TLS_LISTENER_EXPIRED("the client reports that the listener's certificate has expired"),
    TLS_CIPHER_SUITE("the client offers no cipher suite that the listener enables and its certificate fits"),
    TLS_VERSION("the client offers no TLS version that the listener enables"),
    TLS_FAILED("the TLS handshake failed: {detail}"),
    TOKEN_EXPIRED("the token has expired; the client needs a new one"),
    TOKEN_NOT_YET_VALID("the token is not valid yet; check the clocks of this node and of the token issuer"),
    TOKEN_SIGNATURE("the token is not signed with a key configured in auth.jwt"),
    TOKEN_MALFORMED("the token is malformed: {detail}"),
    TOKEN_KEYS_PENDING("the keys of {key} are not loaded yet: {detail}"),
    TOKEN_USER_CLAIM("the token's claim {claim} is not a user name; set auth.jwt.user-claim to a claim that is"),
    TOKEN_CLAIM("the token's claim {claim} is {actual}, but {key} requires {expected}"),
    SQL_NO_ROW("auth.sql.query returned no row for the client"),
    SQL_PASSWORD("the password does not match the result of auth.sql.query"),
    SQL_DENIED("auth.sql.query rejected the password"),
    SQL_VALUE("auth.sql.query failed on a value of this client: {detail}"),
    SQL_UNAVAILABLE("the authentication database (auth.sql.url) is unavailable: {detail}"),
    HTTP_DENIED("the authentication service (auth.http.url) denied the client"),
    HTTP_DENIED_ERROR("the authentication service (auth.http.url) denied the client: {detail}"),
    HTTP_DENIED_STATUS("the authentication service (auth.http.url) denied the client with status {status}"),
    HTTP_UNAVAILABLE("the authentication service (auth.http.url) is unavailable: {detail}"),
    ACL_UNAVAILABLE("the authorization service (access.http.url) did not return the client's rules"),
    RULES_NOT_STORED("the cluster cannot store that authentication supplies ACL rules"),
    SCRAM_MALFORMED("the Authentication Data is not a SCRAM message"),
    SCRAM_CHANNEL_BINDING("SCRAM with channel binding is not supported"),
    AUTHENTICATION_BUSY("too many clients are waiting for authentication"),
    BAD_SIGNATURE("the signature does not match the client id and access key;"
            + " the password is Base64(HMAC-SHA1(secret key, client id or group id))");

    private final String template;

    ExternalCause(String template) {
        this.template = template;
    }

    /** Returns the reported text, with placeholders in braces for its variable parts. */
    public String template() {
        return template;
    }
}
