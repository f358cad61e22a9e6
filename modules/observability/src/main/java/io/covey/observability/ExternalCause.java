package io.covey.observability;

/**
 * The causes that authenticators and listeners report as plain text, so that {@link MessageId} can give them an id. A
 * test checks that each text still occurs in the module that reports it.
 */
public enum ExternalCause {
    ADDRESS_CONNECTIONS("the client's address has reached its connection limit"),
    ADDRESS_RATE("the client's address has exceeded its connection rate limit"),
    ADDRESS_BLOCKED("the client's address is blocked after authentication failures"),
    TOKEN_EXPIRED("its token has ended; the client needs a new one"),
    TOKEN_NOT_YET_VALID("its token is not valid yet; look at the clocks of this node and of whoever signs tokens"),
    TOKEN_SIGNATURE("its token is not signed with a key that auth.jwt names"),
    TOKEN_MALFORMED("its token cannot be read: {detail}"),
    TOKEN_KEYS_PENDING("the keys of auth.jwt.jwks-url are not loaded yet: {detail}"),
    TOKEN_USER_CLAIM("the claim {claim} of its token is empty, a list or an object; set auth.jwt.user-claim to a claim"
            + " with the user name"),
    TOKEN_CLAIM("the claim {claim} of its token is {actual}, and {key} wants {expected}"),
    SQL_NO_ROW("auth.sql.query finds no row for it"),
    SQL_PASSWORD("its password is not the one that auth.sql.query finds"),
    SQL_DENIED("auth.sql.query says no to its password"),
    SQL_VALUE("auth.sql.query failed on a value of this client: {detail}"),
    SQL_UNAVAILABLE("the database of auth.sql.url could not be asked: {detail}"),
    HTTP_DENIED("the service of auth.http.url refuses it"),
    HTTP_DENIED_ERROR("the service of auth.http.url refuses it: {detail}"),
    HTTP_DENIED_STATUS("the service of auth.http.url refuses it, by the status {status}"),
    HTTP_UNAVAILABLE("the service of auth.http.url could not be asked: {detail}"),
    ACL_UNAVAILABLE("the service of access.http.url did not return its rules"),
    SCRAM_MALFORMED("its Authentication Data are no SCRAM message"),
    SCRAM_CHANNEL_BINDING("it wants SCRAM with channel binding, which Covey does not offer"),
    AUTHENTICATION_BUSY("too many clients wait for their log-in"),
    BAD_SIGNATURE("its signature does not fit its client id and access key; the password is Base64(HMAC-SHA1(secret"
            + " key, client id or group id))");

    private final String template;

    ExternalCause(String template) {
        this.template = template;
    }

    /** Returns the reported text, with placeholders in braces for its variable parts. */
    public String template() {
        return template;
    }
}
