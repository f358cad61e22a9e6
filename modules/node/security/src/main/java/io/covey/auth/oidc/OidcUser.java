package io.covey.auth.oidc;

import io.covey.auth.grant.ManagementRole;

/**
 * The person or service that a valid token stands for.
 *
 * @param name how the audit log names it
 * @param expiresAtMillis the time by the system clock from which the token is rejected
 */
public record OidcUser(String name, ManagementRole role, long expiresAtMillis) {}
